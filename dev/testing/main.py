"""Builds Vigil and runs its tests: the fast tier, or with --all every test. Logs go to target/tests."""

import argparse
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

import plan
import scheduler
from jobs import LOGS, Count, Job
from scheduler import minutes

FAILURE_LINES = 60
MEMORY_DISK = "/dev/shm"
MEMORY_DISK_BYTES = 2 << 30
SMALL_HEAP_MIB = 240


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./vigil test", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("chosen", nargs="*", metavar="WHAT", help=f"a kind ({', '.join(plan.KINDS)}) or a job that --list names")
    add("--all", action="store_true", help="include slow tests and those that depend on wall-clock speed")
    add("--list", action="store_true", help="print the jobs and run nothing")
    add("--no-build", action="store_true", help="use what the last test run built")
    add("--without-peers", action="store_true", help="leave out what needs stock Redis or another peer")
    add("--cores", type=float, default=len(os.sched_getaffinity(0)), metavar="N", help="cores to keep busy (default: all)")
    add("--missing", action="append", default=[], help=argparse.SUPPRESS)  # groups of dev/packages, from dev/test
    return parser.parse_intermixed_args()


def choose_jobs(options: argparse.Namespace, isolated: bool) -> list[Job]:
    tiers, excluded_tags = (["fast", "slow", "alone", "tls", "replica"], []) if options.all else (["fast"], ["slow"])
    if options.without_peers or "fast" in options.missing:
        tiers, excluded_tags = [], [*excluded_tags, "peer"]
    elif "slow" in options.missing:
        tiers, excluded_tags = ["fast", "slow", "alone"], ["slow & peer"]
    jobs = [*plan.static_jobs(bool(tiers)), *plan.junit_jobs(excluded_tags, isolated), *plan.suite_jobs(tiers, isolated)]
    if options.all and not options.without_peers and not options.missing:
        jobs += [*plan.model_jobs(), *plan.install_jobs(), *(plan.redis_py_jobs() if isolated else [])]

    def is_named(job: Job, word: str) -> bool:
        return word in (job.kind, job.name, *job.name.split())

    for word in options.chosen:
        if not any(is_named(job, word) for job in jobs):
            print(f"vigil test: this tier has no kind or job '{word}'; see --list and --all", file=sys.stderr)
            sys.exit(2)
    jobs = [job for job in jobs if not options.chosen or any(is_named(job, word) for word in options.chosen)]
    # Heavy jobs go first, so that they do not compete with those that have timeouts to meet.
    return sorted(jobs, key=lambda job: -job.load)


def retry_alone(jobs: list[Job]) -> list[str]:
    """Upstream files outside the fast tier assert on wall-clock time, which a busy neighbour can break."""
    again = [job for job in jobs if job.count.failed and job.may_retry]
    for job in again:
        print(f"will run again, alone: {job.name}", flush=True)
        job.log.rename(job.log.with_suffix(".first.log"))
    scheduler.run(again, cores=0)
    return [f"passed only when run again, alone: {job.name}" for job in again if not job.count.failed]


def report(jobs: list[Job], notes: list[str]) -> Count:
    for job in jobs:
        lines = [line for line in job.output().splitlines() if not line.startswith("[  ")]
        notes = notes + [line for line in lines if line.startswith("left out:")]
        if job.count.failed:
            print(f"\n==== {job.name} failed; the end of {job.log}:", *lines[-FAILURE_LINES:], sep="\n")
    print(f"\n{'kind':15} passed failed skipped    time     CPU (sums of jobs that overlap)")
    total = Count()
    for kind in plan.KINDS:
        of_kind = [job for job in jobs if job.kind == kind]
        if of_kind:
            count = sum((job.count for job in of_kind), Count())
            if count == Count():
                notes = [*notes, f"no {kind} test ran"]
                count = Count(failed=1)
            total += count
            wall, cpu = minutes(sum(job.seconds for job in of_kind)), minutes(sum(job.cpu_seconds for job in of_kind))
            print(f"{kind:15} {count.passed:6} {count.failed:6} {count.skipped:7} {wall:>7} {cpu:>7}")
    print(*dict.fromkeys(notes), total, sep="\n")
    return total


