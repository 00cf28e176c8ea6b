import { address, byId, bytes, count, el, render } from "./view.js";

/** The stages of CLUSTER MIGRATESLOTS, at the source and at the target. */
const STAGES = [
  ["connecting", "waiting-for-ack", "waiting-to-snapshot"],
  ["snapshotting", "receiving-snapshot"],
  ["replicating", "waiting-for-paused"],
  ["failover-paused", "failover-requested", "failover-granted"],
  ["success"],
];

/** Without a fraction, the bar is indeterminate. */
function row(title, detail, fraction) {
  const bar = el("progress");
  bar.ariaLabel = title;
  if (fraction !== undefined) bar.value = fraction;
  return el("div.transfer", el("div.spread", el("span", title), el("span.muted", detail)), bar);
}

function sync(node) {
  const title = `Full sync to ${address(node.address)}`;
  const { syncedBytes: done, syncTotalBytes: total, snapshotKeys: keys, snapshotTotalKeys: allKeys } = node;
  if (total > 0) return row(title, `${bytes(done)} of ${bytes(total)}`, done / total);
  if (allKeys > 0) return row(title, `snapshot at ${count(keys)} of ${count(allKeys)} keys`, keys / allKeys);
  return row(title, done ? `${bytes(done)} received` : "in progress");
}

function migration({ slots, from, to, state, keys, sentBytes }, nodes) {
  const name = (id) => address(nodes.find((node) => node.id === id)?.address ?? "unknown");
  const stage = STAGES.findIndex((states) => states.includes(state)) + 1;
  const facts = [
    stage && stage < STAGES.length ? `${state} (stage ${stage} of ${STAGES.length})` : state,
    sentBytes && `${bytes(sentBytes)} sent`,
    keys !== undefined && `${count(keys)} keys on this node`,
  ];
  const measurable = stage > 0 || state === "failed" || state === "cancelled";
  return row(
    from ? `Slots ${slots}: ${name(from)} → ${name(to)}` : `Slots ${slots}`,
    facts.filter(Boolean).join(" · "),
    measurable ? stage / STAGES.length : undefined,
  );
}

export function showTransfers({ nodes, mode, migrations = [], doctor, shard }) {
  const rows = [...nodes.filter((node) => node.link === "syncing").map(sync), ...migrations.map((each) => migration(each, nodes))];
  const move = doctor?.shards?.move;
  if (move && (!shard || [move.from, move.to].includes(`shard ${shard}`))) rows.push(row(`Slots ${move.ranges}: ${move.from} → ${move.to}`, "moving"));
  const empty = mode === "sentinel" || mode === "group" ? "None in progress." : "None in progress on this node.";
  render(byId("transfers"), rows.length > 0 ? rows : el("p.muted", empty));
}
