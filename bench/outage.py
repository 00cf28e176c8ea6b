#!/usr/bin/env python3
"""The write outage of a group, Valkey with Sentinel, and etcd when the primary is killed or frozen.

Each has three data nodes and a failure timeout of 1 s. One client writes every 10 ms. Vigil's stays connected to a replica.
Valkey's asks a Sentinel for the primary and etcd's uses a follower; both reconnect after an error or 100 ms without a reply.
"""
import argparse
import http.client
import itertools
import os
import signal
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import NamedTuple

from comparison import PORT, ROOT, Build, start, wait_until
from consistency import await_info
from durable import etcd, self_managed
from outage_chart import AFTER_S, BEFORE_S, draw
from servers import Client, Server, listener_pid

INTERVAL_S = 0.01
RETRY_AFTER_S = 0.1
PATIENCE_S = 60
VIGIL, VALKEY = "Vigil group", "Valkey with Sentinel"


class Deployment(NamedTuple):
    """`connect` opens a connection, on which each step of the iterator is one acknowledged write."""

    primary_port: int
    connect: Callable[[], Iterator[None]]


def resp_writes(port: int, timeout: float) -> Iterator[None]:
    with closing(Client(port, timeout)) as client:
        while True:
            client.call("SET", "key", "value")
            yield


def follower_of(primary_port: int) -> int:
    return PORT + (primary_port == PORT)


def vigil_group(cleanup: ExitStack) -> Deployment:
    primary = self_managed(cleanup, Build("vigil", f"{ROOT}/bin/vigil-server", ""), PORT).port
    return Deployment(primary, partial(resp_writes, follower_of(primary), PATIENCE_S))


def knows_all(sentinel: Server) -> bool:
    with closing(sentinel.client()) as client:
        return "slaves=2,sentinels=3" in client.info("sentinel")["master0"]


def valkey_with_sentinel(program: Path, cleanup: ExitStack) -> Deployment:
    build = Build("Valkey", str(program), "")
    start(cleanup, build, PORT, "--repl-diskless-sync-delay", 0)
    for port in PORT + 1, PORT + 2:
        await_info(start(cleanup, build, port, "--replicaof", "127.0.0.1", PORT), "master_link_status", "up")
    directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="bench-sentinel-")))
    sentinels = []
    for port in range(PORT + 3, PORT + 6):
        config = directory / f"{port}.conf"
        config.write_text(f"sentinel monitor mymaster 127.0.0.1 {PORT} 2\nsentinel down-after-milliseconds mymaster 1000\n"
                          "sentinel failover-timeout mymaster 10000\n")
        sentinels.append(start(cleanup, Build("sentinel", f"{program} {config} --sentinel", ""), port))
    wait_until(lambda: all(map(knows_all, sentinels)) or None, "the Sentinels to find each other")

    def writes() -> Iterator[None]:
        with closing(sentinels[0].client()) as client:
            _, port = client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        yield from resp_writes(int(port), RETRY_AFTER_S)

    return Deployment(PORT, writes)


def etcd_cluster(program: str, cleanup: ExitStack) -> Deployment:
    leader = etcd(cleanup, program, PORT).port

    def writes() -> Iterator[None]:
        with closing(http.client.HTTPConnection("127.0.0.1", follower_of(leader), timeout=RETRY_AFTER_S)) as client:
            while True:
                client.request("POST", "/v3/kv/put", b'{"key": "a2V5", "value": "dmFsdWU="}')
                reply = client.getresponse()
                body = reply.read()
                if reply.status != http.HTTPStatus.OK:
                    raise RuntimeError(body)
                yield

    return Deployment(leader, writes)


def reply_times(deployment: Deployment, fault: signal.Signals, warm_up_s: float) -> list[float]:
    """When writes were acknowledged, in seconds from the fault."""
    victim = wait_until(partial(listener_pid, deployment.primary_port), "the primary's process")
    writes = deployment.connect()
    times: list[float] = []

    def write_for(seconds: float) -> None:
        nonlocal writes
        end = time.monotonic() + seconds
        while not times or times[-1] < end:
            time.sleep(INTERVAL_S - time.monotonic() % INTERVAL_S)
            try:
                next(writes)
                times.append(time.monotonic())
            except (OSError, RuntimeError) as error:
                if time.monotonic() > end + PATIENCE_S:
                    raise SystemExit(f"writes do not resume: {error}") from error
                writes = deployment.connect()

    write_for(warm_up_s + BEFORE_S)
    fault_time = times[-1]
    os.kill(victim, fault)
    write_for(AFTER_S)
    return [each - fault_time for each in times]


def outage_s(times: list[float]) -> float:
    return max(later - earlier for earlier, later in itertools.pairwise(times) if later > 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("valkey", type=Path, help="directory of valkey-server")
    parser.add_argument("--etcd", default="etcd", help="the etcd program")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--warm-up", type=float, default=3, metavar="SECONDS")
    parser.add_argument("--chart", type=Path, metavar="FILE", help="draw Vigil's and Valkey's median kill as SVG")
    args = parser.parse_args()
    if args.runs < 1 or args.warm_up < 0:
        parser.error("counts and durations must be positive")
    systems: dict[str, Callable[[ExitStack], Deployment]] = {
        VIGIL: vigil_group,
        VALKEY: partial(valkey_with_sentinel, args.valkey / "valkey-server"),
        "etcd": partial(etcd_cluster, args.etcd),
    }
    for fault in signal.SIGKILL, signal.SIGSTOP:
        runs: dict[str, list[list[float]]] = {name: [] for name in systems}
        for _, name in itertools.product(range(args.runs), systems):
            with ExitStack() as cleanup:
                runs[name].append(reply_times(systems[name](cleanup), fault, args.warm_up))
        for name, timelines in runs.items():
            timelines.sort(key=outage_s)
            outages = [outage_s(times) for times in timelines]
            print(f"{fault.name} {name:20} median {statistics.median(outages):.2f} s,"
                  f" range {outages[0]:.2f} to {outages[-1]:.2f}", flush=True)
        if args.chart and fault == signal.SIGKILL:
            args.chart.write_text(draw({name: runs[name][args.runs // 2] for name in (VIGIL, VALKEY)}, 1 / INTERVAL_S))


if __name__ == "__main__":
    main()
