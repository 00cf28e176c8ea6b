"""Paths, pages, processes and waiting, for all install tests."""

import os
import re
import shutil
import subprocess
import textwrap
import time
import unittest
from pathlib import Path

import redis

CLONE = Path(__file__).resolve().parents[2]
DIST = CLONE / "target/dist"
CACHE = CLONE / ".build/install-tests"
DEBIAN = CACHE / "debian"
JAVA_17 = next(Path("/usr/lib/jvm").glob("java-17-openjdk-*"), Path())
JAVA_21 = CLONE / ".build/packages/openjdk/lib/jvm"
JAVA_25 = Path(os.environ.get("JAVA_HOME", ""))  # the emulated guest has no JDK
TIMEOUT_SECONDS = 300
TRANSIENT = (OSError, redis.RedisError, redis.exceptions.RedisClusterException)


def releases():
    """Commits by version, the oldest first."""
    versions = (CLONE / "dev/releases").read_text().split()[::2]
    return {version: run(CLONE / "dev/release", version, "--commit").strip() for version in versions}


def artifact(pattern):
    (path,) = DIST.glob(pattern)
    return path


def blocks(section: str) -> list[str]:
    """The code blocks under one heading of the manual, which is given as PATH#ANCHOR."""
    path, anchor = section.split("#")
    found, current = [], ""
    for code, heading in re.findall(r"(?ms)^ *```\w*\n(.*?)^ *```|^#+ (.*?)$", (CLONE / path).read_text()):
        if heading:
            current = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        elif current == anchor:
            found.append(textwrap.dedent(code))
    assert found, f"{section} has no code block"
    return found


def commands(section: str) -> list[str]:
    return "".join(blocks(section)).splitlines()


def run(*command, status=0, **options):
    """Returns both output streams, after checking the exit status."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=1200, **options)
    assert done.returncode == status, f"{command} exited with {done.returncode}:\n{done.stdout[-6000:]}"
    return done.stdout


def eventually(what, condition):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        try:
            if outcome := condition():
                return outcome
        except TRANSIENT as error:
            outcome = error
        time.sleep(0.25)
    raise AssertionError(f"timed out waiting for {what}: {outcome!r}")


def connect(port, **options):
    client = redis.Redis("127.0.0.1", port, decode_responses=True, socket_timeout=60, **options)
    eventually(f"port {port}", client.ping)
    return client


def await_shards(node, ports):
    """Returns the port of the second shard's primary, once both shards have their share."""

    def primary():
        first, second = ([node(port).info() for port in half] for half in (ports[:3], ports[3:]))
        if any(info.get("vigil_shards_state") == "balanced" and info["vigil_shards_count"] == 2 for info in first):
            return next((info["tcp_port"] for info in second if info.get("vigil_voters_online") == 3), None)
        return None

    return eventually("two balanced shards", primary)


def certificate(directory):
    """Writes a self-signed certificate under the names of a Kubernetes TLS Secret."""
    run(
        *"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=vigil -keyout tls.key -out tls.crt".split(), cwd=directory
    )
    (directory / "tls.key").chmod(0o644)
    shutil.copy(directory / "tls.crt", directory / "ca.crt")
    return directory


class InstallTest(unittest.TestCase):
    """Each test's files and logs stay in target/install-tests until it runs again."""

    def setUp(self):
        self.scratch = CLONE / "target/install-tests" / self.id()
        if self.scratch.exists():
            shutil.rmtree(self.scratch)
        self.scratch.mkdir(parents=True)

    def directory(self, name, owner=0):
        path = self.scratch / name
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, owner, owner)
        return path

    def spawn(self, name, *command, **options):
        with (self.scratch / f"{name}.log").open("a") as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def log(self, name):
        return (self.scratch / f"{name}.log").read_text()
