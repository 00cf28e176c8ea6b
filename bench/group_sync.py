"""compare.py's rows for the clients of a group while a node synchronizes, restarts or rewrites its AOF."""
import argparse
import math
import os
import shutil
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial

from comparison import PORT, Build, Row, load, medians, start, wait_until
from durable import serving_primary
from servers import CLK, Client, Server

VALKEY_OPTIONS = "--repl-diskless-sync yes --repl-diskless-sync-delay 0 --client-output-buffer-limit".split() + ["replica 0 0 0"]
LARGE_VALUE_BYTES = 1000
WRITERS, WRITES_PER_SECOND, WRITTEN_KEYS = 50, 10_000, 100_000


def info(server: Server, section: str = "replication") -> dict[str, str]:
    with closing(server.client()) as client:
        return dict(client.info(section))


class Trio:
    """A Vigil group, or a Valkey primary with two asynchronous replicas."""

    def __init__(self, cleanup: ExitStack, build: Build, port: int, *group_options: str) -> None:
        self.cleanup, self.build, self.is_group = cleanup, build, build.name != "Valkey"
        members = [f"127.0.0.1:{port + index}" for index in range(3)]
        self.options = [*group_options, "--vigil-group", *members] if self.is_group else VALKEY_OPTIONS
        nodes = [start(cleanup, build, port, *self.options)]
        self.options = self.options if self.is_group else [*VALKEY_OPTIONS, "--replicaof", "127.0.0.1", str(port)]
        nodes += [start(cleanup, build, port + index, *self.options) for index in (1, 2)]
        self.primary = wait_until(lambda: serving_primary(nodes), "the group to form") if self.is_group else nodes[0]
        self.spare = next(node for node in nodes if node is not self.primary)
        self.spare_dir = self.spare.dir
        self.await_whole()

    def await_whole(self) -> None:
        def is_whole() -> bool:
            own = info(self.spare)
            votes = not self.is_group or own.get("vigil_is_voter") == "1" and serving_primary([self.primary]) is not None
            return own.get("master_link_status") == "up" and votes

        wait_until(lambda: is_whole() or None, "the replica to synchronize")

    def stop_spare(self, wipe: bool) -> None:
        self.spare.kill()
        if wipe:
            shutil.rmtree(self.spare_dir)
            os.mkdir(self.spare_dir)

    def start_spare(self) -> None:
        self.spare = start(self.cleanup, self.build, self.spare.port, "--dir", self.spare_dir, *self.options)

    def primary_cpu_s(self) -> float:
        """Includes the children that have ended, such as Valkey's snapshot process."""
        with open(f"/proc/{self.primary.proc.pid}/stat") as stat:
            return float(sum(map(int, stat.read().rsplit(")", 1)[1].split()[11:15])) / CLK)


def write_during(trio: Trio, keys: int, action: Callable[[], object]) -> list[float]:
    """One client's writes per second, their p99.9 in ms, the primary's CPU per write in µs, and the seconds."""
    latencies: list[float] = []
    with closing(trio.primary.client()) as writer, ThreadPoolExecutor(1) as thread:
        began, cpu_s, running = time.perf_counter(), trio.primary_cpu_s(), thread.submit(action)
        while not (latencies and running.done()):
            sent = time.perf_counter()
            writer.call("SET", f"key:{len(latencies) * 7919 % keys:012d}", "y" * 100)
            latencies.append(time.perf_counter() - sent)
        seconds, count = time.perf_counter() - began, len(latencies)
        running.result()
    return [count / seconds, sorted(latencies)[int(count * 0.999)] * 1e3, (trio.primary_cpu_s() - cpu_s) / count * 1e6, seconds]


def write_during_sync(trio: Trio, keys: int) -> list[float]:
    calm = write_during(trio, keys, partial(time.sleep, 2))
    trio.stop_spare(wipe=True)
    trio.start_spare()
    return calm[:3] + write_during(trio, keys, trio.await_whole)


def group_sync_rows(args: argparse.Namespace) -> Iterator[Row]:
    """Neither side keeps files. A group's write takes a round trip more, so the rows without a sync are the yardstick."""
    with ExitStack() as cleanup:
        builds = [build for build in args.builds if build.name != "previous"]
        trios = {build.name: Trio(cleanup, build, PORT + 3 * index, "--vigil-group-durability", "memory")
                 for index, build in enumerate(builds)}
        for trio in trios.values():
            load("fill", trio.primary.port, args.sync_keys)
            trio.await_whole()
            load("set", trio.primary.port, args.sync_keys, 1, args.seconds * 2)
        figures = medians(trios, partial(write_during_sync, keys=args.sync_keys), args.rounds)
    units = "a writer's SETs per second", "its p99.9, ms", "the primary's CPU per SET, µs", "duration, s"
    for unit, figure in zip(units[:3], figures[:3], strict=True):
        yield Row(f"Three nodes with {args.sync_keys:,} keys", unit, figure, "")
    for unit, figure, target in zip(units, figures[3:], ("≥ 0.9", "≤ 1.5", "", ""), strict=True):
        yield Row("The same while a wiped node synchronizes", unit, figure, target)


def fill_large(port: int, megabytes: int) -> None:
    """Half of each value compresses."""
    batch = 1000
    with closing(Client(port, 120)) as client:
        for first in range(0, megabytes * 1_000_000 // LARGE_VALUE_BYTES, batch):
            value = os.urandom(LARGE_VALUE_BYTES // 2).ljust(LARGE_VALUE_BYTES)
            client.call("MSET", *(word for key in range(first, first + batch) for word in (b"large:%d" % key, value)))


def rewrite(trio: Trio) -> None:
    with closing(trio.primary.client()) as client:
        client.call("BGREWRITEAOF")
        wait_until(lambda: client.info("persistence")["aof_rewrite_in_progress"] == "0" or None, "the rewrite")


def replace(trio: Trio, wipe: bool) -> None:
    trio.stop_spare(wipe)
    trio.start_spare()
    trio.await_whole()


def group_stall_rows(args: argparse.Namespace) -> Iterator[Row]:
    """Writes arrive on a fixed schedule, so a pause counts in full."""
    with ExitStack() as cleanup, ThreadPoolExecutor(1) as thread:
        options = "--vigil-group-durability", args.durability, "--auto-aof-rewrite-percentage", "0"
        trio = Trio(cleanup, args.builds[0], PORT, *options)
        fill_large(trio.primary.port, args.stall_megabytes)
        trio.await_whole()
        load("set", trio.primary.port, WRITTEN_KEYS, WRITERS, args.seconds * 2, WRITES_PER_SECOND)
        events = {"an AOF rewrite": partial(rewrite, trio), "a wiped node's sync": partial(replace, trio, True),
                  "a node's restart": partial(replace, trio, False)}
        for name, event in events.items():
            epoch, began, worst_ms = int(info(trio.primary)["vigil_epoch"]), time.monotonic(), 0.0
            running = thread.submit(event)
            while not (worst_ms and running.done()):
                worst_ms = max(worst_ms, load("set", trio.primary.port, WRITTEN_KEYS, WRITERS, 2, WRITES_PER_SECOND).worst_ms)
            running.result()
            work = f"{args.stall_megabytes:,} MB and {WRITES_PER_SECOND:,} SETs per second at `{args.durability}`, during {name}"
            elections = int(info(trio.primary)["vigil_epoch"]) - epoch
            for unit, figure, target in (("longest wait, ms", worst_ms, "< 100 ms"), ("elections", elections, "0"),
                                         ("duration, s", time.monotonic() - began, "")):
                yield Row(work, unit, {"vigil": figure, "": math.nan}, target, "")
