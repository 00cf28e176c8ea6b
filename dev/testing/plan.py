"""The jobs of each tier."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import previous_release
from jobs import ALONE, COMPUTES, LOGS, MANY_SERVERS, WAITS, Count, Job

SUITES = ["redis-suite", "sentinel-suite", "cluster-suite"]
KINDS = ["static", "unit", "architecture", "simulator", "clients", "integration", "compatibility", "install", *SUITES]
NAMED_KINDS = ["hosts", "soak"]  # they take hours, so --all runs them only by name

UPGRADES = ["it/RollingUpgradeIT", "it/SentinelMigrationIT", "it/ClusterMigrationIT"]

# The kinds and jobs of --all that --release runs after both tiers of CI. All of it must fit in two hours on two cores.
RELEASE = ["it/StoredFormatsIT", *UPGRADES, "compatibility", "install", "it/OutageMatrixIT", "soak/short"]

TEST_CLASS = r".*(Test|Tests|IT)"
ALL_CLASSES = "--scan-classpath=target/test-classes"
ISOLATE = str(Path("dev/isolate").absolute())
PYTHON_TESTS = ["python3", "-B", "dev/testing/test_runner.py"]

# The simulator's jobs in --all, by the initials of their classes. Each JVM spends about a minute compiling, so they are few.
SIMULATOR_PARTS = {"sim/A-G": "[A-G]", "sim/H-R": "[H-R]", "sim/Sa-Sh": "S[a-h]", "sim/Si-Z": "S[^a-h]|[T-Z]"}

# Without network namespaces, each integration job of the fast tier gets a range of ports (Ports.java).
FIRST_PORT = 11100
PORTS_PER_JOB = 50

MEMORY_DISK = "/dev/shm"
MEMORY_DISK_BYTES = 2 << 30
SMALL_HEAP_MIB = 240
SMALL_HEAP = f"VIGIL_HEAP={SMALL_HEAP_MIB}"
# A process that lives for a second ends before compiling could repay its cost.
SHORT_LIVED = "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining"

# Where Linux shares the CPU among sessions, only a session's own nice value has an effect.
LOW_PRIORITY = ["sh", "-c", '[ ! -w /proc/self/autogroup ] || echo 19 > /proc/self/autogroup; exec nice -n 19 "$@"', "sh"]

PORTABILITY = Job("integration", "portability", ["tests/portability/run"], ALONE)


def memory_disk() -> str | None:
    if not os.access(MEMORY_DISK, os.W_OK):
        return None
    disk = os.statvfs(MEMORY_DISK)
    return MEMORY_DISK if disk.f_bavail * disk.f_frsize >= MEMORY_DISK_BYTES and not disk.f_flag & os.ST_NOEXEC else None


@dataclass(frozen=True)
class Plan:
    tier: str  # fast, extended or all
    missing: frozenset[str]  # groups of dev/packages
    isolated: bool

    @property
    def logs(self) -> Path:
        return LOGS / self.tier

    @property
    def costs_name(self) -> str:
        return f"{self.tier}.costs"

    @property
    def other_tiers(self) -> list[str]:
        """The JUnit tag expressions of the tests that are not in this tier."""
        return {"fast": ["slow", "extended"], "extended": ["slow", "!extended"], "all": []}[self.tier]

    @property
    def lacking_peer(self) -> list[str]:
        """The JUnit tag expressions of the tests that cannot run."""
        tags = {"fast": "peer", "extended": "peer & (extended | slow)", "slow": "peer & slow"}
        return [tags[group] for group in sorted(self.missing)]

    def jobs(self) -> list[Job]:
        jobs = list(junit_jobs(self))
        if self.tier == "extended":
            # As a heavy job, this precedes the real servers.
            jobs.append(Job("integration", "latest release", ["sh", "-c", f"dev/release latest --jars && echo {Count(passed=1)}"], COMPUTES))
        else:
            modules = sorted(file.stem for file in Path("dev/testing").glob("test_*.py") if file.stem != "test_recompile")
            jobs.append(Job("unit", "test runner", [*PYTHON_TESTS, *modules]))
        if self.tier != "fast":
            jobs.append(Job("unit", "recompile", [*PYTHON_TESTS, "test_recompile"], COMPUTES))
            jobs = [Job("static", "lint java", ["dev/lint", "java"], COMPUTES), Job("static", "lint scripts", ["dev/lint", "scripts"]), *jobs]
            suites = [Job("static", "suite lists", ["tests/conformance/run", "--check-lists"]), *java_17_jobs(self)]
            suites += suite_jobs(["extended", "slow", "large", "alone", "replica"] if self.tier == "all" else ["extended"], self.isolated)
            jobs += map(skipped, suites) if self.missing - {"slow"} else suites
        if self.tier == "all":
            rest = [*suite_jobs(["tls"], self.isolated), *model_jobs(), *install_jobs()]
            isolating = [*valkey_jobs(), *redis_py_jobs(), *compatibility_jobs(), PORTABILITY]
            jobs += map(skipped, rest) if self.missing else rest
            jobs += map(skipped, isolating) if self.missing or not self.isolated else isolating
            jobs = [yielding(job) if job.kind == "simulator" or job.name == "lint java" else job for job in jobs]
            jobs += [job if self.isolated else skipped(job) for job in (*host_jobs(), *soak_jobs())]
        return [replace(job, logs=self.logs) for job in jobs]


def yielding(job: Job) -> Job:
    return replace(job, command=[*LOW_PRIORITY, *job.command], yields=True, time_limits=3)


def skipped(job: Job) -> Job:
    return Job(job.kind, job.name, ["printf", "skipped: %s\n0 passed, 0 failed, 1 skipped\n", job.name])


def is_in_tier(source: str, tier: str) -> bool:
    """Whether a class may have tests in the tier, which spares a JVM for each of the others."""
    tags = class_tags(source)
    if tier == "all" or "slow" in tags:
        return tier == "all"
    return '@Tag("extended")' in source if tier == "extended" else "extended" not in tags


def class_tags(source: str) -> list[str]:
    return re.findall(r'^@Tag\("([\w-]+)"\)', source, re.M)


def junit_jobs(plan: Plan) -> Iterator[Job]:
    """One JVM per module, but one per class for integration tests, which mostly wait for other processes."""
    for directory in sorted(map(Path, re.findall(r"<module>(.+?)</module>", Path("pom.xml").read_text()))):
        root = directory / "src/test/java"
        module = directory.name
        files = [file for file in sorted(root.rglob("*.java")) if re.fullmatch(TEST_CLASS, file.stem)]
        sources = {".".join(file.relative_to(root).with_suffix("").parts): file.read_text(encoding="utf-8") for file in files}
        sources = {name: source for name, source in sources.items() if is_in_tier(source, plan.tier)}
        kind = {"arch": "architecture", "sim": "simulator", "it": "integration"}.get(module, "unit")
        if module == "it":
            yield from integration_jobs(plan, directory, sources)
        elif sources:
            load = WAITS if plan.isolated and module in ("embed", "junit") else COMPUTES
            name = str(directory) if directory.parent.name == "core" else module
            parts = SIMULATOR_PARTS if module == "sim" and plan.tier == "all" else {name: ""}
            for part, initials in parts.items():
                filters = [rf"--exclude-classname=(?!.*\.(?:{initials})).*"] if initials else []
                job = Job(kind, part, [ISOLATE] if plan.isolated else [], load, str(directory), logs=plan.logs)
                yield with_junit(plan, job, [ALL_CLASSES, *filters])
        if plan.missing and any('@Tag("peer")' in source for source in sources.values()):
            options = [ALL_CLASSES, "--details=flat", *(f"--include-tag={tag}" for tag in plan.lacking_peer)]
            command = junit_command(plan, directory, "discover") + options
            yield Job(kind, f"{module} (no peer)", command, folder=str(directory), only_lists=True)


def integration_jobs(plan: Plan, directory: Path, sources: dict[str, str]) -> Iterator[Job]:
    for index, (name, source) in enumerate(sources.items()):
        tags = class_tags(source)
        own_ports = []
        if plan.isolated and "registry" not in tags:
            own_ports = [ISOLATE]
        elif plan.tier == "fast":
            own_ports = ["env", f"VIGIL_IT_PORT={int(os.environ.get('VIGIL_IT_PORT', FIRST_PORT)) + PORTS_PER_JOB * index}"]
        kind = "clients" if name.endswith("ClientIT") else "integration"
        load = WAITS if own_ports and "alone" not in tags else ALONE
        heap = ["env", SMALL_HEAP] if plan.tier == "all" and "default-heap" not in tags else []
        job = Job(kind, f"it/{name.rpartition('.')[2]}", own_ports + heap, load, str(directory), logs=plan.logs)
        if job.name == "it/StoredFormatsIT" and plan.isolated and plan.tier == "extended":
            yield from stored_formats_jobs(plan, job, name)
        else:
            yield with_junit(plan, job, [f"--select-class={name}"])


def stored_formats_jobs(plan: Plan, whole: Job, class_name: str) -> Iterator[Job]:
    """The fixtures name fixed ports, so they run side by side only as separate jobs: one for each release, and one for the rest."""
    command = [*whole.command, "env", SHORT_LIVED]
    selector, method = f"--select-class={class_name}", ".*#fixtureOfARelease"
    yield with_junit(plan, replace(whole, command=command), [selector, f"--exclude-methodname={method}"])
    for release in sorted(Path(whole.folder, "src/test/fixtures").glob("release-*")):
        part = replace(whole, name=f"{whole.name} {release.name}", command=[*command, f"VIGIL_FIXTURES={release.name}"])
        yield with_junit(plan, part, [selector, f"--include-methodname={method}"])


def with_junit(plan: Plan, job: Job, selectors: list[str]) -> Job:
    """Completes the job's command."""
    options = ["--details=summary", f"--reports-dir={job.reports.absolute()}", *(f"--exclude-tag={tag}" for tag in plan.lacking_peer)]
    return replace(job, command=[*job.command, *junit_command(plan, Path(job.folder), "execute"), *selectors, *options])


