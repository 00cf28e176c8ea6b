#!/usr/bin/env python3
"""What the near cache costs where it cannot help: the median of a GET, and the proxy's resident memory.

Two proxies of one group read the same values, one under a cached prefix and one under another. They take turns in short rounds.
Everything runs on one core, because the scheduler's choice of cores changes a median by more than the cache does.
The memory is the largest during the reads, and then that after every entry has expired.
"""
import argparse
import itertools
import os
import random
import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from comparison import PORT, ROOT, Build, pipelined
from forwarding import PROXY_PORT, SERVER, info, start_front
from group_speed import start_group
from servers import Client, Server

CACHED, OTHER = "hot:", "off:"
READS_PER_TURN = 50
EXPIRY_SECONDS = 15


class Workload(NamedTuple):
    label: str
    keys: int
    value_bytes: int
    once: bool = False


WORKLOADS = [
    Workload("Random reads of 400,000 keys of 100 bytes", 400_000, 100),
    Workload("Random reads of 10,000 keys of 64 KB, more than fit", 10_000, 64_000),
    Workload("Random reads of 100 keys of 500 KB, too large to cache", 100, 500_000),
    Workload("Keys of 500 bytes that are read once", 200_000, 500, once=True),
    Workload("Keys of 64 KB that are read once", 3_000, 64_000, once=True),
]


class Side:
    """One proxy and its measurements."""

    def __init__(self, cleanup: ExitStack, port: int, nodes: list[Server], prefix: str, workload: Workload) -> None:
        members = [f"127.0.0.1:{node.port}" for node in nodes]
        self.pid = start_front(cleanup, port, str(ROOT / "vigil"), "proxy", "--port", str(port), "--group", *members)
        self.client, self.prefix = Client(port), prefix
        draw = random.Random(1).randrange
        self.keys: Iterator[int] = iter(range(workload.keys)) if workload.once else (draw(workload.keys) for _ in itertools.count())
        self.micros: list[float] = []
        self.peak_mb = 0.0
        for _ in range(15_000):  # for the compiler
            self.client.call("GET", "warm-up")

    def read(self) -> bool:
        """False once the keys are used up."""
        keys = list(itertools.islice(self.keys, READS_PER_TURN))
        for key in keys:
            began = time.perf_counter()
            self.client.call("GET", f"{self.prefix}{key}")
            self.micros.append(1e6 * (time.perf_counter() - began))
        self.peak_mb = max(self.peak_mb, self.resident_mb())
        return bool(keys)

    def resident_mb(self) -> float:
        return int(Path(f"/proc/{self.pid}/status").read_text().split("VmRSS:")[1].split()[0]) * 1024 / 1e6


def compare(nodes: list[Server], workload: Workload, seconds: float) -> None:
    primary, value = nodes[0], b"v" * workload.value_bytes
    pipelined(primary, [("FLUSHALL",), ("CONFIG", "RESETSTAT")])
    pipelined(primary, (("SET", f"{prefix}{key}", value) for key in range(workload.keys) for prefix in (CACHED, OTHER)))
    with ExitStack() as cleanup:
        on, off = (Side(cleanup, PROXY_PORT + index, nodes, prefix, workload) for index, prefix in enumerate((CACHED, OTHER)))
        end = time.monotonic() + seconds
        while time.monotonic() < end and on.read() and off.read():
            pass
        time.sleep(EXPIRY_SECONDS)
        hits = int(info(primary.port, "stats")["vigil_near_cache_hits"]) / len(on.micros)
        with_cache, without = statistics.median(on.micros), statistics.median(off.micros)
        memory = f"{on.peak_mb:.0f}, {on.resident_mb():.0f} | {off.peak_mb:.0f}, {off.resident_mb():.0f}"
        print(f"| {workload.label} | {hits:.0%} | {with_cache:.0f} | {without:.0f} | {with_cache / without:.2f} | {memory} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=12, help="the longest time for one workload's reads")
    options = parser.parse_args()
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    print("| Workload | Hits | On, µs | Off, µs | Ratio | On, MB | Off, MB |\n|---|--:|--:|--:|--:|--:|--:|")
    with ExitStack() as cleanup:
        nodes = start_group(cleanup, Build("vigil", SERVER, ""), PORT, "memory", "--vigil-group-near-cache", CACHED)
        for workload in WORKLOADS:
            compare(nodes, workload, options.seconds)


if __name__ == "__main__":
    main()
