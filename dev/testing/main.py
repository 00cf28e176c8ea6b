"""Builds Vigil and runs its tests: the fast tier, unless an option names another. Logs go to target/tests."""

import argparse
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext

import costs
import plan
import scheduler
from jobs import LOGS, Count, Job
from progress import Progress, clean_commit
from scheduler import minutes

FAILURE_LINES = 60
KINDS = [*plan.KINDS, *plan.NAMED_KINDS]
# With these, a job passes on a part of its tests, or on other programs than a release has.
NARROWING = ["VIGIL_FIXTURES", "VIGIL_HEAP", "VIGIL_IT_PROGRAMS", "VIGIL_KEEP_DIST", "VIGIL_RECOVERY_ROWS", "VIGIL_SUITES", "VIGIL_TEST_SERVER"]

Chosen = dict[plan.Plan, list[Job]]  # the jobs to run, by tier


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./vigil test", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("chosen", nargs="*", metavar="WHAT", help=f"a kind ({', '.join(KINDS)}) or a job that --list names")
    tier = parser.add_mutually_exclusive_group().add_argument
    tier("--extended", action="store_true", help="the static checks, and the tests that CI runs after the fast tier")
    tier("--all", action="store_true", help=f"every check and test, but {' and '.join(plan.NAMED_KINDS)} only by name; without WHAT, skips what has passed on this commit")
    tier("--release", action="store_true", help="both tiers of CI, upgrades, installations, outages and a soak; skips what has passed on this commit")
    add("--status", action="store_true", help="with --release: list what is left and run nothing; fails if anything is")
    add("--restart", action="store_true", help="with --all or --release: also repeat the jobs that have passed")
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
    if options.release and (options.no_build or options.without_peers):
        parser.error("--release does not go with --no-build or --without-peers")
    if options.release and (narrowing := [name for name in NARROWING if name in os.environ]):
        parser.error(f"--release runs every test as it is; unset {', '.join(narrowing)}")
    if options.release and not options.list and not clean_commit():
        parser.error("--release checks one commit, so it needs a Git clone; commit or remove your changes and untracked files")
    options.all |= options.release
    return options


def make_plan(options: argparse.Namespace, tier: str) -> plan.Plan:
    isolated = subprocess.call([plan.ISOLATE, "true"], stderr=subprocess.DEVNULL) == 0
    # CI and a release skip nothing, so a missing package fails exactly the jobs that use it.
    missing = [] if os.environ.get("CI") or options.release else options.missing
    return plan.Plan(tier, frozenset(["fast"] if options.without_peers else missing), isolated)


def named(jobs: list[Job], words: list[str]) -> list[Job]:
    return [job for job in jobs if {job.kind, job.name, *job.name.split()} & set(words)]


def choose_jobs(options: argparse.Namespace) -> Chosen:
    tiers = ["fast", "extended", "all"] if options.release else ["all" if options.all else "extended" if options.extended else "fast"]
    offered = {tests: tests.jobs() for tests in (make_plan(options, tier) for tier in tiers)}
    *_, last = offered
    if options.release:
        chosen = offered | {last: named(offered[last], plan.RELEASE)}
    else:
        chosen = offered if options.chosen else {last: [job for job in offered[last] if job.kind not in plan.NAMED_KINDS]}
    if options.chosen:
        # With --release, a name outside the release check means the job of --all.
        outside = [word for word in options.chosen if not any(named(jobs, [word]) for jobs in chosen.values())]
        for word in outside:
            if not named(offered[last], [word]):
                print(f"vigil test: this tier has no kind or job '{word}'; see --list, --extended, --all and --release", file=sys.stderr)
                sys.exit(2)
        chosen = {tests: named(jobs, options.chosen) for tests, jobs in chosen.items()}
        chosen[last] += [job for job in named(offered[last], outside) if job not in chosen[last]]
        folders = {job.folder for job in chosen[last]}
        chosen[last] += [job for job in offered[last] if job.only_lists and job.folder in folders and job not in chosen[last]]
    return {tests: in_order(tests, jobs) for tests, jobs in chosen.items() if jobs}


def in_order(tests: plan.Plan, jobs: list[Job]) -> list[Job]:
    """Heavy jobs go first, so that they do not compete with those that have timeouts to meet. Soaks go last, so that other failures show early.
    Among equals the longest go first, so that no core is idle at the end."""
    seconds = {name: cost.seconds for name, cost in costs.read(costs.RECORDS / tests.costs_name).items()}
    return sorted(jobs, key=lambda job: (job.kind == "soak", -job.load, job.yields, -seconds.get(job.name, float("inf"))))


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
    """The AOT caches cut a server's start to a third. The fast tier, or a single job, starts too few to repay their training."""
    if not options.no_build and subprocess.call(["dev/build", "--with-tests"]) != 0:
        return False
    # This fetches the soaks' libraries, which they cannot do in their network namespace.
    if any(job.kind == "soak" for job in jobs) and subprocess.call(["dev/check-consistency", "--help"], stdout=subprocess.DEVNULL) != 0:
        return False
    with_servers = [job for job in jobs if job.kind in ("clients", "integration", *plan.SUITES) and not job.only_lists]
    trains = options.all or (options.extended and len(with_servers) > 1)
    return not trains or subprocess.call(["env", "-u", "VIGIL_HEAP", "dev/build"]) == 0


