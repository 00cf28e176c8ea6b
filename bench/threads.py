#!/usr/bin/env python3
"""GET and SET under `io-threads`: throughput, CPU, and for Vigil the share of CPU under the core's lock.

The ceiling for more cores is a projection. Commands are serial only under the lock, so N threads
can do at most min(N, 1 / share) times the work of one. Time for which the lock's holder was
preempted counts as held, so use a quiet machine.
"""
import argparse
import statistics
from contextlib import ExitStack

from production import SMALL, Scenario, measure
from servers import Server, parse_targets

WORKLOADS = {
    "unpipelined": Scenario("set,get", 80_000, SMALL),
    "pipeline 16": Scenario("set,get", 600_000, f"-P 16 {SMALL}"),
}


def sample(server: Server, scenario: Scenario) -> tuple[float, float, float]:
    """Requests per second, CPU and locked time per command in microseconds."""
    client = server.client()
    client.call("CONFIG", "RESETSTAT")
    result = measure(server, scenario)
    stats = client.info("stats")
    client.close()
    locked_us = int(stats.get("vigil_io_threads_locked_usec", 0)) / int(stats["total_commands_processed"])
    return result.per_second, result.cpu_us, locked_us


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that are discarded")
    parser.add_argument("--threads", type=int, default=2)
    parser.add_argument("targets", nargs="+", metavar="NAME=COMMAND")
    args = parser.parse_args()
    with ExitStack() as cleanup:
        servers = []
        for port, (name, command) in enumerate(parse_targets(args.targets), 7560):
            servers.append(Server(name, command, port, "--bind", "127.0.0.1", "--save", "", "--io-threads", args.threads))
            cleanup.callback(servers[-1].kill)
        for workload, scenario in reversed(WORKLOADS.items()):
            rounds = [[sample(server, scenario) for server in servers] for _ in range(args.warm_up + args.rounds)][args.warm_up:]
            for server, samples in zip(servers, zip(*rounds, strict=True), strict=True):
                per_second, cpu_us, locked_us = map(statistics.median, zip(*samples, strict=True))
                line = f"{workload:12} {server.name:8} {per_second:8.0f} req/s | {cpu_us:5.2f} us CPU"
                if locked_us:
                    ceilings = (f"{1e6 / max(cpu_us / cores, locked_us):,.0f} on {cores} cores" for cores in (8, 16))
                    line += f" | {locked_us / cpu_us:.1%} under the lock | at most " + ", ".join(ceilings)
                print(line, flush=True)


if __name__ == "__main__":
    main()
