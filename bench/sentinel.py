#!/usr/bin/env python3
"""What it costs that writes under Sentinel wait for replicas, against Valkey with Sentinel, in one run.

Each deployment has a primary, two replicas and three Sentinels, and no data files. `async` is Vigil
with `vigil-min-replicas-to-answer 0`. The rounds are those of consistency.py.
"""

import argparse
import statistics
import tempfile
from contextlib import ExitStack
from pathlib import Path

from consistency import GET, SET, Case, await_info, measure, start_group
from servers import Server


def start_deployment(stack: ExitStack, name: str, server: str, port: int, options: str) -> list[Server]:
    """Returns the data nodes, with the primary first."""
    group = start_group(stack, name, server, port, options)
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    for own_port in range(port + 3, port + 6):
        file = folder / f"{own_port}.conf"
        file.write_text(f"sentinel monitor bench 127.0.0.1 {port} 2\n")
        stack.callback(Server(name, f"{server} {file} --sentinel", own_port).kill)
    return group


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("valkey", type=Path, help="directory of valkey-server and valkey-benchmark")
    parser.add_argument("--vigil", default="bin/vigil-server", help="command that starts a server")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=5, help="rounds that are discarded")
    parser.add_argument("--seconds", type=int, default=1, help="of one measurement")
    parser.add_argument("--clients", type=int, default=50)
    parser.add_argument("--port", type=int, default=7300, help="first of eighteen")
    args = parser.parse_args()
    with ExitStack() as stack:
        groups = {
            "valkey": start_deployment(stack, "valkey", str(args.valkey / "valkey-server"), args.port, ""),
            "default": start_deployment(stack, "default", args.vigil, args.port + 6, ""),
            "async": start_deployment(stack, "async", args.vigil, args.port + 12, "--vigil-min-replicas-to-answer 0"),
        }
        await_info(groups["default"][0], "vigil_in_sync_replicas", "2")
        print(f"{'workload':9} {'server':9} {'ops/s':>10} {'cpu us/op':>10} {'this/valkey':>12}")
        for workload, command, depth in ("set", SET, 16), ("set", SET, 1), ("get", GET, 1):
            cases = [Case(name, group, command, depth) for name, group in groups.items()]
            rounds = [[measure(case, args) for case in cases] for _ in range(args.warm_up + args.rounds)][args.warm_up:]
            for index, case in enumerate(cases):
                per_second = statistics.median(results[index].per_second for results in rounds)
                cpu_us = statistics.median(results[index].cpu_us for results in rounds)
                ratio = statistics.median(results[index].per_second / results[0].per_second for results in rounds)
                print(f"{workload}:{depth:<5} {case.name:9} {per_second:10.0f} {cpu_us:10.2f} {ratio:12.2f}", flush=True)


if __name__ == "__main__":
    main()
