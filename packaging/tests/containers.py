"""Runs a root file system as a container engine would: read-only, as PID 1, under its own user."""

import contextlib
import fcntl
import functools
import json
import os
import shlex
import shutil
import signal
import zlib
from pathlib import Path

from support import CACHE, CLONE, DEBIAN, TIMEOUT_SECONDS, artifact, commands, eventually, run

ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin", "VIGIL_HEAP": "240"}
DOCKER_BUILD, DOCKER_RUN = commands("docs/operate/containers.md#container-image")


def arguments_of(program: str, line: str) -> list[str]:
    assert line.startswith(program + " "), f"expected {program}: {line}"
    return shlex.split(line.removeprefix(program))


class Container:
    """`mounts` maps a path inside to (path outside, writable)."""

    def __init__(self, root, user, mounts=None, env=None, workdir="/", network=None, writable=False):
        self.root, self.user, self.workdir, self.network, self.writable = root, user, workdir, network, writable
        self.mounts = mounts or {}
        self.env = ENVIRONMENT | (env or {})

    def _chroot(self, command):
        variables = [f"{name}={value}" for name, value in self.env.items()]
        return ["chroot", f"--userspec={self.user}", self.root, "env", "-i", "-C", self.workdir, *variables, *command]

    def _isolated(self, command):
        steps = [["mount", "--bind", self.root, self.root]]
        for inside, (outside, writable) in self.mounts.items():
            target = self.root / inside.lstrip("/")
            target.mkdir(parents=True, exist_ok=True) if outside.is_dir() else target.touch()
            steps.append(["mount", "-o", "bind" if writable else "bind,ro", outside, target])
        if not self.writable:
            steps.append(["mount", "-o", "remount,bind,ro", self.root])
        steps += [["mount", "-t", "proc", "-o", "ro", "proc", self.root / "proc"], ["exec", *self._chroot(command)]]
        script = " && ".join(shlex.join(map(str, step)) for step in steps)
        network = ["nsenter", f"--net={self.network}"] if self.network else []
        return [*network, "unshare", "--mount", "--pid", "--fork", "sh", "-c", script]

    def run(self, *command, status=0):
        return run(*self._isolated(command), status=status)

    def start(self, test, name, *command):
        self.process = test.spawn(name, *self._isolated(command))
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        # A short command may have ended already; `send` then needs no process id.
        found = eventually(f"the start of {name}", lambda: children.read_text() or self.process.poll() is not None)
        self.pid = int(found) if isinstance(found, str) else None
        test.addCleanup(self.stop, signal.SIGKILL)
        eventually(f"the mounts of {name}", self._is_set_up)
        return self

    def _is_set_up(self) -> bool:
        """A command that entered earlier could open a file for writing, and the read-only remount would then fail."""
        return self.process.poll() is not None or self.root.samefile(f"/proc/{self.pid}/root")

    def execute(self, *command, status=0):
        return run(
            "nsenter", f"--target={self.pid}", "--mount", "--pid", "--net", *self._chroot(command), status=status
        )

    def send(self, number):
        if self.process.poll() is None:
            with contextlib.suppress(ProcessLookupError):  # it ends a moment before its parent
                os.kill(self.pid, number)

    def stop(self, number=signal.SIGTERM):
        self.send(number)
        return self.process.wait(TIMEOUT_SECONDS)


@functools.cache
def image():
    with (CACHE / "image.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return build_image()


def build_image():
    """Runs the manual's build on the local Debian, if an input changed. Returns the image's root, configuration and name."""
    store = CACHE / "image"
    built = store / f"built-{zlib.crc32(DOCKER_BUILD.encode())}.json"
    inputs = [artifact("*.tar.gz"), CLONE / "Dockerfile", *(CLONE / "packaging/image").iterdir()]
    if not built.exists() or any(path.stat().st_mtime > built.stat().st_mtime for path in inputs):
        if store.exists():
            shutil.rmtree(store)

        def buildah(*arguments):
            return run(
                "buildah", "--storage-driver=vfs", f"--root={store}/root", f"--runroot={store}/run", *arguments, cwd=CLONE
            ).strip()

        buildah("from", "--name=base", "scratch")
        base = buildah("mount", "base")
        run("cp", "-a", f"{DEBIAN}/.", base)
        # The Dockerfile would download it, but tests have no network.
        run("chroot", base, "sh", "-c", "dpkg -i /var/cache/apt/archives/libssl3_*.deb")
        buildah("commit", "--rm", "base", "localhost/base")
        options = "--quiet --isolation=chroot --format=docker --pull-never --build-arg=BASE=localhost/base".split()
        identity = buildah("bud", *options, *arguments_of("docker build", DOCKER_BUILD)).split()[-1]
        (name,) = json.loads(buildah("images", "--json", identity))[0]["names"]
        buildah("from", "--name=vigil", "--pull-never", name)
        config = json.loads(buildah("inspect", "--type=image", name))["Docker"]["config"]
        built.write_text(json.dumps([buildah("mount", "vigil"), config, name.removeprefix("localhost/")]))
    root, config, name = json.loads(built.read_text())
    return Path(root), config, name


def from_image(mounts, env=None, user=None, network=None):
    root, config, _ = image()
    variables = dict(variable.split("=", 1) for variable in config["Env"]) | (env or {})
    return Container(root, user or config["User"] or "0:0", mounts, variables, config["WorkingDir"], network)


def entrypoint(*command):
    config = image()[1]
    return [*config["Entrypoint"], *(command or config["Cmd"])]


def check_health(container, status=0):
    # A server replies before it is ready.
    marks = "grep -lsx vigil-not-ready /proc/[0-9]*/task/*/comm || true"
    eventually("readiness", lambda: "/comm" not in container.execute("sh", "-c", marks))
    return container.execute(*image()[1]["Healthcheck"]["Test"][1:], status=status)
