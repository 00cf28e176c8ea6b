#!/usr/bin/env python3
"""The near cache of `vigil proxy`: a hit with 1 ms to the nodes, and a write to a key that ten proxies hold. Needs root.

The two sides of each row take turns, and the figures are medians.
"""
import argparse
import statistics
import time
from collections.abc import Callable
from contextlib import ExitStack
from threading import Event

from comparison import PORT, ROOT, Build, load, start, wait_until
from distance import FAR, with_round_trip
from forwarding import PROXY_PORT, SERVER, info, start_front
from group_speed import serving_primary, start_group
from servers import Client

CACHE = "--vigil-group-near-cache", "hot:"
VALUE = "v" * 100
PROXIES = 10


def start_proxy(cleanup: ExitStack, port: int, members: list[str]) -> Client:
    start_front(cleanup, port, str(ROOT / "vigil"), "proxy", "--port", str(port), "--group", *members)
    return Client(port)


def micros(client: Client, *command: str) -> float:
    began = time.perf_counter()
    client.call(*command)
    return 1e6 * (time.perf_counter() - began)


def compare(label: str, rounds: int, cached: Callable[[], float], other: Callable[[], float]) -> None:
    samples = [(cached(), other()) for _ in range(2 * rounds)][rounds:]
    first, second = (statistics.median(side) for side in zip(*samples, strict=True))
    print(f"| {label} | {first:.0f} | {second:.0f} | {first / second:.2f} |", flush=True)


def distant_hit(valkey: str, distant: Event) -> None:
    with ExitStack() as cleanup:
        members = [f"{FAR}:{PORT + index}" for index in range(3)]
        reachable = "--bind", "127.0.0.1", FAR, "--protected-mode", "no"
        nodes = [start(cleanup, Build("vigil", SERVER, ""), PORT + index, *reachable, *CACHE, "--vigil-group", *members) for index in range(3)]
        wait_until(lambda: serving_primary(nodes), "the group to form")
        start(cleanup, Build("valkey", f"{valkey}/valkey-server", ""), PORT + 3, *reachable)
        proxy, peer = start_proxy(cleanup, PROXY_PORT, members), Client(PORT + 3, host=FAR)
        for client in proxy, peer:
            client.call("SET", "hot:k", VALUE)
        for _ in range(30_000):
            proxy.call("GET", "hot:k")
        distant.set()
        compare("GET with 1 ms to the nodes, beside Valkey", 1000, lambda: micros(proxy, "GET", "hot:k"), lambda: micros(peer, "GET", "hot:k"))


def held_write() -> None:
    with ExitStack() as cleanup:
        nodes = start_group(cleanup, Build("vigil", SERVER, ""), PORT, "always", *CACHE)
        load("fill", nodes[0].port, 100_000)
        members = [f"127.0.0.1:{node.port}" for node in nodes]
        proxies = [start_proxy(cleanup, PROXY_PORT + index, members) for index in range(PROXIES)]
        writer = nodes[0].client()

        def write(key: str) -> float:
            for proxy in proxies:
                proxy.call("GET", "hot:k")
                proxy.pipeline([("GET", "hot:k")] * 8)
            return micros(writer, "SET", key, VALUE)

        rounds = 800
        compare("SET of a key that ten proxies hold, beside one that none holds", rounds, lambda: write("hot:k"), lambda: write("hot:other"))
        print(f"\n{info(nodes[0].port, 'stats')['vigil_near_cache_delayed_writes']} of {2 * rounds} such writes waited for a proxy.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("valkey", help="the folder of valkey-server")
    options = parser.parse_args()
    print("| Median, µs | Cached | Other | Ratio |\n|---|--:|--:|--:|")
    with_round_trip(0.001, lambda distant: distant_hit(options.valkey, distant))
    held_write()


if __name__ == "__main__":
    main()
