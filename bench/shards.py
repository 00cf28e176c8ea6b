"""compare.py's rows for shards. At durability `memory`, no disk hides what they cost."""
import argparse
import random
import statistics
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from threading import Event
from typing import NamedTuple

from clusters import SLOTS, owner
from comparison import PORT, Build, Row, cpu_without_compilers, load, medians, start, wait_until
from consistency import await_info
from distance import FAR, with_round_trip
from durable import KEYS
from forwarding import PROXY_PORT, start_proxy
from group_speed import CLIENTS, FORWARDED, Workload, await_compilers, start_group
from servers import Client, Server

HALF = SLOTS // 2
NEAR = "127.0.0.1"
ROUND_TRIP_MS = 60
KEY_AND_VALUE_BYTES = 116
ONE_CONNECTION = [Workload(f"{work.upper()}, one connection with a pipeline of 64", work, 64) for work in ("set", "get")]


class Route(NamedTuple):
    """Clients use `port` for the keys of the slots below `slots`; the CPU of `nodes` counts."""

    port: int
    slots: int
    nodes: list[Server]


def start_shard(cleanup: ExitStack, build: Build, index: int, host: str = NEAR, port: int = PORT) -> list[Server]:
    """The nodes reach each other at `host`, and the first shard's ports begin at `port`."""
    first, own = ([f"{host}:{port + 3 * shard + node}" for node in range(3)] for shard in (0, index))
    return start_group(cleanup, build, port + 3 * index, "memory", "--bind", *dict.fromkeys([host, NEAR]), "--vigil-group", *own,
                       "--vigil-shards", *first)


def status(first: list[Server]) -> dict[str, str]:
    with closing(first[0].client()) as client:
        return dict(line.split(":", 1) for line in client.call("SHARDS", "STATUS").decode().splitlines())


def await_balanced(first: list[Server], count: int) -> None:
    wait_until(lambda: {"state": "balanced", "shards": str(count)}.items() <= status(first).items() or None, "the shards to balance")


def start_shards(cleanup: ExitStack, build: Build, count: int, port: int = PORT) -> list[list[Server]]:
    shards = []
    for index in range(count):
        shards.append(start_shard(cleanup, build, index, port=port))
        await_balanced(shards[0], index + 1)
    load("fill", shards[0][0].port, KEYS)
    return shards


def start_unsharded(cleanup: ExitStack, build: Build) -> list[Server]:
    nodes = start_group(cleanup, build, PORT + 12, "memory")
    load("fill", nodes[0].port, KEYS)
    return nodes


def cpu_s(nodes: list[Server]) -> float:
    return cpu_without_compilers(node.proc.pid for node in nodes)


def run(workload: Workload, clients: int, seconds: float, route: Route) -> tuple[float, float, float]:
    """Commands per second, and the µs of CPU per command of all nodes and of the first."""
    counted = route.nodes, route.nodes[:1]
    before = [cpu_s(nodes) for nodes in counted]
    result = load(workload.work, route.port, KEYS, clients, seconds, depth=workload.depth, slots=route.slots)
    every, first = ((cpu_s(nodes) - earlier) * 1e6 / result.replies for nodes, earlier in zip(counted, before, strict=True))
    return result.per_second, every, first


def measure(routes: dict[str, Route], mix: list[Workload], clients: int,
            args: argparse.Namespace) -> Iterator[tuple[str, list[dict[str, float]]]]:
    for _ in range(args.warm_up):
        for route in routes.values():
            for workload in mix:
                run(workload, clients, args.seconds / len(mix), route)
            await_compilers(route.nodes)
    for workload in mix:
        yield workload.name, medians(routes, partial(run, workload, clients, args.seconds), args.rounds)


