// Joins the node's live view with the doctor's report, and narrows both to a shard.

import { subjectOf } from "./doctor.js";
import { el } from "./view.js";

/** Of another shard's node, the live view has only the role and state. */
function reportedLinks({ voter, link, syncedBytes, syncTotalBytes } = {}, { vote, lagBytes, site } = {}) {
  return { voter: voter ?? vote, site, link, syncedBytes, syncTotalBytes, estimatedLagBytes: lagBytes };
}

/** The findings that say that a node works badly, even while the others can do without it. */
const SICKNESSES = ["persistence-failing", "slow-disk", "node-stalls", "new-connections-fail", "large-packets-lost", "slow-link", "commits-stalled", "lag"];

/** What is wrong with a node that replies. Outside this node's group, only the doctor knows. */
function troubleOf(node, row, doctor) {
  if (node.state !== "up") return "";
  const finding = doctor?.findings?.find(({ code, subjects }) => subjects.includes(subjectOf(node, doctor)) && SICKNESSES.includes(code));
  return [row?.ready === false && "not ready", (node.defect ?? finding?.code)?.replaceAll("-", " ")].filter(Boolean).join(" · ");
}

/** Gives each node its shard, its `trouble`, and the `facts` and `row` that the doctor has on it. */
export function joined(status) {
  const { doctor, shards } = status;
  const nodes = status.nodes.map((node) => {
    const reported = (list) => list?.find((each) => each.address === subjectOf(node, doctor));
    const facts = node.state === "down" ? undefined : reported(doctor?.nodes);
    const row = reported(doctor?.overview?.members);
    const shard = shards?.find((each) => each.nodes.includes(node.address))?.name;
    return { ...(shards && node.voter === undefined && reportedLinks(facts, row)), ...node, shard, facts, row, trouble: troubleOf(node, row, doctor) };
  });
  return { ...status, nodes };
}

/** The node has already narrowed the load and the failovers. */
export function narrowed(status) {
  const { shard, doctor } = status;
  if (!shard) return status;
  const others = new Set(status.nodes.filter((node) => node.shard !== shard).flatMap(({ address }) => [address, `shard ${address}`]));
  const here = (list) => list?.filter(({ subjects }) => !subjects.every((subject) => others.has(subject)));
  const findings = here(doctor?.findings);
  return {
    ...status,
    nodes: status.nodes.filter((node) => node.shard === shard),
    doctor: findings ? { ...doctor, findings, unchecked: here(doctor.unchecked), elsewhere: doctor.findings.length - findings.length } : doctor,
  };
}

/** Without a name, it leads back to all shards. */
export function shardLink(name, text = `shard ${name}`) {
  const link = el("a", el("bdi", text));
  link.href = `#${encodeURIComponent(name)}`;
  return link;
}
