import { address, byId, bytes, clock, count, el, micros } from "./view.js";

const WINDOW_SECONDS = 300;
const MIN_WINDOW_SECONDS = 20;
const HEIGHT = 120;
const BINARY_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);

/** The ratio of two counters' growth; null across a restart, a reset or a change of primary. */
function ratio(now, before, numerator, denominator, factor = 1) {
  if (before?.source !== now.source) return null;
  const [top, bottom] = [numerator, denominator].map((name) => now[name] - before[name]);
  return top >= 0 && bottom > 0 ? (factor * top) / bottom : null;
}

const charts = [
  {
    title: "Throughput",
    color: "#4c7bf4",
    format: count,
    note: (now) => `commands/s on ${address(now.source)}`,
    value: (now, before) => ratio(now, before, "commands", "atMs", 1000),
  },
  {
    title: "Latency",
    color: "#9a6cf0",
    format: micros,
    note: () => "mean execution time",
    value: (now, before) => ratio(now, before, "micros", "calls"),
  },
  {
    title: "Memory",
    color: "#14a38b",
    format: bytes,
    note: (now) => (now.maxMemoryBytes ? `of ${bytes(now.maxMemoryBytes)} maxmemory` : "in use"),
    value: (now) => now.memoryBytes,
  },
  {
    title: "Replication lag",
    color: "#dd8a1c",
    format: bytes,
    note: (now) => (now.replica ? "received, not yet applied" : "unacknowledged, slowest replica"),
    value: (now) => now.lagBytes ?? null,
  },
].map(createChart);

let samples = [];
let previous;

function createChart(spec) {
  const figure = el("strong", "–");
  const caption = el("p.muted");
  const area = el("div.plot");
  byId("charts").append(el("section", el("div.spread", el("h2", spec.title), figure), caption, area));
  const axis = { stroke: "#7d8799", font: "11px system-ui, sans-serif", ticks: { show: false } };
  const showValue = ({ cursor, data }) => {
    const value = data[1].at(cursor.idx ?? -1) ?? null;
    figure.textContent = value === null ? "–" : spec.format(value);
  };
  const points = { show: true, size: 5, fill: spec.color, filter: isolatedPoints };
  const options = {
    width: area.clientWidth,
    height: HEIGHT,
    padding: [10, 6, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "charts" } },
    hooks: { setCursor: [showValue], setData: [showValue] },
    scales: {
      x: { range: ({ data: [times] }) => timeRange(times) },
      y: { range: (_, min, max) => [0, max * 1.15 || 2] },
    },
    axes: [
      { ...axis, size: 22, space: 80, grid: { show: false }, values: (plot, ticks) => timeLabels(plot, ticks) },
      {
        ...axis,
        size: 56,
        space: 24,
        grid: { stroke: "#7d879926", width: 1 },
        values: (_, ticks) => ticks.map(spec.format),
        ...(spec.format === bytes && { incrs: BINARY_STEPS }),
      },
    ],
    series: [{}, { stroke: spec.color, fill: `${spec.color}22`, width: 2, points }],
  };
  const plot = new uPlot(options, [[], []], area);
  new ResizeObserver(() => plot.setSize({ width: area.clientWidth, height: HEIGHT })).observe(area);
  return { ...spec, plot, caption };
}

/** A value between two gaps has no line, so it gets a dot. */
function isolatedPoints({ data: [, values] }) {
  const has = (index) => typeof values[index] === "number";
  return [...values.keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

function timeRange(times) {
  const end = times.at(-1) ?? Date.now() / 1000;
  return [Math.min(times[0] ?? end, end - MIN_WINDOW_SECONDS), end];
}

/** Omits a label that the right edge would cut off. */
function timeLabels(plot, ticks) {
  const { min, max } = plot.scales.x;
  return ticks.map((tick) => (max - tick < (max - min) / 10 ? "" : clock(tick * 1000)));
}

export function clearCharts() {
  samples = [];
  previous = undefined;
}

/** Without a sample, the charts get a gap. */
export function addSample(sample) {
  if (sample && sample.atMs === previous?.atMs) return;
  const time = Date.now() / 1000;
  samples = samples.filter((each) => each.time > time - WINDOW_SECONDS && each.time < time);
  samples.push({ time, values: charts.map((chart) => (sample ? chart.value(sample, previous) : null)) });
  previous = sample;
  charts.forEach((chart, index) => {
    chart.caption.textContent = sample ? chart.note(sample) : "no data";
    chart.plot.setData([samples.map((each) => each.time), samples.map((each) => each.values[index])]);
  });
}
