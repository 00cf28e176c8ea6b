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
  // One server broadcasts, and a browser on the other reports what reaches it.
  async "socket.io"(key, report) {
    const { once } = require("node:events");
    const { createServer } = require("node:http");
    const { createAdapter } = require("@socket.io/redis-adapter");
    const { Server } = require("socket.io");
    const { io } = require("socket.io-client");
    const Redis = require("ioredis");
    // The adapter leaves a failed PUBLISH to the process.
    process.on("unhandledRejection", (error) => report("error", error));
    async function serve() {
      const [publisher, subscriber] = [0, 1].map(() => new Redis(ioredisOptions).on("error", console.error));
      const http = createServer().listen(0, "127.0.0.1");
      const server = new Server(http, { adapter: createAdapter(publisher, subscriber, { key }) });
      await Promise.all([once(http, "listening"), subscriber.ping()]);
      return { server, publisher, port: http.address().port };
    }
    const [sender, receiver] = [await serve(), await serve()];
    const browser = io(`http://127.0.0.1:${receiver.port}`).on("news", (number) => report("done", number));
    await new Promise((connected) => browser.once("connect", connected));
    let number = 0;
    return async () => {
      sender.server.emit("news", ++number);
      await sender.publisher.ping(); // Its reply follows that of the PUBLISH.
      return number;
    };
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
