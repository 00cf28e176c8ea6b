// Reads the key "round" on a replica, and adds its value to the set LIBRARY. Usage: group_reader.js LIBRARY NAME PASSWORD PORT...
const { setTimeout: sleep } = require("node:timers/promises");

const [library, name, password, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const report = (error) => console.log(String(error));

const connect = {
  ioredis: () => {
    const Redis = require("ioredis");
    return new Redis({ sentinels, name, password, role: "slave" }).on("error", report);
  },
  "node-redis": () =>
    require("redis")
      .createSentinel({ name, sentinelRootNodes: sentinels, nodeClientOptions: { password }, replicaPoolSize: 1 })
      .on("error", report)
      .connect(),
};

async function main() {
  const client = await connect[library]();
  const add = library === "ioredis" ? "sadd" : "sAdd";
  for (;;) {
    await client.get("round").then((value) => client[add](library, String(value))).catch(report);
    await sleep(20);
  }
}

main();
