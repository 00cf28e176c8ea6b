"""compare.py's rows for a group as a cache, beside a Valkey primary with two asynchronous replicas."""
import argparse
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import NamedTuple

from comparison import PORT, Build, Row, compiled, load, medians, start, wait_until
from consistency import await_info
from durable import KEYS, serving_primary
from forwarding import PROXY_PORT, start_proxy
from servers import CLK, Server

CLIENTS = 50
OWN_WARM_UP_S = 45
WITNESS_HEAP_MIB = 163
VALKEY_PERSISTENCE = {
    "memory": "--appendonly no --repl-diskless-load swapdb",
    "everysec": "--appendonly yes --appendfsync everysec",
    "always": "--appendonly yes --appendfsync always",
}


class Workload(NamedTuple):
    name: str
    work: str
    depth: int


def workloads(*kinds: tuple[str, str]) -> list[Workload]:
    return [Workload(f"{name}, {shape}", work, depth)
            for name, work in kinds for shape, depth in (("unpipelined", 1), ("pipeline of 16", 16))]


CACHE = workloads(("SET", "set"), ("nine GETs to one SET", "reads"))
FORWARDED = workloads(("SET", "set"), ("GET", "get"))


def start_group(cleanup: ExitStack, build: Build, port: int, level: str, *options: str, third: Build | None = None) -> list[Server]:
    """Returns the nodes, the primary first."""
    members = [f"127.0.0.1:{port + index}" for index in range(3)]
    nodes = [start(cleanup, each, port + index, "--vigil-group-durability", level, "--vigil-group", *members, *options)
             for index, each in enumerate([build, build, third or build])]
    primary = wait_until(lambda: serving_primary(nodes), "the group to form")
    return sorted(nodes, key=lambda node: node is not primary)


def start_witnessed_group(cleanup: ExitStack, build: Build, port: int, level: str, *options: str) -> list[Server]:
    """Returns the primary, the replica and the witness, which has the heap of a container of 256 MiB."""
    witness = build._replace(server=f"env VIGIL_HEAP={WITNESS_HEAP_MIB} {build.server}")
    return start_group(cleanup, build, port, level, "--vigil-group-witness", f"127.0.0.1:{port + 2}", *options, third=witness)


def start_valkey(cleanup: ExitStack, build: Build, port: int, level: str) -> list[Server]:
    options = [*VALKEY_PERSISTENCE[level].split(), "--repl-diskless-sync-delay", "0"]
    nodes = [start(cleanup, build, port, *options)]
    nodes += [start(cleanup, build, port + index, *options, "--replicaof", "127.0.0.1", port) for index in (1, 2)]
    for replica in nodes[1:]:
        await_info(replica, "master_link_status", "up")
    return nodes


def cpu_s(nodes: list[Server]) -> float:
    """Includes the children that have ended, in which Valkey rewrites its AOF."""
    fields = (Path(f"/proc/{node.proc.pid}/stat").read_text().rsplit(")", 1)[1].split() for node in nodes)
    return sum(int(ticks) for node in fields for ticks in node[11:15]) / CLK


def run(workload: Workload, seconds: float, nodes: list[Server]) -> tuple[float, float]:
    """Commands per second, and the µs of CPU per command of all nodes until both replicas have caught up."""
    before = cpu_s(nodes)
    result = load(workload.work, nodes[0].port, KEYS, CLIENTS, seconds, depth=workload.depth)
    with closing(nodes[0].client()) as client:
        client.call("SET", "last", "")
        client.call("WAIT", 2, 0)
    return result.per_second, (cpu_s(nodes) - before) * 1e6 / result.replies


def await_compilers(nodes: list[Server]) -> None:
    """They give way to commands, and so get little done while the load takes every CPU."""
    for _ in range(12):
        before = cpu_s(nodes)
        time.sleep(0.25)
        if cpu_s(nodes) - before < 0.1:
            return


def warm_up(nodes: list[Server], ports: Sequence[int], mix: list[Workload], args: argparse.Namespace) -> None:
    """A replica puts its own warm-up off while the CPUs are busy, so it would fall into a round."""
    for replica in nodes[1:] if args.warm_up else []:
        deadline = replica.started + OWN_WARM_UP_S
        while "Warmed up" not in Path(replica.log.name).read_text() and time.perf_counter() < deadline:
            time.sleep(0.1)
    for done in range(1, args.warm_up + 1):
        for port in ports:
            for workload in mix:
                load(workload.work, port, KEYS, CLIENTS, args.seconds / 2 / len(ports), depth=workload.depth)
        if done % 3 == args.warm_up % 3:
            await_compilers(nodes)


