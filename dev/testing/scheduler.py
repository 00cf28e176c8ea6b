"""Runs jobs side by side and prints their progress."""

import os
import time
from collections.abc import Callable
from pathlib import Path

from jobs import COMPUTES, Job

QUIET_SECONDS = 30
IDLE_WINDOW_SECONDS = 1
SPARE_CORES = 0.3


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def own_cores() -> set[int]:
    return os.sched_getaffinity(0) if hasattr(os, "sched_getaffinity") else set(range(os.cpu_count() or 1))


def idle_seconds() -> float:
    """How long the cores of this process have been idle or waited for a disk. Without /proc they count as busy."""
    if not os.access("/proc/stat", os.R_OK):
        return 0
    ours = {f"cpu{core}" for core in own_cores()}
    rows = [line.split() for line in Path("/proc/stat").read_text().splitlines()]
    return sum(int(row[4]) + int(row[5]) for row in rows if row[0] in ours) / os.sysconf("SC_CLK_TCK")


class IdleMeter:
    def __init__(self) -> None:
        self.restart()

    def restart(self) -> None:
        self._since = time.monotonic()
        self._idle = idle_seconds()

    def found_spare_cpu(self) -> bool:
        """True at most once in a window, if the cores had time to spare in it."""
        window, before = time.monotonic() - self._since, self._idle
        if window < IDLE_WINDOW_SECONDS:
            return False
        self.restart()
        return self._idle - before >= SPARE_CORES * window


def may_start(job: Job, running: list[Job], cores: float, meter: IdleMeter) -> bool:
    """A job that never fits runs alone. More jobs than cores run only while they leave CPU unused:
    on a slow machine they would finish no sooner, and starve each other's servers."""
    if not running:
        return True
    if job.uses_guest and any(each.uses_guest for each in running):
        return False
    if any(each.load > COMPUTES for each in [job, *running]):
        # One job that yields goes uncounted beside those that reserve more CPU than they mostly use.
        filler = next((each for each in [*running, job] if each.yields), None)
        if filler and cores > 1:
            others = [each for each in [*running, job] if each is not filler]
            return len(others) == 1 or sum(each.load for each in others) <= cores
    fits = sum(each.load for each in running) + job.load <= cores
    return fits and (len(running) < cores or meter.found_spare_cpu())


def next_job(waiting: list[Job], running: list[Job], cores: float) -> Job:
    """The first in line, unless one that yields can use the time in which a large job waits,
    or a small one can use the cores that the guest leaves for hours."""
    if any(job.uses_guest for job in running):
        small = [job for job in waiting if job.load <= COMPUTES and not job.uses_guest]
        return min(small, key=lambda job: job.yields, default=waiting[0])
    if cores > 1 and any(job.load > COMPUTES for job in running) and not any(job.yields for job in running):
        if filler := next((job for job in waiting if job.yields), None):
            return filler
    return waiting[0]


def run(jobs: list[Job], cores: float, ended: Callable[[Job], None] = lambda _: None) -> None:
    meter = IdleMeter()
    waiting = list(jobs)
    running: list[Job] = []
    printed = time.monotonic()
    try:
        while waiting or running:
            while waiting and may_start(job := next_job(waiting, running, cores), running, cores, meter):
                meter.restart()
                job.start()
                waiting.remove(job)
                running.append(job)
            time.sleep(0.1)
            for job in [job for job in running if job.poll()]:
                running.remove(job)
                ended(job)
                done = len(jobs) - len(waiting) - len(running)
                verdict = "FAILED" if job.count.failed else "ok"
                times = f"{minutes(job.seconds):>5}, CPU {minutes(job.cpu_seconds):>5}"
                print(f"[{done:3}/{len(jobs)}] {verdict:6} {times}  {job.name}", flush=True)
                printed = time.monotonic()
            if time.monotonic() - printed > QUIET_SECONDS:
                print("running:", ", ".join(f"{job.name} ({minutes(job.seconds)})" for job in running), flush=True)
                printed = time.monotonic()
    finally:
        for job in running:
            job.stop()
