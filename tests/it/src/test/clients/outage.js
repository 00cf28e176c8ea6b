// The ioredis and node-redis applications of OutageMatrixIT, with default settings. Usage: outage.js PATH=PORTS...
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { createClient, createSentinel } = require("redis");

const libraries = {
  ioredis: {
    connect: (nodes, onError) => new Redis(nodes.length > 1 ? { name: "orders", sentinels: nodes } : nodes[0]).on("error", onError),
    push: (client, key, value) => client.rpush(key, value),
    pop: async (client, key) => (await client.blpop(key, 0))[1],
    subscribe: (client, listener) => client.on("message", (_, text) => listener(text)).subscribe("messages"),
    read: async (client, after) =>
      (await client.xread("BLOCK", 2000, "STREAMS", "entries", after))?.[0][1].map(([id, fields]) => [id, fields[1]]),
  },
  "node-redis": {
    connect: (nodes, onError) =>
      (nodes.length > 1 ? createSentinel({ name: "orders", sentinelRootNodes: nodes }) : createClient({ socket: nodes[0] }))
        .on("error", onError)
        .connect(),
    push: (client, key, value) => client.rPush(key, value),
    pop: async (client, key) => (await client.blPop(key, 0)).element,
    subscribe: (client, listener) => client.subscribe("messages", (text) => listener(text)),
    read: async (client, after) =>
      (await client.xRead({ key: "entries", id: after }, { BLOCK: 2000 }))?.[0].messages.map(({ id, message }) => [id, message.n]),
  },
};

async function run(name, library, ports) {
  const report = (kind, value) => console.log(`${name} ${kind} ${value}`);
  const nodes = () => ports.split(",").map((port) => ({ host: "127.0.0.1", port: Number(port) }));
  const connect = () => library.connect(nodes(), (error) => report("connection", error));
  async function repeat(kind, step) {
    for (const client = await connect(); ; ) {
      try {
        await step(client);
      } catch (error) {
        report(`${kind}-error`, error);
        await sleep(500);
      }
    }
  }

  let number = 0;
  let lastEntry = "0";
  repeat("write", async (client) => {
    await library.push(client, `${name}/writes`, String(++number));
    report("write", number);
    await sleep(100);
  });
  repeat("job", async (client) => report("job", await library.pop(client, `${name}/jobs`)));
  repeat("entry", async (client) => {
    for (const [id, value] of (await library.read(client, lastEntry)) ?? []) {
      lastEntry = id;
      report("entry", value);
    }
  });
  await library.subscribe(await connect(), (text) => report("message", text));
}

for (const [path, ports] of process.argv.slice(2).map((argument) => argument.split("="))) {
  for (const [name, library] of Object.entries(libraries)) {
    run(`${name}/${path}`, library, ports);
  }
}
process.stdin.resume().on("end", () => process.exit());
