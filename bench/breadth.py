#!/usr/bin/env python3
"""CPU per command for many workloads, on the routes that clients take, as a ratio to Valkey's.

One server is compared with one Valkey, and a group or two shards at durability `memory` with a Valkey primary and two replicas.
Valkey has no JSON and no search, so their ratios are to one Vigil server. All workloads run in the same processes.
After a warm-up the routes take turns, and the best round of each counts. The CPU is that of the nodes and of the route's
proxy. It includes collections, but not the JIT compilers, whose cost cold.py and everyday.py show.
"""
import argparse
import shlex
import statistics
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import NamedTuple

from comparison import PORT, ROOT, Build, cpu_without_compilers, pipelined, process_cpu_seconds, start
from forwarding import HAPROXY_PORT, PROXY_PORT, start_haproxy, start_proxy
from group_speed import start_group, start_valkey
from outage_chart import COLORS, label
from servers import Server
from shards import await_balanced, start_shard

ROUTES = ("server", "primary", "replica", "proxy", "haproxy", "shards")
VIGIL = Build("vigil", str(ROOT / "bin/vigil-server"), "")
LUA_NAMES = """local calls, v = {}, ('v'):rep(100)
local function r(i) return ('%012d'):format(i) end
local function c(...) local words = {...} for i, word in ipairs(words) do words[i] = tostring(word) end calls[#calls + 1] = words end
"""
LISTENERS = 8


class Workload(NamedTuple):
    name: str
    pipeline: int
    fill: str
    command: list[str]
    listener: list[str]

    def base_of(self, route: str) -> str:
        """What the route is compared with."""
        if "." in self.command[0]:
            return "server"
        return "one Valkey" if route == "server" else "Valkey"

    def runs_through(self, route: str) -> bool:
        """Search needs a database that is not spread over shards."""
        return route != "shards" or not self.command[0].startswith("FT.")


class Route(NamedTuple):
    """Clients use `port`, and the CPU of `pids` counts. `primary` takes the commands that set a workload up."""

    port: int
    pids: tuple[int, ...]
    primary: Server


def read_workloads(path: Path) -> Iterator[Workload]:
    for line in path.read_text().splitlines():
        if line and not line.startswith("#"):
            name, pipeline, fill, command, listener = [*map(str.strip, line.split("|")), ""][:5]
            words = [word[:-1] + "__rand_int__" if word.rpartition(":")[2] == "R" else word for word in shlex.split(command)]
            yield Workload(name, int(pipeline), fill, words, shlex.split(listener))


def route_to(nodes: Sequence[Server], port: int = 0, *proxy: int) -> Route:
    return Route(port or nodes[0].port, (*(node.proc.pid for node in nodes), *proxy), nodes[0])


def start_routes(cleanup: ExitStack, names: Sequence[str]) -> dict[str, Route]:
    routes = {}
    if "server" in names:
        routes["server"] = route_to([start(cleanup, VIGIL, PORT + 20)])
    if set(names) - {"server", "shards"}:
        nodes = start_group(cleanup, VIGIL, PORT + 21, "memory")
        routes |= {"primary": route_to(nodes), "replica": route_to(nodes, nodes[1].port)}
        if "proxy" in names:
            routes["proxy"] = route_to(nodes, PROXY_PORT, start_proxy(cleanup, nodes))
        if "haproxy" in names:
            routes["haproxy"] = route_to(nodes, HAPROXY_PORT, start_haproxy(cleanup, nodes[0].port))
    if "shards" in names:
        nodes = []
        for index in range(2):
            nodes += start_shard(cleanup, VIGIL, index)
            await_balanced(nodes, index + 1)
        routes["shards"] = route_to(nodes, PROXY_PORT + 2, start_proxy(cleanup, nodes[:3], PROXY_PORT + 2))
    return {name: routes[name] for name in names}


def cpu_per_command(tools: Path, route: Route, work: Workload, requests: int) -> float:
    requests = max(requests // work.pipeline, 20) * work.pipeline
    options = f"-q -c 4 -r 10000 -d 8000 -p {route.port} -n {requests} -P {work.pipeline}".split()
    before = cpu_without_compilers(route.pids)
    subprocess.run([str(tools / "valkey-benchmark"), *options, *work.command], check=True, stdout=subprocess.DEVNULL)
    if len(route.pids) > 1:
        pipelined(route.primary, [("SET", "last", ""), ("WAIT", 2, 0)])
    return (cpu_without_compilers(route.pids) - before) / requests


def listened(tools: Path, route: Route, work: Workload, requests: int) -> float:
    """The CPU per command while the workload's listeners, if it has any, repeat their command on the same route."""
    with ExitStack() as cleanup:
        for _ in range(LISTENERS if work.listener else 0):
            command = [str(tools / "valkey-cli"), "-p", str(route.port), "-r", "-1", *work.listener]
            cleanup.callback(cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL)).kill)
        time.sleep(0.2 if work.listener else 0)
        return cpu_per_command(tools, route, work, requests)


