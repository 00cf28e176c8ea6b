import { showActivity, showConsoles } from "./activity.js";
import { addHistory, addSample, clearCharts } from "./charts.js";
import { showDetails } from "./details.js";
import { doctorBadge, showDoctor } from "./doctor.js";
import { showShards } from "./shards.js";
import { showFailovers } from "./timeline.js";
import { showTopology } from "./topology.js";
import { showTransfers } from "./transfers.js";
import { address, byId, clock, el, render } from "./view.js";

const POLL_MS = 1000;
const TIMEOUT_MS = 3000;
/** After such a pause, as in a hidden tab, the node's history fills the charts again. */
const RELOAD_MS = 8000;
const MODES = { sentinel: "Sentinel", cluster: "Cluster node", group: "Group node", standalone: "Server" };

let latest;
let answeredAt;

function consistencyBadge({ consensus }) {
  if (!consensus) return el("span.badge", "Asynchronous replication");
  const { voters, online } = consensus;
  const detail = voters ? ` · ${online === undefined ? "" : `${online} of `}${voters} voters` : "";
  return el(`span.badge.${online < voters ? "warn" : "info"}`, `Strong consistency${detail}`);
}

function failoverBadge({ failovers, quorum, obstacle, doctor }) {
  if (obstacle) return el("span.badge.bad", "Cannot fail over");
  if (failovers?.some((each) => each.outcome === "running")) return el("span.badge.warn", "Failover pending");
  return quorum && doctor?.status !== "critical" && el("span.badge.good", "Ready to fail over");
}

function showHeader(status) {
  const { nodes, groups = [] } = status;
  const self = nodes.find((node) => node.self);
  const viewer = `${MODES[status.mode]} ${self ? address(self.address) : ""}`;
  const up = nodes.filter((node) => node.state === "up").length;
  document.title = `${status.group ?? viewer} · Vigil`;
  render(byId("subject"), groups.length < 2 && el("bdi", status.group ?? viewer));
  render(byId("groups"), groups.map((name) => new Option(name, name)));
  byId("groups").hidden = groups.length < 2;
  if (status.group !== latest?.group) byId("groups").value = status.group;
  render(
    byId("badges"),
    nodes.length > 0 && [
      failoverBadge(status),
      doctorBadge(status.doctor),
      el(`span.badge.${up < nodes.length ? "warn" : "good"}`, `${up} of ${nodes.length} nodes up`),
      consistencyBadge(status),
    ],
  );
  const problem = status.problem || status.consensus?.problem;
  render(
    byId("problems"),
    problem && el("p.banner", `Unhealthy: ${problem}`),
    status.obstacle && el("p.banner", `A failover would fail. ${status.obstacle}.`),
  );
  byId("footer").textContent = `Seen from ${viewer} · Vigil ${status.version} · updated ${clock(Date.now())}`;
}

async function fetchJson(name) {
  const response = await fetch(`console/${name}?${location.hash.slice(1)}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

async function fetchAll() {
  const status = await fetchJson("status");
  const continues = latest && status.group === latest.group && byId("offline").hidden && Date.now() - answeredAt < RELOAD_MS;
  return { status, history: continues ? undefined : await fetchJson("history") };
}

function show({ status, history }) {
  if (status.group !== latest?.group) clearCharts();
  if (history) addHistory(history.samples, status);
  byId("offline").hidden = true;
  document.body.className = status.nodes.length > 16 ? "large" : "";
  showHeader(status);
  showTopology(status);
  showConsoles(status);
  showActivity(status);
  showDoctor(status);
  showShards(status);
  showDetails(status);
  showTransfers(status);
  showFailovers(status);
  addSample(status);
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
  fetchAll()
    .then(show, showOffline)
    .finally(() => setTimeout(poll, POLL_MS));
}

byId("groups").addEventListener("change", (event) => {
  location.hash = encodeURIComponent(event.target.value);
});
poll();
