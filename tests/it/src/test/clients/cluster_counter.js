// Increments the keys ioredis:N in turn in cluster mode until its input ends, and prints each reply or error.
// Usage: cluster_counter.js KEYS PORT
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");

const [keys, port] = process.argv.slice(2).map(Number);
let running = true;
process.stdin.on("end", () => (running = false)).resume();

async function main() {
  const client = new Redis.Cluster([{ host: "127.0.0.1", port }]).on("error", () => {});
  for (let n = 0; running; n = (n + 1) % keys) {
    console.log(n, await client.incr(`ioredis:${n}`).catch(String));
    await sleep(10);
  }
  client.disconnect();
}

main();
