#!/usr/bin/env python3
"""Compares this build with the previous release and Valkey, and prints a Markdown table for RESULTS.md.

The servers take turns in each round, and figures are medians. With the defaults it takes about an hour,
half of it for `tail`. Needs redis-benchmark, openssl and gcc, etcd for `durable`,
and Node.js with the package bullmq in NODE_PATH for its rows.
"""
import argparse
import math
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from applications import bullmq_lock_rows, bullmq_rows, large_value_rows
from background import sync_rows, tail_rows
from comparison import PORT, ROOT, Build, Row, medians, start, start_all
from durable import durable_rows
from group_distance import distant_read_rows
from group_speed import forwarded_rows, idle_rows, level_rows
from group_sync import group_stall_rows, group_sync_rows
from production import SCENARIOS, TLS_PORT_OFFSET, Scenario, create_certificate, measure
from servers import Server
from shards import far_move_rows, move_rows, other_shard_rows, own_shard_rows, shard_pipeline_rows

PREVIOUS_RELEASE, PREVIOUS_COMMIT = (ROOT / "dev/releases").read_text().split()[-2:]
CPU = "CPU per command, µs"
PIPELINED = "set", "get", "incr", "lpush", "hset", "sadd", "zadd"


def cpu_us(servers: dict[str, Server], scenario: Scenario, args: argparse.Namespace) -> dict[str, float]:
    scaled = scenario._replace(requests=max(100, round(scenario.requests * args.scale)))
    return medians(servers, lambda server: [measure(server, scaled).cpu_us], args.rounds, args.warm_up)[0]


def pipeline_rows(args: argparse.Namespace) -> Iterator[Row]:
    results = []
    with ExitStack() as cleanup:
        servers = start_all(cleanup, args)
        for test in PIPELINED:
            results.append(cpu_us(servers, Scenario(test, 500_000, "-P 16 -d 100 -r 1000000"), args))
            yield Row(f"{test.upper()}, pipeline of 16", CPU, results[-1], "≤ 0.75")
    means = {name: statistics.geometric_mean(result[name] for result in results) for name in servers}
    yield Row("Geometric mean of these seven", CPU, means, "≤ 0.6")


