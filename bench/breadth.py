#!/usr/bin/env python3
"""Server CPU per command for the workloads of breadth.txt, as a ratio to Valkey's.

Both servers run all workloads in one process. After a warm-up they take turns, and the best round of each counts.
The CPU is that of all threads, so it includes collections and any compilation that is left.
"""
import argparse
import shlex
import statistics
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from outage_chart import COLORS, label
from servers import Server

HERE = Path(__file__).resolve().parent
LUA_NAMES = "local c, v = redis.call, ('v'):rep(100) local function r(i) return ('%012d'):format(i) end "


class Workload(NamedTuple):
    name: str
    pipeline: int
    fill: str
    command: list[str]


def read_workloads(path: Path) -> Iterator[Workload]:
    for line in path.read_text().splitlines():
        if line and not line.startswith("#"):
            name, pipeline, fill, command = map(str.strip, line.split("|"))
            words = [word[:-1] + "__rand_int__" if word.rpartition(":")[2] == "R" else word for word in shlex.split(command)]
            yield Workload(name, int(pipeline), fill, words)


def cpu_per_command(tools: Path, server: Server, work: Workload, requests: int) -> float:
    requests = max(requests // work.pipeline, 20) * work.pipeline
    process_clock = (~server.proc.pid << 3) | 2  # Linux's id of a process's CPU clock
    before = time.clock_gettime(process_clock)
    options = f"-q -c 4 -r 10000 -p {server.port} -n {requests} -P {work.pipeline}".split()
    subprocess.run([str(tools / "valkey-benchmark"), *options, *work.command], check=True, stdout=subprocess.DEVNULL)
    return (time.clock_gettime(process_clock) - before) / requests


def compare(options: argparse.Namespace, valkey: Server, vigil: Server, work: Workload) -> float:
    for server in valkey, vigil:
        with closing(server.client()) as client:
            client.call("FLUSHALL")
            client.call("EVAL", LUA_NAMES + work.fill, 0)
    rate = 1 / cpu_per_command(options.valkey, valkey, work, 100 * work.pipeline)
    cpu_per_command(options.valkey, vigil, work, int(rate * options.warm_up))
    rounds = [[cpu_per_command(options.valkey, server, work, int(rate * options.seconds)) for server in (valkey, vigil)]
              for _ in range(options.rounds)]
    theirs, ours = min(each[0] for each in rounds), min(each[1] for each in rounds)
    print(f"{work.name:20} Vigil {ours * 1e6:8.2f} µs, Valkey {theirs * 1e6:8.2f} µs, ratio {ours / theirs:.2f}", flush=True)
    return ours / theirs


def chart(ratios: dict[str, float]) -> str:
    left, top, row = 140, 40, 17
    unit = round(520 / max(1.0, *ratios.values()))
    bottom = top + row * len(ratios)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="720" height="{bottom + 28}" font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        label(360, 22, "CPU per command, Vigil / Valkey: less is better", "middle"),
        f'<path d="M{left + unit} {top - 4}V{bottom + 4}" stroke="gray" stroke-dasharray="4"/>',
        label(left + unit, bottom + 19, "Valkey", "middle"),
    ]
    for index, (name, ratio) in enumerate(sorted(ratios.items(), key=lambda item: item[1])):
        y, width = top + row * index, round(ratio * unit)
        bar = f'<rect x="{left}" y="{y}" width="{width}" height="13" fill="{COLORS[ratio > 1]}"/>'
        parts.append(label(left - 6, y + 11, name, "end") + bar + label(left + width + 5, y + 11, f"{ratio:.2f}"))
    return "\n".join([*parts, "</svg>\n"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("valkey", type=Path, help="the directory of valkey-server and valkey-benchmark")
    parser.add_argument("names", nargs="*", help="only these workloads")
    parser.add_argument("--workloads", type=Path, default=HERE / "breadth.txt")
    parser.add_argument("--warm-up", type=float, default=1.5, help="in seconds of Valkey's CPU")
    parser.add_argument("--seconds", type=float, default=0.15, help="of one round, likewise")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--chart", type=Path, help="write an SVG of the ratios")
    options = parser.parse_args()
    workloads = [each for each in read_workloads(options.workloads) if not options.names or each.name in options.names]
    if unknown := set(options.names) - {each.name for each in workloads}:
        parser.error(f"no such workload: {', '.join(sorted(unknown))}")
    with ExitStack() as stack:
        servers = []
        for port, program in enumerate((options.valkey / "valkey-server", HERE.parent / "bin/vigil-server"), 7300):
            servers.append(Server(program.name, shlex.quote(str(program)), port, "--bind", "127.0.0.1", "--save", ""))
            stack.callback(servers[-1].kill)
        ratios = {work.name: compare(options, servers[0], servers[1], work) for work in workloads}
    print(f"{len(ratios)} workloads: geometric mean {statistics.geometric_mean(ratios.values()):.2f}, worst {max(ratios.values()):.2f}")
    if options.chart:
        options.chart.write_text(chart(ratios))


if __name__ == "__main__":
    main()
