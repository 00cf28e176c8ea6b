"""Each job's share of its tier's CPU time. A slower host changes all times alike, but only growth changes the shares."""

from __future__ import annotations

from pathlib import Path
from statistics import median
from typing import NamedTuple

from jobs import Job

RECORDS = Path("dev/testing/recorded")
NOISE_FACTOR = 1.3
NOISE_SECONDS = 10
FEWEST_JOBS = 5  # to estimate the host's speed


class Cost(NamedTuple):
    cpu_seconds: float
    seconds: float


def read(file: Path) -> dict[str, Cost]:
    lines = file.read_text().splitlines()[1:] if file.exists() else []
    return {name: Cost(float(cpu), float(wall)) for _, cpu, wall, name in (line.split(maxsplit=3) for line in lines)}


def write(file: Path, costs: dict[str, Cost]) -> None:
    total = sum(cost.cpu_seconds for cost in costs.values()) or 1
    rows = [f"{cpu / total:6.1%} {cpu:6.0f} {wall:7.0f}  {name}\n" for name, (cpu, wall) in sorted(costs.items())]
    file.write_text(" share  CPU/s  time/s  job\n" + "".join(rows))


def measured(jobs: list[Job]) -> dict[str, Cost]:
    return {job.name: Cost(job.cpu_seconds, job.seconds) for job in jobs if job.count.passed}


def compare(recorded: dict[str, Cost], now: dict[str, Cost]) -> list[str]:
    """Notes for the report. The median job gives the host's speed, so that one that has grown does not hide itself."""
    ratios = [now[name].cpu_seconds / cpu for name, (cpu, _) in recorded.items() if name in now and cpu >= NOISE_SECONDS]
    if len(ratios) < FEWEST_JOBS:
        return []
    slowness = median(ratios)
    notes = [f"the median job took {slowness:.2f} times its CPU time in {RECORDS}"]
    for name, (cpu, _) in now.items():
        expected = recorded.get(name, Cost(0, 0)).cpu_seconds * slowness
        if cpu > max(expected * NOISE_FACTOR, expected + NOISE_SECONDS):
            notes.append(f"{name} took {cpu:.0f} s of CPU; its recorded share is {expected:.0f} s on this host")
    return notes
