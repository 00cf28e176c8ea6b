// Drives the console of a running `vigil up`. Usage: console.js SCENARIO URL FIRST-PORT SCREENSHOT-DIRECTORY
const assert = require("node:assert/strict");
const { execFileSync, execSync, spawn } = require("node:child_process");
const { once } = require("node:events");
const { chromium } = require("playwright-core");

const [scenario, url, firstPort, screenshots] = process.argv.slice(2);
const first = Number(firstPort);
const sentinel = first + 20000;
const PASSWORD = "secret-password";
const MARKUP = "<img/src=x/onerror=alert(1)>é,&";
const WIDE = { width: 1360, height: 760 };
const children = [];
process.env.REDISCLI_AUTH = PASSWORD;

const cli = (port, ...words) => execFileSync("redis-cli", ["-p", port, ...words], { encoding: "utf8" }).trim();
const ok = (port, ...words) => assert.equal(cli(port, ...words), "OK");
const pid = (port) => Number(cli(port, "info", "server").match(/process_id:(\d+)/)[1]);
const background = (program, ...words) => children.push(spawn(program, words, { stdio: "ignore" }));
const write = (port) => background("redis-cli", "-p", port, "-r", "-1", "-i", "0.002", "rpush", "secret-key", "secret-value");
const see = (page, selector, hasText, index = 0) => page.locator(selector, { hasText }).nth(index).waitFor();
const openNode = (page, port) => page.goto(`http://127.0.0.1:${port + 3100}/`);

async function polls(page, count) {
  for (let i = 0; i < count; i++) await page.waitForResponse(/status/);
}

