"""The jobs of each tier."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from jobs import ALONE, COMPUTES, LOGS, MANY_SERVERS, WAITS, Job

SUITES = ["redis-suite", "sentinel-suite", "cluster-suite"]
KINDS = ["static", "unit", "architecture", "simulator", "clients", "integration", "install", *SUITES]

TEST_CLASS = r".*(Test|Tests|IT)"
ISOLATE = str(Path("dev/isolate").absolute())

# With its slow tests, the simulator would come close to one job's time limit.
SIMULATOR_PARTS = {
    "sim seeds": ["--exclude-classname=(?!.*SimulatorTest).*"],
    "sim scenarios": ["--exclude-classname=.*SimulatorTest.*"],
}


def static_jobs(with_peers: bool) -> Iterator[Job]:
    """Java's own checks (format, Error Prone, warnings) are part of the build."""
    yield Job("static", "lint", ["dev/lint"])
    yield Job("unit", "test runner", ["python3", "-B", "dev/testing/test_runner.py"])
    if with_peers:
        yield Job("static", "suite lists", ["tests/conformance/run", "--check-lists"])


def junit_jobs(excluded_tags: list[str], isolated: bool) -> Iterator[Job]:
    """One JVM per module, but one per class for integration tests, which mostly wait for other processes."""
    for sources in sorted([*Path().glob("*/src/test/java"), *Path().glob("tests/*/src/test/java")]):
        directory = sources.parents[2]
        module = directory.name
        if module != "it":
            kind = {"arch": "architecture", "sim": "simulator"}.get(module, "unit")
            load = WAITS if isolated and module in ("embed", "junit") else COMPUTES
            parts = SIMULATOR_PARTS if module == "sim" and "slow" not in excluded_tags else {module: []}
            for part, filters in parts.items():
                command = junit_command(directory, part, "--scan-classpath=target/test-classes", excluded_tags) + filters
                yield Job(kind, part, [ISOLATE, *command] if isolated else command, load, str(directory))
            continue
        for source in sorted(sources.rglob("*.java")):
            class_tags = re.findall(r'^@Tag\("(\w+)"\)', source.read_text(encoding="utf-8"), re.M)
            if not re.fullmatch(TEST_CLASS, source.stem) or set(class_tags) & set(excluded_tags):
                continue
            name = ".".join(source.relative_to(sources).with_suffix("").parts)
            command = junit_command(directory, source.stem, f"--select-class={name}", excluded_tags)
            own_network = isolated and "registry" not in class_tags
            yield Job(
                "clients" if name.endswith("ClientIT") else "integration",
                f"it/{source.stem}",
                [ISOLATE, *command] if own_network else command,
                WAITS if own_network and "alone" not in class_tags else ALONE,
                str(directory),
            )


def junit_command(directory: Path, report: str, selector: str, excluded_tags: list[str]) -> list[str]:
    target = directory.absolute() / "target"
    libraries = target / "test.classpath"
    class_path = [
        target / "test-classes",
        target / "classes",
        libraries.read_text() if libraries.exists() else "",  # --list needs no build
        Path("target/junit-platform-console-standalone.jar").absolute(),
    ]
    # The optimising compiler doubles the CPU time of short tests. Lua's tests of CPU limits need it.
    optimises = directory.name == "lua" or (directory.name in ("core", "sim") and "slow" not in excluded_tags)
    compiler = [] if optimises else ["-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"]
    return [
        os.environ["JAVA_HOME"] + "/bin/java",
        *["-ea", "-Xmx2g", "-XX:+UseCompactObjectHeaders", "--enable-native-access=ALL-UNNAMED", *compiler],
        *["-XX:+UseSerialGC", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + os.environ.get("TMPDIR", "/tmp")],
        *["-cp", ":".join(map(str, class_path)), "org.junit.platform.console.ConsoleLauncher", "execute"],
        *["--disable-banner", "--disable-ansi-colors", "--details=summary", f"--reports-dir={LOGS.absolute() / report}"],
        *[selector, f"--include-classname={TEST_CLASS}", *(f"--exclude-tag={tag}" for tag in excluded_tags)],
    ]


def model_jobs() -> Iterator[Job]:
    """The Spin model of strong consistency."""
    yield Job("simulator", "model", ["tests/sim/model/check"], COMPUTES)


def redis_py_jobs() -> Iterator[Job]:
    """redis-py's tests of search and vector sets. The script needs a network namespace, which it makes itself."""
    variables = ["PYTHON=/usr/bin/python3", "FILES=search vsets asyncio/test_search asyncio/test_vsets"]
    yield Job("clients", "redis-py", ["env", *variables, "dev/redis-py-tests", ".build/packages/python-redis"], MANY_SERVERS)


def install_jobs() -> Iterator[Job]:
    """One job per way to install. They share target/dist and a Debian root, which the first of them builds."""
    for module in sorted(Path("packaging/tests").glob("test_*.py")):
        way = module.stem.removeprefix("test_")
        yield Job("install", f"install/{way}", ["packaging/tests/run", way], ALONE)


def suite_jobs(tiers: list[str], isolated: bool) -> Iterator[Job]:
    """One job per line of tests/conformance/files. tests/conformance/run makes its own network namespace."""
    for line in Path("tests/conformance/files").read_text().splitlines():
        tier, *files = line.partition("#")[0].split() or [""]
        if tier in tiers:
            suite = files[0].partition("/")[0]
            many_servers = suite in ("sentinel", "cluster")
            load = MANY_SERVERS if many_servers else WAITS
            yield Job(
                f"{suite}-suite" if many_servers else "redis-suite",
                " ".join(["replica", *files] if tier == "replica" else files),
                ["tests/conformance/run", "--jobs", "1", *([f"--{tier}"] if tier in ("tls", "replica") else []), *files],
                load if isolated and tier != "alone" else ALONE,
                may_retry=tier != "fast",
            )
