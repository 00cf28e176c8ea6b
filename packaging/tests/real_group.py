"""A group of three server processes from the archive, on loopback."""

import socket
import subprocess
from itertools import islice
from pathlib import Path

import redis

from support import TIMEOUT_SECONDS, artifact, eventually, run


def is_free(port: int) -> bool:
    try:
        socket.create_server(("127.0.0.1", port)).close()
        return True
    except OSError:
        return False


class RealGroup:
    def __init__(self, folder: Path) -> None:
        run("tar", "-xf", artifact("*.tar.gz"), "-C", folder)
        self.folder = folder
        # Below the ephemeral ports, so that no client takes the port of a killed node.
        self.ports = list(islice(filter(is_free, range(20000, 21000)), 3))
        self.addresses = [f"127.0.0.1:{port}" for port in self.ports]
        self.processes = [self.start(port) for port in self.ports]

    def start(self, port: int) -> subprocess.Popen[bytes]:
        data = self.folder / str(port)
        data.mkdir(exist_ok=True)
        (server,) = self.folder.glob("vigil-*/bin/vigil-server")
        return subprocess.Popen(["env", "VIGIL_HEAP=240", server, "--port", str(port), "--logfile", "log", "--vigil-group", *self.addresses], cwd=data)

    def client(self, node: int) -> redis.Redis:
        return redis.Redis("127.0.0.1", self.ports[node], socket_timeout=TIMEOUT_SECONDS)

    def number(self, key: str) -> int:
        return int(self.client(0).get(key) or 0)

    def await_whole(self) -> None:
        def is_whole() -> bool:
            reports = [self.client(node).info("replication") for node in range(3)]
            linked = sum(each.get("master_link_status") == "up" for each in reports)
            return linked == 2 and any(each.get("vigil_voters_online") == 3 for each in reports)

        eventually("a whole group", is_whole)

    def kill_and_restart(self, node: int) -> None:
        self.processes[node].kill()
        self.processes[node].wait()
        self.processes[node] = self.start(self.ports[node])
        self.await_whole()

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()
