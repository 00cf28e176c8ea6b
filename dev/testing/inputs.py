"""Which files can change a job's result. A file counts unless a rule here excludes it."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
from functools import cache
from pathlib import Path
from typing import NamedTuple

from jobs import Job

# The results of the release's jobs. It is no job's input.
RELEASE_RECORD = Path("dev/testing/recorded/release.results")

# Each matters only to the jobs whose command names it, and to the checks of the whole tree.
OWN_FOLDERS = (".ci/", ".github/", "bench/", "dev/testing/", "packaging/tests/", "tests/conformance/", "tests/sim/model/")
# These matter to the installations, and to tests that name them or follow a page, which may name them.
SHIPPED = ("Dockerfile", "deploy/", "packaging/")
ABOVE_CORE = (*SHIPPED, "bin/", "embed/", "junit/", "server/", "spring/", "tests/boot4/", "tests/it/", "tools/", "transport/")
NOT_ON_HOSTS = ("deploy/helm/", "examples/", "junit/", "packaging/publish/", "spring/", "tests/")
# The upstream suites and the soaks start only the programs in bin/, with new data.
NOT_IN_PROGRAMS = ("examples/", "junit/", "spring/", "tests/boot4/", "tests/it/src/test/fixtures/")
# Only `vigil backup` and `vigil import` load these classes.
BACKUP_TOOL = "tools/backup/src/"
# Where a test's word "import" does not mean that tool: in an import statement, or as Docker's command.
OTHER_IMPORTS = r'(?m)^ *(from \S+ )?import |docker\("import"'
# These matter only to the checks of the whole tree.
DEVELOPER_TOOLS = (".gitignore", *(f"dev/{name}" for name in "console-picture cut-release fuzz lint lint-exempt micro mutants new-seeds quick".split()))
# Tests of other modules that a job reads or runs.
BORROWED_TESTS = {"install/maven": ("examples/", "junit/", "spring/"), "it/EmbeddedClientIT": ("junit/",)}


class File(NamedTuple):
    digest: str
    classes: frozenset[str] = frozenset()  # that a test mentions outside comments; in Python, the modules that it imports
    pages: frozenset[str] = frozenset()  # the pages that it names, or else the manual's folder if it names that
    names_shipped: bool = False
    names_spring: bool = False
    names_backup: bool = False  # or the import, which is part of the same tool
    is_executable: bool = False


def is_test_source(path: str) -> bool:
    return "/src/test/java/" in path


def is_install_source(path: str) -> bool:
    return bool(re.fullmatch(r"packaging/tests/(hosts/)?\w+\.py", path))


def parse(path: str, content: bytes) -> File:
    text = re.sub(r"(?m)^ *(/?\*|//).*", "", content.decode()) if is_test_source(path) or is_install_source(path) else ""
    pages = re.findall(r"[\w-]*\.md\b", text) or re.findall(r'\bdocs/?(?=")', text)
    names_shipped = bool(re.search(r'\b(Dockerfile|deploy|packaging)[/"]', text))
    classes = re.findall(r"(?m)^ *(?:from|import) (\w+)" if is_install_source(path) else r"\b[A-Z]\w+", text)
    names_spring = bool(re.search("(?i)spring|starter|boot4", text))
    names_backup = bool(re.search("(?i)backup|import", re.sub(OTHER_IMPORTS, "", text)))
    return File(hashlib.sha256(content).hexdigest(), frozenset(classes), frozenset(pages), names_shipped, names_spring, names_backup)


@cache
def read(path: str, _changed_ns: int) -> File:
    return parse(path, Path(path).read_bytes())._replace(is_executable=os.access(path, os.X_OK))


def list_files(*which: str) -> list[str]:
    """Empty outside a Git clone."""
    try:
        names = subprocess.check_output(["git", "ls-files", "-z", "--exclude-standard", *which], stderr=subprocess.DEVNULL)
    except (OSError, subprocess.CalledProcessError):
        return []
    return [path for path in os.fsdecode(names).split("\0") if os.path.isfile(path) and path != str(RELEASE_RECORD)]


def tree() -> dict[str, File]:
    return {path: read(path, os.stat(path).st_ctime_ns) for path in list_files("--cached", "--others")}


def tree_at(commit: str, current: dict[str, File]) -> dict[str, File]:
    files = dict(current)
    changes = os.fsdecode(subprocess.check_output(["git", "diff", "--raw", "-z", "--no-renames", "--no-abbrev", commit, "--"]))
    for mode, blob, status, path in re.findall(r":(\d+) \d+ (\w+) \w+ (\w)\0([^\0]+)\0", changes):
        if status == "A":
            files.pop(path, None)
        elif path != str(RELEASE_RECORD):
            files[path] = parse(path, subprocess.check_output(["git", "cat-file", "blob", blob]))._replace(is_executable=mode == "100755")
    # Git reports no change for a symbolic link whose target has changed.
    targets = {path: os.path.relpath(os.path.realpath(path)) for path in files if os.path.islink(path)}
    return files | {path: files[target] for path, target in targets.items() if target in files}


def test_sources(job: Job, files: dict[str, File]) -> set[str]:
    """The job's classes, and those that they mention. Only the modules of core share test classes."""
    roots = tuple({source.partition("/")[0] if source.startswith("core/") else source.partition("/src/")[0] for source in job.sources})
    if job.kind in ("hosts", "install"):
        names = {path: Path(path).stem for path in files if is_install_source(path)}
    else:
        names = {path: Path(path).stem for path in files if is_test_source(path) and path.startswith(roots)}
    found, added = set(), set(job.sources) & names.keys()
    if job.kind == "install":  # some helpers run as programs, which no import shows
        added |= {path for path in names if not re.search("/test_|/hosts/", path)}
    while added:
        found |= added
        mentioned = {name for path in added for name in files[path].classes}
        added = {path for path, name in names.items() if name in mentioned} - found
    return found


