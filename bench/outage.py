#!/usr/bin/env python3
"""The write outage of a group, Valkey with Sentinel, and etcd when the primary fails.

Each has three data nodes and a failure timeout of 1 s. One client writes every 10 ms. Vigil's stays connected to a replica.
Valkey's asks a Sentinel for the primary and etcd's uses a follower; both reconnect after an error or 100 ms without a reply.
The outage is the longest time between two acknowledgements.

kill, freeze  The primary gets SIGKILL or SIGSTOP.
black-hole    The packets above 1,500 bytes that the primary sends are lost, and values have 4,000 bytes. Needs root and nft.
              Valkey keeps acknowledging writes that reach no replica, so compare the lost writes too.
slow-disk     Each fsync of the primary takes 2 s. Valkey gets `appendfsync always`, and it and Vigil rewrite their AOF.
              Needs strace, and the right to attach it.
"""
import argparse
import base64
import http.client
import itertools
import json
import math
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import NamedTuple

import faults
from comparison import PORT, ROOT, Build, start, wait_until
from consistency import await_info
from durable import DURABLE, etcd, self_managed
from outage_chart import AFTER_S, BEFORE_S, draw
from servers import Client, Server, listener_pid

INTERVAL_S = 0.01
RETRY_AFTER_S = 0.1
PATIENCE_S = 15
VIGIL, VALKEY = "Vigil group", "Valkey with Sentinel"


class Fault(NamedTuple):
    inject: Callable[[ExitStack, int], None]
    watch_s: float = AFTER_S
    value: bytes = b"value"
    command_prefix: str = ""
    needs_aof: bool = False


ROWS = {
    "kill": Fault(faults.kill),
    "freeze": Fault(faults.freeze),
    "black-hole": Fault(faults.drop_large_packets, 15, b"v" * 4000, faults.OWN_GROUP),
    "slow-disk": Fault(faults.delay_fsyncs, 15, needs_aof=True),
}


class Deployment(NamedTuple):
    """`connect` opens a connection, on which each step of the iterator is one acknowledged write, and yields the number of stored ones."""

    primary_port: int
    connect: Callable[[], Iterator[int]]
    has_aof: bool = True


def resp_writes(port: int, timeout: float, value: bytes) -> Iterator[int]:
    with closing(Client(port, timeout)) as client:
        while True:
            yield client.call("RPUSH", "key", value)


def follower_of(primary_port: int) -> int:
    return PORT + (primary_port == PORT)


def vigil_group(cleanup: ExitStack, fault: Fault) -> Deployment:
    primary = self_managed(cleanup, Build("vigil", f"{fault.command_prefix}{ROOT}/bin/vigil-server", ""), PORT).port
    return Deployment(primary, partial(resp_writes, follower_of(primary), PATIENCE_S, fault.value))


def knows_all(sentinel: Server) -> bool:
    with closing(sentinel.client()) as client:
        return "slaves=2,sentinels=3" in client.info("sentinel")["master0"]


def valkey_with_sentinel(program: Path, cleanup: ExitStack, fault: Fault) -> Deployment:
    build = Build("Valkey", f"{fault.command_prefix}{program}", "")
    options = DURABLE if fault.needs_aof else ["--repl-diskless-sync-delay", "0"]
    start(cleanup, build, PORT, *options)
    for port in PORT + 1, PORT + 2:
        await_info(start(cleanup, build, port, *options, "--replicaof", "127.0.0.1", PORT), "master_link_status", "up")
    directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="bench-sentinel-")))
    sentinels = []
    for port in range(PORT + 3, PORT + 6):
        config = directory / f"{port}.conf"
        config.write_text(f"sentinel monitor mymaster 127.0.0.1 {PORT} 2\nsentinel down-after-milliseconds mymaster 1000\n"
                          "sentinel failover-timeout mymaster 10000\n")
        sentinels.append(start(cleanup, Build("sentinel", f"{program} {config} --sentinel", ""), port))
    wait_until(lambda: all(map(knows_all, sentinels)) or None, "the Sentinels to find each other")

    def writes() -> Iterator[int]:
        with closing(sentinels[0].client()) as client:
            _, port = client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
        yield from resp_writes(int(port), RETRY_AFTER_S, fault.value)

    return Deployment(PORT, writes)


