"""compare.py's rows for reads in a group whose three nodes are far apart."""
import argparse
import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from functools import partial
from threading import Event

from comparison import PORT, Build, Row, start, wait_until
from distance import FAR, with_round_trip
from durable import serving_primary
from servers import Client

ROUND_TRIP_MS = 150
SETTLE_S = 4
READ_EVERY_S = 0.01


def read_times_ms(client: Client, seconds: float) -> list[float]:
    times, ends = [], time.monotonic() + seconds
    while (began := time.monotonic()) < ends:
        client.call("GET", "key")
        times.append(1e3 * (time.monotonic() - began))
        time.sleep(READ_EVERY_S)
    return times


def measure(build: Build, seconds: float, distant: Event) -> list[float]:
    """The client is beside the primary."""
    with ExitStack() as cleanup:
        ports = range(PORT, PORT + 3)
        members = [f"{FAR}:{port}" for port in ports]
        options = "--bind", "127.0.0.1", FAR, "--protected-mode", "no", "--vigil-group-timeout", 3000, "--vigil-group", *members
        nodes = [start(cleanup, build, port, *options) for port in ports]
        with closing(wait_until(lambda: serving_primary(nodes), "the group to form").client()) as client:
            distant.set()
            read_times_ms(client, SETTLE_S)
            return read_times_ms(client, seconds)


def distant_read_rows(args: argparse.Namespace) -> Iterator[Row]:
    times = {build.name: with_round_trip(ROUND_TRIP_MS / 1e3, partial(measure, build, args.rounds * args.seconds))
             for build in args.builds[:-1]}
    times["round trip"] = [ROUND_TRIP_MS]
    work = f"GET with {ROUND_TRIP_MS} ms between the nodes"
    yield Row(work, "mean, ms", {name: statistics.mean(each) for name, each in times.items()}, "≤ 0.05", "round trip")
    yield Row(work, "worst, ms", {name: max(each) for name, each in times.items()}, "≤ 0.5", "round trip")