def junit_command(plan: Plan, directory: Path, action: str) -> list[str]:
    target = directory.absolute() / "target"
    libraries = target / "test.classpath"
    class_path = [
        target / "test-classes",
        target / "classes",
        libraries.read_text() if libraries.exists() else "",  # --list needs no build
        Path("target/junit-platform-console-standalone.jar").absolute(),
    ]
    # The optimising compiler doubles the CPU time of short tests. Lua's tests of CPU limits need it.
    optimises = directory.name in {"fast": ["lua"], "extended": ["lua", "sim"], "all": ["lua", "sim", "node"]}[plan.tier]
    # Less inlining, as in bin/jvm, makes it much cheaper for code without hot spots.
    inlining = [] if directory.name == "lua" else ["-XX:FreqInlineSize=100", "-XX:MaxInlineLevel=6"]
    compiler = inlining if optimises else ["-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"]
    memory = ["-Xms1g", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages"] if directory.name in ("sim", "node") else []
    return [
        os.environ["JAVA_HOME"] + "/bin/java",
        *["-ea", "-Xmx2g", "-XX:+UseCompactObjectHeaders", "--enable-native-access=ALL-UNNAMED", *compiler, *memory],
        *["-XX:+UseSerialGC", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + os.environ.get("TMPDIR", "/tmp")],
        *["-cp", ":".join(map(str, class_path)), "org.junit.platform.console.ConsoleLauncher", action],
        *["--disable-banner", "--disable-ansi-colors"],
        *[f"--include-classname={TEST_CLASS}", *(f"--exclude-tag={tag}" for tag in plan.other_tiers)],
    ]


def java_17_jobs(plan: Plan) -> Iterator[Job]:
    """Repeats tests of the libraries on the oldest Java that they support."""
    classes = {"spring": "Test", "core/node": "TranscriptTest|Recordings?Test|DecimalRepliesTest"}
    if plan.tier == "all":
        classes |= dict.fromkeys(["embed", "junit", "lua"], "Test")
    for module, pattern in classes.items():
        options = ["--details=summary", *([] if module == "spring" else ["--exclude-tag=extended"])]
        command = [*([ISOLATE] if plan.isolated else []), "dev/java17", module, pattern, *options]
        yield Job("unit", f"java17 {module}", command, COMPUTES)


def model_jobs() -> Iterator[Job]:
    """The Spin model of strong consistency."""
    yield Job("simulator", "model", ["tests/sim/model/check"], COMPUTES)


def redis_py_jobs() -> Iterator[Job]:
    """redis-py's tests of search and vector sets. The script needs a network namespace, which it makes itself."""
    variables = [SMALL_HEAP, "PYTHON=/usr/bin/python3", "FILES=search vsets asyncio/test_search asyncio/test_vsets"]
    yield Job("clients", "redis-py", ["env", *variables, "dev/redis-py-tests", ".build/packages/python-redis"], MANY_SERVERS)


def compatibility_jobs() -> Iterator[Job]:
    """The latest release's own tests, against this build."""
    for name in previous_release.CLASSES:
        yield Job("compatibility", f"previous/{name}", ["dev/release-tests", name], ALONE if name == "ReadmeIT" else WAITS)


def install_jobs() -> Iterator[Job]:
    """One job per way to install. They share target/dist and a Debian root, which the first of them builds."""
    for module in sorted(Path("packaging/tests").glob("test_*.py")):
        way = module.stem.removeprefix("test_")
        load = MANY_SERVERS if way in ("helm", "lifecycle", "production", "shards") else COMPUTES
        yield Job("install", f"install/{way}", ["packaging/tests/run", way], load, time_limits=2)


def host_jobs() -> Iterator[Job]:
    """One job per test class. Smaller ones would cost too much: each boots the guest, and installs the package or builds the image."""
    for module in sorted(Path("packaging/tests/hosts").glob("on_*.py")):
        host, source = module.stem.removeprefix("on_"), module.read_text(encoding="utf-8")
        for name, body in re.findall(r"(?ms)^class (\w+)\(\w*Test\):(.*?)(?=^class |\Z)", source):
            if "def test" in body or f"({name}):" not in source:
                # A guest that a killed run has left may still be in the middle of a test.
                command = ["sh", "-c", f"packaging/tests/hosts/guest stop && exec packaging/tests/run hosts {host} -k .{name}."]
                job = Job("hosts", f"hosts/{host} {name}", command, time_limits=8)
                yield replace(job, load=ALONE) if host == "arm" else replace(job, load=COMPUTES, uses_guest=True)


def soak_jobs() -> Iterator[Job]:
    """A soak judges growth over its whole length, so it cannot be split. It also finishes its rounds after that time."""
    for name, options in {"short": "20", "shards": "60", "sites": "20 --sites", "saturate": "20 --saturate"}.items():
        line = f"dev/check-consistency --soak {options} && echo {Count(passed=1)}"
        yield Job("soak", f"soak/{name}", [ISOLATE, "sh", "-c", line], ALONE, time_limits=4)


def valkey_jobs() -> Iterator[Job]:
    yield Job("static", "valkey suite lists", ["tests/conformance/run", "--valkey", "--check-lists"])
    yield from suite_jobs(["slow", "large", "alone", "tls"], isolated=True, valkey=True)


def suite_jobs(tiers: list[str], isolated: bool, valkey: bool = False) -> Iterator[Job]:
    """One job per line of the suite's list of files. tests/conformance/run makes its own network namespace."""
    for line in Path("tests/conformance", "valkey" if valkey else "", "files").read_text().splitlines():
        tier, *files = line.partition("#")[0].split() or [""]
        if tier in tiers:
            suite = "cluster" if valkey and files[0].startswith("unit/cluster/") else files[0].partition("/")[0]
            many_servers = suite in ("sentinel", "cluster")
            load = MANY_SERVERS if many_servers else WAITS
            settings = [SMALL_HEAP] if many_servers or tier in ("extended", "slow") else []
            # These suites start and restart up to 20 nearly empty servers.
            settings += [f"CONFORMANCE_TREES={memory_disk() or ''}"] if many_servers else []
            modes = (["valkey"] if valkey else []) + ([tier] if tier in ("tls", "replica") else [])
            yield Job(
                f"{suite}-suite" if many_servers else "redis-suite",
                " ".join(files if modes == ["tls"] else [*modes, *files]),
                ["env", *settings, "tests/conformance/run", "--jobs", "1", *(f"--{mode}" for mode in modes), *files],
                load if isolated and tier != "alone" else ALONE,
                may_retry=tier != "extended",
            )
