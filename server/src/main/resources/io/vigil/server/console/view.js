// DOM and formatting helpers. Strings only ever become text nodes.

export const byId = (id) => document.getElementById(id);

/** Creates an element from "tag.class.class". Children that are false, null or empty are skipped. */
export function el(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  element.className = classes.join(" ");
  element.append(...children.flat().filter(Boolean));
  return element;
}

/** Updates a container in place, so that focus, selected text and open panels survive a refresh. */
export function render(container, ...children) {
  const wanted = children.flat().filter(Boolean).map((each) => (typeof each === "string" ? new Text(each) : each));
  wanted.forEach((next, index) => {
    const current = container.childNodes[index];
    if (!current) container.append(next);
    else if (current.cloneNode().isEqualNode(next.cloneNode())) render(current, ...next.childNodes);
    else if (current.dataset?.id && current.dataset.id === next.dataset?.id) {
      current.className = next.className;
      render(current, ...next.childNodes);
    } else current.replaceWith(next);
  });
  while (container.childNodes.length > wanted.length) container.lastChild.remove();
}

/** Positions an element on a track; both arguments are fractions of its width. */
export function place(element, start, width) {
  element.style.left = `${100 * start}%`;
  element.style.width = `${100 * width}%`;
  return element;
}

/** A bar for the used share of a limit. */
export function meter(fraction) {
  const tone = fraction >= 0.95 ? "bad" : fraction >= 0.8 ? "warn" : "good";
  return el(`div.track.meter.${tone}`, place(el("i"), 0, Math.min(1, fraction)));
}

function scaled(value, base, units) {
  let unit = 0;
  for (; value >= base && unit < units.length - 1; unit++) value /= base;
  return `${value >= 100 ? Math.round(value) : Number(value.toPrecision(3))}${units[unit]}`;
}

export const bytes = (value) => scaled(value, 1024, [" B", " KiB", " MiB", " GiB", " TiB"]);
export const count = (value) => scaled(value, 1000, ["", "k", "M", "G"]);
export const micros = (value) => scaled(value, 1000, [" µs", " ms", " s"]);
export const millis = (value) => scaled(value, 1000, [" ms", " s"]);
export const percent = (value) => `${Number(value.toFixed(1))}%`;
export const hitRate = (hits, misses) => (hits + misses > 0 ? (100 * hits) / (hits + misses) : null);
export const usage = (used, limit) => (limit ? `${Math.round((100 * used) / limit) || "<1"}% of ${bytes(limit)}` : "no limit");
export const clock = (ms) => new Date(ms).toLocaleTimeString([], { hourCycle: "h23" });

export function duration(seconds) {
  const [size, unit] = [[86400, "d"], [3600, "h"], [60, "min"]].find(([each]) => seconds >= 2 * each) ?? [1, "s"];
  return `${Math.floor(seconds / size)} ${unit}`;
}

export const byAddress = (a, b) => a.localeCompare(b, "en", { numeric: true });

/** A node that does not know its own host reports only ":port". */
export const address = (text) => (text.startsWith(":") ? location.hostname + text : text);
