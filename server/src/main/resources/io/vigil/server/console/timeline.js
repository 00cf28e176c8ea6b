import { byId, clock, el, millis, place, render } from "./view.js";

const TONES = {
  "Last reply": "quiet",
  SDOWN: "warn",
  PFAIL: "warn",
  Timeout: "warn",
  "Node down": "warn",
  "Primary lost": "bad",
  ODOWN: "bad",
  FAIL: "bad",
  Aborted: "bad",
  Promoted: "good",
  Reconfigured: "good",
  Recovered: "good",
  Serving: "good",
  Finished: "good",
};

/** Failovers that the user has opened or closed. By default only the newest is open. */
const expanded = new Map();

function outcomeBadge({ outcome, steps, outageMs }, nowMs) {
  if (outageMs !== undefined) return el("span.badge.good", `writes resumed in ${millis(outageMs)}`);
  if (outcome === "running") return el("span.badge.warn", `running for ${millis(nowMs - steps[0].atMs)}`);
  if (outcome === "abandoned") return el("span.badge", "abandoned");
  const index = steps.findIndex((step) => step.label === "Promoted");
  return el("span.badge.good", index > 0 ? `promoted in ${millis(steps[index].atMs - steps[0].atMs)}` : "promoted");
}

function stepRow(step, index, steps) {
  const start = steps[0].atMs;
  const span = steps.at(-1).atMs - start || 1;
  const before = steps[Math.max(0, index - 1)].atMs;
  return el(
    `li.${TONES[step.label] ?? "info"}`,
    el("b", step.label),
    el("span.detail", step.detail),
    el("div.track", place(el("i"), (before - start) / span, (step.atMs - before) / span)),
    el("span.gap", index > 0 && `+${millis(step.atMs - before)}`),
  );
}

const dated = (ms) => `${new Date(ms).toLocaleDateString([], { dateStyle: "medium" })}, ${clock(ms)}`;
const startOf = ({ startedMs, steps }, { nowMs, wallMs }) => startedMs ?? wallMs - nowMs + steps[0].atMs;

function timeline(failover, index, status) {
  const { nowMs, nodes } = status;
  const { from, to, steps, reason, leader, recorder, startedMs } = failover;
  const key = `${from} ${startedMs ?? steps[0].atMs}`;
  const when = dated(startOf(failover, status));
  const shard = nodes.find((node) => node.address === (to ?? from))?.shard;
  const summary = el(
    "summary",
    el("span", el("b", to ? `${from} → ${to}` : from), el("span.muted", when, shard && ` · shard ${shard}`, leader && ` · recorded by the leader, ${leader}`, recorder && ` · recorded by ${recorder}`)),
    outcomeBadge(failover, nowMs),
  );
  const details = el(
    "details",
    summary,
    el("ol", steps.map(stepRow)),
    to && el("p.reason", el("b", `Why ${to}? `), reason || "It was chosen elsewhere, and this node has no record of why."),
  );
  details.dataset.key = key;
  details.open = expanded.get(key) ?? index === 0;
  summary.addEventListener("click", () => expanded.set(key, !details.open));
  return details;
}

function auditList(lines) {
  const row = ({ timeMs, node, text }) => el("li", el("code", text), el("span.muted", dated(timeMs), node && ` · logged by ${node}`));
  return lines.length > 0 && el("ul.audit", lines.map(row));
}

/** Shows the failovers, and between them the audit lines, newest first. */
export function showFailovers(status) {
  const lines = [...(status.audit ?? [])];
  const takeAfter = (ms) => lines.splice(0, lines.filter((line) => line.timeMs > ms).length);
  const timelines = (status.failovers ?? []).flatMap((each, index) => [auditList(takeAfter(startOf(each, status))), timeline(each, index, status)]);
  const empty =
    status.mode === "standalone"
      ? "Sentinels record failovers. Open a Sentinel's console to see them and the whole group."
      : status.activity
        ? "No failover that a running node remembers."
        : "No failover since this node started.";
  render(byId("failovers"), timelines.length > 0 ? timelines : el("p.muted", empty), auditList(lines));
}
