import { shardLink } from "./deployment.js";
import { byId, bytes, count, el, meter, place, render, usage } from "./view.js";

const SLOTS = 16384;
const TONES = { balanced: "good", serving: "good", moving: "info", joining: "info", leaving: "info", unreachable: "bad" };

const badge = (state) => el(`span.badge.${TONES[state] ?? "warn"}`, state);

function slotBar({ slots, share = slots }) {
  const bar = el("div.track.meter.info", place(el("i"), 0, slots / SLOTS), share !== slots && place(el("i.target"), share / SLOTS, 0));
  return [`${slots} ${share === slots ? `(${Math.round((100 * slots) / SLOTS)}%)` : `→ ${share}`}`, bar];
}

function row(shard, status) {
  const { name, primary, state = primary ? "serving" : "unreachable", keyCount, memoryBytes: used, memoryLimitBytes: limit } = shard;
  const live = status.shards?.find(({ nodes }) => nodes.some((each) => shard.nodes.includes(each)));
  const load = status.shards ? live?.load : status.activity.points.at(-1);
  const up = status.nodes.filter((node) => shard.nodes.includes(node.address) && node.state === "up").length;
  return el(
    live && live.name === status.shard ? "tr.chosen" : "tr",
    el("td", el("b", live ? shardLink(live.name) : name), el("div.muted", primary ? `primary ${primary}` : "no primary")),
    el("td", badge(state)),
    el("td", el(`span.state.${up < shard.nodes.length ? "warn" : "good"}`, `${up} of ${shard.nodes.length} up`)),
    el("td", slotBar(shard)),
    el("td", limit ? count(keyCount) : "–"),
    el("td", limit ? [`${bytes(used)}, ${usage(used, limit)}`, meter(used / limit)] : "–"),
    el("td", load ? count(load.commandsPerMinute / 60) : "–"),
  );
}

function progress({ state, waitingFor, slotsToMove, move }) {
  if (!state) return "The first group has not reported their load.";
  return [
    waitingFor && `Waiting for ${waitingFor}.`,
    move && `Moving slots ${move.ranges} from ${move.from} to ${move.to}.`,
    slotsToMove > 0 && `${slotsToMove} slots left to move.`,
  ].filter(Boolean).join(" ");
}

export function showShards(status) {
  const shards = status.doctor?.shards;
  byId("shards").hidden = !shards;
  if (!shards) return;
  const headings = ["Shard", "State", "Nodes", "Slots", "Keys", "Memory", "Commands/s"];
  render(
    byId("shards"),
    el("div.spread", el("h2", "Shards"), shards.state && badge(shards.state)),
    el("p", progress(shards)),
    el("div.scrolls", el("table", el("tr", headings.map((each) => el("th", each))), shards.members.map((each) => row(each, status)))),
  );
}
