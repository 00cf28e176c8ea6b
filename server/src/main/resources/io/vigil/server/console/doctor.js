import { byId, clock, el, render } from "./view.js";

const TONES = { critical: "bad", warning: "warn" };

/** The name by which the doctor knows a node. */
export const subjectOf = (node, doctor) => (node.self && doctor?.self) || node.address;

/** The findings on a node, and on the shard that it leads; the worst first. */
export function findingsOn(node, doctor) {
  const subject = subjectOf(node, doctor);
  return (doctor?.findings ?? []).filter(({ subjects }) => subjects.includes(subject) || subjects.includes(`shard ${subject}`));
}

/** A finding with a `meaning` is a risk whose code reads like an outage. */
const toneOf = ({ severity, meaning }) => (meaning ? "warn" : TONES[severity]);

export const worstTone = (findings) => (findings.some((each) => toneOf(each) === "bad") ? "bad" : "warn");

export const labelOf = ({ code, meaning }) => meaning?.split(".")[0].toLowerCase() ?? code;

export function findingRow(finding) {
  const { severity, code, subjects, message, meaning, remedy } = finding;
  return el(
    `div.finding.${toneOf(finding)}`,
    el("p", el("span.badge", meaning ? "at risk" : severity), el("b", meaning ?? code), el("bdi.muted", subjects.join(", "), meaning && ` · ${code}`)),
    el("p", message),
    el("p.muted", `Remedy: ${remedy}`),
  );
}

export function doctorBadge(doctor) {
  const total = doctor?.findings?.length;
  return total > 0 && el(`span.badge.${worstTone(doctor.findings)}`, `${total} ${total === 1 ? "finding" : "findings"}`);
}

function gapRow({ subjects, message }) {
  return el("p.muted", `${subjects.length > 3 ? `${subjects.length} nodes` : subjects.join(", ")}: ${message}`);
}

function summary(doctor, { wallMs, nowMs }) {
  if (!doctor) return "Examining…";
  if (doctor.error) return `Could not run: ${doctor.error}`;
  const verdict = doctor.unchecked.length > 0 ? "No findings in what could be checked" : "No findings";
  const elsewhere = doctor.elsewhere > 0 ? ` · ${doctor.elsewhere} in other shards` : "";
  return `${doctor.findings.length > 0 ? "Examined" : verdict} at ${clock(wallMs - nowMs + doctor.atMs)}${elsewhere}`;
}

export function showDoctor(status) {
  const { findings = [], unchecked = [] } = status.doctor ?? {};
  render(
    byId("doctor"),
    el("div.spread", el("h2", "Doctor"), el("span.muted", summary(status.doctor, status))),
    findings.length > 0 && el("div.findings", findings.map(findingRow)),
    unchecked.length > 0 &&
      el("div.unchecked", el("h3", "Not checked from here; vigil-cli --doctor can"), unchecked.map(gapRow)),
  );
}
