#!/usr/bin/env python3
"""Measures how much throughput an open web console costs a loaded server. Takes under a minute.

A console requests its status once per second, and the effect of that is smaller than the noise.
So short windows without requests alternate with windows that carry the requests of many consoles,
and the loss is divided by their number. The browser is assumed to run on another machine.
"""

import argparse
import http.client
import statistics
import subprocess
import time

from servers import Server

WINDOW_S = 0.5
WARM_UP_S = 8
TARGET_PERCENT = 2


def throughput(server: Server, web: http.client.HTTPConnection, requests: int) -> float:
    """Commands per second in one window with that many evenly spaced status requests."""
    client = server.client()
    before = int(client.info("stats")["total_commands_processed"])
    start = time.perf_counter()
    for sent in range(requests):
        time.sleep(max(0, start + WINDOW_S * sent / requests - time.perf_counter()))
        web.request("GET", "/console/status")
        if b'"sample"' not in web.getresponse().read():
            raise SystemExit("the server did not return the console's status")
    time.sleep(max(0, start + WINDOW_S - time.perf_counter()))
    commands = int(client.info("stats")["total_commands_processed"]) - before
    client.close()
    return commands / (time.perf_counter() - start)


def measure(server: Server, pairs: int, requests: int) -> list[float]:
    """The loss in percent for each pair of windows; their order alternates to cancel drift."""
    web = http.client.HTTPConnection("127.0.0.1", server.port + 1, timeout=10)
    throughput(server, web, 1)
    losses = []
    for pair in range(pairs):
        order = (0, requests) if pair % 2 else (requests, 0)
        rates = {count: throughput(server, web, count) for count in order}
        losses.append(100 * (1 - rates[requests] / rates[0]))
    return losses


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=40)
    parser.add_argument("--requests", type=int, default=5, help="per half-second window")
    parser.add_argument("--port", type=int, default=7300)
    parser.add_argument("command", nargs="?", default="bin/vigil-server")
    args = parser.parse_args()
    options = ["--bind", "127.0.0.1", "--save", "", "--vigil-http-port", args.port + 1]
    server = Server("vigil", args.command, args.port, *options)
    load = f"redis-benchmark -p {args.port} -t set -r 100000 -d 100 -P 16 -n 2000000000 -q"
    with subprocess.Popen(load.split(), stdout=subprocess.DEVNULL) as client:
        try:
            time.sleep(WARM_UP_S)
            losses = measure(server, args.pairs, args.requests)
        finally:
            client.kill()
            server.kill()
    consoles = args.requests / WINDOW_S
    cost = statistics.mean(losses) / consoles
    margin = 2 * statistics.stdev(losses) / len(losses) ** 0.5 / consoles
    print(f"{consoles:.0f} consoles cost {cost * consoles:.1f}% of pipelined SET throughput")
    print(f"one console: {cost:.2f}% +/- {margin:.2f} (two standard errors); target {TARGET_PERCENT}%")
    raise SystemExit(cost + margin > TARGET_PERCENT)


if __name__ == "__main__":
    main()
