#!/usr/bin/env python3
"""Server CPU of JSON, Bloom and time series commands against their nearest core command, and the memory of JSON.

usage: datatypes.py [--rounds 5] [--seconds 0.5] [--only json-1k,bloom] NAME=COMMAND ...
e.g.   datatypes.py vigil=bin/vigil-server

Commands go over one pipelined connection. A command and its baseline alternate within each round, and medians are
printed. CPU is the user and system time of the whole server process. Fields are chosen at random.
"""
import argparse
import json
import random
import statistics
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from servers import Client, Server, parse_targets

DEPTH = 2000
BATCHES = 25
SERIES = 10_000
Command = tuple[Any, ...]


class Comparison(NamedTuple):
    """The n-th call of a command and of its baseline. `reset` runs before each pass over the calls."""
    name: str
    command: Callable[[int], Command]
    baseline: Callable[[int], Command]
    reset: tuple[Command, ...] = ()


def text(document: Any) -> str:
    return json.dumps(document, separators=(",", ":"))


def flat(members: int) -> dict[str, str]:
    return {f"field{i}": f"value-{i:012}" for i in range(members)}


def order(i: int) -> dict[str, Any]:
    return {"id": i, "name": f"customer-{i:06}", "total": round(i * 1.37, 2), "paid": i % 2 == 0,
            "tags": ["new", "web"], "city": "London"}


def json_comparisons(client: Client, label: str, size: int) -> Iterator[Comparison]:
    """One field of a flat object, and of one of an array's objects, against one field of a hash of the same size."""
    members, orders = size // 32, size // 100
    client.call("JSON.SET", "flat", "$", text(flat(members)))
    client.call("JSON.SET", "nested", "$", text({"orders": [order(i) for i in range(orders)]}))
    client.pipeline([("HSET", "hash", name, value) for name, value in flat(members).items()])

    def field() -> str:
        return f"field{random.randrange(members)}"

    def value(n: int) -> str:
        return f"value-{n:0{12 + n % 3}}"

    paths: dict[str, Callable[[], str]] = {
        "flat": lambda: f"$.{field()}", "nested": lambda: f"$.orders[{random.randrange(orders)}].name"}

    def both(key: str) -> Iterator[Comparison]:
        yield Comparison(f"{label} {key}", lambda n: ("JSON.GET", key, paths[key]()), lambda n: ("HGET", "hash", field()))
        yield Comparison(f"{label} {key}", lambda n: ("JSON.SET", key, paths[key](), f'"{value(n)}"'),
                         lambda n: ("HSET", "hash", field(), value(n)))

    for key in paths:
        yield from both(key)


def comparisons(client: Client, family: str) -> Iterator[Comparison]:
    def plain_set(n: int) -> Command:
        return "SET", f"key:{n}", f"{n % 1000}.5"

    if family == "json-1k":
        yield from json_comparisons(client, "1 KB", 1 << 10)
    elif family == "json-1m":
        yield from json_comparisons(client, "1 MB", 1 << 20)
    elif family == "bloom":
        yield Comparison("1% errors", lambda n: ("BF.ADD", "filter", f"item:{n}"), plain_set,
                         (("DEL", "filter"), ("BF.RESERVE", "filter", 0.01, 1_000_000)))
    elif family == "timeseries":
        yield Comparison("appending", lambda n: ("TS.ADD", "series", 1000 * (n + 1), f"{n % 1000}.5"), plain_set,
                         (("DEL", "series"),))
        names = [f"series:{i}" for i in range(SERIES)]
        client.pipeline([("TS.CREATE", name, "DUPLICATE_POLICY", "LAST", "LABELS", "name", name) for name in names])
        yield Comparison(f"{SERIES} series", lambda n: ("TS.ADD", random.choice(names), "*", f"{n % 1000}.5"),
                         lambda n: ("SET", f"string:{random.randrange(SERIES)}", f"{n % 1000}.5"))
    else:
        raise SystemExit(f"unknown family {family!r}")