def lock_clone() -> None:
    """A second run would replace this one's classes and logs. The lock ends with the process."""
    LOGS.parent.mkdir(exist_ok=True)
    try:
        fcntl.flock(os.open(LOGS.with_suffix(".lock"), os.O_CREAT | os.O_WRONLY, 0o666), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("vigil test: another test run is using this clone")


def build_beside(jobs: list[Job]) -> bool:
    """Maven keeps one core busy; jobs that need no build use another."""
    print("building, with the static checks of Java", flush=True)
    build = subprocess.Popen(["dev/build", "--with-tests"])
    try:
        scheduler.run(jobs, 1)
        return build.wait() == 0
    finally:
        build.kill()


def missing_caches() -> list[str]:
    """The build only warns of these, but they can double the time of a run."""
    built = Path("target/built")
    folder = Path(built.read_text().partition("\n")[0] if built.exists() else "target")
    caches = [folder / f"{program}.aot" for program in ("server", "sentinel", "cli")]
    return [f"the build left no {cache}, so that program started slowly" for cache in caches if not cache.exists()]


def has_memory_disk() -> bool:
    if not os.access(MEMORY_DISK, os.W_OK):
        return False
    disk = os.statvfs(MEMORY_DISK)
    return disk.f_bavail * disk.f_frsize >= MEMORY_DISK_BYTES and not disk.f_flag & os.ST_NOEXEC


@contextmanager
def cheap_servers() -> Iterator[None]:
    """The fast tier starts hundreds of servers. With a small heap they neither compile eagerly nor warm up,
    which cuts a start to a third. With their files in memory, a slow disk cannot stall them."""
    os.environ.setdefault("VIGIL_HEAP", str(SMALL_HEAP_MIB))
    with tempfile.TemporaryDirectory(prefix="vigil-", dir=MEMORY_DISK if has_memory_disk() else None) as folder:
        os.chmod(folder, 0o755)  # some tests run a program as another user
        os.environ["TMPDIR"] = os.environ["CONFORMANCE_TREES"] = folder
        yield


def main() -> int:
    options = parse_options()
    isolated = subprocess.call([plan.ISOLATE, "true"]) == 0
    jobs = choose_jobs(options, isolated)
    if options.list:
        print(*(f"{job.kind:15} {job.name}" for job in jobs), sep="\n")
        return 0

    lock_clone()
    started = time.monotonic()
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    static = [job for job in jobs if job.kind == "static"]
    if options.no_build:
        scheduler.run(static, options.cores)
    elif not build_beside(static):
        print("the build failed", Count(failed=1), sep="\n")
        return 1
    built = time.monotonic()

    if not options.all:
        # A fresh clone lacks these, so a fast test that uses one must also fail where they are installed.
        os.environ["REDIS8_BIN"] = os.environ["VALKEY9_BIN"] = "/only-in-the-slow-tier"

    with nullcontext() if options.all else cheap_servers():
        # Chosen again, with the class paths of this build.
        tests = [job for job in choose_jobs(options, isolated) if job.kind != "static"]
        scheduler.run(tests, options.cores)
        notes = retry_alone(tests) + missing_caches()
    if not isolated:
        notes.append("dev/isolate cannot make a network namespace here, so tests that use ports ran one at a time")
    if options.without_peers:
        notes.append("left out: tests that need a peer, as asked")
    for group in options.missing:
        notes.append(f"left out: {group} tests that need a peer; the first lines of this run say how to get it")
    notes.append(f"{minutes(time.monotonic() - started)} in all, {minutes(built - started)} of it for the build")
    return 1 if report([*static, *tests], notes).failed or options.missing else 0


if __name__ == "__main__":
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda number, _: sys.exit(128 + number))  # unwinds, so that running jobs are stopped
    sys.exit(main())
