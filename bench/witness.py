#!/usr/bin/env python3
"""What a witness needs, and the write outage of its group beside that of three copies.

size    The witness's peak RSS and its directory, when empty, with 1 GB in the group, and after saturating loads.
outage  One node gets SIGKILL or SIGSTOP, while a client of another data node writes every 10 ms (see outage.py).

everyday.py measures the group's CPU.
"""
import argparse
import itertools
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path

import outage
from comparison import PORT, ROOT, Build, load
from group_speed import start_group, start_witnessed_group
from servers import Server

MB = 1_000_000
KEYS, CLIENTS = 7_000_000, 50
VICTIMS = "primary", "replica", "third node"


def print_size(label: str, primary: Server, witness: Server) -> None:
    with closing(primary.client()) as client:
        data = int(client.info("memory")["used_memory"])
    disk = sum(file.stat().st_size for file in Path(witness.dir).rglob("*") if file.is_file())
    print(f"{label:36} data {data / MB:5.0f} MB, witness: peak RSS {witness.peak_rss_bytes() / MB:.0f} MB, disk {disk / MB:.3f} MB", flush=True)


def sizes(build: Build, seconds: float) -> None:
    with ExitStack() as cleanup:
        primary, _, witness = start_witnessed_group(cleanup, build, PORT, "always")
        print_size("empty", primary, witness)
        load("fill", primary.port, KEYS)
        print_size("filled", primary, witness)
        for depth in 1, 16:
            load("set", primary.port, KEYS, CLIENTS, seconds, depth=depth)
            print_size(f"SET, pipeline of {depth}", primary, witness)
        load("set", witness.port, KEYS, CLIENTS, seconds, depth=16)
        print_size("the same, forwarded by the witness", primary, witness)


def one_outage(build: Build, has_witness: bool, victim: str, fault: outage.Fault) -> outage.Run:
    with ExitStack() as cleanup:
        nodes = (start_witnessed_group if has_witness else start_group)(cleanup, build, PORT, "always")
        entry = nodes[1] if victim == "primary" else nodes[0]
        writes = partial(outage.resp_writes, entry.port, outage.PATIENCE_S, fault.value)
        return outage.measure(cleanup, outage.Deployment(nodes[VICTIMS.index(victim)].port, writes), fault, warm_up_s=2)


def outages(build: Build, runs: int) -> None:
    for fault, victim, has_witness in itertools.product(("kill", "freeze"), VICTIMS, (True, False)):
        if has_witness or victim == "primary":
            results = [one_outage(build, has_witness, victim, outage.ROWS[fault]) for _ in range(runs)]
            print(f"{'witness' if has_witness else 'three copies':12} {fault:6} {victim:10} {outage.summary(results)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=("size", "outage"))
    parser.add_argument("--server", default=str(ROOT / "bin/vigil-server"))
    parser.add_argument("--seconds", type=float, default=15, help="of each load")
    parser.add_argument("--runs", type=int, default=3, help="of each outage")
    args = parser.parse_args()
    if min(args.seconds, args.runs) <= 0:
        parser.error("--seconds and --runs must be positive")
    build = Build("vigil", args.server, "")
    if args.only != "outage":
        sizes(build, args.seconds)
    if args.only != "size":
        outages(build, args.runs)


if __name__ == "__main__":
    main()