@contextmanager
def cheap_servers() -> Iterator[None]:
    """The fast and extended tiers start hundreds of servers. With a small heap they neither compile eagerly nor warm up,
    which cuts a start to a third. With their files in memory, a slow disk cannot stall them."""
    # The default of macOS is behind a link, and too long for a Unix socket's path.
    parent = plan.memory_disk() or ("/private/tmp" if sys.platform == "darwin" else None)
    with tempfile.TemporaryDirectory(prefix="vigil-", dir=parent) as folder:
        os.chmod(folder, 0o755)  # some tests run a program as another user
        before = dict(os.environ)
        os.environ.setdefault("VIGIL_HEAP", str(plan.SMALL_HEAP_MIB))
        os.environ["TMPDIR"] = os.environ["CONFORMANCE_TREES"] = folder
        # A fresh clone lacks these, so a test of these tiers that uses one must also fail where they are installed.
        os.environ["REDIS8_BIN"] = os.environ["VALKEY9_BIN"] = "/only-in-the-slow-tier"
        try:
            yield
        finally:
            os.environ.clear()
            os.environ.update(before)


def report_release(options: argparse.Namespace, chosen: Chosen) -> bool:
    """Lists the release's jobs that have not passed on this commit. Returns whether the chosen ones all have."""

    def left_of(tiers: Chosen) -> list[str]:
        progress = Progress(tiers, options.no_build)
        return [f"{job.name} ({tests.tier})" for tests, jobs in tiers.items() for job in jobs if not progress.has_passed(job)]

    whole = choose_jobs(argparse.Namespace(**vars(options) | {"chosen": []}))
    left, total = left_of(whole), sum(map(len, whole.values()))
    print("", *(f"still to run: {name}" for name in left), sep="\n")
    print(f"{total - len(left)} of the release's {total} jobs have passed on this commit, with this user, JDK and VIGIL_ variables")
    return not left_of(chosen)


def run_tier(options: argparse.Namespace, tests: plan.Plan, progress: Progress) -> tuple[list[Job], list[str]]:
    """Returns the jobs with their results, and notes for the report."""
    if not options.all:
        shutil.rmtree(tests.logs, ignore_errors=True)
    tests.logs.mkdir(parents=True, exist_ok=True)
    resumes = not options.restart and (options.release or options.all and not options.chosen)
    with nullcontext() if tests.tier == "all" else cheap_servers():
        jobs = choose_jobs(options)[tests]  # again, with the class paths of this build
        left = [job for job in jobs if not (resumes and progress.restore(job))]
        notes = [f"{len(jobs) - len(left)} jobs had passed on this commit ({tests.tier}); --restart repeats them"] if left != jobs else []
        scheduler.run(left, options.cores, progress.record)
        notes += retry_alone(left, progress.record)
    notes += costs.compare(costs.read(costs.RECORDS / tests.costs_name), costs.measured(jobs))
    costs.write(LOGS / tests.costs_name, costs.measured(jobs))
    if not tests.isolated and tests.tier != "fast":
        notes.append("dev/isolate cannot make a network namespace here, so tests that use ports ran one at a time")
    if options.missing:
        outcome = "were skipped" if tests.missing else "fail"
        notes.append(f"tests whose peer is missing {outcome}; the first lines of this run say how to get it")
    return jobs, notes


def record_costs(tests: plan.Plan) -> None:
    """Accepts the last run's costs. A job that it left out, such as a long soak, keeps its recorded cost."""
    known = costs.read(costs.RECORDS / tests.costs_name) | costs.read(LOGS / tests.costs_name)
    costs.write(costs.RECORDS / tests.costs_name, {job.name: known[job.name] for job in tests.jobs() if job.name in known})


def build_and_run(options: argparse.Namespace, chosen: Chosen) -> int:
    started = time.monotonic()
    progress = Progress(chosen, options.no_build)  # notes the commit before the build reads it
    if not build(options, [job for jobs in chosen.values() for job in jobs]):
        print("the build failed", Count(failed=1), sep="\n")
        return 1
    built = time.monotonic()
    tiers = [run_tier(options, tests, progress) for tests in chosen]
    notes = [note for _, own in tiers for note in own]
    notes.append(f"{minutes(time.monotonic() - started)} in all, {minutes(built - started)} of it for the build")
    return 1 if report([job for jobs, _ in tiers for job in jobs], notes).failed else 0


def main() -> int:
    options = parse_options()
    chosen = choose_jobs(options)
    if options.list:
        for tests, jobs in chosen.items():
            print(*(f"{job.kind:15} {job.name}" + (f" ({tests.tier})" if options.release else "") for job in jobs), sep="\n")
        return 0
    if not options.status:
        lock_clone()
    try:
        status = 0 if options.status else build_and_run(options, chosen)
    finally:
        is_complete = not options.release or report_release(options, chosen)
    if options.record_costs and not options.status:  # last, because no pass counts once a file has changed
        for tests in chosen:
            record_costs(tests)
    return status if is_complete else 1


def unwind(signal_number: int, _frame: object) -> None:
    """Exits by an exception, so that running jobs are stopped."""
    sys.exit(128 + signal_number)


if __name__ == "__main__":
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, unwind)
    sys.exit(main())
