import { byId, clock, count, el, micros, place, render } from "./view.js";

const row = (cell, values) => el("tr", values.map((value) => el(cell, value)));
const table = (headings, rows, empty) =>
  rows.length > 0 ? el("table", el("thead", row("th", headings)), el("tbody", rows.map((each) => row("td", each)))) : el("p.muted", empty);
const name = (command) => el("b", command.toUpperCase().replace("|", " "));

function busiestRow(each, _, [first]) {
  const share = el("div.track.info", place(el("i"), 0, each.micros / (first.micros || 1)));
  return [name(each.command), count(each.calls), micros(each.micros / each.calls), micros(each.micros), share];
}

const slowRow = (each) => [name(each.command), micros(each.micros), el("bdi", each.node), clock(each.timeMs)];

/** A group's busiest commands and slow log. */
export function showActivity({ activity }) {
  byId("activity").hidden = !activity;
  if (!activity) return;
  render(byId("busiest"), table(["Command", "Calls", "Mean", "Total time", ""], activity.busiest.map(busiestRow), "None."));
  render(byId("slowlog"), table(["Command", "Duration", "Node", "Time"], activity.slowLog.map(slowRow), "No slow commands."));
}

function consoleLink(node) {
  const [scheme, port] = node.console.split(":");
  const link = el("a", el("bdi", node.address));
  link.href = `${scheme}://${node.address.replace(/\d+$/, port)}/`;
  return link;
}

/** Links to the consoles of a group's other nodes, and names those whose history is missing. */
export function showConsoles({ nodes, shards = [], shard }) {
  const others = nodes.filter((node) => node.console && !node.self);
  const unmeasured = nodes.filter((node) => node.unmeasured).map((node) => node.address);
  unmeasured.push(...shards.filter(({ name, measured }) => !measured && name === (shard ?? name)).map(({ name }) => `shard ${name}`));
  render(byId("consoles"), others.length > 0 && el("p.muted", "Other consoles:", others.map(consoleLink)));
  render(byId("unmeasured"), unmeasured.length > 0 && el("p.muted", `Missing from the charts, failovers and slow log: ${unmeasured.join(", ")}`));
}
