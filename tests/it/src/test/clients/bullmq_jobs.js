// A BullMQ producer or worker for PlannedFailoverClientIT: bullmq_jobs.js ROLE GROUP SENTINEL_PORT...
const { setTimeout } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");

const [role, name, ...ports] = process.argv.slice(2);
const connection = { name, sentinels: ports.map((port) => ({ host: "127.0.0.1", port: Number(port) })) };

// Runs until standard input is closed. A rejected job ends the process.
async function produce() {
  const queue = new Queue("jobs", { connection });
  process.stdin.resume();
  for (let number = 0; !process.stdin.readableEnded; number++) {
    await queue.add("work", { number });
    console.log(`acknowledged ${number}`);
    await setTimeout(100);
  }
  await queue.close();
}

if (role === "worker") {
  new Worker("jobs", async (job) => console.log(`done ${job.data.number}`), { connection });
} else {
  produce();
}
