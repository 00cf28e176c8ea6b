import { showActivity, showConsoles } from "./activity.js";
import { addHistory, addSample, clearCharts } from "./charts.js";
import { joined, narrowed } from "./deployment.js";
import { showDetails } from "./details.js";
import { showDoctor } from "./doctor.js";
import { showHeader } from "./header.js";
import { showNodes } from "./nodes.js";
import { showShards } from "./shards.js";
import { showFailovers } from "./timeline.js";
import { showTopology } from "./topology.js";
import { showTransfers } from "./transfers.js";
import { byId, clock, el, render } from "./view.js";

const POLL_MS = 1000;
const TIMEOUT_MS = 3000;
/** After such a pause, as in a hidden tab, the node's history fills the charts again. */
const RELOAD_MS = 8000;

let latest;
let answeredAt;
let timer;

/** Whose load the charts show. */
const scope = (status) => JSON.stringify([status?.group, status?.shard]);
const measured = ({ shards }) => String(shards?.filter((each) => each.measured).map((each) => each.name));

async function fetchJson(name, hash) {
  const response = await fetch(`console/${name}?${hash.slice(1)}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

async function fetchAll(hash) {
  const status = await fetchJson("status", hash);
  const continues =
    latest && scope(status) === scope(latest) && measured(status) === measured(latest) && byId("offline").hidden && Date.now() - answeredAt < RELOAD_MS;
  return { status, history: continues ? undefined : await fetchJson("history", hash) };
}

function show({ status, history }) {
  const whole = joined(status);
  const part = narrowed(whole);
  if (scope(status) !== scope(latest)) clearCharts();
  if (history) addHistory(history.samples, status);
  byId("offline").hidden = true;
  document.body.className = part.nodes.length > 16 ? "large" : "";
  showHeader(whole, latest);
  showShards(whole);
  showNodes(part);
  showTopology(part);
  showConsoles(part);
  showActivity(part);
  showDoctor(part);
  showDetails(part);
  showTransfers(part);
  showFailovers(part);
  addSample(part);
  latest = status;
  answeredAt = Date.now();
}

function showOffline(error) {
  const age = answeredAt ? ` This page shows its state at ${clock(answeredAt)}.` : "";
  render(byId("offline"), el("span", `This node is not answering (${error.name === "TimeoutError" ? "timeout" : error.message}).${age} Retrying…`));
  byId("offline").hidden = false;
  render(byId("badges"), el("span.badge.bad", "Disconnected"));
  document.body.classList.add("stale");
  addSample(undefined);
}

function poll() {
  const { hash } = location;
  timer = undefined;
  fetchAll(hash)
    .then(show, showOffline)
    .finally(() => (timer = setTimeout(poll, hash === location.hash ? POLL_MS : 0)));
}

addEventListener("hashchange", () => {
  if (timer === undefined) return; // The running poll notices it.
  clearTimeout(timer);
  poll();
});
byId("groups").addEventListener("change", (event) => {
  location.hash = encodeURIComponent(event.target.value);
});
poll();