def own_shard_rows(args: argparse.Namespace) -> Iterator[Row]:
    """One shard, so that both sides have the same keys. Its commands take the same path as with several."""
    with ExitStack() as cleanup:
        sides = {"vigil": start_shards(cleanup, args.builds[0], 1)[0], "unsharded": start_unsharded(cleanup, args.builds[0])}
        sides |= {build.name: start_shards(cleanup, build, 1, PORT + 3)[0] for build in args.builds if build.name == "previous"}
        routes = {name: Route(nodes[0].port, SLOTS, nodes) for name, nodes in sides.items()}
        for name, (_, every, primary) in measure(routes, FORWARDED, CLIENTS, args):
            yield Row(f"Own shard: {name}", "CPU of three nodes per command, µs", every, "≤ 1.1", "unsharded")
            yield Row(f"Own shard: {name}", "CPU of the primary per command, µs", primary, "", "unsharded")


def other_shard_rows(args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        first, second = start_shards(cleanup, args.builds[0], 2)
        group = start_unsharded(cleanup, args.builds[0])
        routes = {"vigil": Route(second[1].port, HALF, [*first, second[1]]), "through a replica": Route(group[1].port, HALF, group)}
        for name, (_, every, _) in measure(routes, FORWARDED, CLIENTS, args):
            yield Row(f"Another shard: {name}", "CPU of the nodes per command, µs", every, "≤ 1.1", "through a replica")


def shard_pipeline_rows(args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        shards = start_shards(cleanup, args.builds[0], 3)
        start_proxy(cleanup, shards[0])
        nodes = [node for shard in shards for node in shard]
        kept = int(status(shards[0])["shard0"].split("ranges=0-")[1].split()[0]) + 1
        routes = {"vigil": Route(PROXY_PORT, SLOTS, nodes), "one shard": Route(PROXY_PORT, kept, nodes)}
        for name, (rate, _, _) in measure(routes, ONE_CONNECTION, 1, args):
            yield Row(f"Three shards through the proxy: {name}", "per second", rate, "≥ 0.7", "one shard")


def longest_wait_ms(port: int, keys: int, done: Event) -> float:
    """Of a client that sends 64 SETs of random keys at a time, so that it meets every slot that is held."""
    longest = 0.0
    with closing(Client(port)) as client:
        while not done.wait(0.005):
            writes = [("SET", f"key:{random.randrange(keys):012}", "x" * 100) for _ in range(64)]
            began = time.perf_counter()
            if set(client.pipeline(writes)) != {"OK"}:
                raise SystemExit("a SET has failed")
            longest = max(longest, time.perf_counter() - began)
    return longest * 1e3


def longest_wait_during(action: Callable[[], object], port: int, keys: int) -> float:
    done = Event()
    with ThreadPoolExecutor() as pool:
        waits = pool.submit(longest_wait_ms, port, keys, done)
        try:
            action()
        finally:
            done.set()
        return waits.result()


def move_seconds(first: list[Server], slots: int) -> float:
    """From the start of the next move until the second shard has so many slots."""
    poll_until(lambda: bool(status(first)["move"]))
    return poll_until(lambda: f"slots={slots}," in status(first).get("shard1", ""))


def grow(cleanup: ExitStack, build: Build, first: list[Server], host: str = NEAR) -> tuple[list[Server], float]:
    """A second shard, and the seconds that its share has taken to move."""
    with ThreadPoolExecutor() as pool:
        started = pool.submit(start_shard, cleanup, build, 1, host)
        seconds = move_seconds(first, HALF)
        await_balanced(first, 2)
        return started.result(), seconds


def there_and_back(first: list[Server], host: str = NEAR) -> float:
    """Drains the second shard, and keeps it after all, so that its processes stay warm. Returns the mean seconds of both ways."""
    seconds = []
    with closing(first[0].client()) as client:
        for order, slots in ("REMOVE", 0), ("KEEP", HALF):
            client.call("SHARDS", order, f"{host}:{PORT + 3}")
            seconds.append(move_seconds(first, slots))
    await_balanced(first, 2)
    return statistics.mean(seconds)


def poll_until(condition: Callable[[], bool]) -> float:
    """Returns the seconds that it has taken."""
    began = time.perf_counter()
    while not condition():
        if time.perf_counter() - began > 120:
            raise SystemExit("timed out waiting for a move")
        time.sleep(0.02)
    return time.perf_counter() - began


def start_valkey_cluster(cleanup: ExitStack, build: Build) -> list[Server]:
    """Two primaries with two replicas each; returns the primaries, of which the first has all slots."""
    options = "--cluster-enabled yes --cluster-allow-replica-migration no --repl-diskless-sync-delay 0 --repl-diskless-load swapdb"
    nodes = [start(cleanup, build, PORT + 12 + index, *options.split()) for index in range(6)]
    clients = [cleanup.enter_context(closing(node.client())) for node in nodes]
    clients[0].call("CLUSTER", "ADDSLOTSRANGE", 0, SLOTS - 1)
    for client in clients[1:]:
        client.call("CLUSTER", "MEET", "127.0.0.1", nodes[0].port)
    poll_until(lambda: all(client.call("CLUSTER", "NODES").count(b"master") == 6 for client in clients))
    for index in range(2, 6):
        clients[index].call("CLUSTER", "REPLICATE", clients[index % 2].call("CLUSTER", "MYID"))
    for replica in nodes[2:]:
        await_info(replica, "master_link_status", "up")
    poll_until(lambda: all(b"cluster_state:ok" in client.call("CLUSTER", "INFO") for client in clients))
    return nodes[:2]


def migrate(source: Server, target: Server) -> float:
    with closing(source.client()) as giver, closing(target.client()) as taker:
        giver.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, HALF - 1, "NODE", taker.call("CLUSTER", "MYID"))
        seconds = poll_until(lambda: owner([source.port], 0) == target.port)
        poll_until(lambda: giver.call("CLUSTER", "COUNTKEYSINSLOT", HALF - 1) == 0)
    return seconds


def move_rows(args: argparse.Namespace) -> Iterator[Row]:
    with ExitStack() as cleanup:
        [first] = start_shards(cleanup, args.builds[0], 1)
        load("fill", first[0].port, args.move_keys)
        second, cold = grow(cleanup, args.builds[0], first)
        seconds = []
        for _ in range(args.warm_up + args.rounds):
            await_compilers(first + second)
            seconds.append(there_and_back(first))
        calm_ms, wait_ms = (longest_wait_during(action, first[0].port, args.move_keys)
                            for action in (partial(time.sleep, args.seconds), partial(there_and_back, first)))
    with ExitStack() as cleanup:
        source, target = start_valkey_cluster(cleanup, args.builds[-1])
        load("fill", source.port, args.move_keys)
        peer = statistics.median((migrate(source, target) + migrate(target, source)) / 2 for _ in range(args.rounds))
    work = f"Half of {args.move_keys:,} keys move between shards of three nodes"
    yield Row(work, "seconds, to a new shard", {"vigil": cold, "Valkey": peer}, "")
    yield Row(work, "seconds, warm", {"vigil": statistics.median(seconds[args.warm_up:]), "Valkey": peer}, "≤ 1")
    yield Row(work, "longest wait of a SET, ms", {"vigil": wait_ms, "without a move": calm_ms}, "≤ 100 ms", "without a move")


def far_move_rows(args: argparse.Namespace) -> Iterator[Row]:
    """Every link between two of the six nodes has the round trip."""
    def move(distant: Event) -> tuple[float, float]:
        with ExitStack() as cleanup:
            first = start_shard(cleanup, args.builds[0], 0, FAR)
            await_balanced(first, 1)
            load("fill", first[0].port, args.move_keys)
            distant.set()
            second, cold = grow(cleanup, args.builds[0], first, FAR)
            await_compilers(first + second)
            return cold, statistics.median(there_and_back(first, FAR) for _ in range(args.rounds))

    cold, warm = (args.move_keys / 2 * KEY_AND_VALUE_BYTES / 1e6 / seconds for seconds in with_round_trip(ROUND_TRIP_MS / 1e3, move))
    yield Row(f"Half of {args.move_keys:,} keys move over a round trip of {ROUND_TRIP_MS} ms", "MB of keys and values per second",
              {"vigil": warm, "to a new shard": cold}, "≥ 10 MB/s", "to a new shard")