async function capture(page, name, colorScheme = "light", viewport = WIDE) {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize(viewport);
  await page.screenshot({ path: `${screenshots}/${name}.png`, fullPage: true });
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} overflows`);
}

async function seeSteps(page, labels) {
  await see(page, "details li b", labels.at(-1));
  const shown = await page.locator("details[open] li b").allTextContents();
  assert.match(shown.join(), new RegExp(labels.join(".*")));
}

/** A new page has the points of the first one. */
async function seeHistory(page) {
  const [response] = await Promise.all([page.waitForResponse(/history/), page.reload()]);
  assert.ok((await response.json()).samples.length >= 2);
  await see(page, "#charts strong", /\d/, 2);
}

/** Opens a node's details and closes them, without a mouse. */
async function seeDetails(page, port, name, ...texts) {
  const box = page.locator(".node", { hasText: `:${port}` }).first();
  await box.focus();
  await polls(page, 2);
  await page.keyboard.press("Enter");
  for (const text of [`:${port}`, /Memory.*% of/, ...texts]) await see(page, "dialog[open]", text);
  await capture(page, name);
  await page.keyboard.press("Escape");
  assert.ok(await box.evaluate((element) => element === document.activeElement));
}

async function group(page) {
  ok(first + 1, "config", "set", "replica-priority", "10");
  await see(page, ".badge", "Ready to fail over");
  await see(page, ".node.replica", "lag", 1);
  write(first);
  await polls(page, 8);
  await see(page, "#charts strong", /\d/, 3);
  process.kill(pid(first), "SIGKILL");
  await see(page, ".node.primary", `:${first + 1}`);
  write(first + 1);
  await see(page, ".node.bad", `:${first}`);
  await capture(page, "failover-dark", "dark");
  await see(page, ".badge", "6 of 6 nodes up");
  await polls(page, 8);
  await see(page, "#doctor", "No findings at");
  await capture(page, "group");
  await seeHistory(page);
  await capture(page, "narrow", "light", { width: 360, height: 700 });

  // Every Sentinel shows the whole timeline, whichever of them led.
  for (const index of [2, 1, 0]) {
    await openNode(page, first + 100 + index);
    await seeSteps(page, ["Last reply", "SDOWN", "ODOWN", "Vote", "Vote", "Promoted", "Reconfigured", "Finished"]);
    await see(page, ".reason", `:${first + 2} had a less preferred priority, 100`);
  }
  await chainedSync(page);

  ok(sentinel, "sentinel", "monitor", MARKUP, "127.0.0.1", first + 7, "2");
  await page.selectOption("#groups", MARKUP);
  await see(page, "#problems", "NOQUORUM");
  assert.equal(await page.title(), `${MARKUP} · Vigil`);

  await openNode(page, first + 2);
  await see(page, ".node.sentinel", "id ", 2);
  const frozen = pid(first + 2);
  process.kill(frozen, "SIGSTOP");
  try {
    await see(page, "#offline", "not answering");
    await capture(page, "offline");
  } finally {
    process.kill(frozen, "SIGCONT");
  }
  await page.locator("#offline").waitFor({ state: "hidden" });
}

async function chainedSync(page) {
  cli(first + 1, "eval", "for i = 1, 500 do redis.call('set', 'secret' .. i, i) end", "0");
  ok(first + 2, "config", "set", "rdb-key-save-delay", "20000");
  const source = ["--replicaof", "127.0.0.1", first + 2, "--masterauth", PASSWORD, "--replica-announce-ip", MARKUP];
  background("redis-server", "--bind", "127.0.0.1", "--port", first + 6, ...source);
  await see(page, ".transfer", `Full sync to ${MARKUP}`);
  await see(page, ".transfer", /snapshot at \d+ of 501 keys/);
  await see(page, ".tree li li .node", MARKUP);
  assert.equal(await page.locator("main img").count(), 0);
  await capture(page, "sync");
  ok(first + 2, "config", "set", "rdb-key-save-delay", "0");
}

async function strong(page) {
  await see(page, ".badge", "3 of 3 voters");
  await see(page, ".badge", "Ready to fail over");
  await see(page, ".node", "voter", 2);
  process.kill(pid(first), "SIGKILL");
  await seeSteps(page, ["Last reply", "ODOWN", "Replica chosen", "Promoted", "Finished"]);
  await see(page, ".reason", "strong mode");
  await capture(page, "strong", "dark");
}

async function selfManaged(page) {
  await see(page, ".badge", "Ready to fail over");
  await see(page, ".node", "voter", 2);
  const primary = Number(cli(first, "sentinel", "get-master-addr-by-name", "mymaster").split("\n")[1]);
  await see(page, "#doctor", "No findings at");
  for (const port of [first, first + 1, first + 2]) ok(port, "config", "set", "maxmemory", "64mb");
  const survivors = [first, first + 1, first + 2].filter((port) => port !== primary);
  write(survivors[0]);
  background("redis-cli", "-p", survivors[1], "-r", "-1", "-i", "0.002", "lrange", "secret-key", "0", "9");
  cli(survivors[0], "eval", "for i = 1, 3e7 do end", "0");
  await see(page, "#busiest", "RPUSH");
  await see(page, "#slowlog tr", new RegExp(`EVAL.*:${primary}`));
  await see(page, "#charts", /Client latency, p99\d.*p50 \d/);
  await polls(page, 15);
  process.kill(pid(primary), "SIGKILL");
  await openNode(page, survivors[0]);
  await see(page, ".finding", `${primary}`);
  await see(page, ".badge", "3 of 3 nodes up");
  // The restarted node has not seen the failover itself.
  const timelines = new Set();
  for (const port of [survivors[1], primary]) {
    await page.click(`#consoles a:has-text(":${port}")`);
    await see(page, "#footer", `:${port}`);
    await see(page, ".badge", "writes resumed in");
    await seeSteps(page, ["Primary lost", "Promoted", "Serving"]);
    await see(page, ".reason", "A majority voted");
    await see(page, "#slowlog", "EVAL");
    timelines.add(await page.innerText("#failovers"));
  }
  assert.equal(timelines.size, 1);
  await see(page, "#charts", "of 64 MiB maxmemory");
  ok(primary, "config", "set", "maxmemory", "64mb");
  await polls(page, 15);
  await see(page, "#doctor", "No findings at");
  await capture(page, "self-managed");
  await capture(page, "self-managed-narrow", "dark", { width: 360, height: 700 });
  await seeHistory(page);
  await weakReplica(page, primary, survivors[0]);
  await failingDisk(page, primary);
}

/** The node and the doctor both know of it, but one banner is enough. */
async function failingDisk(page, port) {
  execFileSync("prlimit", ["--pid", pid(port), "--fsize=1:"]);
  write(port);
  await openNode(page, port);
  await see(page, "#problems", "It cannot write to its disk");
  await polls(page, 2);
  assert.equal((await page.locator("#problems").textContent()).match(/cannot write to its disk/g).length, 1);
  execFileSync("prlimit", ["--pid", pid(port), "--fsize=unlimited:"]);
}

