"""Records the jobs that have passed, so that --all and --release repeat only those that an edit can affect."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import inputs
from jobs import Count, Job

HEADING = "inputs           passed skipped  time/s   CPU/s  job\n"


class Result(NamedTuple):
    digest: str
    passed: int
    skipped: int
    seconds: int
    cpu_seconds: int


class Record:
    """A file with a line for each job that has passed. After a merge that keeps both sides, a job may have several."""

    def __init__(self, file: Path) -> None:
        self._file = file

    def _read(self) -> set[tuple[str, Result]]:
        lines = self._file.read_text().splitlines(keepends=True) if self._file.exists() else []
        rows = (line.strip().split(maxsplit=5) for line in lines if line != HEADING)
        try:
            return {(name, Result(digest, int(passed), int(skipped), int(wall), int(cpu))) for digest, passed, skipped, wall, cpu, name in rows}
        except ValueError:
            raise SystemExit(f"vigil test: {self._file} is damaged; restore it, or delete it to start again") from None

    def find(self, name: str, digest: str) -> Result | None:
        return next((result for each, result in self._read() if (each, result.digest) == (name, digest)), None)

    def replace(self, name: str, result: Result | None) -> None:
        rows = [row for row in self._read() if row[0] != name] + ([(name, result)] if result else [])
        new = self._file.with_suffix(".new")
        new.write_text(HEADING + "".join("{} {:6} {:7} {:7} {:7}  {}\n".format(*values, each) for each, values in sorted(rows)))
        new.replace(self._file)


class Progress:
    """A result counts only for the same inputs and `conditions`: whatever else decides which tests a job runs.

    --all trusts only this clone's results. A release also has a record in Git, so that another clone can continue its check."""

    def __init__(self, file: Path, conditions: str, built: dict[str, inputs.File], is_release: bool = False) -> None:
        self._release = Record(inputs.RELEASE_RECORD)
        self._records = [Record(file), self._release] if is_release else [Record(file)]
        self._conditions = conditions
        self._built = built

    def restore(self, job: Job, shares: bool = False) -> bool:
        """Whether the job has passed before; it then has that result. `shares` copies it to the release's record."""
        digest = inputs.digest(job, self._built, self._conditions)
        result = next(filter(None, (record.find(job.name, digest) for record in self._records)), None)
        if not self._built or not result:
            return False
        job.count, job.seconds, job.cpu_seconds = Count(result.passed, 0, result.skipped), result.seconds, result.cpu_seconds
        if shares and not self._release.find(job.name, digest):
            self._release.replace(job.name, result)
        return True

    def record(self, job: Job) -> None:
        digest = inputs.digest(job, self._built, self._conditions)
        is_partial = any(line.startswith("left out:") for line in job.output().splitlines())
        # An edit during the run makes bin/ rebuild, so the job may have tested other sources.
        is_current = self._built and inputs.digest(job, inputs.tree(), self._conditions) == digest
        if job.count.passed and not job.count.failed and not is_partial and is_current:
            for record in self._records:
                record.replace(job.name, Result(digest, job.count.passed, job.count.skipped, round(job.seconds), round(job.cpu_seconds)))
        else:
            for record in {*self._records, self._release}:
                if record.find(job.name, digest):
                    record.replace(job.name, None)
