"""Runs a test class of the latest release, with that release's manual, against the programs of this build."""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from jobs import Count

DIFFERENCES = Path("dev/release-differences")

# The manual's examples and the tests of a group. RecoveryIT, DocumentedRightsIT and AnyClientIT would double the cost.
CLASSES = [
    *["ReadmeIT", "ReadmeClientIT", "GroupSetUpIT", "GroupTasksIT", "BackupTasksIT", "RestoreFileIT"],
    *["MigrationTasksIT", "ServerTasksIT", "ShardTasksIT", "SiteTasksIT"],
    *["GroupIT", "GroupClientIT", "ApplicationFailoverIT", "DrainIT", "DurabilityIT", "ForwardingIT"],
    *["OwnNodeEndsIT", "ProxyIT", "ReadPortClientIT", "SlowCommandIT", "StatusIT", "HealthCheckIT"],
]


class Difference(NamedTuple):
    test: str
    text: str
    reason: str


def parse_differences(text: str) -> list[Difference]:
    differences = []
    for line in text.splitlines():
        if line.strip() and not line.startswith("#"):
            fields = [field.strip() for field in line.split(" | ", 2)]
            if len(fields) < 3 or not all(fields) or fields[0].partition(".")[0] not in CLASSES:
                raise ValueError(f"{DIFFERENCES}: expected a test that is run, a text and a reason: {line}")
            differences.append(Difference(*fields))
    return differences


def read_failures(report: str) -> dict[str, list[str]]:
    """By test. Each wrong example of the manual is a failure of its own, so that one reason cannot hide another."""
    failures: dict[str, list[str]] = {}
    for case in ElementTree.fromstring(report).iterfind("testcase"):
        test = f"{case.attrib['classname'].rpartition('.')[2]}.{case.attrib['name'].partition('(')[0]}"
        found = failures.setdefault(test, [])
        for problem in case:
            if problem.tag in ("failure", "error", "skipped"):
                text = re.sub(r"(?m)^\t+at .*\n", "", problem.text or problem.tag)
                parts = re.split(r"(?m)^(?:.*AssertionError: )?(?=\S+\.md\S* shows$)", text)
                found += [part for part in parts if part.strip()]
    return failures


def problems_of(failures: dict[str, list[str]], differences: list[Difference]) -> list[str]:
    unexplained = [
        f"{test} differs, and {DIFFERENCES} gives no reason:\n{failure}"
        for test, found in failures.items()
        for failure in found
        if not any(each.test == test and each.text in failure for each in differences)
    ]
    stale = [
        f"{each.test} does not fail with '{each.text}'; remove its line from {DIFFERENCES}"
        for each in differences
        if not any(each.text in failure for failure in failures.get(each.test, []))
    ]
    return unexplained + stale + ([] if failures else ["no test has run"])


def assemble(clone: Path, release: Path, version: str) -> None:
    """Makes a clone that has this build's programs, and the release's pages, scripts and configuration files."""
    subprocess.run(["cp", "-a", "vigil", "bin", "pom.xml", release / "docs", release / "README.md", clone], check=True)
    (clone / "tests/it").mkdir(parents=True)
    for name in ("target", ".build"):
        (clone / name).symlink_to(Path(name).absolute())
    for name in ("tests/it/src", "packaging", "deploy", "dev"):
        (clone / name).symlink_to(release / name)
    current = re.findall("<version>(.+?)<", Path("pom.xml").read_text())[0]
    for page in (clone / "docs").rglob("*.md"):  # The doctor prints each node's version.
        page.write_bytes(page.read_bytes().replace(f"  Vigil {version}".encode(), f"  Vigil {current}".encode()))


def run(clone: Path, release: Path, name: str, methods: list[str]) -> str:
    """Returns JUnit's report. The tests link with the release's own jars, whose internal classes they use."""
    jdk = Path(os.environ["JAVA_HOME"], "bin")
    sources = release / "tests/it/src/test/java"
    [source] = sources.rglob(f"{name}.java")
    jars = sorted((release / (release / "target/built").read_text().splitlines()[0]).glob("*.jar"))
    libraries = Path("tests/it/target/test.classpath").read_text().strip()
    launcher = Path("target/junit-platform-console-standalone.jar").absolute()
    linked = [clone / "classes", *jars, libraries, launcher]
    class_path = ":".join(map(str, linked))
    flags = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    javac = [str(jdk / "javac"), *(f"-J{flag}" for flag in flags), "-proc:none", "-nowarn", "-cp", class_path]
    subprocess.run([*javac, "-sourcepath", str(sources), "-d", str(clone / "classes"), str(source)], check=True)

    if "import io.vigil.embed." in source.read_text(encoding="utf-8"):
        # Embedded nodes must be this build's, whose modules are among the libraries.
        class_path = ":".join(str(entry) for entry in linked if entry not in jars)
    qualified = ".".join(source.relative_to(sources).with_suffix("").parts)
    java = [str(jdk / "java"), "-ea", "-Xmx2g", *flags, "--enable-native-access=ALL-UNNAMED", "-cp", class_path]
    junit = ["org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner", "--details=none", f"--reports-dir={clone}"]
    chosen = [f"--select-class={qualified}", *(f"--include-methodname=.*#{method}" for method in methods)]
    heap = [] if '@Tag("default-heap")' in source.read_text(encoding="utf-8") else ["env", "VIGIL_HEAP=240"]
    command = [str(Path("dev/isolate").absolute()), *heap, *java, *junit, *chosen]
    with subprocess.Popen(command, cwd=clone / "tests/it", stdout=subprocess.PIPE, text=True, errors="replace") as process:
        for line in process.stdout or ():
            print(" ", line, end="", flush=True)  # Indented, or the runner would take JUnit's totals for the result.
    return (clone / "TEST-junit-jupiter.xml").read_text(encoding="utf-8")


def main() -> int:
    parser = argparse.ArgumentParser(prog="dev/release-tests", description=__doc__)
    parser.add_argument("name", choices=CLASSES, metavar="CLASS")
    parser.add_argument("methods", nargs="*", metavar="METHOD")
    options = parser.parse_args()
    tests = re.compile(rf"{options.name}\.({'|'.join(options.methods) or '.*'})")
    differences = [each for each in parse_differences(DIFFERENCES.read_text(encoding="utf-8")) if tests.fullmatch(each.test)]
    version, commit = Path("dev/releases").read_text().split()[-2:]
    release = Path(f".build/release-{commit}").absolute()
    clone = Path(tempfile.mkdtemp(prefix="vigil-release-"))
    try:
        assemble(clone, release, version)
        failures = read_failures(run(clone, release, options.name, options.methods))
    finally:
        shutil.rmtree(clone)
    problems = problems_of(failures, differences)
    print(*(f"{each.test} may differ from {version}: {each.reason}" for each in differences), *problems, sep="\n")
    print(Count(passed=sum(not any(each.startswith(f"{test} ") for each in problems) for test in failures), failed=len(problems)))
    return int(bool(problems))


if __name__ == "__main__":
    sys.exit(main())
