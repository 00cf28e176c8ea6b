"""Draws everyday.py's latency against the rate as SVG, on logarithmic axes."""
import math
from collections.abc import Iterator

from comparison import Load
from outage_chart import label

WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 720, 360, 65, 680, 65, 310
COLORS = "#bc4c00", "#1f6feb", "#1a7f37", "#8250df"


def place(value: float, powers: range, start: int, end: int) -> float:
    return round(start + (end - start) * (math.log10(value) - powers[0]) / (len(powers) - 1), 1)


def powers_around(values: list[float]) -> range:
    return range(math.floor(math.log10(min(values)) + 0.01), math.floor(math.log10(max(values))) + 2)


def grid(rates: range, times: range) -> Iterator[str]:
    for power in rates:
        x = place(10 ** power, rates, LEFT, RIGHT)
        yield f'<path d="M{x} {TOP}V{BOTTOM}" stroke="#d0d7de"/>'
        yield label(x, BOTTOM + 18, f"{10 ** power:,}", "middle")
    for power in times:
        y = place(10 ** power, times, BOTTOM, TOP)
        yield f'<path d="M{LEFT} {y}H{RIGHT}" stroke="#d0d7de"/>'
        yield label(LEFT - 6, y + 4, f"{10 ** power:g} ms", "end")


def draw(curves: dict[str, list[Load]]) -> str:
    every = [each for curve in curves.values() for each in curve]
    rates = powers_around([each.per_second for each in every])
    times = powers_around([ms for each in every for ms in (each.median_ms, each.get_p99_ms)])
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" viewBox="0 0 {WIDTH} {HEIGHT}"'
        ' font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        label(WIDTH / 2, 22, "The p99 of GETs (solid) and the median of all requests (dashed)", "middle"),
        label(WIDTH / 2, HEIGHT - 10, "Requests per second; each curve ends at saturation", "middle"),
        *grid(rates, times),
    ]
    for index, (name, curve) in enumerate(curves.items()):
        parts.append(f'<g fill="{COLORS[index]}">{label(LEFT + 160 * index, TOP - 15, name)}</g>')
        for field, dashes in ("get_p99_ms", "none"), ("median_ms", "5"):
            points = " ".join(f"{place(each.per_second, rates, LEFT, RIGHT)},{place(getattr(each, field), times, BOTTOM, TOP)}"
                              for each in sorted(curve))
            parts.append(f'<polyline points="{points}" fill="none" stroke="{COLORS[index]}" stroke-width="2" stroke-dasharray="{dashes}"/>')
    return "\n".join([*parts, "</svg>\n"])
