import { byId, bytes, count, el, meter, place, render, usage } from "./view.js";

const SLOTS = 16384;
const TONES = { balanced: "good", serving: "good", moving: "info", joining: "info", leaving: "info", unreachable: "bad" };

let earlier;
let latest;

const badge = (state) => el(`span.badge.${TONES[state] ?? "warn"}`, state);

/** From the counters of the doctor's last two reports; a new primary counts from its own start. */
function rate({ name, primary, commands }) {
  const before = earlier?.shards?.members.find((each) => each.name === name && each.primary === primary);
  return commands >= before?.commands ? count((1000 * (commands - before.commands)) / (latest.atMs - earlier.atMs)) : "–";
}

function slotBar({ slots, share = slots }) {
  const bar = el("div.track.meter.info", place(el("i"), 0, slots / SLOTS), share !== slots && place(el("i.target"), share / SLOTS, 0));
  return [`${slots} ${share === slots ? `(${Math.round((100 * slots) / SLOTS)}%)` : `→ ${share}`}`, bar];
}

function row(shard) {
  const { name, primary, state = primary ? "serving" : "unreachable", keyCount, memoryBytes: used, memoryLimitBytes: limit } = shard;
  return el(
    "tr",
    el("td", el("b", name), el("div.muted", primary ? `primary ${primary}` : "no primary")),
    el("td", badge(state)),
    el("td", slotBar(shard)),
    el("td", limit ? count(keyCount) : "–"),
    el("td", limit ? [`${bytes(used)}, ${usage(used, limit)}`, meter(used / limit)] : "–"),
    el("td", rate(shard)),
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

export function showShards({ doctor }) {
  if (doctor?.atMs !== latest?.atMs) [earlier, latest] = [latest, doctor];
  const shards = doctor?.shards;
  byId("shards").hidden = !shards;
  if (!shards) return;
  const headings = ["Shard", "State", "Slots", "Keys", "Memory", "Commands/s"];
  render(
    byId("shards"),
    el("div.spread", el("h2", "Shards"), shards.state && badge(shards.state)),
    el("p", progress(shards)),
    el("div.scrolls", el("table", el("tr", headings.map((each) => el("th", each))), shards.members.map(row))),
  );
}
