#!/usr/bin/env python3
"""The pause in writes when a self-managed group changes its primary, and the CPU that its nodes use when idle.

usage: group_failover.py [--runs 5] [--hand-overs 4] [--idle SECONDS] [--logs DIR] [SERVER_COMMAND]

Each run starts three nodes. As soon as all vote, or after --idle seconds, one client writes in a loop. The group hands
over several times, with the client on the old primary, and then loses its primary to SIGKILL, with the client on a
replica. A pause is the longest wait for a reply.
"""
import argparse
import os
import shutil
import signal
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial

from servers import Client, Server

PORTS = [7411, 7412, 7413]
PATIENCE_S = 60
WRITE_FOR_S = 0.3


def ask(port: int, *words: str) -> object:
    with closing(Client(port, 2)) as client:
        return client.call(*words)


def named_primary() -> int | None:
    for port in PORTS:
        try:
            address = ask(port, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        except OSError:
            continue  # The killed node.
        if isinstance(address, list):
            return int(address[1])
    return None


def await_whole_group() -> int:
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        port = named_primary()
        try:
            info = str(ask(port, "INFO", "replication")) if port else ""
        except OSError:
            info = ""  # The last primary is named until it has a successor.
        if port and "vigil_voters_online:3" in info and "vigil_consensus_state:serving" in info:
            return port
        time.sleep(0.02)
    raise SystemExit("the group is not whole")


def pause_ms(primary: int, entry: int, disturb: Callable[[], object]) -> float:
    """Writes through `entry` before the disturbance, and until another node has been the primary for a while."""
    with closing(Client(entry, PATIENCE_S)) as client:
        count = client.call("INCR", "counter")

        def write(seconds: float) -> float:
            nonlocal count
            longest, ends = 0.0, time.monotonic() + seconds
            while (began := time.monotonic()) < ends:
                count += 1
                if client.call("INCR", "counter") != count:
                    raise SystemExit("a write was lost or repeated")
                longest = max(longest, time.monotonic() - began)
            return longest

        write(WRITE_FOR_S)
        with ThreadPoolExecutor(1) as beside:
            disturbed = beside.submit(disturb)
            longest, deadline = write(WRITE_FOR_S), time.monotonic() + PATIENCE_S
            disturbed.result()
        while named_primary() in (primary, None):
            if time.monotonic() > deadline:
                raise SystemExit("no other node takes over")
            longest = max(longest, write(WRITE_FOR_S))
        return 1000 * max(longest, write(WRITE_FOR_S))


def idle_percent(nodes: list[Server], seconds: float) -> float:
    """Of one core, per node, in the second half of the time."""
    time.sleep(seconds / 2)
    before = sum(sum(node.cpu_s()) for node in nodes)
    time.sleep(seconds / 2)
    return float(100 * (sum(sum(node.cpu_s()) for node in nodes) - before) / len(nodes) / (seconds / 2))


def run(options: argparse.Namespace, record: Callable[[str, float], None]) -> None:
    group = [f"127.0.0.1:{port}" for port in PORTS]
    nodes: dict[int, Server] = {}
    try:
        for port in PORTS:
            nodes[port] = Server("vigil", options.server, port, "--vigil-group", *group)
        await_whole_group()
        if options.idle:
            record("idle node, % of a core", idle_percent(list(nodes.values()), options.idle))
        for done in range(options.hand_overs):
            primary = await_whole_group()
            pause = pause_ms(primary, primary, partial(ask, primary, "SENTINEL", "FAILOVER", "mymaster"))
            record("later hand-overs, ms" if done else "first hand-over, ms", pause)
        primary = await_whole_group()
        replica = next(port for port in PORTS if port != primary)
        record("kill -9, ms", pause_ms(primary, replica, partial(os.kill, nodes[primary].pid, signal.SIGKILL)))
    finally:
        for node in nodes.values():
            node.kill()
            if options.logs:
                shutil.copy(node.log.name, os.path.join(options.logs, f"{node.port}.log"))


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--hand-overs", type=int, default=4)
    parser.add_argument("--idle", type=float, default=0, metavar="SECONDS")
    parser.add_argument("--logs", metavar="DIR", help="keep the logs of the last run there")
    parser.add_argument("server", nargs="?", default="bin/vigil-server")
    options = parser.parse_args()
    results: dict[str, list[float]] = {}
    for _ in range(options.runs):
        run(options, lambda name, value: results.setdefault(name, []).append(value))
    for name, values in results.items():
        print(f"{name:24} median {statistics.median(values):6.1f}, range {min(values):.1f} to {max(values):.1f}")


if __name__ == "__main__":
    main()
