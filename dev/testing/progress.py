"""Records the jobs' results, so that --all and --release repeat only those that failed or that an edit can affect."""

from __future__ import annotations

from datetime import datetime, timezone
from pathlib import Path
from typing import NamedTuple

import inputs
from jobs import Count, Job

HEADING = "ended (UTC)             inputs           passed skipped  time/s   CPU/s  job"
KEPT = "  kept from "


class Result(NamedTuple):
    ended: str  # first, so that the latest result is the greatest
    digest: str
    passed: int  # 0 unless the whole job passed
    skipped: int
    seconds: int
    cpu_seconds: int
    job: str
    kept_from: str = ""  # the commit whose files it tested, if those are not the ones in the digest

    @staticmethod
    def parse(line: str) -> Result:
        ended, digest, passed, skipped, seconds, cpu_seconds, rest = line.split(maxsplit=6)
        job, _, kept_from = rest.partition(KEPT)
        return Result(ended, digest, int(passed), int(skipped), int(seconds), int(cpu_seconds), job, kept_from)

    def line(self) -> str:
        kept = KEPT + self.kept_from if self.kept_from else ""
        return f"{self.ended} {self.digest} {self.passed:6} {self.skipped:7} {self.seconds:7} {self.cpu_seconds:7}  {self.job}{kept}"


def read(file: Path) -> list[Result]:
    lines = file.read_text().splitlines() if file.exists() else []
    try:
        return [Result.parse(line) for line in lines if line and line != HEADING]
    except ValueError:
        raise SystemExit(f"vigil test: {file} is damaged; restore it, or delete it to start again") from None


def store(file: Path, result: Result) -> None:
    """Replaces the job's earlier results."""
    results = sorted([result, *(each for each in read(file) if each.job != result.job)], key=lambda each: each.job)
    new = file.with_suffix(".new")
    new.write_text(f"{HEADING}\n" + "".join(f"{each.line()}\n" for each in results))
    new.replace(file)


def results_of(files: list[Path], job: Job) -> list[Result]:
    return [each for file in files for each in read(file) if each.job == job.name]


def latest(files: list[Path], job: Job, digest: str) -> Result | None:
    """A later failure overrules a pass, whether that comes from another file or from a merge."""
    return max((each for each in results_of(files, job) if each.digest == digest), default=None)


class Progress:
    """A result counts only for the same inputs and `conditions`: whatever else decides which tests a job runs.

    --all trusts only this clone's results. A release also has a record in Git, so that another clone can continue its check."""

    def __init__(self, file: Path, conditions: str, built: dict[str, inputs.File], is_release: bool = False) -> None:
        self._files = [file, inputs.RELEASE_RECORD] if is_release else [file]
        self._conditions = conditions
        self._built = built

    def earlier_pass(self, job: Job) -> Result | None:
        result = latest(self._files, job, inputs.digest(job, self._built, self._conditions))
        if not result or not result.passed:
            return None
        # A kept pass no longer has the digest that it ran with, so a later failure on any files overrules it.
        is_overruled = result.kept_from and any(not each.passed and each.ended > result.ended for each in results_of(self._files, job))
        return None if is_overruled else result

    def keep(self, job: Job, commit: str, its_files: dict[str, inputs.File]) -> bool:
        """Lets a pass on the commit's files count for the present ones, unless the job has run since, or on the present files."""
        result = latest(self._files, job, inputs.digest(job, its_files, self._conditions))
        present = inputs.digest(job, self._built, self._conditions)
        if not result or not result.passed or any(each.ended > result.ended or each.digest == present for each in results_of(self._files, job)):
            return False
        store(inputs.RELEASE_RECORD, result._replace(digest=present, kept_from=result.kept_from or commit))
        return True

    def restore(self, job: Job, shares: bool = False) -> bool:
        """Whether the job has passed before; it then has that result. `shares` copies it to the release's record."""
        if not (result := self.earlier_pass(job)):
            return False
        job.count, job.seconds, job.cpu_seconds = Count(result.passed, 0, result.skipped), result.seconds, result.cpu_seconds
        if shares:
            store(inputs.RELEASE_RECORD, result)
        return True

    def record(self, job: Job) -> None:
        if not self._built:
            return
        # An edit during the run makes bin/ rebuild, so the job may have tested other sources.
        now = inputs.tree()
        changed = sorted(path for path in {*inputs.of(job, self._built), *inputs.of(job, now)} if now.get(path) != self._built.get(path))
        if changed:
            print(f"{job.name} must run again, because {changed[0]} has changed during this run", flush=True)
        is_partial = any(line.startswith("left out:") for line in job.output().splitlines())
        passed = 0 if job.count.failed or is_partial or changed else job.count.passed
        digest = inputs.digest(job, self._built, self._conditions)
        ended = datetime.now(timezone.utc).replace(tzinfo=None).isoformat(timespec="milliseconds")
        overruled = [inputs.RELEASE_RECORD] if not passed and latest([inputs.RELEASE_RECORD], job, digest) else []
        for file in {*self._files, *overruled}:
            store(file, Result(ended, digest, passed, job.count.skipped, round(job.seconds), round(job.cpu_seconds), job.name))
