"""Records the jobs that have passed, so that an interrupted --all run resumes on the same sources."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
from dataclasses import astuple
from pathlib import Path

from jobs import Count, Job


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", *arguments], capture_output=True, check=True).stdout


def sources_id() -> str | None:
    """The commit, and a digest of any uncommitted changes. None outside a Git clone."""
    try:
        commit = git("rev-parse", "--short=12", "HEAD").decode().strip()
        changes = git("diff", "--binary", "--no-ext-diff", "HEAD")
        for name in git("ls-files", "-z", "--others", "--exclude-standard").split(b"\0")[:-1]:
            file = Path(os.fsdecode(name))
            changes += name + (file.read_bytes() if file.is_file() else b"")
    except (OSError, subprocess.CalledProcessError):
        return None
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:8]}" if changes else commit


class Progress:
    """Results count only for the same sources and `conditions`: whatever else decides which tests a job runs."""

    def __init__(self, file: Path, conditions: str) -> None:
        self.sources = sources_id()
        self._file = file
        try:
            self._saved = json.loads(file.read_text()) if self.sources and file.exists() else {}
        except json.JSONDecodeError:
            raise SystemExit(f"vigil test: {file} is damaged; add --restart") from None
        self._passed = self._saved.setdefault(f"{self.sources} {conditions}", {})

    def restore(self, job: Job) -> bool:
        """Whether the job has passed before; it then has that result."""
        if job.name not in self._passed or not job.log.exists():
            return False
        count, job.seconds, job.cpu_seconds = self._passed[job.name]
        job.count = Count(*count)
        return True

    def record(self, job: Job) -> None:
        # An edit during the run makes bin/ rebuild, so the job may have tested other sources.
        lacks_linter = job.kind == "static" and job.count.skipped
        if job.count.passed and not job.count.failed and not lacks_linter and sources_id() == self.sources:
            self._passed[job.name] = [astuple(job.count), job.seconds, job.cpu_seconds]
        else:
            self._passed.pop(job.name, None)
        new = self._file.with_suffix(".new")
        new.write_text(json.dumps(self._saved))
        new.replace(self._file)
