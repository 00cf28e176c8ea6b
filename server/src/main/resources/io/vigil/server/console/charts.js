import { address, byId, bytes, clock, count, el, hitRate, meter, micros, percent, render, usage } from "./view.js";

const KEPT_SECONDS = 3600;
/** The node records a sample every five seconds, so a longer silence is a gap. */
const GAP_MS = 8000;
const MIN_WINDOW_SECONDS = 20;
const HEIGHT = 100;
const BINARY_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const WHOLE_STEPS = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((each) => each * 10 ** power)).flat();

/** The ratio of two counters' growth; null across a restart, a reset or a change of primary. */
function ratio(now, before, numerator, denominator, factor = 1) {
  if (before?.source !== now.source) return null;
  const [top, bottom] = [numerator, denominator].map((name) => now[name] - before[name]);
  return top >= 0 && bottom > 0 ? (factor * top) / bottom : null;
}

function limitName({ memoryLimitBytes, maxMemoryBytes }) {
  if (!memoryLimitBytes) return "";
  return memoryLimitBytes === maxMemoryBytes ? "maxmemory" : "that the heap allows";
}

/** A group's nodes supply finished points; other nodes supply counters. */
const isGroup = (sample) => sample.timeMs !== undefined;

/** How many shards the charts should cover; undefined for a group that is not one of several. */
let shardCount;

function extent({ primaries }) {
  if (!shardCount) return "in the whole group";
  if (shardCount === 1) return "in this shard";
  return primaries < shardCount ? `in ${primaries} of ${shardCount} shards` : `in all ${shardCount} shards`;
}

const where = (now) => (isGroup(now) ? extent(now) : `on ${address(now.source)}`);

function lookups(now, before) {
  if (isGroup(now)) return hitRate(now.hits, now.misses);
  const [hits, misses] = ["hits", "misses"].map((name) => ratio(now, before, name, "atMs"));
  return hits === null || misses === null ? null : hitRate(hits, misses);
}

function evictions(now, before) {
  if (!isGroup(now)) return ratio(now, before, "evicted", "atMs", 1000);
  return now.evictedPerMinute === undefined ? null : now.evictedPerMinute / 60;
}

const percentiles = ({ p50, p999 }) => (p50 === undefined ? "no commands" : `p50 ${micros(p50)} (dotted) · p99.9 ${micros(p999)}`);

/** A chart that is shown only while the group has a near cache. */
function nearChart(title, color, note, field, divisor = 60, format = count) {
  return { title, color, format, optional: true, note: () => note, value: (now) => (now[field] === undefined ? null : now[field] / divisor) };
}

const charts = [
  {
    title: "Throughput",
    color: "#4c7bf4",
    format: count,
    note: (now) => `commands/s ${where(now)}`,
    value: (now, before) => (isGroup(now) ? now.commandsPerMinute / 60 : ratio(now, before, "commands", "atMs", 1000)),
  },
  {
    title: "Latency",
    color: "#9a6cf0",
    format: micros,
    note: (now) => (isGroup(now) ? percentiles(now) : "mean execution time"),
    value: (now, before) => (isGroup(now) ? (now.p99 ?? null) : ratio(now, before, "micros", "calls")),
    median: (now) => now.p50,
    groupTitle: () => "Client latency, p99",
  },
  {
    title: "Memory",
    color: "#14a38b",
    format: bytes,
    note: (now) => (now.memoryBytes === undefined ? `${shardCount > 1 ? "a shard has " : ""}no primary` : `${usage(now.memoryBytes, now.memoryLimitBytes)} ${limitName(now)}`),
    limit: (now) => now.memoryLimitBytes || null,
    value: (now) => now.memoryBytes ?? null,
    groupTitle: () => (shardCount > 1 ? "Primaries' memory" : "Primary's memory"),
  },
  {
    title: "Replication lag",
    color: "#dd8a1c",
    format: bytes,
    note: (now) => (now.replica ? "received, not yet applied" : "unacknowledged, slowest replica"),
    value: (now) => now.lagBytes ?? null,
  },
  {
    title: "Keys",
    color: "#14a38b",
    format: count,
    whole: true,
    note: where,
    value: (now) => now.keyCount ?? null,
  },
  {
    title: "Clients",
    color: "#4c7bf4",
    format: count,
    whole: true,
    note: (now) => `connected ${where(now)}`,
    value: (now) => now.clients ?? null,
  },
  {
    title: "Hit rate",
    color: "#9a6cf0",
    format: percent,
    max: 100,
    note: () => "reads that found their key",
    value: lookups,
  },
  {
    title: "Evictions",
    color: "#dd8a1c",
    format: count,
    note: (now) => `keys/s ${where(now)}`,
    value: evictions,
  },
  nearChart("Near cache hits", "#4c7bf4", "reads/s that proxies answer", "nearHitsPerMinute"),
  nearChart("Near cache misses", "#9a6cf0", "reads/s that proxies forward", "nearMissesPerMinute"),
  nearChart("Near cache size", "#14a38b", "in all proxies", "nearBytes", 1, bytes),
  nearChart("Delayed writes", "#dd8a1c", "writes/s that wait for a proxy", "nearDelayedPerMinute"),
].map(createChart);

