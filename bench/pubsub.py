#!/usr/bin/env python3
"""Pub/Sub with the subscribers on two replicas: deliveries per second, and what a message costs the primary.

usage: pubsub.py [--valkey SERVER_COMMAND] [--subscribers 10 1000] [--seconds 3] [--bytes 100] [--pipeline 100]

One client of the primary publishes a pipeline of messages, and the next once every subscriber has them all.
Vigil runs as a group of three, and Valkey as a primary with two replicas.
The primary's costs are measured at 1,000 messages per second, less the CPU time that it takes with the same subscribers and no messages.
"""
import argparse
import math
import resource
import time
from contextlib import ExitStack, closing

from comparison import PORT, Build, cpu_seconds, start, wait_until
from forwarding import SERVER, info, start_group
from servers import Client, Server

PACED_RATE = 1000


def start_valkey(cleanup: ExitStack, command: str) -> list[Server]:
    build, port = Build("valkey", command, ""), PORT + 3
    primary = start(cleanup, build, port, "--repl-diskless-sync-delay", 0)
    replicas = [start(cleanup, build, port + i, "--replicaof", "127.0.0.1", port) for i in (1, 2)]
    wait_until(lambda: all(info(each.port, "replication")["master_link_status"] == "up" for each in replicas) or None, "the replicas")
    return [primary, *replicas]


def measure(nodes: list[Server], count: int, options: argparse.Namespace) -> str:
    """The cells of one row."""
    primary, payload = nodes[0], "x" * options.bytes
    expected = Client.encode(["message", "news", payload]) * options.pipeline
    with ExitStack() as cleanup:
        publisher = cleanup.enter_context(closing(primary.client()))
        subscribers = [cleanup.enter_context(closing(nodes[1 + i % 2].client())) for i in range(count)]
        for each in subscribers:
            each.call("SUBSCRIBE", "news")
        readers = [cleanup.enter_context(each.sock.makefile("rb")) for each in subscribers]

        def publish(rate: float) -> tuple[int, float]:
            """How many messages every subscriber has received, and in how many seconds."""
            messages, began = 0, time.monotonic()
            while time.monotonic() - began < options.seconds:
                publisher.pipeline([["PUBLISH", "news", payload]] * options.pipeline)
                if any(reader.read(len(expected)) != expected for reader in readers):
                    raise SystemExit("a subscriber has missed a message")
                messages += options.pipeline
                time.sleep(max(0, began + messages / rate - time.monotonic()))
            return messages, time.monotonic() - began

        most, seconds = publish(math.inf)
        before, cpu_before = publisher.info(), cpu_seconds(primary)
        paced, paced_seconds = publish(PACED_RATE)
        cpu, after = cpu_seconds(primary) - cpu_before, publisher.info()
        idle_before = cpu_seconds(primary)
        time.sleep(paced_seconds)
        idle = cpu_seconds(primary) - idle_before
    sent, grown = (int(after[name]) - int(before[name]) for name in ("total_net_repl_output_bytes", "used_memory"))
    return f"{most * count / seconds / 1e6:.2f} | {(cpu - idle) / paced * 1e6:.0f} | {idle / paced_seconds * 1e3:.0f} | {sent / paced:.0f} | {grown / 1e6:.1f}"


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--valkey", metavar="SERVER_COMMAND")
    parser.add_argument("--subscribers", type=int, nargs="+", default=[10, 1000])
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--bytes", type=int, default=100)
    parser.add_argument("--pipeline", type=int, default=100)
    options = parser.parse_args()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    print("| Server | Subscribers | Million deliveries/s | Primary: CPU µs per message | Idle CPU, ms/s | Bytes sent per message | Memory growth, MB |")
    print("|---|--:|--:|--:|--:|--:|--:|")
    for name in ["Vigil", "Valkey"] if options.valkey else ["Vigil"]:
        with ExitStack() as cleanup:
            nodes = start_group(cleanup, SERVER, PORT) if name == "Vigil" else start_valkey(cleanup, options.valkey)
            for count in options.subscribers if name == "Vigil" else []:  # Warms up the JVMs.
                measure(nodes, count, options)
            for count in options.subscribers:
                print(f"| {name} | {count:,} | {measure(nodes, count, options)} |", flush=True)


if __name__ == "__main__":
    main()
