"""Builds Vigil and runs its tests: the fast tier, unless an option names another. Logs go to target/tests."""

import argparse
import fcntl
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

import costs
import inputs
import plan
import scheduler
from jobs import LOGS, Count, Job
from progress import Progress
from scheduler import minutes

FAILURE_LINES = 60
KINDS = [*plan.KINDS, *plan.RELEASE_KINDS]
# With these, a job passes on a part of its tests, or on other programs than a release has.
NARROWING = ["VIGIL_HEAP", "VIGIL_IT_PROGRAMS", "VIGIL_KEEP_DIST", "VIGIL_RECOVERY_ROWS", "VIGIL_SUITES", "VIGIL_TEST_SERVER"]
# Prefixes of variables that change no test: they find the JDK, or publish.
NEUTRAL = ("VIGIL_CENTRAL_", "VIGIL_DEVELOPERS", "VIGIL_FETCH_JDK", "VIGIL_JDK", "VIGIL_REGISTRY", "VIGIL_SIGNING_", "VIGIL_URL")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./vigil test", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("chosen", nargs="*", metavar="WHAT", help=f"a kind ({', '.join(KINDS)}) or a job that --list names")
    tier = parser.add_mutually_exclusive_group().add_argument
    tier("--extended", action="store_true", help="the static checks, and the tests that CI runs after the fast tier")
    tier("--all", action="store_true", help="every check and test; unless WHAT is given, skips the jobs that have passed and that no edit can affect")
    tier("--release", action="store_true", help="the emulated hosts, --all and the soaks; skips what has passed, also within WHAT, and lists what is left")
    add("--status", action="store_true", help="with --release: list what is left and run nothing; fails if anything is")
    add("--keep", metavar="COMMIT", help="with --release, after a late fix that cannot affect WHAT: keep its passes from COMMIT, and run nothing")
    add("--restart", action="store_true", help="with --all or --release: forget which jobs have passed, or repeat only WHAT")
    add("--record-costs", action="store_true", help=f"after a whole tier, rewrite its file in {costs.RECORDS}")
    add("--list", action="store_true", help="print the jobs and run nothing")
    add("--no-build", action="store_true", help="use what the last test run built")
    add("--without-peers", action="store_true", help="skip what needs stock Redis or another peer")
    add("--cores", type=float, default=len(scheduler.own_cores()), metavar="N", help="cores to keep busy (default: all)")
    add("--missing", action="append", default=[], help=argparse.SUPPRESS)  # groups of dev/packages, from dev/test
    options = parser.parse_intermixed_args()
    if options.record_costs and options.chosen:
        parser.error("--record-costs needs a whole tier")
    if options.status and (options.restart or not options.release):
        parser.error("--status needs --release, and does not go with --restart")
    if options.keep is not None and (options.status or options.restart or not options.release or not options.chosen):
        parser.error("--keep needs --release and the jobs to keep, and does not go with --status or --restart")
    if options.release and (options.no_build or options.without_peers):
        parser.error("--release does not go with --no-build or --without-peers")
    if options.release and (narrowing := [name for name in NARROWING if name in os.environ]):
        parser.error(f"--release runs every test as it is; unset {', '.join(narrowing)}")
    if options.release and not (options.status or options.list) and (untracked := inputs.list_files("--others")):
        parser.error(f"results that depend on an untracked file count for no commit; add, ignore or remove {', '.join(untracked)}")
    options.all |= options.release
    return options


def make_plan(options: argparse.Namespace) -> plan.Plan:
    tier = "all" if options.all else "extended" if options.extended else "fast"
    isolated = subprocess.call([plan.ISOLATE, "true"], stderr=subprocess.DEVNULL) == 0
    # CI and a release skip nothing, so a missing package fails exactly the jobs that use it.
    missing = [] if os.environ.get("CI") or options.release else options.missing
    return plan.Plan(tier, frozenset(["fast"] if options.without_peers else missing), isolated, options.release)