let points = [];
let previous;

function createChart(spec) {
  const heading = el("h2", spec.title);
  const figure = el("strong", "–");
  const caption = el("div.caption.muted");
  const area = el("div.plot");
  const section = el("section", el("div.spread", heading, figure), caption, area);
  section.hidden = Boolean(spec.optional);
  byId("charts").append(section);
  const axis = { stroke: "#7d8799", font: "11px system-ui, sans-serif", ticks: { show: false } };
  const showValue = ({ cursor, data }) => {
    const value = data[1].at(cursor.idx ?? -1) ?? null;
    figure.textContent = value === null ? "–" : spec.format(value);
  };
  const limitLine = { stroke: "#cc2f3d", width: 1, dash: [4, 4], points: { show: false } };
  const medianLine = { stroke: spec.color, width: 1.5, dash: [2, 3], points: { show: false } };
  const dots = { show: true, size: 5, fill: spec.color, filter: isolatedPoints };
  const options = {
    width: area.clientWidth,
    height: HEIGHT,
    padding: [10, 6, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "charts" } },
    hooks: { setCursor: [showValue], setData: [showValue] },
    scales: {
      x: { range: ({ data: [times] }) => timeRange(times) },
      y: { range: (_, min, max) => [0, spec.max ?? (max * 1.15 || 2)] },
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
        ...(spec.whole && { incrs: WHOLE_STEPS }),
      },
    ],
    series: [{}, { stroke: spec.color, fill: `${spec.color}22`, width: 1.5, points: dots }, limitLine, medianLine],
  };
  const plot = new uPlot(options, [[], [], [], []], area);
  new ResizeObserver(() => plot.setSize({ width: area.clientWidth, height: HEIGHT })).observe(area);
  return { ...spec, plot, section, heading, caption };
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

/** Without a sample, the charts get a gap. */
function addPoint(time, sample) {
  if (time <= points.at(-1)?.time) return;
  points.push({
    time,
    values: charts.map((chart) => (sample ? chart.value(sample, previous) : null)),
    limits: charts.map((chart) => (sample && chart.limit?.(sample)) ?? null),
    medians: charts.map((chart) => (sample && chart.median?.(sample)) ?? null),
  });
  previous = sample;
}

function add(sample, { wallMs, nowMs }) {
  if (sample.atMs === previous?.atMs) return;
  const time = (wallMs - nowMs + sample.atMs) / 1000;
  if (sample.atMs - previous?.atMs > GAP_MS) addPoint(time - 1, undefined);
  addPoint(time, sample);
}

function draw() {
  const end = points.at(-1)?.time;
  points = points.filter((each) => each.time > end - KEPT_SECONDS);
  const shown = points.filter((each) => each.time > end - byId("window").value);
  charts.forEach((chart, index) => {
    const limit = previous && chart.limit?.(previous);
    if (previous) chart.heading.textContent = (isGroup(previous) && chart.groupTitle?.()) || chart.title;
    render(
      chart.caption,
      el("span", previous ? chart.note(previous) : "no data"),
      limit && meter(chart.value(previous) / limit),
    );
    const values = shown.map((each) => each.values[index]);
    chart.section.hidden = Boolean(chart.optional) && values.every((value) => value === null);
    // A distant limit would flatten the curve; the meter still shows it.
    const reach = 10 * Math.max(0, ...values);
    const limits = shown.map(({ limits }) => (limits[index] <= reach ? limits[index] : null));
    chart.plot.setData([shown.map((each) => each.time), values, limits, shown.map((each) => each.medians[index])]);
  });
}

export function clearCharts() {
  points = [];
  previous = undefined;
}

/** Replaces the points from the first of these on: a node's share may have arrived late. */
function addGroupPoints(samples) {
  if (samples.length > 0) points = points.filter((each) => each.time < samples[0].timeMs / 1000);
  for (const sample of samples) {
    const time = sample.timeMs / 1000;
    if (time - points.at(-1)?.time > GAP_MS / 1000) addPoint(time - 1, undefined);
    addPoint(time, sample);
  }
}

/** Points from before the node's history stay: it may have restarted. */
export function addHistory(samples, status) {
  if (status.activity) return addGroupPoints(samples);
  const startMs = status.wallMs - status.nowMs + (samples[0]?.atMs ?? status.nowMs);
  points = points.filter((each) => each.time < startMs / 1000 - 1);
  previous = undefined;
  if (points.length > 0) addPoint(startMs / 1000 - 1, undefined);
  samples.forEach((sample) => add(sample, status));
}

/** Without a status, the node is not answering. */
export function addSample(status) {
  if (status) shardCount = status.shard ? 1 : status.shards?.length;
  if (status?.activity) addGroupPoints(status.activity.points);
  else if (status?.sample) add(status.sample, status);
  else if (points.length > 0) addPoint(status ? status.wallMs / 1000 : points.at(-1).time + 1, undefined);
  draw();
}

byId("window").addEventListener("change", draw);