def etcd_cluster(program: str, cleanup: ExitStack, fault: Fault) -> Deployment:
    leader = etcd(cleanup, fault.command_prefix + program, PORT).port
    request = json.dumps({"key": "a2V5", "value": base64.b64encode(fault.value).decode()}).encode()

    def writes() -> Iterator[int]:
        with closing(http.client.HTTPConnection("127.0.0.1", follower_of(leader), timeout=RETRY_AFTER_S)) as client:
            while True:
                client.request("POST", "/v3/kv/put", request)
                reply = client.getresponse()
                body = reply.read()
                if reply.status != http.HTTPStatus.OK:
                    raise RuntimeError(body)
                yield int(json.loads(body)["header"]["revision"])

    return Deployment(leader, writes, has_aof=False)


class Writer:
    def __init__(self, deployment: Deployment) -> None:
        self.connect = deployment.connect
        self.writes = self.connect()
        self.times = [time.monotonic()]
        self.counts: list[int] = []

    def write_for(self, seconds: float) -> None:
        """If the writes stop for PATIENCE_S, the last time is infinite."""
        end = time.monotonic() + seconds
        while self.times[-1] < end:
            time.sleep(INTERVAL_S - time.monotonic() % INTERVAL_S)
            try:
                self.counts.append(next(self.writes))
                self.times.append(time.monotonic())
            except (OSError, RuntimeError):
                self.writes = self.connect()
                if time.monotonic() > self.times[-1] + PATIENCE_S:
                    self.times.append(math.inf)


class Run(NamedTuple):
    """`times` are those of the acknowledgements, in seconds from the fault."""

    outage_s: float
    lost_writes: int
    times: list[float]


def measure(cleanup: ExitStack, deployment: Deployment, fault: Fault, warm_up_s: float) -> Run:
    victim = wait_until(partial(listener_pid, deployment.primary_port), "the primary's process")
    writer = Writer(deployment)
    writer.write_for(warm_up_s + BEFORE_S)
    fault_time = writer.times[-1]
    if fault_time == math.inf:
        raise SystemExit("writes fail before the fault")

    def inject() -> None:
        fault.inject(cleanup, victim)
        if fault.needs_aof and deployment.has_aof:
            with closing(Client(deployment.primary_port)) as client:
                client.call("BGREWRITEAOF")

    with ThreadPoolExecutor() as pool:  # The time that this takes is no outage.
        injection = pool.submit(inject)
        writer.write_for(fault.watch_s)
        injection.result()
    writer.writes = deployment.connect()  # The old connection may lead to a deposed primary.
    writer.write_for(INTERVAL_S)
    times = [each - fault_time for each in writer.times]
    return Run(
        max(later - earlier for earlier, later in itertools.pairwise(times) if later > 0),
        sum(max(0, earlier + 1 - later) for earlier, later in itertools.pairwise(writer.counts)),
        times,
    )


def summary(runs: list[Run]) -> str:
    def shown(seconds: float) -> str:
        return f"over {PATIENCE_S}" if seconds == math.inf else f"{seconds:.2f}"

    outages = [run.outage_s for run in runs]
    return (f"median {shown(statistics.median(outages))} s, range {shown(min(outages))} to {shown(max(outages))},"
            f" up to {max(run.lost_writes for run in runs)} acknowledged writes lost")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("valkey", type=Path, help="directory of valkey-server")
    parser.add_argument("--etcd", default="etcd", help="the etcd program")
    parser.add_argument("--rows", type=lambda text: text.split(","), default=list(ROWS), help="separated by commas (default: all)")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--warm-up", type=float, default=3, metavar="SECONDS")
    parser.add_argument("--chart", type=Path, metavar="FILE", help="draw Vigil's and Valkey's median kill as SVG")
    args = parser.parse_args()
    if args.runs < 1 or args.warm_up < 0:
        parser.error("counts and durations must be positive")
    if not ROWS.keys() >= set(args.rows):
        parser.error(f"the rows are {', '.join(ROWS)}")
    if "black-hole" in args.rows:
        faults.isolate_network()
    systems: dict[str, Callable[[ExitStack, Fault], Deployment]] = {
        VIGIL: vigil_group,
        VALKEY: partial(valkey_with_sentinel, args.valkey / "valkey-server"),
        "etcd": partial(etcd_cluster, args.etcd),
    }
    for row in args.rows:
        runs: dict[str, list[Run]] = {name: [] for name in systems}
        for _, name in itertools.product(range(args.runs), systems):
            with ExitStack() as cleanup:
                runs[name].append(measure(cleanup, systems[name](cleanup, ROWS[row]), ROWS[row], args.warm_up))
        for name in systems:
            print(f"{row:10} {name:20} {summary(runs[name])}", flush=True)
        if args.chart and row == "kill":
            args.chart.write_text(draw({name: sorted(runs[name])[args.runs // 2].times for name in (VIGIL, VALKEY)}, 1 / INTERVAL_S))


if __name__ == "__main__":
    main()
