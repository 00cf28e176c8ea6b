import { shardLink } from "./deployment.js";
import { findingsOn, labelOf, worstTone } from "./doctor.js";
import { address, byAddress, byId, bytes, el, place, render } from "./view.js";

const SLOTS = 16384;
const STATES = { down: "down", suspected: "not replying", unknown: "state unknown" };

const firstSlot = (node) => node.slots?.[0]?.[0] ?? SLOTS;
const slotCount = (node) => node.slots.reduce((sum, [first, last]) => sum + last - first + 1, 0);

/** No red, which marks unserved slots. Later rounds are lighter or darker. */
const HUES = [255, 65, 160, 325, 105, 210, 295, 135];
const LIGHTNESS = [0.58, 0.76, 0.68, 0.66, 0.84, 0.76, 0.46, 0.5];

function shardColor(index) {
  const [round, hue] = [Math.floor(index / HUES.length), index % HUES.length];
  return `oklch(${LIGHTNESS[(hue + 3 * round) % HUES.length]} 0.15 ${HUES[hue]})`;
}

export function linkText(node) {
  if (node.state !== "up") return STATES[node.state];
  if (node.role !== "replica") return "";
  if (node.link === "down") return "link down";
  if (node.link === "syncing") return "full sync";
  if (node.parent === undefined) return "";
  if (node.lagSeconds > 1) return `no ack for ${node.lagSeconds} s`;
  if (node.lagBytes !== undefined) return `lag ${bytes(node.lagBytes)}`;
  return node.estimatedLagBytes === undefined ? "link up" : `lag ≈ ${bytes(node.estimatedLagBytes)}`;
}

export function tone(node) {
  if (node.state === "down") return "bad";
  const impaired = node.role === "replica" && (node.link === "down" || node.link === "syncing" || node.lagSeconds > 2);
  return node.state !== "up" || impaired || node.trouble ? "warn" : "good";
}

/** Gossip says nothing about the replication links of other nodes. */
const linkTone = (node) => (node.link || node.state !== "up" ? tone(node) : "quiet");

/** A long address breaks before its port. */
const wrappable = (text) => text.split(/(?=:\d+$)/).flatMap((part) => [part, el("wbr")]);

function box(node) {
  const facts = [node.site, node.role, node.voter && "voter", node.self && "this node", node.findings.length === 0 && node.trouble, linkText(node)];
  const button = el(
    `button.node.${node.role}.${tone(node)}`,
    el("bdi.address", wrappable(address(node.address))),
    node.name && el("bdi.muted", node.name),
    el("span.facts", facts.filter(Boolean).join(" · ")),
    flag(node.findings),
  );
  button.dataset.id = node.id;
  button.ariaHasPopup = "dialog";
  return button;
}

function flag(findings) {
  return findings.length > 0 && el(`span.flag.${worstTone(findings)}`, [...new Set(findings.map(labelOf))].join(", "));
}

/** Takes the nodes that it draws out of `pending`, so a replication cycle ends. */
function tree(node, pending) {
  pending.delete(node);
  const children = [...pending].filter((each) => each.parent === node.id);
  children.forEach((child) => pending.delete(child));
  const branches = children.map((child) => el(`li.${linkTone(child)}`, tree(child, pending)));
  return [box(node), branches.length > 0 && el(branches.length > 8 ? "ul.many" : "ul", branches)];
}

function slotMap(owners) {
  const ranges = owners.flatMap((node, index) =>
    node.slots.map(([first, last]) => {
      const range = place(el("i"), first / SLOTS, (last - first + 1) / SLOTS);
      range.style.background = node.state === "down" ? "var(--bad)" : shardColor(index);
      range.title = `${first}–${last}: ${address(node.address)}`;
      return range;
    }),
  );
  const served = owners.filter((node) => node.state !== "down").reduce((sum, node) => sum + slotCount(node), 0);
  return [el("div.track.slots", ranges), el("p.muted", `${served} of ${SLOTS} slots served`)];
}

function shardTitle(node, index) {
  const ranges = node.slots.map(([first, last]) => (first === last ? first : `${first}–${last}`));
  if (ranges.length === 0) return el("h3", "No slots");
  const swatch = el("i.swatch");
  swatch.style.background = shardColor(index);
  return el("h3", swatch, ranges.length > 1 ? `${slotCount(node)} slots, ${ranges.length} ranges` : `Slots ${ranges[0]}`);
}

/** The trees of a cluster, a group, or one shard of several. */
function treesOf(nodes, mode, fansOut) {
  const primaries = nodes.filter((node) => node.role === "primary");
  const pending = new Set(nodes.filter((node) => node.role === "replica"));
  const selector = fansOut && pending.size <= 3 ? "div.tree.fan" : "div.tree";
  const trees = primaries.map((node, index) => el(selector, mode === "cluster" && shardTitle(node, index), tree(node, pending)));
  if (mode === "group" && primaries.length === 0) {
    trees.push(el("div.sentinels", el("h3", "No primary"), el("div", [...pending].map(box))));
    pending.clear();
  }
  for (const stray of pending) {
    trees.push(el("div.tree", el("h3", `Replicates from ${stray.parent ?? "an unknown node"}`), tree(stray, pending)));
  }
  return trees;
}

/** The primary's site is a tree, and any other a panel of its own. */
function sitesOf(nodes, mode, fansOut) {
  const sites = [...new Set(nodes.map((node) => node.site))].sort();
  if (sites.length < 2 || !sites.every(Boolean)) return treesOf(nodes, mode, fansOut);
  return sites.map((site) => {
    const own = nodes.filter((node) => node.site === site);
    const title = el("h3", `Site ${site} · ${own.some((node) => node.voter) ? "active" : "standby"}`);
    return own.some((node) => node.role === "primary") ? el("div.site", title, treesOf(own, mode, fansOut)) : el("div.site.sentinels", title, el("div", own.map(box)));
  });
}

export function showTopology({ nodes, mode, quorum, doctor, shards, shard }) {
  const cluster = mode === "cluster";
  const withFindings = (node) => ({ ...node, findings: findingsOn(node, doctor) });
  const sorted = nodes.map(withFindings).sort((a, b) => firstSlot(a) - firstSlot(b) || byAddress(a.address, b.address));
  const sentinels = sorted.filter((node) => node.role === "sentinel");
  const witnesses = sorted.filter((node) => node.role === "witness");
  const shardTrees = ({ name }) => el("div", el("h3", shardLink(name)), sitesOf(sorted.filter((node) => node.shard === name), mode, false));
  const several = shards && !shard;
  render(
    byId("topology"),
    nodes.length === 0 && el("p.muted", "This Sentinel monitors no group."),
    cluster && slotMap(sorted.filter((node) => node.role === "primary")),
    el(cluster || several ? "div.shards" : "div.stack", several ? shards.map(shardTrees) : sitesOf(sorted, mode, !cluster)),
    witnesses.length > 0 && el("div.sentinels", el("h3", "Witness · stores no data"), el("div", witnesses.map(box))),
    sentinels.length > 0 &&
      el("div.sentinels", el("h3", quorum ? `Sentinels · quorum ${quorum}` : "Connected Sentinels"), el("div", sentinels.map(box))),
  );
}