def choose_jobs(options: argparse.Namespace, tests: plan.Plan) -> list[Job]:
    def is_named(job: Job, word: str) -> bool:
        return word in (job.kind, job.name, *job.name.split())

    jobs = tests.jobs()
    for word in options.chosen:
        if not any(is_named(job, word) for job in jobs):
            print(f"vigil test: this tier has no kind or job '{word}'; see --list, --extended, --all and --release", file=sys.stderr)
            sys.exit(2)
    named = [job for job in jobs if not options.chosen or any(is_named(job, word) for word in options.chosen)]
    jobs = [job for job in jobs if job in named or job.only_lists and any(each.folder == job.folder for each in named)]
    # The hosts go first, since no other run covers them, and the soaks last, since any fix repeats them.
    # Between them heavy jobs go first, so that they do not compete with those that have timeouts to meet.
    # Among equals the longest go first, so that no core is idle at the end.
    seconds = {name: cost.seconds for name, cost in costs.read(costs.RECORDS / tests.costs_name).items()}
    return sorted(jobs, key=lambda job: (job.kind != "hosts", job.kind == "soak", -job.load, job.yields, -seconds.get(job.name, float("inf"))))


def retry_alone(jobs: list[Job], ended: Callable[[Job], None] = lambda _: None) -> list[str]:
    """Upstream files of the slow tier assert on wall-clock time, which a busy neighbour can break."""
    again = [job for job in jobs if job.count.failed and job.may_retry]
    for job in again:
        print(f"will run again, alone: {job.name}", flush=True)
        job.log.rename(job.log.with_suffix(".first.log"))
    scheduler.run(again, 0, ended)
    return [f"passed only when run again, alone: {job.name}" for job in again if not job.count.failed]


def report(jobs: list[Job], notes: list[str]) -> Count:
    skips = []
    for job in jobs:
        lines = [line for line in job.output().splitlines() if not line.startswith("[  ")]
        skips += [line for line in lines if line.startswith(("left out:", "skipped:"))]
        if job.count.failed:
            print(f"\n==== {job.name} failed; the end of {job.log}:", *lines[-FAILURE_LINES:], sep="\n")
        else:
            skips += [f"skipped in {job.name}: {name}" for name in job.skipped_tests()]
    print("", *dict.fromkeys(skips), sep="\n")
    print(f"\n{'kind':15} passed failed skipped    time     CPU (sums of jobs that overlap)")
    total = Count()
    for kind in KINDS:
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


def build(options: argparse.Namespace, jobs: list[Job]) -> bool:
    """The extended tier trains the AOT caches in a job, and the fast tier needs none."""
    if not options.no_build and subprocess.call(["dev/build", "--with-tests"]) != 0:
        return False
    # This fetches the soaks' libraries, which they cannot do in their network namespace.
    if any(job.kind == "soak" for job in jobs) and subprocess.call(["dev/check-consistency", "--help"], stdout=subprocess.DEVNULL) != 0:
        return False
    return not options.all or subprocess.call(["dev/build"]) == 0


@contextmanager
def cheap_servers() -> Iterator[None]:
    """The fast and extended tiers start hundreds of servers. With a small heap they neither compile eagerly nor warm up,
    which cuts a start to a third. With their files in memory, a slow disk cannot stall them."""
    os.environ.setdefault("VIGIL_HEAP", str(plan.SMALL_HEAP_MIB))
    # The default of macOS is behind a link, and too long for a Unix socket's path.
    parent = plan.memory_disk() or ("/private/tmp" if sys.platform == "darwin" else None)
    with tempfile.TemporaryDirectory(prefix="vigil-", dir=parent) as folder:
        os.chmod(folder, 0o755)  # some tests run a program as another user
        os.environ["TMPDIR"] = os.environ["CONFORMANCE_TREES"] = folder
        yield


def read_progress(options: argparse.Namespace, tests: plan.Plan, sources: dict[str, inputs.File]) -> Progress:
    settings = sorted(item for item in os.environ.items() if item[0].startswith("VIGIL_") and not item[0].startswith(NEUTRAL))
    jdk = re.findall(r"(?m)^(?:IMPLEMENTOR|JAVA_VERSION|OS_ARCH|OS_NAME)=.*", Path(os.environ["JAVA_HOME"], "release").read_text())
    conditions = f"{sorted(tests.missing)} {tests.isolated} {os.getuid()} {options.no_build} {settings} {jdk}"
    return Progress(tests.logs / "results", conditions, sources, options.release)


def report_release(options: argparse.Namespace, tests: plan.Plan) -> set[str]:
    """Prints and returns the jobs that have not passed on the files as they are now."""
    progress, jobs = read_progress(options, tests, inputs.tree()), tests.jobs()
    passes = {job.name: progress.earlier_pass(job) for job in jobs}
    left = [name for name, result in passes.items() if not result]
    kept = [f"kept from {result.kept_from}: {name}" for name, result in passes.items() if result and result.kept_from]
    print("", *kept, *(f"still to run: {name}" for name in left), sep="\n")
    print(f"{len(jobs) - len(left) - len(kept)} of the release's {len(jobs)} jobs have passed on these files, with this user, JDK and VIGIL_ variables")
    if kept:
        print(f"{len(kept)} more passed before a late fix, and were kept")
    return set(left)