def await_compilers(route: Route) -> None:
    """They get little done while the load takes every CPU."""
    for _ in range(50):
        before = sum(map(process_cpu_seconds, route.pids))
        time.sleep(0.1)
        if sum(map(process_cpu_seconds, route.pids)) - before < 0.05:
            return


def measure(options: argparse.Namespace, routes: dict[str, Route], base: Route, work: Workload, lua: Server) -> dict[Route, float]:
    """The best round of each route. `base` sets the number of requests, and `lua` expands the workload's script."""
    with closing(lua.client()) as client:
        fill = client.call("EVAL", f"{LUA_NAMES} {work.fill} return calls", 0)
    for primary in {route.primary for route in routes.values()}:
        pipelined(primary, [("FLUSHALL",), *fill])
    rate = 1 / listened(options.valkey, base, work, 100 * work.pipeline)
    for name, route in routes.items():
        if name in ROUTES:
            listened(options.valkey, route, work, int(rate * options.warm_up))
            await_compilers(route)
    rounds = [{route: listened(options.valkey, route, work, int(rate * options.seconds)) for route in routes.values()}
              for _ in range(options.rounds)]
    return {route: min(each[route] for each in rounds) for route in routes.values()}


def compare(options: argparse.Namespace, workloads: list[Workload]) -> dict[str, dict[str, float]]:
    """The ratios by route and workload."""
    ratios: dict[str, dict[str, float]] = {name: {} for name in options.through}
    valkey = Build("valkey", shlex.quote(str(options.valkey / "valkey-server")), "")
    with ExitStack() as cleanup:
        needs_server = any(work.base_of("primary") == "server" for work in workloads)
        ours = start_routes(cleanup, list(dict.fromkeys(options.through + ["server"] * needs_server)))
        peers = {"one Valkey": route_to([start(cleanup, valkey, PORT + 30)]),
                 "Valkey": route_to(start_valkey(cleanup, valkey, PORT + 31, "memory"))}
        for work in workloads:
            bases = {name: work.base_of(name) for name in options.through if work.runs_through(name)}
            if not bases:
                continue
            routes = {name: (ours | peers)[name] for name in [*bases.values(), *bases]}
            costs = measure(options, routes, next(iter(routes.values())), work, peers["one Valkey"].primary)
            for name, base in bases.items():
                ratios[name][work.name] = costs[routes[name]] / costs[routes[base]]
            cells = [f"{name} {costs[route] * 1e6:.2f} µs" + (f" ({ratios[name][work.name]:.2f})" if name in bases else "")
                     for name, route in routes.items()]
            print(f"{work.name:20} {', '.join(cells)}", flush=True)
    return ratios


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
    parser.add_argument("--through", type=lambda text: text.split(","), default=["primary", "proxy"], help="some of " + ",".join(ROUTES))
    parser.add_argument("--workloads", type=Path, default=ROOT / "bench/breadth.txt")
    parser.add_argument("--warm-up", type=float, default=1.2, help="in seconds of Valkey's CPU")
    parser.add_argument("--seconds", type=float, default=0.15, help="of one round, likewise")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--chart", type=Path, help="write an SVG of the first route's ratios")
    options = parser.parse_intermixed_args()
    workloads = [each for each in read_workloads(options.workloads) if not options.names or each.name in options.names]
    if unknown := set(options.names) - {each.name for each in workloads} | set(options.through) - set(ROUTES):
        parser.error(f"no such workload or route: {', '.join(sorted(unknown))}")
    ratios = compare(options, workloads)
    for name, each in ratios.items():
        worst = max(each, key=each.__getitem__)
        print(f"{name}: geometric mean {statistics.geometric_mean(each.values()):.2f} of {len(each)} workloads, worst {each[worst]:.2f} ({worst})")
    if options.chart:
        options.chart.write_text(chart(ratios[options.through[0]]))


if __name__ == "__main__":
    main()
