#!/usr/bin/env python3
"""What a small application pays for high availability: latency, CPU and memory at a low, steady rate.

The deployments run one after the other: `valkey` is a primary with two replicas and three Sentinels, `memory` and
`always` are groups at that level, `witness` is `always` with a witness for its third node, and `proxy` is a group at
`memory` behind `vigil proxy`. `floor` is floor.c, the least that three nodes can do if two must fsync each SET.
Each holds 100,000 keys, and gets nine GETs to one SET from 32 connections. Latency counts from the time when a request
was due. CPU and memory are sums over all processes; PSS counts the pages that they share once.
Vigil runs with the system call filter and the environment of its systemd units. Needs gcc, systemd-analyze and libseccomp.
"""
import argparse
import itertools
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import latency_chart
from comparison import PORT, ROOT, Build, Load, compiled, load, process_cpu_seconds, wait_until
from forwarding import PROXY_PORT, start_front
from group_speed import start_group, start_valkey, start_witnessed_group

KEYS, CLIENTS = 100_000, 32
NAMES = {"valkey": "Valkey with Sentinel", "floor": "The floor", "memory": "Vigil at memory", "always": "Vigil at always",
         "witness": "Vigil with a witness", "proxy": "Vigil's proxy"}
WITHOUT_WARM_UP = "valkey", "floor"
DEFAULT_SAVE_POINTS = "--save", "3600 1 300 100 60 10000"
RATES = 100, 500, 2_000, 5_000, 10_000, 20_000, 40_000, 80_000, 160_000


def spawn(cleanup: ExitStack, *command: str) -> int:
    process = cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
    cleanup.callback(process.kill)
    return process.pid


def start_sentinel(cleanup: ExitStack, server: str, port: int) -> int:
    file = Path(cleanup.enter_context(tempfile.TemporaryDirectory())) / "sentinel.conf"
    file.write_text(f"bind 127.0.0.1\nport {port}\nsentinel monitor m 127.0.0.1 {PORT} 2\nsentinel down-after-milliseconds m 1000\n")
    return spawn(cleanup, server, str(file), "--sentinel")


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def start_floor(cleanup: ExitStack) -> list[int]:
    program, folder = str(compiled("floor", "-pthread")), cleanup.enter_context(tempfile.TemporaryDirectory())
    pids = [spawn(cleanup, program, str(port), str(PORT), f"{folder}/{port}") for port in range(PORT, PORT + 3)]
    wait_until(lambda: listens(PORT), "the floor to listen")
    return pids


def as_unit(program: str, args: argparse.Namespace) -> list[str]:
    """What precedes that program's command."""
    unit = ROOT / f"packaging/service/vigil-{program}.service"
    return [] if args.no_filter else [sys.executable, str(ROOT / "bench/as_unit.py"), str(unit)]


def start_proxy(cleanup: ExitStack, args: argparse.Namespace) -> int:
    group = [f"127.0.0.1:{port}" for port in range(PORT, PORT + 3)]
    command = [str(Path(args.server).with_name("launch")), "proxy", "--port", str(PROXY_PORT), "--group", *group]
    return start_front(cleanup, PROXY_PORT, *as_unit("proxy", args), *command)


def deploy(cleanup: ExitStack, name: str, args: argparse.Namespace) -> tuple[int, list[int]]:
    """Returns the clients' port and the process ids."""
    if name == "floor":
        return PORT, start_floor(cleanup)
    vigil = Build(name, " ".join([*as_unit("server", args), args.server]), "")
    if name == "valkey":
        server = f"{args.valkey}/valkey-server"
        nodes = start_valkey(cleanup, Build(name, server, ""), PORT, "memory")
        others = [start_sentinel(cleanup, server, PORT + 10 + index) for index in range(3)]
    elif name == "witness":
        nodes, others = start_witnessed_group(cleanup, vigil, PORT, "always", *DEFAULT_SAVE_POINTS), []
    else:
        level, options = ("always", DEFAULT_SAVE_POINTS) if name == "always" else ("memory", ())
        nodes = start_group(cleanup, vigil, PORT, level, *options)
        others = [start_proxy(cleanup, args)] if name == "proxy" else []
    return PROXY_PORT if name == "proxy" else nodes[0].port, [node.proc.pid for node in nodes] + others


