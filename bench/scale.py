#!/usr/bin/env python3
"""How costs grow with the dataset: CPU per command, bytes per key, longest pause, save and load time.

Each size gets a new server. Keys have 16 bytes and values 100. The pause is the
slowest PING while the keys are added. 30 million keys need about 6 GB.
"""
import argparse
import socket
import statistics
import time
from concurrent.futures import ProcessPoolExecutor

from production import Scenario, measure
from servers import Server, parse_targets

BATCH = 1000
OK = b"+OK\r\n"


def add_keys(port: int, keys: int) -> None:
    template = b"".join(b"*3\r\n$3\r\nSET\r\n$16\r\nkey:#%03d\r\n$100\r\n%s\r\n" % (i, b"x" * 100) for i in range(BATCH))
    with socket.create_connection(("127.0.0.1", port)) as connection, connection.makefile("rb") as replies:
        for batch in range(keys // BATCH):
            connection.sendall(template.replace(b"#", b"%09d" % batch))
            if replies.read(len(OK) * BATCH) != OK * BATCH:
                raise RuntimeError("the server refused a SET")


def seconds(server: Server, *command: str) -> float:
    client = server.client(600)
    started = time.perf_counter()
    client.call(*command)
    client.close()
    return time.perf_counter() - started


def grow(server: Server, keys: int) -> float:
    """Returns the longest pause, in seconds."""
    longest = 0.0
    client = server.client()
    with ProcessPoolExecutor(1) as pool:
        writer = pool.submit(add_keys, server.port, keys)
        while not writer.done():
            started = time.perf_counter()
            client.call("PING")
            longest = max(longest, time.perf_counter() - started)
            time.sleep(0.001)
        writer.result()
    client.close()
    return longest


def run(name: str, command: str, keys: int) -> None:
    server = Server(name, command, 7580, "--bind", "127.0.0.1", "--save", "", "--enable-debug-command", "yes")
    try:
        time.sleep(2)
        empty = server.rss_bytes()
        pause_s = grow(server, keys)
        load = Scenario("set,get", 400_000, f"-P 16 -d 100 -r {keys}")
        cpu_us = statistics.median([measure(server, load).cpu_us for _ in range(4)][1:])
        per_key = (server.rss_bytes() - empty) / keys
        save_s = seconds(server, "SAVE")
        seconds(server, "FLUSHALL", "SYNC")
        load_s = seconds(server, "DEBUG", "RELOAD", "NOSAVE")
        if server.client().call("DBSIZE") != keys:
            raise SystemExit(f"{name} did not load every key")
        print(f"{name:8} {keys:11,} keys | {cpu_us:5.2f} us CPU | {per_key:5.1f} B/key RSS | pause {pause_s * 1e3:6.1f} ms"
              f" | save {save_s:5.1f} s | load {load_s:5.1f} s", flush=True)
    finally:
        server.kill()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--millions", default="3,30", help="the sizes (default: %(default)s)")
    parser.add_argument("targets", nargs="+", metavar="NAME=COMMAND")
    args = parser.parse_args()
    for millions in args.millions.split(","):
        for name, command in parse_targets(args.targets):
            run(name, command, int(millions) * 1_000_000)


if __name__ == "__main__":
    main()
