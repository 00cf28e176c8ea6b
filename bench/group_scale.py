#!/usr/bin/env python3
"""How a group's longest collection and its failover, restart and resync times grow with its data.

Each size gets a new group on this machine, which therefore needs three times the size in memory, plus 3 GB, and as much
in TMPDIR. The group is filled with random values and runs at `everysec`, without compression. After some seconds of load
its primary is killed and restarted, and then a replica is wiped. The last two are timed until the node votes and has caught up.
"""
import argparse
import os
import re
import shutil
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path

from comparison import ROOT, load
from durable import serving_primary
from group_failover import PORTS, pause_ms
from servers import Client, Server

BATCH = 1000
PATIENCE_S = 900
LOAD_KEYS, LOAD_SECONDS = 100_000, 5


def info(node: Server, section: str) -> dict[str, str]:
    with closing(node.client()) as client:
        return dict(client.info(section))


def wait_for(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"timed out waiting for {what}")
        time.sleep(0.05)


def fill(primary: Server, size: float, value_bytes: int) -> None:
    values = [os.urandom(value_bytes).replace(b"#", b".") for _ in range(BATCH)]
    template = b"".join(Client.encode([b"SET", b"fill:########%03d" % index, value]) for index, value in enumerate(values))
    expected = b"+OK\r\n" * BATCH
    with closing(primary.client()) as client, client.sock.makefile("rb") as replies:
        batch = 0
        while batch % 10 or int(info(primary, "memory")["used_memory"]) < size:
            client.sock.sendall(template.replace(b"#" * 8, b"%08d" % batch))
            if (reply := replies.read(len(expected))) != expected:
                raise SystemExit(f"the primary refused a SET: {reply.replace(b'+OK', b'').strip()[:200]!r}")
            batch += 1


class Group:
    def __init__(self, cleanup: ExitStack, heap_mib: int) -> None:
        self.cleanup = cleanup
        self.home = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="bench-scale-")))
        self.command = f"env VIGIL_HEAP={heap_mib} _JAVA_OPTIONS=-Xlog:gc:file={self.home}/gc-%p.log {ROOT}/bin/vigil-server"
        self.nodes: dict[int, Server] = {}

    def start(self, port: int, level: str) -> None:
        directory = self.home / str(port)
        directory.mkdir(exist_ok=True)
        options = ["--dir", directory, "--bind", "127.0.0.1", "--save", "", "--rdbcompression", "no", "--vigil-group-durability", level]
        self.nodes[port] = Server("vigil", self.command, port, *options, "--vigil-group", *(f"127.0.0.1:{member}" for member in PORTS))
        self.cleanup.callback(self.nodes[port].proc.wait)
        self.cleanup.callback(self.nodes[port].proc.kill)

    def whole_primary(self) -> Server:
        """Waits until all three vote, and have what the primary had then."""
        nodes = list(self.nodes.values())
        wait_for(lambda: serving_primary(nodes), "three voters")
        primary = next(node for node in nodes if info(node, "replication")["role"] == "master")
        with closing(primary.client(PATIENCE_S)) as client:
            client.call("SET", "last", "")
            client.call("WAIT", 2, 0)
        return primary

    def await_aofs(self) -> None:
        def complete(node: Server) -> bool:
            fields = info(node, "persistence")
            return [fields[f"aof_{name}"] for name in ("enabled", "rewrite_in_progress", "rewrite_scheduled")] == ["1", "0", "0"]

        wait_for(lambda: all(map(complete, self.nodes.values())), "the AOFs")

    def return_s(self, port: int, wiped: bool) -> float:
        self.nodes[port].kill()
        if wiped:
            shutil.rmtree(self.home / str(port))
        began = time.monotonic()
        self.start(port, "everysec")
        self.whole_primary()
        return time.monotonic() - began

    def collections_ms(self) -> tuple[float, float]:
        """The median pause of the collector once the data are there, and the longest of all."""
        logs = "".join(log.read_text() for log in self.home.glob("gc-*.log*"))
        pauses = [(int(mib), float(ms)) for mib, ms in re.findall(r" Pause .* (\d+)M->.* ([\d.]+)ms$", logs, re.MULTILINE)]
        full_mib = 0.9 * max(mib for mib, _ in pauses)
        return statistics.median(ms for mib, ms in pauses if mib > full_mib), max(ms for _, ms in pauses)


def measure(gigabytes: float, value_bytes: int) -> str:
    with ExitStack() as cleanup:
        group = Group(cleanup, round(gigabytes * 1200) + 512)
        # Filling at `memory` spares the rewrites of a growing AOF.
        for port in PORTS:
            group.start(port, "memory")
        fill(group.whole_primary(), gigabytes * 1e9, value_bytes)
        with closing(group.whole_primary().client()) as client:
            keys = client.call("DBSIZE")
            client.call("CONFIG", "SET", "vigil-group-durability", "everysec")
        group.await_aofs()
        load("cache", group.whole_primary().port, LOAD_KEYS, 50, LOAD_SECONDS)
        primary = group.whole_primary()
        entry = next(port for port in PORTS if port != primary.port)
        failover_ms = pause_ms(primary.port, entry, primary.proc.kill)
        restart_s = group.return_s(primary.port, wiped=False)
        successor = group.whole_primary().port
        resync_s = group.return_s(next(port for port in PORTS if port != successor), wiped=True)
        median_ms, longest_ms = group.collections_ms()
    return f"| {gigabytes:g} GB | {keys:,} | {median_ms:.1f} | {longest_ms:.0f} | {failover_ms:.0f} | {restart_s:.1f} | {resync_s:.1f} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--gigabytes", type=float, nargs="+", default=[1, 5], help="used_memory of each node")
    parser.add_argument("--value-bytes", type=int, default=1000, help="of each value")
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The nodes must not outlive a timeout.
    if min(*args.gigabytes, args.value_bytes) <= 0:
        parser.error("sizes must be positive")
    fitting = (os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 1e9 - 3) / 3
    if max(args.gigabytes) > fitting:
        parser.error(f"this machine has memory for three nodes of at most {fitting:.1f} GB")
    print("| Data per node | Keys | Median collection, ms | Longest, ms | Failover, ms | Restart, s | Resync, s |")
    print("|---" + "|--:" * 6 + "|", flush=True)
    for gigabytes in args.gigabytes:
        began = time.monotonic()
        print(measure(gigabytes, args.value_bytes), flush=True)
        print(f"{gigabytes:g} GB took {time.monotonic() - began:.0f} s", file=sys.stderr)


if __name__ == "__main__":
    main()
