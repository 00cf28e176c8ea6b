#!/usr/bin/env python3
"""Latency of a connected TLS client while many others connect at once, as after a failover.

Each round opens all connections together, sends PING on each and closes them. The first round, on a
fresh server, is printed beside the medians. Needs openssl.
"""
import argparse
import asyncio
import os
import resource
import socket
import ssl
import statistics
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor
from typing import NamedTuple

from production import TLS_PORT_OFFSET, create_certificate
from servers import Server, parse_targets

PING, PONG = b"PING\r\n", b"+PONG\r\n"


class Result(NamedTuple):
    storm_s: float
    cpu_ms: float
    p50_ms: float
    p99_ms: float
    max_ms: float


def client_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_ecdh_curve("prime256v1")  # Otherwise servers negotiate groups of very different cost.
    return context


def check(reply: bytes) -> None:
    if reply != PONG:
        raise RuntimeError(f"unexpected reply {reply!r}")


async def connect(port: int, context: ssl.SSLContext) -> asyncio.StreamWriter:
    reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=context)
    writer.write(PING)
    check(await reader.readline())
    return writer


async def connect_all(port: int, clients: int) -> float:
    context, started = client_context(), time.perf_counter()
    writers = await asyncio.gather(*(connect(port, context) for _ in range(clients)))
    elapsed = time.perf_counter() - started
    for writer in writers:
        writer.transport.abort()
    return elapsed


def storm(port: int, clients: int) -> float:
    os.nice(5)  # Real clients would not compete for the server's cores.
    return asyncio.run(connect_all(port, clients))


def measure(server: Server, clients: int) -> Result:
    port = server.port + TLS_PORT_OFFSET
    latencies_ms: list[float] = []
    with client_context().wrap_socket(socket.create_connection(("127.0.0.1", port), 60)) as observer:
        observer.sendall(PING)
        check(observer.recv(100))
        before = sum(server.cpu_s())
        with ProcessPoolExecutor(1) as pool:
            running = pool.submit(storm, port, clients)
            while not (latencies_ms and running.done()):
                sent = time.perf_counter()
                observer.sendall(PING)
                check(observer.recv(100))
                latencies_ms.append((time.perf_counter() - sent) * 1000)
                time.sleep(0.005)
    cpu_ms = (sum(server.cpu_s()) - before) * 1000 / clients
    latencies_ms.sort()
    p99_ms = latencies_ms[len(latencies_ms) * 99 // 100]
    return Result(running.result(), cpu_ms, statistics.median(latencies_ms), p99_ms, latencies_ms[-1])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--clients", type=int, default=1000)
    parser.add_argument("--port", type=int, default=7400, help="the first server's port")
    parser.add_argument("targets", nargs="+", metavar="NAME=COMMAND")
    args = parser.parse_args()
    if args.rounds < 1 or args.clients < 1:
        parser.error("--rounds and --clients must be at least 1")
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    print(f"{'server':8} {'round':6}", *(f"{name:>8}" for name in Result._fields))
    with tempfile.TemporaryDirectory() as directory:
        options = ["--bind", "127.0.0.1", "--save", "", "--tcp-backlog", "4096", *create_certificate(directory)]
        for port, (name, command) in enumerate(parse_targets(args.targets), args.port):
            server = Server(name, command, port, "--tls-port", port + TLS_PORT_OFFSET, *options)
            try:
                rounds = [measure(server, args.clients) for _ in range(args.rounds)]
            finally:
                server.kill()
            medians = Result(*map(statistics.median, zip(*rounds, strict=True)))
            for label, result in (("first", rounds[0]), ("median", medians)):
                print(f"{name:8} {label:6}", *(f"{value:8.2f}" for value in result), flush=True)


if __name__ == "__main__":
    main()
