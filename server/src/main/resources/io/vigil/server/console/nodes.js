import { shardLink } from "./deployment.js";
import { linkText, tone } from "./topology.js";
import { address, byAddress, byId, bytes, count, duration, el, hitRate, percent, render, usage } from "./view.js";

function name(node) {
  const button = el(`button.address.${tone(node)}`, el("bdi", address(node.address)));
  button.dataset.id = node.id;
  button.ariaHasPopup = "dialog";
  return button;
}

function state(node) {
  return el(`span.state.${tone(node)}`, [node.trouble, linkText(node)].filter(Boolean).join(" · ") || "up");
}

/** A column from one of the doctor's facts, which it lacks for a node that it could not read. */
const fact = (field, format) => ({ facts }) => facts?.[field] !== undefined && format(facts[field], facts);

/** A column that does not apply to a witness. */
const ofData = (cell) => (node) => node.role !== "witness" && cell(node);

/** INFO counts the links between a group's nodes as clients, and the group's own samples do not. */
function clients(node, { activity }) {
  const value = activity ? activity.clients[node.address] : node.facts?.clients;
  return node.state === "up" && value !== undefined && count(value);
}

const COLUMNS = [
  ["Node", name],
  ["Shard", (node) => node.shard && shardLink(node.shard, node.shard)],
  ["Role", (node) => [node.role, node.voter && "voter", node.self && "this node"].filter(Boolean).join(" · ")],
  ["State", state],
  ["Site", (node) => node.site],
  ["Zone", fact("zone", String)],
  ["Version", fact("version", String)],
  ["Uptime", fact("uptimeSeconds", duration)],
  ["Memory", fact("memoryBytes", (used, { role, memoryLimitBytes }) => (role === "witness" ? bytes(used) : `${bytes(used)}, ${usage(used, memoryLimitBytes)}`))],
  ["Keys", ofData(fact("keyCount", count))],
  ["Clients", clients],
  ["Hit rate", fact("hits", (hits, { misses }) => hits + misses > 0 && percent(hitRate(hits, misses)))],
  ["Evicted", ofData(fact("evicted", count))],
];

const ROLES = ["primary", "replica", "witness", "sentinel"];
const section = ({ shard = "", site = "" }) => `${shard} ${site}`;

export function showNodes(status) {
  const nodes = [...status.nodes].sort(
    (a, b) => byAddress(section(a), section(b)) || ROLES.indexOf(a.role) - ROLES.indexOf(b.role) || byAddress(a.address, b.address),
  );
  const columns = COLUMNS.filter(([heading, cell]) => !["Shard", "Site", "Zone"].includes(heading) || nodes.some(cell));
  const row = (node, index) =>
    el(section(node) === section(nodes[index - 1] ?? {}) ? "tr" : "tr.first", columns.map(([, cell]) => el("td", cell(node, status) || "–")));
  render(byId("nodes"), el("table", el("thead", el("tr", columns.map(([heading]) => el("th", heading)))), el("tbody", nodes.map(row))));
}
