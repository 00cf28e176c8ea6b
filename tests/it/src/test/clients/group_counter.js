// Increments the key LIBRARY through Sentinel discovery. Usage: group_counter.js LIBRARY NAME PASSWORD PORT...
const { setTimeout: sleep } = require("node:timers/promises");

const [library, name, password, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const report = (error) => console.log(String(error));

const connect = {
  ioredis: () => {
    const Redis = require("ioredis");
    return new Redis({ sentinels, name, password }).on("error", report);
  },
  "node-redis": () =>
    require("redis")
      .createSentinel({ name, sentinelRootNodes: sentinels, nodeClientOptions: { password } })
      .on("error", report)
      .connect(),
};

async function main() {
  const client = await connect[library]();
  for (;;) {
    await client.incr(library).catch(report);
    await sleep(20);
  }
}

main();