def megabytes(pids: list[int], field: str) -> float:
    lines = (line.split() for pid in pids for line in Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines())
    return sum(int(line[1]) for line in lines if line[0] == field) / 1024


def phase(label: str, port: int, pids: list[int], seconds: float, rate: int | None) -> Load | None:
    """Prints one row. A rate of 0 saturates the deployment, and None leaves it idle."""
    began, cpu = time.monotonic(), sum(map(process_cpu_seconds, pids))
    result = None if rate is None else load("reads", port, KEYS, CLIENTS, seconds, rate)
    if result is None:
        time.sleep(seconds)
    share = (sum(map(process_cpu_seconds, pids)) - cpu) / (time.monotonic() - began)
    cells = ["0", "", "", "", ""] if result is None else [
        f"{result.per_second:,.0f}", *(f"{ms:.2f}" for ms in (result.median_ms, result.get_p99_ms, result.set_median_ms, result.set_p99_ms))]
    memory = (f"{megabytes(pids, field):.0f}" for field in ("Rss:", "Pss:"))
    print("|", " | ".join([label, *cells, f"{100 * share:.1f}", *memory]), "|", flush=True)
    return result


def sweep(name: str, port: int, pids: list[int], seconds: float) -> Iterator[Load]:
    """The rates fall from saturation, which has the code compiled as in a node that has run for long."""
    most = load("reads", port, KEYS, CLIENTS, 4 * seconds).per_second
    for rate in [0, *(each for each in reversed(RATES) if each < most)]:
        if result := phase(f"{name}, {'by rate' if rate else 'saturated'}", port, pids, seconds, rate):
            yield result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("valkey", help="the directory of valkey-server")
    parser.add_argument("--only", nargs="+", choices=NAMES, default=list(NAMES))
    parser.add_argument("--server", default=str(ROOT / "bin/vigil-server"))
    parser.add_argument("--no-filter", action="store_true", help="runs Vigil without the units' filter and environment")
    parser.add_argument("--rate", type=int, nargs="+", default=[2_000], help="requests per second; each rate gets new deployments")
    parser.add_argument("--seconds", type=float, default=20, help="of each phase")
    parser.add_argument("--phases", type=int, default=4, help="under load; Valkey and the floor, which have no warm-up, get at most two")
    parser.add_argument("--neighbours", type=int, default=0, help="busy processes beside the deployment")
    parser.add_argument("--chart", type=Path, help="also measures from 100 requests per second to saturation, and draws this SVG file")
    args = parser.parse_args()
    if min(*args.rate, args.seconds, args.phases) <= 0:
        parser.error("--rate, --seconds and --phases must be positive")

    print("| Phase | Requests per second | Median, ms | GET's p99 | SET's median | SET's p99 | CPU, % of a core | RSS, MB | PSS, MB |")
    print("|---" + "|--:" * 8 + "|")
    curves = {}
    for rate, name in itertools.product(args.rate, args.only):
        with ExitStack() as cleanup:
            for _ in range(args.neighbours):
                spawn(cleanup, sys.executable, "-c", "while True: pass")
            port, pids = deploy(cleanup, name, args)
            load("fill", port, KEYS)
            for index in range(min(args.phases, 2) if name in WITHOUT_WARM_UP else args.phases):
                phase(f"{name}, from {index * args.seconds:g} s", port, pids, args.seconds, rate)
            phase(f"{name}, idle", port, pids, args.seconds / 2, None)
            if args.chart and rate == args.rate[-1]:
                curves[NAMES[name]] = list(sweep(name, port, pids, args.seconds / 4))
    if args.chart:
        args.chart.write_text(latency_chart.draw(curves))


if __name__ == "__main__":
    main()