def latency_row(level: str, sides: dict[str, list[Server]], args: argparse.Namespace) -> Row:
    """A GET from Valkey stands for the round trip."""
    subjects = {name: ("set", nodes[0].port) for name, nodes in sides.items()} | {"trip": ("get", sides["Valkey"][0].port)}
    [us] = medians(subjects, lambda subject: [load(*subject, KEYS, 1, args.seconds / 2).median_ms * 1e3], args.rounds)
    peer = f"Valkey {us['Valkey']:.0f} + round trip {us['trip']:.0f} ="
    return Row(f"`{level}`: one client's SET", "median, µs", us | {peer: us["Valkey"] + us["trip"]}, "≤ 1", peer)


def level_rows(level: str, args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        switch = Path(cleanup.enter_context(tempfile.TemporaryDirectory())) / "slow"
        preload = f"env LD_PRELOAD={compiled('slow_fsync', '-shared', '-fPIC')} SLOW_FSYNC_SWITCH={switch}"
        *builds, peer = args.builds
        groups = {build.name: start_group(cleanup, build._replace(server=f"{preload} {build.server}"), PORT + 3 * index, level)
                  for index, build in enumerate(builds, 1)}
        sides = groups | {"Valkey": start_valkey(cleanup, peer, PORT, level)}
        for nodes in sides.values():
            load("fill", nodes[0].port, KEYS)
        for nodes in groups.values():
            warm_up(nodes, [nodes[0].port], CACHE, args)

        def measure(workload: Workload, name: str) -> tuple[float, float]:
            with ExitStack() as disk:
                if name == "slow":
                    switch.touch()
                    disk.callback(switch.unlink)
                return run(workload, args.seconds, sides.get(name, sides["vigil"]))

        names = [*sides, "slow"] if level == "everysec" else [*sides]
        for workload in CACHE:
            rate, cpu_us = medians({name: name for name in names}, partial(measure, workload), args.rounds)
            work = f"`{level}`: {workload.name}"
            yield Row(work, "per second", rate, "≥ 1.1")
            yield Row(work, "CPU of three nodes per command, µs", cpu_us, "≤ 0.8")
            if "slow" in rate:
                figures = {"vigil": rate["slow"], "without": rate["vigil"]}
                yield Row(f"{work}, with 5 ms added to each fsync", "per second", figures, "≥ 0.9", "without")
        yield latency_row(level, sides, args)


def forwarded_rows(args: argparse.Namespace) -> Iterator[Row]:
    def rate(workload: Workload, port: int) -> list[float]:
        return [load(workload.work, port, KEYS, CLIENTS, args.seconds, depth=workload.depth).per_second]

    with ExitStack() as cleanup:
        nodes = start_group(cleanup, args.builds[0], PORT, "always")
        start_proxy(cleanup, nodes)
        routes = {"direct": nodes[0].port, "a replica": nodes[1].port, "the proxy": PROXY_PORT}
        load("fill", nodes[0].port, KEYS)
        warm_up(nodes, list(routes.values()), FORWARDED, args)
        for workload in FORWARDED:
            [rates] = medians(routes, partial(rate, workload), args.rounds)
            for route in "a replica", "the proxy":
                figures = {"vigil": rates[route], "direct": rates["direct"]}
                yield Row(f"`always`: {workload.name}, through {route}", "per second", figures, "≥ 0.85", "direct")


def idle_rows(args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        sides = {"Valkey": start_valkey(cleanup, args.builds[-1], PORT, "always")}
        sides |= {level: start_group(cleanup, args.builds[0], port, level) for level, port in (("always", PORT + 3), ("memory", PORT + 6))}
        time.sleep(args.idle_seconds)
        before, seconds = {name: cpu_s(nodes) for name, nodes in sides.items()}, args.idle_seconds / 9
        time.sleep(seconds)
        percent = {name: 100 * (cpu_s(nodes) - before[name]) / len(nodes) / seconds for name, nodes in sides.items()}
    for level in "always", "memory":
        figures = {"vigil": percent[level], "Valkey": percent["Valkey"]}
        yield Row(f"`{level}`: an idle node after {args.idle_seconds:g} s", "% of a core", figures, "≤ 0.5 %")
