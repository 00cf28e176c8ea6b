// A BullMQ producer or worker of OutageMatrixIT, with default settings. Usage: outage_bullmq.js ROLE CLIENT PORTS
const { setTimeout: sleep } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");

const [role, client, ports] = process.argv.slice(2);
const nodes = ports.split(",").map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const connection = nodes.length > 1 ? { name: "orders", sentinels: nodes } : nodes[0];
const report = (kind, value) => console.log(`${client} ${kind} ${value}`);
const onError = (error) => report("connection", error);

async function work(job) {
  report("job", job.data.number);
  await sleep(100);
}

async function produce() {
  const queue = new Queue(client, { connection }).on("error", onError);
  for (let number = 1; ; number++) {
    await queue.add("work", { number }).then(
      () => report("write", number),
      (error) => report("write-error", error),
    );
    await sleep(250);
  }
}

if (role === "worker") {
  new Worker(client, work, { connection }).on("error", onError);
} else {
  produce();
}
