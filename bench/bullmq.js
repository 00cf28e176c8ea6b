// Adds and processes BullMQ jobs: bullmq.js PORT SECONDS CONCURRENCY LOCK_MS JOB_MS
// Prints the jobs completed per second, their number, and how many jobs lost their lock.
const { setTimeout } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");

const [port, seconds, concurrency, lockDuration, jobMs] = process.argv.slice(2).map(Number);
const connection = { host: "127.0.0.1", port };
const data = { text: "x".repeat(200) };

async function main() {
  const queue = new Queue(`jobs-${process.pid}`, { connection, defaultJobOptions: { removeOnComplete: true } });
  const worker = new Worker(queue.name, async () => jobMs && setTimeout(jobMs), { connection, concurrency, lockDuration });
  const lapsed = new Set();
  let completed = 0;
  worker.on("error", (error) => {
    const job = /lock for job (\d+)/.exec(error.message);
    if (!job) throw error;
    lapsed.add(job[1]);
  });
  // Each completed job is replaced, so that the queue neither grows nor runs dry.
  worker.on("completed", () => {
    completed++;
    queue.add("work", data);
  });
  await queue.addBulk(Array(4 * concurrency).fill({ name: "work", data }));
  const began = performance.now();
  await setTimeout(1000 * seconds);
  console.log((1000 * completed) / (performance.now() - began), completed, lapsed.size);
  process.exit();
}

main();
