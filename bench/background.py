"""compare.py's rows for clients during a full sync and during BGSAVE."""
import argparse
import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing
from functools import partial

from comparison import PORT, Build, Load, Row, load, medians, pin, start, start_all
from servers import Server

SYNC_OPTIONS = "--repl-diskless-sync yes --repl-diskless-sync-delay 0 --repl-backlog-size 256mb".split()
CLIENTS = 50


def write_during_sync(subject: tuple[Build, Server], keys: int, apart: bool) -> tuple[float, float, float]:
    """Writes per second, their p99.9 in ms, and the seconds until a new replica is online."""
    build, primary = subject
    with ExitStack() as cleanup:
        replica = start(cleanup, build, PORT + 10, *SYNC_OPTIONS)
        if apart:
            cpus = sorted(os.sched_getaffinity(0))
            pin(replica.proc.pid, cpus[-1:])
            for pid in os.getpid(), primary.proc.pid:
                pin(pid, cpus[:-1])
                cleanup.callback(pin, pid, cpus)
        time.sleep(1)  # What a start compiles is not part of the sync.
        writer, control = (cleanup.enter_context(closing(server.client())) for server in (primary, replica))
        control.call("REPLICAOF", "127.0.0.1", primary.port)
        began = time.perf_counter()

        def await_link() -> None:
            while control.info("replication")["master_link_status"] != "up":
                if time.perf_counter() > began + 600:
                    raise SystemExit(f"{build.name} did not finish its full sync")
                time.sleep(0.02)

        link = cleanup.enter_context(ThreadPoolExecutor(1)).submit(await_link)
        latencies: list[float] = []
        while not (latencies and link.done()):
            sent = time.perf_counter()
            writer.call("SET", f"key:{len(latencies) * 7919 % keys:012d}", "y" * 100)
            latencies.append(time.perf_counter() - sent)
        seconds = time.perf_counter() - began
        link.result()
    return len(latencies) / seconds, sorted(latencies)[int(len(latencies) * 0.999)] * 1e3, seconds


def sync_rows(args: argparse.Namespace, apart: bool) -> Iterator[Row]:
    """Every round has a new replica. None is discarded, since a real sync is usually a process's first."""
    with ExitStack() as cleanup:
        primaries = start_all(cleanup, args, *SYNC_OPTIONS)
        for primary in primaries.values():
            load("fill", primary.port, args.sync_keys)
        subjects = {build.name: (build, primaries[build.name]) for build in args.builds}
        rate, p999_ms, seconds = medians(subjects, partial(write_during_sync, keys=args.sync_keys, apart=apart), args.rounds)
    work = f"Full sync of {args.sync_keys:,} keys" + (", replica on its own core" if apart else "")
    yield Row(work, "a writer's SETs per second", rate, "≥ 0.9")
    yield Row(work, "its p99.9, ms", p999_ms, "≤ 1.5")
    yield Row(work, "duration, s", seconds, "")


def load_with_saves(server: Server, keys: int, seconds: float, rate: int) -> Load:
    """Starts a BGSAVE every minute, or twice in a short run, unless the last one is still running."""
    interval = min(60, seconds / 2)
    with ThreadPoolExecutor(1) as thread, closing(server.client()) as control:
        result = thread.submit(load, "cache", server.port, keys, CLIENTS, seconds, rate)
        delay = interval / 4
        while not wait([result], delay).done:
            delay = interval
            if control.info("persistence")["rdb_bgsave_in_progress"] == "0":
                control.call("BGSAVE")
        if control.info("persistence")["rdb_last_bgsave_status"] != "ok":
            raise SystemExit(f"BGSAVE failed on {server.name}")
        # Killing Valkey would leave its child running beside the next server.
        control.call("FLUSHALL", "ASYNC")
        return result.result()


def tail_rows(args: argparse.Namespace) -> Iterator[Row]:
    """One server at a time, Valkey first: half of its maximum is the rate for all."""
    results = {}
    rate = 0
    for build in sorted(args.builds, key=lambda build: build.name != "Valkey"):
        with ExitStack() as cleanup:
            server = start(cleanup, build, PORT)
            load("fill-ttl", server.port, args.tail_keys)
            maximum = load("cache", server.port, args.tail_keys, CLIENTS, args.seconds * max(1, args.warm_up))
            rate = rate or round(maximum.per_second / 2)
            results[build.name] = load_with_saves(server, args.tail_keys, args.tail_seconds, rate)
    work = f"{rate:,} commands per second for {args.tail_seconds:g} s on {args.tail_keys:,} keys, with BGSAVE"
    yield Row(work, "p99.9, ms", {name: result.p999_ms for name, result in results.items()}, "≤ 1")
    yield Row(work, "worst, ms", {name: result.worst_ms for name, result in results.items()}, "")
