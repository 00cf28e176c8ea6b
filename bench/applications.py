"""compare.py's rows for a `memory` group under what applications send: large values and a job queue."""
import argparse
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from typing import NamedTuple

from comparison import PORT, ROOT, Row, load, medians, start
from forwarding import PROXY_PORT, start_proxy
from group_speed import await_compilers, start_group, start_valkey
from servers import Server
from shards import cpu_s

LARGE_KEYS, LARGE_CLIENTS, LARGE_DEPTH = 10_000, 30, 8
CONCURRENCY, DEFAULT_LOCK_MS = 57, 30_000


class Route(NamedTuple):
    """Clients use `port`. The primary is the first of `nodes`."""

    port: int
    nodes: list[Server]


class Jobs(NamedTuple):
    per_second: float
    completed: float
    lapsed: float


def start_both(cleanup: ExitStack, args: argparse.Namespace) -> tuple[list[Server], Route]:
    valkey = start_valkey(cleanup, args.builds[-1], PORT + 3, "memory")
    with closing(valkey[0].client()) as client:
        # A replica that was dropped for its lag would be spared the writes that it has missed.
        client.call("CONFIG", "SET", "client-output-buffer-limit", "replica 0 0 0")
    return start_group(cleanup, args.builds[0], PORT, "memory"), Route(valkey[0].port, valkey)


def catch_up_s(primary: Server) -> float:
    began = time.monotonic()
    with closing(primary.client()) as client:
        client.call("SET", "last", "")
        client.call("WAIT", 2, 0)
    return time.monotonic() - began


def large_value_rows(args: argparse.Namespace) -> Iterator[Row]:
    def measure(route: Route) -> tuple[float, float, float]:
        before = cpu_s(route.nodes)
        result = load("large", route.port, LARGE_KEYS, LARGE_CLIENTS, args.seconds, depth=LARGE_DEPTH)
        replicated = result.replies / (result.replies / result.per_second + catch_up_s(route.nodes[0]))
        cpu_us = (cpu_s(route.nodes) - before) * 1e6 / result.replies
        await_compilers(route.nodes)
        return result.per_second, replicated, cpu_us

    with ExitStack() as cleanup:
        group, valkey = start_both(cleanup, args)
        routes = {"on the primary": Route(group[0].port, group), "through a replica": Route(group[1].port, group), "Valkey": valkey}
        results = medians(routes, measure, args.rounds, args.warm_up)
    units = "acknowledged per second", "per second, until both replicas have them", "CPU of three nodes per command, µs"
    for route, target in ("on the primary", "≥ 1"), ("through a replica", "≥ 0.8"):
        for unit, figures, shown in zip(units, results, (target, target, ""), strict=True):
            yield Row(f"`memory`: SET of 8 KB {route}", unit, {"vigil": figures[route], "Valkey": figures["Valkey"]}, shown)


def jobs(port: int, seconds: float, lock_ms: int = DEFAULT_LOCK_MS, job_ms: int = 0) -> Jobs:
    command = [str(word) for word in ("node", ROOT / "bench/bullmq.js", port, seconds, CONCURRENCY, lock_ms, job_ms)]
    return Jobs(*map(float, subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.split()))


def bullmq_rows(args: argparse.Namespace) -> Iterator[Row]:
    def measure(route: Route) -> tuple[float, float]:
        before = cpu_s(route.nodes)
        result = jobs(route.port, args.seconds)
        cpu_us = (cpu_s(route.nodes) - before) * 1e6 / result.completed
        await_compilers(route.nodes)
        return result.per_second, cpu_us

    with ExitStack() as cleanup:
        group, valkey = start_both(cleanup, args)
        start_proxy(cleanup, group)
        for _ in range(args.warm_up):
            measure(Route(PROXY_PORT, group))
        rate, cpu_us = medians({"vigil": Route(PROXY_PORT, group), "Valkey": valkey}, measure, args.rounds)
    yield Row("`memory`: BullMQ through the proxy", "jobs per second", rate, "≥ 0.9")
    yield Row("`memory`: BullMQ through the proxy", "CPU of three nodes per job, µs", cpu_us, "")


def bullmq_lock_rows(args: argparse.Namespace) -> Iterator[Row]:
    """Every round starts new processes. A job outlasts its lock, which must therefore be renewed."""
    build = args.builds[0]._replace(server=f"env VIGIL_HEAP=240 {args.builds[0].server}")

    def lapsed(grouped: bool) -> list[float]:
        with ExitStack() as cleanup:
            server = start_group(cleanup, build, PORT, "memory")[1] if grouped else start(cleanup, build, PORT)
            return [jobs(server.port, args.seconds, lock_ms=250, job_ms=300).lapsed]

    [figures] = medians({"vigil": True, "one server": False}, lapsed, args.rounds)
    yield Row("BullMQ through a replica of a new group", "locks of 250 ms that lapse", figures, "0", "one server")
