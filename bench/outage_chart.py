"""Draws outage.py's writes per second as SVG, with one panel for each system."""
import math
from collections import Counter
from collections.abc import Iterator

BEFORE_S, AFTER_S = 1, 3
BUCKETS_PER_S = 10
WIDTH, LEFT, RIGHT, TOP = 720, 50, 25, 35
PANEL_HEIGHT, PLOT_HEIGHT = 105, 70
COLORS = "#1f6feb", "#bc4c00"


def x_of(seconds: float) -> float:
    return round(LEFT + (WIDTH - LEFT - RIGHT) * (seconds + BEFORE_S) / (BEFORE_S + AFTER_S), 1)


def label(x: float, y: float, text: str, anchor: str = "start") -> str:
    return f'<text x="{x}" y="{y}" text-anchor="{anchor}">{text}</text>'


def panel(index: int, name: str, times: list[float], full_rate: float) -> Iterator[str]:
    bottom = TOP + PANEL_HEIGHT * (index + 1)
    counts = Counter(math.floor(each * BUCKETS_PER_S) for each in times)
    outline = "".join(
        f"V{bottom - PLOT_HEIGHT * counts[bucket] * BUCKETS_PER_S / full_rate:.0f}H{x_of((bucket + 1) / BUCKETS_PER_S)}"
        for bucket in range(-BEFORE_S * BUCKETS_PER_S, AFTER_S * BUCKETS_PER_S))
    yield f'<path d="M{LEFT} {bottom}{outline}V{bottom}Z" fill="{COLORS[index]}" fill-opacity="0.35" stroke="{COLORS[index]}"/>'
    yield label(LEFT, bottom - PLOT_HEIGHT - 13, name)
    yield label(LEFT - 6, bottom, "0", "end")
    yield label(LEFT - 6, bottom - PLOT_HEIGHT + 5, f"{full_rate:.0f}", "end")


def draw(timelines: dict[str, list[float]], full_rate: float) -> str:
    """Each timeline has the times of acknowledged writes, in seconds from the kill."""
    bottom = TOP + PANEL_HEIGHT * len(timelines)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 32}" viewBox="0 0 {WIDTH} {bottom + 32}"'
        ' font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        label(WIDTH / 2, 22, f"Acknowledged writes per second, of a client that sends up to {full_rate:.0f}", "middle"),
    ]
    for index, (name, times) in enumerate(timelines.items()):
        parts += panel(index, name, times, full_rate)
    parts.append(f'<path d="M{x_of(0)} {TOP + 10}V{bottom + 5}" stroke="black" stroke-dasharray="4"/>')
    parts += [label(x_of(second), bottom + 20, f"{second} s" if second else "kill -9 of the primary", "middle")
              for second in range(-BEFORE_S, AFTER_S + 1)]
    return "\n".join([*parts, "</svg>\n"])
