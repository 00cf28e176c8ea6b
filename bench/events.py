#!/usr/bin/env python3
"""What event streams cost, and how soon an expiry is reported.

off:     server CPU per pipelined SET, GET and INCR without a stream, against the build that --before names.
write:   server CPU per SET that makes an entry, against SET and the same XADD in a transaction. Both write an AOF.
expiry:  the delay from a key's expiry time until a client has its entry, or Valkey's notification, among a million keys with TTLs.

The two sides of a CPU row take short turns, since a shared machine's speed drifts. The figures are medians, also that of the turns' ratios.
"""
import argparse
import math
import statistics
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from threading import Thread

from servers import Client, Server

PORT = 23900
DEPTH = 500
KEYS = 1_000_000
TIMED_KEYS = 2_000
SPREAD_MS = 5_000
PATIENCE_S = 20
Command = tuple[str, ...]


def start(cleanup: ExitStack, command: str, port: int, *options: str) -> Server:
    server = Server("server", command, port, "--save", "", *options)
    cleanup.callback(server.kill)
    return server


def cpu_ns(pid: int) -> int:
    return sum(int(task.read_text().split()[0]) for task in Path(f"/proc/{pid}/task").glob("*/schedstat"))


def meter(server: Server, commands: list[Command], batches: int) -> Callable[[], float]:
    """Measures CPU nanoseconds per operation. The commands are DEPTH operations."""
    client, pid = server.client(), server.pid
    request = b"".join(map(Client.encode, [*commands, ("ECHO", "end of batch")]))

    def measure() -> float:
        before = cpu_ns(pid)
        for _ in range(batches):
            client.sock.sendall(request)
            replies = b""
            while not replies.endswith(b"end of batch\r\n"):
                replies += client.sock.recv(1 << 20)
            if b"\n-" in replies:
                raise SystemExit(f"error replies: {replies[:200]!r}")
        return (cpu_ns(pid) - before) / batches / DEPTH

    return measure


def compare(label: str, rounds: int, first: Callable[[], float], second: Callable[[], float]) -> None:
    samples = [(first(), second()) for _ in range(2 * rounds)][rounds:]
    ours, other = (statistics.median(side) for side in zip(*samples, strict=True))
    ratio = statistics.median(one / two for one, two in samples)
    print(f"| {label} | {ours:.0f} ns | {other:.0f} ns | {ratio:.2f} |", flush=True)


def off(args: argparse.Namespace) -> None:
    with ExitStack() as cleanup:
        servers = [start(cleanup, command, PORT + i) for i, command in enumerate((args.vigil, args.before))]
        for name, rest in ("SET", ("1000",)), ("GET", ()), ("INCR", ()):
            commands: list[Command] = [(name, f"key:{i}", *rest) for i in range(DEPTH)]
            compare(f"Pipelined {name}", args.rounds, meter(servers[0], commands, 40), meter(servers[1], commands, 40))


def write(args: argparse.Namespace) -> None:
    def transaction(key: str) -> list[Command]:
        entry = "event", "set", "key", key, "db", "0", "user", "default", "client", "127.0.0.1:50000"
        return [("MULTI",), ("SET", key, "1000"), ("XADD", "events", "MAXLEN", "~", "100000", "*", *entry), ("EXEC",)]

    keys = [f"key:{i}" for i in range(DEPTH)]
    files = "--appendonly", "yes", "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0"
    with ExitStack() as cleanup:
        ours = start(cleanup, args.vigil, PORT, *files, "--vigil-event-stream", "events set key:*")
        other = start(cleanup, args.vigil, PORT + 1, *files)
        by_hand = [command for key in keys for command in transaction(key)]
        compare("SET with an entry", args.rounds, meter(ours, [("SET", key, "1000") for key in keys], 14), meter(other, by_hand, 14))


def entries(client: Client) -> Iterator[bytes]:
    last = b"0"
    while True:
        batch = client.call("XREAD", "BLOCK", 0, "STREAMS", "events", last)[0][1]
        last = batch[-1][0]
        yield from (fields[3] for _, fields in batch)


def messages(client: Client) -> Iterator[bytes]:
    client.call("SUBSCRIBE", "__keyevent@0__:expired")
    while True:
        yield client.read()[2]


def delays_ms(server: Server, listen: Callable[[Client], Iterator[bytes]]) -> list[float]:
    """Sorted, with infinity for each key that was not reported in time. A key's name has its expiry time."""
    writer = server.client()
    for first in range(0, KEYS, 50_000):
        writer.call("EVAL", "for i = ARGV[1], ARGV[1] + 49999 do redis.call('SET', 'key:' .. i, 'v', 'EX', 3600 + i % 3600) end", 0, first)
    delays: list[float] = []

    def record() -> None:
        try:
            for key in listen(server.client()):
                delays.append(time.time() * 1000 - int(key.split(b":")[1]))
                if len(delays) == TIMED_KEYS:
                    return
        except ConnectionError:
            print(f"{TIMED_KEYS - len(delays)} of {TIMED_KEYS} keys were not reported within {PATIENCE_S} s.")

    listener = Thread(target=record)
    listener.start()
    times = [int(time.time() * 1000) + 1000 + i * SPREAD_MS // TIMED_KEYS for i in range(TIMED_KEYS)]
    writer.pipeline([("SET", f"job:{at}:{i}", "v", "PXAT", at) for i, at in enumerate(times)])
    listener.join(1 + SPREAD_MS / 1000 + PATIENCE_S)
    server.kill()
    listener.join()
    return sorted(delays) + [math.inf] * (TIMED_KEYS - len(delays))


def expiry(args: argparse.Namespace) -> None:
    with ExitStack() as cleanup:
        ours = delays_ms(start(cleanup, args.vigil, PORT, "--vigil-event-stream", "events expired job:*"), entries)
        other = delays_ms(start(cleanup, args.valkey, PORT + 1, "--notify-keyspace-events", "Ex"), messages)
    for label, rank in ("median", TIMED_KEYS // 2), ("p99", TIMED_KEYS * 99 // 100):
        print(f"| Expiry, {label} | {ours[rank]:.0f} ms | {other[rank]:.0f} ms | |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--vigil", default="bin/vigil-server")
    parser.add_argument("--before", default="bin/vigil-server", help="for off: the server of a build without event streams")
    parser.add_argument("--valkey", default="valkey-server")
    parser.add_argument("--only", default="off,write,expiry")
    parser.add_argument("--rounds", type=int, default=135)
    args = parser.parse_args()
    for name in args.only.split(","):
        {"off": off, "write": write, "expiry": expiry}[name](args)


if __name__ == "__main__":
    main()
