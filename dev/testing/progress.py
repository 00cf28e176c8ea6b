"""Remembers which jobs have passed on this commit, so that --all and --release can resume. The record stays in target/."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

from jobs import LOGS, Count, Job
from plan import Plan

# Prefixes of variables that change no test: they find the JDK, or publish.
NEUTRAL = ("VIGIL_CENTRAL_", "VIGIL_DEVELOPERS", "VIGIL_FETCH_JDK", "VIGIL_JDK", "VIGIL_REGISTRY", "VIGIL_SIGNING_", "VIGIL_URL")


def clean_commit() -> str:
    """The commit that is checked out. Empty if any file differs from it, or outside a Git clone."""
    if not shutil.which("git") or not Path(".git").exists():
        return ""
    status = subprocess.run(["git", "status", "--porcelain", "--untracked-files=normal"], capture_output=True, check=False)
    if status.returncode or status.stdout:
        return ""
    return subprocess.run(["git", "rev-parse", "--verify", "--quiet", "HEAD"], capture_output=True, text=True, check=False).stdout.strip()


class Progress:
    """The passes of this commit. Each counts only for the same tier, user, JDK, peers and VIGIL_ variables. Any later failure withdraws it."""

    def __init__(self, tiers: Iterable[Plan], no_build: bool) -> None:
        settings = sorted(item for item in os.environ.items() if item[0].startswith("VIGIL_") and not item[0].startswith(NEUTRAL))
        jdk = Path(os.environ["JAVA_HOME"], "release").read_text()
        self._conditions: dict[Path, str] = {}  # by the folder of logs, which tells a job's tier
        for tests in tiers:
            conditions = f"{tests.tier} {sorted(tests.missing)} {tests.isolated} {os.getuid()} {no_build} {settings} {jdk}"
            self._conditions[tests.logs] = hashlib.sha256(conditions.encode()).hexdigest()[:16]
        self._commit = clean_commit()
        self._file = LOGS / "passed" / f"{self._commit}.json"
        self._passes: dict[str, dict[str, list[int]]] = json.loads(self._file.read_text()) if self._file.exists() else {}

    def has_passed(self, job: Job) -> bool:
        return self._conditions[job.logs] in self._passes.get(job.name, {})

    def restore(self, job: Job) -> bool:
        """Gives the job its earlier result, if that was a pass."""
        if not self.has_passed(job):
            return False
        passed, skipped, job.seconds, job.cpu_seconds = self._passes[job.name][self._conditions[job.logs]]
        job.count = Count(passed, 0, skipped)
        return True

    def record(self, job: Job) -> None:
        if not self._commit:
            return
        conditions = self._conditions[job.logs]
        if job.count.failed:
            # The tiers share tests, so all lose their pass. --all divides the others' job "sim" into parts such as "sim/A-G".
            for name in job.name, job.name.partition("/")[0]:
                self._passes.pop(name, None)
        elif not job.count.passed or any(line.startswith("left out:") for line in job.output().splitlines()):
            self._passes.get(job.name, {}).pop(conditions, None)
        elif clean_commit() == self._commit:
            result = [job.count.passed, job.count.skipped, round(job.seconds), round(job.cpu_seconds)]
            self._passes.setdefault(job.name, {})[conditions] = result
        else:  # an edit during the run makes bin/ rebuild
            print(f"{job.name} does not count for {self._commit[:9]}, because the files have changed; see git status", flush=True)
        self._file.parent.mkdir(parents=True, exist_ok=True)
        new = self._file.with_suffix(".new")
        new.write_text(json.dumps(self._passes))
        new.replace(self._file)