def keep_results(options: argparse.Namespace, tests: plan.Plan, jobs: list[Job]) -> int:
    found = subprocess.run(["git", "rev-parse", "--quiet", "--verify", "--short=9", f"{options.keep}^{{commit}}"], stdout=subprocess.PIPE, text=True, check=False)
    if not (commit := found.stdout.strip()).isalnum():
        sys.exit(f"vigil test: {options.keep} is not a commit")
    sources = inputs.tree()
    progress, its_files = read_progress(options, tests, sources), inputs.tree_at(commit, sources)
    for job in jobs:
        if not progress.earlier_pass(job) and not progress.keep(job, commit, its_files):
            print(f"not kept, because its last run was not a pass on {commit}, or it has failed on the present files: {job.name}")
    return 0


def run_all(options: argparse.Namespace, tests: plan.Plan, jobs: list[Job], sources: dict[str, inputs.File]) -> list[str]:
    if options.release and options.restart and not options.chosen:
        inputs.RELEASE_RECORD.unlink(missing_ok=True)
    progress = read_progress(options, tests, sources)
    repeats = options.restart or options.chosen and not options.release
    left = jobs if repeats else [job for job in jobs if not progress.restore(job, shares=options.release)]
    notes = [] if sources else ["this is not a Git clone, so a run cannot resume"]
    if len(left) < len(jobs):
        notes.append(f"{len(jobs) - len(left)} jobs passed in an earlier run with the same inputs; --restart repeats them")
    print(*notes, sep="\n", flush=True)
    scheduler.run(left, options.cores, progress.record)
    return notes + retry_alone(left, progress.record)


def build_and_run(options: argparse.Namespace, tests: plan.Plan, jobs: list[Job]) -> int:
    started = time.monotonic()
    if options.restart and not options.chosen or not options.all:
        shutil.rmtree(tests.logs, ignore_errors=True)
    tests.logs.mkdir(parents=True, exist_ok=True)
    sources = inputs.tree() if options.all else {}
    if not build(options, jobs):
        print("the build failed", Count(failed=1), sep="\n")
        return 1
    built = time.monotonic()

    notes = []
    with nullcontext() if options.all else cheap_servers():
        jobs = choose_jobs(options, tests)  # again, with the class paths of this build
        if options.all:
            notes = run_all(options, tests, jobs, sources)
        else:
            # A fresh clone lacks these, so a test of this tier that uses one must also fail where they are installed.
            os.environ["REDIS8_BIN"] = os.environ["VALKEY9_BIN"] = "/only-in-the-slow-tier"
            scheduler.run(jobs, options.cores)
    notes += costs.compare(costs.read(costs.RECORDS / tests.costs_name), costs.measured(jobs))
    costs.write((costs.RECORDS if options.record_costs else LOGS) / tests.costs_name, costs.measured(jobs))
    if not tests.isolated and tests.tier != "fast":
        notes.append("dev/isolate cannot make a network namespace here, so tests that use ports ran one at a time")
    if options.missing:
        outcome = "were skipped" if tests.missing else "fail"
        notes.append(f"tests whose peer is missing {outcome}; the first lines of this run say how to get it")
    notes.append(f"{minutes(time.monotonic() - started)} in all, {minutes(built - started)} of it for the build")
    return 1 if report(jobs, notes).failed else 0


def main() -> int:
    options = parse_options()
    tests = make_plan(options)
    jobs = choose_jobs(options, tests)
    if options.list:
        print(*(f"{job.kind:15} {job.name}" for job in jobs), sep="\n")
        return 0
    if not options.status:
        lock_clone()
    try:
        status = 0 if options.status else (build_and_run if options.keep is None else keep_results)(options, tests, jobs)
    finally:
        left = report_release(options, tests) if options.release else set()
    return 1 if any(job.name in left for job in jobs) else status


def unwind(signal_number: int, _frame: object) -> None:
    """Exits by an exception, so that running jobs are stopped."""
    sys.exit(128 + signal_number)


if __name__ == "__main__":
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, unwind)
    sys.exit(main())
