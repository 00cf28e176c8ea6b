"""compare.py's rows for writes that are fsynced on two of three nodes before their reply."""
import argparse
import json
import shlex
import subprocess
import tempfile
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack, closing
from functools import partial
from typing import NamedTuple

from comparison import PORT, Build, Load, Row, load, medians, start, wait_until
from consistency import await_info
from servers import Server

KEYS = 100_000
DURABLE = "--appendonly yes --appendfsync always --repl-diskless-sync-delay 0".split()


class Group(NamedTuple):
    work: str
    port: int


def serving_primary(nodes: list[Server]) -> Server | None:
    for node in nodes:
        with closing(node.client()) as client:
            info = client.info("replication")
        if (info["role"], info.get("vigil_voters_online"), info.get("vigil_consensus_state")) == ("master", "3", "serving"):
            return node
    return None


def self_managed(cleanup: ExitStack, build: Build, port: int) -> Group:
    members = [f"127.0.0.1:{port + index}" for index in range(3)]
    nodes = [start(cleanup, build, port + index, *DURABLE, "--vigil-group", *members) for index in range(3)]
    return Group("set", wait_until(lambda: serving_primary(nodes), "the group to form").port)


def replicated(cleanup: ExitStack, build: Build, port: int) -> Group:
    nodes = [start(cleanup, build, port, *DURABLE)]
    nodes += [start(cleanup, build, port + index, *DURABLE, "--replicaof", "127.0.0.1", port) for index in (1, 2)]
    for replica in nodes[1:]:
        await_info(replica, "master_link_status", "up")
    return Group("waitaof", port)


def leads(port: int) -> bool:
    request = urllib.request.Request(f"http://127.0.0.1:{port}/v3/maintenance/status", b"{}")
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=2) as reply:
            status = json.load(reply)
    except OSError:
        return False  # It does not listen yet.
    return bool(status.get("leader") == status["header"]["member_id"])


def etcd(cleanup: ExitStack, program: str, port: int) -> Group:
    directory = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="bench-etcd-"))
    peers = [f"http://127.0.0.1:{port + 3 + index}" for index in range(3)]
    cluster = ",".join(f"n{index}={peer}" for index, peer in enumerate(peers))
    for index, peer in enumerate(peers):
        url = f"http://127.0.0.1:{port + index}"
        options = (f"--name n{index} --listen-client-urls {url} --advertise-client-urls {url} --listen-peer-urls {peer}"
                   f" --initial-advertise-peer-urls {peer} --initial-cluster {cluster}")
        node = subprocess.Popen([*shlex.split(program), "--data-dir", f"{directory}/{index}", *options.split()], stderr=subprocess.DEVNULL)
        cleanup.callback(node.wait)
        cleanup.callback(node.kill)
    return Group("etcd", wait_until(lambda: next(filter(leads, range(port, port + 3)), None), "etcd to elect a leader"))


def write(group: Group, clients: int, seconds: float) -> Load:
    return load(group.work, group.port, KEYS, clients, seconds)


def durable_rows(args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        groups = {
            build.name: (replicated if build.name == "Valkey" else self_managed)(cleanup, build, PORT + 3 * index)
            for index, build in enumerate(args.builds)
        }
        groups["etcd"] = etcd(cleanup, args.etcd, PORT + 10)
        # Only a JIT needs more than one round, and 500 clients give it the most to work with.
        for group in groups.values():
            write(group, 500, args.seconds * (max(1, args.warm_up) if group.work == "set" else 1))
        for clients in 500, 50, 1:
            per_second, p99_ms, *_ = medians(groups, partial(write, clients=clients, seconds=args.seconds), args.rounds)
            work = f"Durable SET, {clients} client{'s' if clients > 1 else ''}"
            for peer, factor in ("Valkey", 2), ("etcd", 5):
                yield Row(work, "per second", per_second, f"≥ {factor}", peer)
                yield Row(work, "p99, ms", p99_ms, "≤ 1", peer)
