"""Records the jobs that have passed, so that --all and --release repeat only those that an edit can affect."""

from __future__ import annotations

import json
from dataclasses import astuple
from pathlib import Path

import inputs
from jobs import Count, Job


class Progress:
    """A result counts only for the same inputs and `conditions`: whatever else decides which tests a job runs."""

    def __init__(self, file: Path, conditions: str, built: dict[str, inputs.File]) -> None:
        self._file = file
        self._built = built
        try:
            self._saved = json.loads(file.read_text()) if built and file.exists() else {}
        except json.JSONDecodeError:
            raise SystemExit(f"vigil test: {file} is damaged; add --restart") from None
        self._passed = self._saved.setdefault(conditions, {})

    def restore(self, job: Job) -> bool:
        """Whether the job has passed before; it then has that result."""
        if job.name not in self._passed or not job.log.exists() or self._passed[job.name][0] != inputs.digest(job, self._built):
            return False
        _, count, job.seconds, job.cpu_seconds = self._passed[job.name]
        job.count = Count(*count)
        return True

    def record(self, job: Job) -> None:
        digest = inputs.digest(job, self._built)
        is_partial = any(line.startswith("left out:") for line in job.output().splitlines())
        # An edit during the run makes bin/ rebuild, so the job may have tested other sources.
        if job.count.passed and not job.count.failed and not is_partial and inputs.digest(job, inputs.tree()) == digest:
            self._passed[job.name] = [digest, astuple(job.count), job.seconds, job.cpu_seconds]
        else:
            self._passed.pop(job.name, None)
        new = self._file.with_suffix(".new")
        new.write_text(json.dumps(self._saved))
        new.replace(self._file)