/** A replica first gets a tenth of its time, and then none. */
async function weakReplica(page, port, viewer) {
  await openNode(page, viewer);
  const weak = pid(port);
  const throttle = spawn("sh", ["-c", `while kill -STOP ${weak}; do sleep 0.3; kill -CONT ${weak}; sleep 0.03; done`], { stdio: "ignore" });
  try {
    await see(page, "#problems", "too little CPU");
    await see(page, `#nodes tr:has-text(":${port}") .state.warn`, "stall");
    await capture(page, "starved");
    throttle.kill();
    await once(throttle, "exit");
    process.kill(weak, "SIGSTOP");
    await see(page, ".finding.warn", /at riskNo spare voter.*still serves.*no-voter-majority/);
    await see(page, ".badge.bad", "Cannot fail over");
    await capture(page, "no-spare");
  } finally {
    throttle.kill();
    process.kill(weak, "SIGCONT");
  }
}

async function shards(page) {
  write(first);
  await see(page, "#shards .badge", "balanced");
  await see(page, "#shards tr", /serving3 of 3 up8192 \(50%\)\d.*% of.*\d$/, 1);
  await see(page, "#doctor", "No findings");
  await capture(page, "shards");
  await capture(page, "shards-narrow", "dark", { width: 360, height: 700 });
  const text = await (await fetch(`${url}metrics`)).text();
  assert.match(text, new RegExp(`vigil_shards_member_slots{shard="127.0.0.1:${first + 3}"} 8192`));
  await otherShardFails(page);

  // Slow snapshots make the drain outlast the doctor's period.
  await openNode(page, first);
  ok(first, "config", "set", "vigil-shards-split-mset", "yes");
  cli(first, "mset", ...Array.from({ length: 2000 }, (_, i) => [`secret${i}`, i]).flat());
  for (let i = 3; i < 6; i++) ok(first + i, "config", "set", "rdb-key-save-delay", "30000");
  ok(first, "shards", "remove", `127.0.0.1:${first + 3}`);
  await see(page, "#shards p", /Moving slots .* slots left to move/);
  await see(page, "#shards tr", /leaving3 of 3 up\d+ → 0/);
  await capture(page, "shards-moving");
  for (let i = 3; i < 6; i++) ok(first + i, "config", "set", "rdb-key-save-delay", "0");
  page.setDefaultTimeout(120_000); // The running snapshot keeps its delay, which alone takes 15 s.
  await see(page, "#shards tr", "16384 (100%)");
}

/** Freezes the second shard's primary, since `vigil up` would restart a killed one. */
async function otherShardFails(page) {
  await openNode(page, first);
  await see(page, ".badge", "Ready to fail over");
  await see(page, "#nodes tbody tr", /voter.*% of/, 5);
  await see(page, "#charts", /Keys1in all 2 shards/);
  const { nodes } = await (await fetch(`${url}console/status`)).json();
  const ports = nodes.filter((node) => node.role === "primary").map((node) => Number(node.address.split(":")[1]));
  const primary = Math.max(...ports);
  const frozen = pid(primary);
  process.kill(frozen, "SIGSTOP");
  try {
    await see(page, "#badges", /A shard cannot fail over.*5 of 6 nodes up/);
    await see(page, "#problems", "Can lose a node now: no");
    await see(page, "#nodes tr", new RegExp(`:${primary}.*down`));
    await see(page, "#failovers", `:${primary} →`);
    await capture(page, "shards-broken");
    await page.click(`#shards a:has-text(":${first}")`);
    await see(page, "#charts", "in this shard");
    assert.equal(await page.locator("#nodes tbody tr").count(), 3);
    assert.doesNotMatch(await page.innerText("#failovers"), new RegExp(`:${primary}`));
    await see(page, "#badges", "A shard cannot fail over");
    await page.click("#subject a");
  } finally {
    process.kill(frozen, "SIGCONT");
  }
  await see(page, "#badges", /Ready to fail over.*6 of 6 nodes up/);
}

async function cluster(page) {
  await see(page, "#topology", "16384 of 16384 slots served");
  await openNode(page, first + 3);
  await see(page, ".node.good", "this node");
  const primary = Number(cli(first + 3, "role").split("\n")[2]);
  assert.equal(primary, first);
  await page.locator("#problems").waitFor({ state: "hidden" });
  await see(page, "#doctor", "No findings at");
  for (let i = 1; i < 6; i++) ok(first + i, "config", "set", "cluster-allow-replica-migration", "no");
  const colors = await page.locator(".swatch").evaluateAll((all) => all.map((each) => each.style.background));
  assert.equal(new Set(colors).size, 3);
  process.kill(pid(primary), "SIGKILL");
  await seeSteps(page, ["Last reply", "FAIL", "Election", "Vote", "Vote", "Promoted"]);
  // The old primary follows whichever node takes its last slot, so it must be back before slots move.
  await see(page, ".node.replica", `:${primary}`);
  ok(first + 3, "set", "secret-key{b}", "secret-value");
  ok(first + 3, "cluster", "migrateslots", "slotsrange", "3000", "3999", "node", cli(first + 1, "cluster", "myid"));
  await see(page, ".transfer", /Slots 3000-3999.*success.*sent/);
  await capture(page, "cluster", "dark");
  await faultyShard(page);
  await hundredNodes(page);
}

