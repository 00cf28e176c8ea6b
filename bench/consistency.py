#!/usr/bin/env python3
"""Throughput of strong consistency, against async mode and Valkey with WAIT 1, in one run.

Each group has a primary and two replicas, and no AOF unless --options adds one. The groups take
turns within each round; ten warm-up rounds are discarded and medians are printed. The client is
valkey-benchmark 9.1 or later, which can send a sequence of commands.

Valkey is measured twice. `valkey-wait` sends WAIT after the reply to each write, as a client
library does. `valkey-piped` sends a WAIT behind each write, which saves that round trip.
"""

import argparse
import csv
import statistics
import subprocess
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from servers import Server, fill

KEYS = 100_000
SET = "SET key:__rand_int__ __data__"
GET = "GET key:__rand_int__"
WAIT = "WAIT 1 0"


class Case(NamedTuple):
    name: str
    group: list[Server]
    commands: str
    depth: int


class Result(NamedTuple):
    per_second: float
    cpu_us: float


def await_info(server: Server, field: str, value: str) -> None:
    deadline = time.monotonic() + 60
    with closing(server.client()) as client:
        while client.info("replication").get(field) != value:
            if time.monotonic() > deadline:
                raise SystemExit(f"{server.name} did not reach {field}:{value}")
            time.sleep(0.1)


def start_group(stack: ExitStack, name: str, command: str, port: int, options: str) -> list[Server]:
    """Returns the primary first."""
    common = ["--save", "", "--bind", "127.0.0.1", "--repl-diskless-sync-delay", "0", *options.split()]
    group = []
    for index in range(3):
        role = ["--replicaof", "127.0.0.1", str(port)] if index else []
        group.append(Server(name, command, port + index, *common, *role))
        stack.callback(group[-1].kill)
    for replica in group[1:]:
        await_info(replica, "master_link_status", "up")
    fill(port, KEYS)
    return group


def make_strong(group: list[Server]) -> None:
    """A live switch needs no Sentinels."""
    for server in reversed(group):
        with closing(server.client()) as client:
            client.call("CONFIG", "SET", "vigil-consistency", "strong")
    await_info(group[0], "vigil_voters_online", "3")
    await_info(group[0], "vigil_consensus_state", "serving")


def cpu_seconds(group: list[Server]) -> float:
    return float(sum(sum(server.cpu_s()) for server in group))


def measure(case: Case, args: argparse.Namespace) -> Result:
    """Counts only SET and GET. The CPU time is that of all three nodes."""
    primary = case.group[0]
    options = f"-p {primary.port} -c {args.clients} -P {case.depth} -r {KEYS} -d 100 --duration {args.seconds} --csv"
    command = [str(args.valkey / "valkey-benchmark"), *options.split(), "--", *case.commands.split()]
    with closing(primary.client()) as client:
        client.call("CONFIG", "RESETSTAT")
        before = cpu_seconds(case.group)
        output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
        stats = client.info("commandstats")
        # Replicas that lag must not take CPU from the next case.
        client.call("SET", "end", "1")
        client.call("WAIT", 2, 0)
    calls = {name: int(line.split(",")[0].removeprefix("calls=")) for name, line in stats.items()}
    useful = calls.get("cmdstat_set", 0) + calls.get("cmdstat_get", 0)
    share = useful / (useful + calls.get("cmdstat_wait", 0))
    per_second = float(list(csv.reader(output.splitlines()))[-1][1]) * share
    return Result(per_second, (cpu_seconds(case.group) - before) / useful * 1e6)


def compare(workload: str, cases: list[Case], args: argparse.Namespace) -> None:
    """The first case is strong mode."""
    rounds = [[measure(case, args) for case in cases] for _ in range(args.warm_up + args.rounds)][args.warm_up:]
    for index, case in enumerate(cases):
        per_second = statistics.median(results[index].per_second for results in rounds)
        cpu_us = statistics.median(results[index].cpu_us for results in rounds)
        ratio = statistics.median(results[0].per_second / results[index].per_second for results in rounds)
        print(f"{workload:9} {case.name:13} {per_second:10.0f} {cpu_us:10.2f} {ratio:12.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("valkey", type=Path, help="directory of valkey-server and valkey-benchmark")
    parser.add_argument("--vigil", default="bin/vigil-server", help="command that starts a server")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that are discarded")
    parser.add_argument("--seconds", type=int, default=2, help="of one measurement")
    parser.add_argument("--clients", type=int, default=50)
    parser.add_argument("--port", type=int, default=7300, help="first of nine")
    parser.add_argument("--options", default="", help="for every server, e.g. '--appendonly yes --appendfsync always'")
    args = parser.parse_args()
    with ExitStack() as stack:
        strong = start_group(stack, "strong", args.vigil, args.port, args.options)
        plain = start_group(stack, "async", args.vigil, args.port + 3, args.options)
        valkey = start_group(stack, "valkey", str(args.valkey / "valkey-server"), args.port + 6, args.options)
        make_strong(strong)
        print(f"{'workload':9} {'server':13} {'ops/s':>10} {'cpu us/op':>10} {'strong/this':>12}")
        # Pipelined first: it warms up the JIT fastest.
        for name, command, depth in ("set", SET, 16), ("set", SET, 1), ("get", GET, 16), ("get", GET, 1):
            cases = [Case("strong", strong, command, depth), Case("async", plain, command, depth)]
            if command == SET:
                cases.append(Case("valkey-piped", valkey, f"{SET} ; {WAIT}", 2 * depth))
                if depth == 1:
                    cases.append(Case("valkey-wait", valkey, f"{SET} ; {WAIT}", 1))
            compare(f"{name}:{depth}", cases, args)


if __name__ == "__main__":
    main()
