#!/usr/bin/env python3
"""What `vigil backup run` costs, and what it lacks after a kill.

usage: backup.py [--keys 300000,3000000] [--rounds 5] [--only memory,cost,missing] [--server COMMAND]

memory   the tool's peak RSS while it stores a snapshot of so many keys with random 100-byte values
cost     the primary's CPU for the same pipelined SETs, with one replica and with the tool, in alternating rounds
missing  the age of the oldest acknowledged write that a restore lacks, when the tool is killed at a random moment
"""
import argparse
import os
import random
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from servers import Client, Server, fill

ROOT = Path(__file__).resolve().parent.parent
TOOL = [str(ROOT / "vigil"), "backup"]
PORT = 7390
OPTIONS = ("--save", "", "--repl-diskless-sync-delay", "0")
SETS = 300_000


def wait(condition: Callable[[], object]) -> None:
    deadline = time.time() + 120
    while not condition():
        if time.time() > deadline:
            raise SystemExit("timed out")
        time.sleep(0.05)


@contextmanager
def archiving() -> Iterator[tuple["subprocess.Popen[bytes]", str]]:
    """The running tool and its archive, once that can be restored."""
    with tempfile.TemporaryDirectory(prefix="bench-backup-") as archive:
        tool = subprocess.Popen([*TOOL, "run", "--to", archive, "-p", str(PORT)], stdout=subprocess.DEVNULL)
        try:
            wait(lambda: list(Path(archive).glob("snapshot/*/manifest-*")))
            time.sleep(1.5)
            yield tool, archive
        finally:
            tool.kill()
            tool.wait()


def memory(client: Client, sizes: list[int]) -> None:
    filled = 0
    for keys in sizes:
        for first in range(filled, keys, 1000):
            client.call("MSET", *(word for i in range(first, first + 1000) for word in (f"key:{i:012d}", os.urandom(100))))
        filled = keys
        with archiving() as (tool, _):
            status = Path(f"/proc/{tool.pid}/status").read_text()
            print(f"{keys:,} keys: peak RSS {int(status.split('VmHWM:')[1].split()[0]) // 1024} MiB")
    client.call("FLUSHALL")


def cpu_per_set_us(primary: Server) -> float:
    before = sum(primary.cpu_s())
    for _ in range(3):
        fill(PORT, SETS // 3, batch=100)
    return float(sum(primary.cpu_s()) - before) / SETS * 1e6


def cost(primary: Server, command: str, rounds: int) -> None:
    replica = Server("replica", command, PORT + 1, *OPTIONS)
    with_replica, with_tool = [], []
    try:
        client = replica.client()
        for _ in range(rounds + 1):
            client.call("REPLICAOF", "127.0.0.1", PORT)
            wait(lambda: client.info("replication").get("master_link_status") == "up")
            with_replica.append(cpu_per_set_us(primary))
            client.call("REPLICAOF", "NO", "ONE")
            with archiving():
                with_tool.append(cpu_per_set_us(primary))
    finally:
        replica.kill()
    for name, results in ("one replica", with_replica[1:]), ("the tool", with_tool[1:]):  # the first round warms up
        print(f"with {name}: {statistics.median(results):.2f} us of CPU per SET ({min(results):.2f} to {max(results):.2f})")


def missing(client: Client, rounds: int) -> None:
    results = []
    for _ in range(rounds):
        client.call("FLUSHALL")
        with archiving() as (tool, archive):
            acknowledged = []
            end = time.time() + random.uniform(1, 2)
            while time.time() < end:
                client.call("INCR", "counter")
                acknowledged.append(time.time())
                time.sleep(0.001)
            tool.kill()
            subprocess.run([*TOOL, "restore", "--from", archive, "--at", "latest", "-p", str(PORT), "--yes"],
                           check=True, capture_output=True)
        restored = min(int(client.call("GET", "counter")), len(acknowledged) - 1)
        results.append(round((acknowledged[-1] - acknowledged[restored]) * 1000))
    print(f"missing after a kill: {sorted(results)} ms")


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--keys", default="300000,3000000")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", default="memory,cost,missing")
    parser.add_argument("--server", default=str(ROOT / "bin/vigil-server"))
    arguments = parser.parse_args()
    primary = Server("primary", arguments.server, PORT, *OPTIONS)
    try:
        if "memory" in arguments.only:
            memory(primary.client(), [int(keys) for keys in arguments.keys.split(",")])
        if "cost" in arguments.only:
            cost(primary, arguments.server, arguments.rounds)
        if "missing" in arguments.only:
            missing(primary.client(), arguments.rounds)
    finally:
        primary.kill()


if __name__ == "__main__":
    main()