/** A shard without a replica shows even when the node lacks the rights to examine itself. */
async function faultyShard(page) {
  ok(first + 3, "acl", "setuser", "secret-user", "on", ">secret-too");
  await see(page, ".finding", "users-differ");
  cli(first + 4, "cluster", "replicate", cli(first + 2, "cluster", "myid"));
  await see(page, ".finding.bad", `shard 127.0.0.1:${first + 1}`);
  assert.doesNotMatch(await page.innerText("body"), /secret/);
  await capture(page, "cluster-findings");
  await seeDetails(page, first + 1, "details", "no working replica");
  ok(first + 3, "acl", "setuser", "default", "-info", "-config");
  await see(page, ".unchecked", "INFO failed: NOPERM.");
  await see(page, ".finding.bad", `shard 127.0.0.1:${first + 1}`);
  await capture(page, "cluster-narrow", "dark", { width: 360, height: 700 });
}

/** Checks the layout only: one real shard is repeated. */
async function hundredNodes(page) {
  const status = await (await fetch(`${url}console/status`)).json();
  const [primary, replica] = ["primary", "replica"].map((role) => status.nodes.find((node) => node.role === role && node.state === "up"));
  status.nodes = Array.from({ length: 50 }, (_, i) => [
    { ...primary, id: `p${i}`, address: `10.20.100.${i}:6379`, slots: [[i * 328, Math.min(16383, i * 328 + 327)]] },
    { ...replica, id: `r${i}`, address: `10.20.101.${i}:6379`, parent: `p${i}`, self: false, state: i === 7 ? "down" : "up" },
  ]).flat();
  await page.route(/status/, (route) => route.fulfill({ json: status }));
  await see(page, ".node", "10.20.", 99);
  await capture(page, "hundred");
  await capture(page, "hundred-narrow", "light", { width: 360, height: 700 });
}

async function sites(page) {
  await see(page, ".badge", "Active site east");
  await see(page, ".badge.good", /Standby west · [\d.]+ s behind/);
  await see(page, ".badge.good", "Ready to switch sites");
  await see(page, ".site", "Site west · standby");
  ok(first, "consistency", "switch", "west");
  await see(page, ".badge", "Active site west");
  await see(page, ".node.primary", "west");
  await see(page, "#doctor", "No findings at");
  await capture(page, "sites");
  const frozen = [first + 1, first + 2].map(pid);
  frozen.forEach((each) => process.kill(each, "SIGSTOP"));
  try {
    await see(page, ".badge.warn", "Standby east");
    await see(page, ".finding", "standby-down");
    await see(page, ".banner", "Can switch sites now: no");
    await see(page, ".badge", "Ready to fail over");
    await capture(page, "sites-narrow", "dark", { width: 360, height: 700 });
  } finally {
    frozen.forEach((each) => process.kill(each, "SIGCONT"));
  }
}

async function main() {
  const browser = await chromium.launch({
    executablePath: execSync("command -v chromium", { encoding: "utf8" }).trim(),
    args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  });
  const page = await browser.newPage({ viewport: WIDE });
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.stack));
  page.on("console", (message) => /Content.Security|Trusted|404/.test(message.text()) && faults.push(message.text()));
  page.on("request", (request) => new URL(request.url()).hostname !== "127.0.0.1" && faults.push(request.url()));
  try {
    assert.match((await page.goto(url)).headers()["content-security-policy"], /^default-src 'none'/);
    await { group, strong, selfManaged, shards, sites, cluster }[scenario](page);
    for (const base of [url, `http://127.0.0.1:${first + 3101}/`]) {
      for (const path of ["console/status", "metrics"]) assert.doesNotMatch(await (await fetch(base + path)).text(), /secret/);
    }
    assert.deepEqual(faults, []);
  } catch (error) {
    console.error(new Set(faults), await page.innerText("body"));
    throw error;
  } finally {
    children.forEach((child) => child.kill());
    await browser.close();
  }
}

main();
