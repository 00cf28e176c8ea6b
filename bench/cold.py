#!/usr/bin/env python3
"""The first 500,000 commands that a process serves: after its start, or after its promotion.

Every round uses new processes. For `promoted`, the replicas of all rounds first follow a primary
for --follow seconds, under 2,000 writes per second.
"""
import argparse
import itertools
import time
from contextlib import ExitStack

from production import SCENARIOS, Result, measure, medians_of
from servers import Server, fill, parse_targets

PORTS = itertools.count(7500)


def start(cleanup: ExitStack, name: str, command: str, *options: object) -> Server:
    server = Server(name, command, next(PORTS), "--bind", "127.0.0.1", "--save", "", "--repl-diskless-sync-delay", 0, *options)
    cleanup.callback(server.kill)
    return server


def started(name: str, command: str, idle_s: float) -> Result:
    with ExitStack() as cleanup:
        server = start(cleanup, name, command)
        time.sleep(idle_s)
        return measure(server, SCENARIOS["cold"])


def promote(replica: Server) -> Result:
    replica.client().call("REPLICAOF", "NO", "ONE")
    result = measure(replica, SCENARIOS["cold"])
    replica.kill()
    return result


def promoted(targets: list[tuple[str, str]], rounds: int, follow_s: int) -> list[list[Result]]:
    with ExitStack() as cleanup:
        primaries = [start(cleanup, *target) for target in targets]
        replicas = [
            [start(cleanup, *target, "--replicaof", "127.0.0.1", primary.port)
             for target, primary in zip(targets, primaries, strict=True)]
            for _ in range(rounds)
        ]
        for step in range(10 * follow_s):
            for primary in primaries:
                fill(primary.port, 200, start=step * 200 % 100_000)
            time.sleep(0.1)
        return [[promote(replica) for replica in of_round] for of_round in replicas]


def report(scenario: str, names: list[str], rounds: list[list[Result]]) -> None:
    medians = medians_of(rounds)
    for name, result in zip(names, medians, strict=True):
        speed, p99, cpu = (f"({own / first:.2f}x)" for own, first in zip(result, medians[0], strict=True))
        print(f"{scenario:9} {name:8} {result.per_second:8.0f} req/s {speed} | p99 {result.p99_ms:6.2f} ms {p99}"
              f" | {result.cpu_us:5.2f} us CPU {cpu}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--idle", type=float, default=1, help="seconds between the first PONG and the load")
    parser.add_argument("--follow", type=int, default=60, help="seconds as a replica")
    parser.add_argument("--only", choices=["started", "promoted"])
    parser.add_argument("targets", nargs="+", metavar="NAME=COMMAND")
    args = parser.parse_args()
    targets = parse_targets(args.targets)
    names = [name for name, _ in targets]
    if args.only != "promoted":
        report("started", names, [[started(name, command, args.idle) for name, command in targets] for _ in range(args.rounds)])
    if args.only != "started":
        report("promoted", names, promoted(targets, args.rounds, args.follow))


if __name__ == "__main__":
    main()
