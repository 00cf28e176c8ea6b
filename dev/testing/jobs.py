"""A job is one process of a test run. This module runs it and reads its result."""

from __future__ import annotations

import ctypes
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

LOGS = Path("target/tests")
TIME_LIMIT_SECONDS = 30 * 60
PR_SET_CHILD_SUBREAPER = 36

# The share of a core that the scheduler reserves for a job.
MANY_SERVERS = 2.0  # with less, a JVM among twenty misses the five seconds that the suites allow for a start
COMPUTES = 1.0
WAITS = 0.5
ALONE = float("inf")


@dataclass(frozen=True)
class Count:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: Count) -> Count:
        return Count(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def read_count(output: str, status: int) -> Count:
    """The totals that JUnit or a script printed last. No totals, or a bad exit status, is a failure."""
    junit = {what: int(number) for number, what in re.findall(r"^\[ +(\d+) (\w+ \w+) +\]$", output, re.M)}
    totals = re.findall(r"^(\d+) passed, (\d+) failed, (\d+) skipped$", output, re.M)
    if junit:
        count = Count(
            junit["tests successful"],
            junit["tests failed"] + junit["containers failed"],
            junit["tests skipped"] + junit["tests aborted"] + junit["containers aborted"],
        )
    elif totals:
        count = Count(*map(int, totals[-1]))
    else:
        count = Count(failed=1)
    return count + Count(failed=1) if status != 0 and not count.failed else count


def children_cpu_seconds() -> float:
    """Grows when a child is reaped, by its time and that of the descendants it waited for."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def adopt_orphans() -> None:
    """Redis's suites never wait for their servers. The job's shell then does, so that their CPU time counts."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1))


@dataclass
class Job:
    kind: str
    name: str
    command: list[str]
    load: float = WAITS
    folder: str = "."
    may_retry: bool = False
    time_limits: int = 1  # how many times the usual limit it may take
    logs: Path = LOGS
    only_lists: bool = False  # JUnit discovers the tests, which count as skipped
    yields: bool = False  # it has a low priority and no timeouts, so it can use the CPU that others leave
    uses_guest: bool = False  # a clone has one emulated guest, so these jobs take turns
    count: Count = field(default=Count(), init=False)
    seconds: float = field(default=0, init=False)
    cpu_seconds: float = field(default=0, init=False)

    @property
    def log(self) -> Path:
        return self.logs / (re.sub(r"[^\w.]+", "-", self.name) + ".log")

    @property
    def reports(self) -> Path:
        """Where JUnit writes its XML."""
        return self.log.with_suffix(".reports")

    def skipped_tests(self) -> list[str]:
        if self.only_lists:
            return [".".join(test) for test in re.findall(r"(\w+)\]/\[(?:method|test-template|test-factory):(\w+)", self.output())]
        names = []
        for report in self.reports.glob("*.xml"):
            for case in ElementTree.parse(report).iterfind("testcase[skipped]"):
                if case.attrib["classname"].startswith("io.vigil."):  # an engine without tests is listed too
                    names.append(f"{case.attrib['classname'].rpartition('.')[2]}.{case.attrib['name'].partition('(')[0]}")
        return names

    def output(self) -> str:
        """Empty if a later run has removed the log."""
        return self.log.read_text(errors="replace") if self.log.exists() else ""

    def start(self) -> None:
        self._started = time.monotonic()
        shutil.rmtree(self.reports, ignore_errors=True)
        prepare = adopt_orphans if self.kind.endswith("-suite") else None
        with self.log.open("w") as log:
            self._process = subprocess.Popen(
                self.command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, preexec_fn=prepare
            )

    def poll(self) -> bool:
        """Whether the job has ended; `count` is then its result."""
        self.seconds = time.monotonic() - self._started
        cpu_before = children_cpu_seconds()
        running = self._process.poll() is None
        if running and self.seconds < TIME_LIMIT_SECONDS * self.time_limits:
            return False
        self.stop()
        self.cpu_seconds = children_cpu_seconds() - cpu_before
        if running:
            with self.log.open("a") as log:
                log.write(f"\nstopped: still running after {self.seconds:.0f} s\n")
        status = self._process.returncode
        self.count = Count(failed=int(status != 0)) if self.only_lists else read_count(self.output(), status)
        if (self.only_lists or self.reports.exists()) and not self.count.failed:
            # JUnit's totals leave out a parameterized test that is skipped whole.
            self.count = Count(self.count.passed, 0, len(self.skipped_tests()))
        return True

    def stop(self) -> None:
        """Lets the process clean up, then kills whatever is left of its process group."""
        self._process.terminate()
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(10)
        with suppress(ProcessLookupError, PermissionError):  # macOS refuses to signal a group of zombies
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()