def cpu_seconds(pid: int) -> float:
    """From the scheduler, whose resolution is finer than a clock tick."""
    return sum(int(task.read_text().split()[0]) for task in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


class Load:
    """Sends the same pipelines again and again, and skips their replies without parsing them."""

    def __init__(self, server: Server, call: Callable[[int], Command], reset: tuple[Command, ...]) -> None:
        self.pid, self.client, self.reset = server.pid, server.client(), reset
        self.name = call(0)[0]
        end = Client.encode(("ECHO", "end of batch"))
        self.batches = [b"".join(Client.encode(call(first + n)) for n in range(DEPTH)) + end
                        for first in range(0, BATCHES * DEPTH, DEPTH)]

    def send(self, batch: bytes) -> None:
        self.client.sock.sendall(batch)
        replies = b""
        while not replies.endswith(b"end of batch\r\n"):
            received = self.client.sock.recv(1 << 20)
            if not received:
                raise ConnectionError("closed")
            replies += received
        if replies.startswith(b"-") or b"\r\n-" in replies:
            raise SystemExit(f"{self.name} failed: {replies[:200]!r}")

    def run(self, seconds: float) -> float:
        """Server CPU in microseconds per call."""
        before, end, calls = cpu_seconds(self.pid), time.perf_counter() + seconds, 0
        while time.perf_counter() < end:
            for command in self.reset:
                self.client.call(*command)
            for batch in self.batches:
                self.send(batch)
            calls += BATCHES * DEPTH
        return (cpu_seconds(self.pid) - before) / calls * 1e6


def report_cpu(server: Server, family: str, options: argparse.Namespace) -> None:
    client = server.client()
    client.call("FLUSHALL")
    for each in comparisons(client, family):
        loads = [Load(server, each.command, each.reset), Load(server, each.baseline, ())]
        rounds = [[load.run(options.seconds) for load in loads] for _ in range(options.warm_up + options.rounds)]
        cost, baseline = (statistics.median(column) for column in zip(*rounds[options.warm_up:], strict=True))
        print(f"{server.name:8} {loads[0].name:9} {each.name:12} {cost:6.2f} us   {loads[1].name:5} {baseline:5.2f} us"
              f" {cost / baseline:6.2f}x", flush=True)


def report_memory(server: Server) -> None:
    documents = {
        "1 KB flat": flat(32),
        "5 KB of objects": [order(i) for i in range(50)],
        "1 MB flat": flat(32768),
        "1 MB of objects": [order(i) for i in range(10000)],
        "1 MB of digits": [i % 10 for i in range(500_000)],
        "1 MB of decimals": [random.randrange(1000) / 10 for _ in range(200_000)],
        "1 MB of short members": {f"k{i}": i % 10 for i in range(100_000)},
        "embedding": [random.gauss(0, 0.03) for _ in range(1536)],
    }
    client = server.client()
    for name, document in documents.items():
        client.call("FLUSHALL", "SYNC")
        value = text(document)
        count = (8 << 20) // len(value)
        before = int(client.info("memory")["used_memory"])
        for i in range(count):
            client.call("JSON.SET", f"doc:{i}", "$", value)
        used = (int(client.info("memory")["used_memory"]) - before) / count
        print(f"{server.name:8} memory    {name:22} {used:9.0f} bytes {used / len(value):6.2f}x its text", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=10, metavar="ROUNDS")
    parser.add_argument("--seconds", type=float, default=0.5, help="length of one measurement")
    parser.add_argument("--only", default="json-1k,json-1m,bloom,timeseries,memory")
    parser.add_argument("--port", type=int, default=7300)
    parser.add_argument("targets", nargs="+")
    options = parser.parse_args()
    random.seed(1)
    for name, command in parse_targets(options.targets):
        server = Server(name, command, options.port, "--save", "", "--appendonly", "no")
        try:
            for family in options.only.split(","):
                if family == "memory":
                    report_memory(server)
                else:
                    report_cpu(server, family, options)
        finally:
            server.kill()


if __name__ == "__main__":
    main()