def of(job: Job, files: dict[str, File]) -> list[str]:
    sources = test_sources(job, files)
    pages = {page for path in sources for page in files[path].pages}
    unused = tuple(folder for folder in OWN_FOLDERS if not any(word.startswith(folder) for word in job.command))
    if job.kind == "simulator" or job.folder.startswith("core/"):
        unused += ABOVE_CORE
    elif job.kind == "hosts":
        unused += NOT_ON_HOSTS
    elif job.kind == "install":
        unused += ("packaging/tests/hosts/",)
    elif not pages and not any(files[path].names_shipped for path in sources):
        unused += SHIPPED
    if sources and not any(files[path].names_spring for path in sources):
        unused += ("spring/src/",)
    is_suite = job.kind.endswith("-suite")
    if is_suite or job.kind == "soak":
        unused += NOT_IN_PROGRAMS
    if is_suite or sources and job.kind != "install" and not pages and not any(files[path].names_backup for path in sources):
        unused += (BACKUP_TOOL,)
    if is_suite and "--valkey" not in job.command:
        unused += ("tests/conformance/valkey/",)

    def counts(path: str) -> bool:
        if job.kind == "architecture" or job.name == "test runner":
            return True
        if path in ("dev/release-differences", "dev/testing/previous_release.py"):
            return job.kind in ("compatibility", "static")
        if path.endswith(".md") or path.startswith("docs/"):
            return path.endswith(tuple(pages)) or path.startswith(tuple(pages))
        if job.kind == "static":
            return True
        if path in DEVELOPER_TOOLS:
            return False
        if job.name == "model":
            return path.startswith("tests/sim/model/")
        if is_test_source(path) or is_install_source(path) or (is_suite or job.kind == "hosts") and "/src/test/" in path:
            return path in sources or path.startswith(BORROWED_TESTS.get(job.name, ()))
        if path.startswith("tests/sim/src/"):
            return job.kind == "simulator" or any("/consistency/" in source for source in sources)
        return not path.startswith(unused)

    return sorted(filter(counts, files))


def portable(command: list[str]) -> list[str]:
    """The command without what differs between clones: their place, the JDK's, and the class path, which the POMs decide."""
    words = ["java" if word.endswith("/bin/java") else word.replace(f"{Path.cwd()}/", "") for word in command]
    return [word for index, word in enumerate(words) if words[index - 1] != "-cp" and not word.startswith(("-Djava.io.tmpdir=", "CONFORMANCE_TREES="))]


def digest(job: Job, files: dict[str, File], conditions: str) -> str:
    contents = [(path, files[path].digest, files[path].is_executable) for path in of(job, files)]
    return hashlib.sha256(repr((conditions, portable(job.command), contents)).encode()).hexdigest()[:16]