def scenario_rows(work: str, scenario: Scenario, target: str, args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        certificate = create_certificate(cleanup.enter_context(tempfile.TemporaryDirectory())) if scenario.tls else []
        servers = {}
        for port, build in enumerate(args.builds, PORT):
            tls = ["--tls-port", port + TLS_PORT_OFFSET, *certificate] if scenario.tls else []
            servers[build.name] = start(cleanup, build, port, *scenario.server_options.split(), *tls)
        yield Row(work, CPU, cpu_us(servers, scenario, args), target)


def cold_rows(args: argparse.Namespace) -> Iterator[Row]:
    def first_commands(build: Build) -> list[float]:
        with ExitStack() as cleanup:
            server = start(cleanup, build, PORT)
            time.sleep(1)
            return [measure(server, SCENARIOS["cold"]).cpu_us]

    figures = medians({build.name: build for build in args.builds}, first_commands, args.rounds)[0]
    yield Row("The first 500,000 commands, a second after the start", CPU, figures, "≤ 2.5")


def cli_rows(args: argparse.Namespace) -> Iterator[Row]:
    def ping(build: Build) -> list[float]:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run([build.cli, "-p", str(PORT), "ping"], stdout=subprocess.DEVNULL, check=True)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return [(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime) * 1e3]

    with ExitStack() as cleanup:
        start(cleanup, args.builds[-1], PORT)
        figures = medians({build.name: build for build in args.builds}, ping, 3 * args.rounds, 1)[0]
    yield Row("`vigil-cli ping`", "CPU, ms", figures, "≤ 50 ms")


ROWS: dict[str, Callable[[argparse.Namespace], Iterator[Row]]] = {
    "pipeline": pipeline_rows,
    "values-64k": partial(scenario_rows, "SET and GET of 64 KiB", SCENARIOS["values-64k"], "≤ 0.85"),
    "unpipelined": partial(scenario_rows, "SET and GET, unpipelined", SCENARIOS["tls"]._replace(tls=False), "≤ 1"),
    "tls": partial(scenario_rows, "SET and GET over TLS", SCENARIOS["tls"], "≤ 1"),
    "cold": cold_rows,
    "cli": cli_rows,
    "durable": durable_rows,
    "memory": partial(level_rows, "memory"),
    "everysec": partial(level_rows, "everysec"),
    "forwarded": forwarded_rows,
    "values-8k": large_value_rows,
    "bullmq": bullmq_rows,
    "bullmq-locks": bullmq_lock_rows,
    "shard-own": own_shard_rows,
    "shard-other": other_shard_rows,
    "shard-pipeline": shard_pipeline_rows,
    "shard-move": move_rows,
    "shard-far": far_move_rows,
    "distant-reads": distant_read_rows,
    "idle": idle_rows,
    "sync": partial(sync_rows, apart=False),
    "sync-apart": partial(sync_rows, apart=True),
    "group-sync": group_sync_rows,
    "group-stalls": group_stall_rows,
    "tail": tail_rows,
}


def number(value: float) -> str:
    return "" if math.isnan(value) else f"{value:,.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def line(row: Row) -> str:
    own, previous, peer = row.figures["vigil"], row.figures.get("previous", math.nan), row.figures[row.peer]
    cells = (row.work, row.unit, number(own), number(previous), f"{row.peer} {number(peer)}", number(own / previous),
             number(own / peer if peer else math.nan), row.target)
    return f"| {' | '.join(cells)} |"


def previous_release() -> Path:
    """Builds it from the Git history, once, where tests/it does."""
    subprocess.run([ROOT / "dev/release", PREVIOUS_COMMIT], stdout=sys.stderr, check=True)
    return ROOT / f".build/release-{PREVIOUS_COMMIT}"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("valkey", type=Path, help="directory of valkey-server and valkey-cli")
    parser.add_argument("--previous", help=f"built clone of an earlier release, or 'none'; if unset, {PREVIOUS_RELEASE} is built from Git")
    parser.add_argument("--etcd", default="etcd", help="the etcd program")
    parser.add_argument("--rows", default=",".join(ROWS), help="what to measure")
    parser.add_argument("--rounds", type=int, default=5, help="rounds that count")
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that are discarded")
    parser.add_argument("--scale", type=float, default=1, help="factor for the requests in a round that measures CPU")
    parser.add_argument("--seconds", type=float, default=2, help="of a round of a group's rows, or a warm-up round of tail")
    parser.add_argument("--idle-seconds", type=float, default=180, help="before an idle node is measured")
    parser.add_argument("--sync-keys", type=int, default=3_000_000, help="keys in a full sync")
    parser.add_argument("--move-keys", type=int, default=1_000_000, help="keys in shard-move, of which half move")
    parser.add_argument("--stall-megabytes", type=int, default=2000, help="of data on each node in group-stalls")
    parser.add_argument("--durability", choices=("always", "everysec"), default="everysec", help="of group-stalls")
    parser.add_argument("--tail-keys", type=int, default=10_000_000, help="keys in the open-loop run")
    parser.add_argument("--tail-seconds", type=float, default=600, help="of the open-loop run, per server")
    args = parser.parse_args()
    args.rows = args.rows.split(",")
    if not set(args.rows) <= set(ROWS):
        parser.error(f"--rows accepts {', '.join(ROWS)}")
    if args.warm_up < 0 or args.idle_seconds <= 0 or min(args.rounds, args.scale, args.seconds, args.sync_keys, args.move_keys, args.tail_keys,
                                                         args.tail_seconds) <= 0:
        parser.error("counts and durations must be positive")
    if "sync-apart" in args.rows and len(os.sched_getaffinity(0)) < 2:
        parser.error("sync-apart needs two CPUs")
    peer = Build("Valkey", str(args.valkey / "valkey-server"), str(args.valkey / "valkey-cli"))
    for program in [peer.server, peer.cli, "redis-benchmark", "gcc"] + [args.etcd] * ("durable" in args.rows):
        if not shutil.which(program):
            parser.error(f"{program} not found")
    if any(name.startswith("bullmq") for name in args.rows) and subprocess.getstatusoutput("node -e 'require(\"bullmq\")'")[0]:
        parser.error("the bullmq rows need node, and the package bullmq in NODE_PATH")
    homes = {"vigil": ROOT}
    if args.previous != "none":
        homes["previous"] = Path(args.previous) if args.previous else previous_release()
    args.builds = [Build(name, f"{home}/bin/vigil-server", f"{home}/bin/vigil-cli") for name, home in homes.items()] + [peer]
    return args


def main() -> None:
    args = parse_arguments()
    commit = subprocess.run(["git", "-C", ROOT, "describe", "--always", "--dirty"], stdout=subprocess.PIPE, text=True).stdout
    print(f"Build {commit.strip() or 'unknown'}: medians of {args.rounds} rounds after {args.warm_up} of warm-up,"
          f" `--scale {args.scale:g} --seconds {args.seconds:g}`.\n")
    previous = Path(args.previous).name if args.previous else PREVIOUS_RELEASE
    print(f"| Work | Measure | Vigil | {previous} | Peer | Vigil / {previous} | Vigil / peer | Target |")
    print("|---" * 8 + "|", flush=True)
    for name in args.rows:
        began = time.monotonic()
        for row in ROWS[name](args):
            print(line(row), flush=True)
        print(f"{name} took {time.monotonic() - began:.0f} s", file=sys.stderr)


if __name__ == "__main__":
    main()
