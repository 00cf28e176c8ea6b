// The Node.js clients of Applications.java, which describes the arguments and the output.
const { setTimeout: sleep } = require("node:timers/promises");

const [libraries, prefix, password, name, ...ports] = process.argv.slice(2);
const nodes = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const ioredisOptions = name ? { sentinels: nodes, name, password } : { ...nodes[0], password };

async function glide(key, options) {
  const { GlideClient } = require("@valkey/valkey-glide");
  const client = await GlideClient.createClient({ addresses: nodes, credentials: { password }, ...options });
  return () => client.incr(key);
}

// Each returns the function that makes one call.
const connect = {
  ioredis(key) {
    const Redis = require("ioredis");
    const client = new Redis(ioredisOptions).on("error", console.error);
    return () => client.incr(key);
  },
  async "node-redis"(key) {
    const { createClient, createSentinel } = require("redis");
    const client = name
      ? createSentinel({ name, sentinelRootNodes: nodes, nodeClientOptions: { password } })
      : createClient({ socket: nodes[0], password });
    await client.on("error", console.error).connect();
    return () => client.incr(key);
  },
  glide: (key) => glide(key, {}),
  "glide-5s": (key) => glide(key, { requestTimeout: 5000 }),
  bullmq(key, report) {
    const { Queue, Worker } = require("bullmq");
    const connection = ioredisOptions;
    const fail = (error) => report("error", error);
    new Worker(key, async (job) => report("done", job.data.number), { connection }).on("error", fail);
    const queue = new Queue(key, { connection }).on("error", fail);
    let number = 0;
    return async () => (await queue.add("work", { number: ++number })).data.number;
  },
};

async function run(library) {
  const report = (event, value) => console.log(`${library} ${event} ${String(value).split("\n")[0]}`);
  let call;
  for (;;) {
    try {
      call ??= await connect[library](`${prefix}-${library}`, report);
      report("acknowledged", await call());
    } catch (error) {
      report("error", error);
    }
    await sleep(50);
  }
}

libraries.split(",").forEach(run);
