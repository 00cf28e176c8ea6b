"""Runs jobs side by side and prints their progress."""

import time

from jobs import Job

QUIET_SECONDS = 30


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def run(jobs: list[Job], cores: float) -> None:
    """Starts the jobs in order while their loads fit the cores. A job that never fits runs alone."""
    waiting = list(jobs)
    running: list[Job] = []
    printed = time.monotonic()
    try:
        while waiting or running:
            while waiting and (not running or sum(job.load for job in running) + waiting[0].load <= cores):
                waiting[0].start()
                running.append(waiting.pop(0))
            time.sleep(0.1)
            for job in [job for job in running if job.poll()]:
                running.remove(job)
                done = len(jobs) - len(waiting) - len(running)
                verdict = "FAILED" if job.count.failed else "ok"
                print(f"[{done:3}/{len(jobs)}] {verdict:6} {minutes(job.seconds):>5}  {job.name}", flush=True)
                printed = time.monotonic()
            if time.monotonic() - printed > QUIET_SECONDS:
                print("running:", ", ".join(f"{job.name} ({minutes(job.seconds)})" for job in running), flush=True)
                printed = time.monotonic()
    finally:
        for job in running:
            job.stop()
