import { findingRow, findingsOn } from "./doctor.js";
import { address, byId, bytes, count, duration, el, meter, render, usage } from "./view.js";

const dialog = byId("details");
let selectedId;
let latest;

function topologyRows(node, nodes) {
  const parent = nodes.find((each) => each.id === node.parent);
  const lag = node.lagBytes ?? node.estimatedLagBytes;
  return [
    ["Role", [node.role, node.voter && "voter", node.self && "this node"].filter(Boolean).join(" · ")],
    ["State", node.state],
    ["Shard", node.shard],
    ["Site", node.site],
    ["Node ID", node.slots && node.id],
    ["Slots", node.slots?.map(([first, last]) => (first === last ? first : `${first}–${last}`)).join(", ")],
    ["Primary", parent && address(parent.address)],
    ["Link", node.link],
    ["Lag", lag !== undefined && `${node.lagBytes === undefined ? "≈ " : ""}${bytes(lag)}`],
  ];
}

function reportedRows(facts) {
  const common = [
    ["Version", facts.version],
    ["Zone", facts.zone],
    ["Uptime", duration(facts.uptimeSeconds)],
    ["Connections", `${facts.clients} of ${facts.maxClients}`],
  ];
  if (facts.memoryBytes === undefined || facts.role === "witness") return common;
  const { memoryBytes: used, memoryLimitBytes: limit } = facts;
  return [
    ...common,
    ["Memory", [`${bytes(used)}, ${usage(used, limit)}`, limit > 0 && meter(used / limit)]],
    ["Eviction", `${facts.policy} · ${count(facts.evicted)} keys evicted`],
    ["Keys", count(facts.keyCount)],
    ["Throughput", `${count(facts.commandsPerSecond)} commands/s`],
    ["AOF", facts.aof ? "on" : "off"],
    ["Replication offset", String(facts.offset)],
  ];
}

export function showDetails(status) {
  latest = status;
  const node = status.nodes.find((each) => each.id === selectedId);
  if (!node) return dialog.close();
  const { facts } = node;
  const rows = [...topologyRows(node, status.nodes), ...(facts ? reportedRows(facts) : [])];
  render(byId("details-title"), el("bdi", address(node.address)));
  render(
    byId("details-body"),
    el("dl", rows.filter(([, value]) => value).flatMap(([name, value]) => [el("dt", name), el("dd", value)])),
    !facts && el("p.muted", status.doctor ? "This console could not read more from that node." : "Examining…"),
    findingsOn(node, status.doctor).map(findingRow),
  );
}

document.querySelector("main").addEventListener("click", ({ target }) => {
  const box = target.closest("button[data-id]");
  if (!box) return;
  selectedId = box.dataset.id;
  dialog.showModal();
  showDetails(latest);
});
// Only the backdrop has the dialog itself as its target.
dialog.addEventListener("click", ({ target }) => (target === dialog || target.id === "details-close") && dialog.close());
