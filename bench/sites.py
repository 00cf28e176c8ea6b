#!/usr/bin/env python3
"""What a distant standby site costs, how far it lags, and how long switches take.

usage: sites.py [--round-trip-ms 80] [--durability always] [--rounds 5] [--logs DIR] [SERVER_COMMAND]

Two sites of three nodes run in a network namespace of their own. Packets between the sites pass a TUN device, where a
process delays or drops them. Clients reach every node without delay.
"""
import argparse
import fcntl
import multiprocessing
import os
import select
import shutil
import statistics
import struct
import subprocess
import sys
import time
from collections import defaultdict, deque
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from servers import Client, Server

HOSTS = {"east": "127.0.0.2", "west": "127.0.0.3"}
PORTS = {"east": [7411, 7412, 7413], "west": [7414, 7415, 7416]}
TIMEOUT_S = 60
PARTITIONED = -1
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


class Link:
    """The network between the sites. Unlike netem, it needs no kernel module beyond TUN."""

    def __init__(self) -> None:
        self.round_trip_ms = multiprocessing.RawValue("d", 0)
        self.device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self.device, TUNSETIFF, struct.pack("16sH22x", b"wan", IFF_TUN | IFF_NO_PI))
        for name, value in {"wan/route_localnet": 1, "wan/accept_local": 1, "wan/rp_filter": 0, "all/rp_filter": 0}.items():
            Path("/proc/sys/net/ipv4/conf", name).write_text(str(value))
        routes = """link set lo up
            link set wan up mtu 9000 txqueuelen 10000
            address add 127.0.1.1/32 dev wan
            route add 127.0.0.0/24 dev wan table 100
            rule add pref 10 from {east} to {west} iif lo lookup 100
            rule add pref 10 from {west} to {east} iif lo lookup 100
            rule add pref 20 lookup local
            rule del pref 0\n"""
        subprocess.run(["ip", "-batch", "-"], input=routes.format(**HOSTS), text=True, check=True)
        multiprocessing.get_context("fork").Process(target=self.carry, daemon=True).start()

    def carry(self) -> None:
        in_flight: deque[tuple[float, bytes]] = deque()
        while True:
            wait = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
            if select.select([self.device], [], [], wait)[0]:
                packet = os.read(self.device, 65536)
                if self.round_trip_ms.value != PARTITIONED:
                    in_flight.append((time.monotonic() + self.round_trip_ms.value / 2000, packet))
            while in_flight and in_flight[0][0] <= time.monotonic():
                os.write(self.device, in_flight.popleft()[1])


def ask(port: int, *words: str) -> Any:
    with closing(Client(port, TIMEOUT_S)) as client:
        return client.call(*words)


def await_whole() -> tuple[int, str]:
    """Returns the primary's port and the standby site."""
    deadline = time.monotonic() + TIMEOUT_S
    whole = {"vigil_voters_online": "3", "vigil_group_standbys_online": "3", "vigil_group_switching_to": ""}
    while time.monotonic() < deadline:
        for port in PORTS["east"] + PORTS["west"]:
            with closing(Client(port)) as client:
                info = client.info("replication")
            if whole.items() <= info.items() and float(info["vigil_group_standby_lag_seconds"]) < 0.5:
                return port, info["vigil_group_standby_site"]
        time.sleep(0.1)
    raise SystemExit("the sites are not whole")


def timed_ms(client: Client, *words: str) -> float:
    began = time.monotonic()
    client.call(*words)
    return 1000 * (time.monotonic() - began)


def median_write_ms(primary: int, writes: int) -> float:
    with closing(Client(primary)) as client:
        return statistics.median(timed_ms(client, "SET", "key", "x" * 100) for _ in range(writes))


def measure_lag(results: dict[str, list[float]]) -> None:
    """From a write's reply until two standbys return it, while ten clients write as fast as they can."""
    primary, standby = await_whole()
    with ExitStack() as stack:
        load = f"redis-benchmark -p {primary} -t set -d 100 -r 10000 -c 10 -l".split()
        stack.callback(stack.enter_context(subprocess.Popen(load, stdout=subprocess.DEVNULL)).kill)
        writer, *readers = (stack.enter_context(closing(Client(port))) for port in [primary, *PORTS[standby]])
        for reader in readers:
            reader.call("READONLY")
        time.sleep(2)
        for _ in range(50):
            mark, began = b"%d" % writer.call("INCR", "mark"), time.monotonic()
            while sum(reader.call("GET", "mark") == mark for reader in readers) < 2:
                time.sleep(0.005)
            results["lag, measured"].append(1000 * (time.monotonic() - began))
            results["lag, reported"].append(1000 * float(writer.info("replication")["vigil_group_standby_lag_seconds"]))


def longest_wait_ms(port: int, switch: Future[None]) -> float:
    with closing(Client(port)) as client:
        key, waits = f"count{port}", []
        client.call("DEL", key)
        while not switch.done():
            waits.append(timed_ms(client, "INCR", key))
        if int(client.call("GET", key)) != len(waits):
            raise SystemExit("a write was lost or repeated")
        return max(waits)


def measure_planned(results: dict[str, list[float]]) -> None:
    primary, standby = await_whole()

    def switch() -> None:
        time.sleep(0.7)
        with closing(Client(primary, TIMEOUT_S)) as client:
            results["planned switch, whole command"].append(timed_ms(client, "CONSISTENCY", "SWITCH", standby))
        time.sleep(0.5)

    with ThreadPoolExecutor(3) as pool:
        switched = pool.submit(switch)
        old, new = pool.map(longest_wait_ms, [primary, PORTS[standby][-1]], [switched] * 2)
        switched.result()
    results["planned switch, pause in the old site"].append(old)
    results["planned switch, pause in the new site"].append(new)


def measure_forced(link: Link, results: dict[str, list[float]]) -> None:
    """Until a write through another node succeeds. FORCE is refused until the primary has timed out."""
    _, standby = await_whole()
    usual, link.round_trip_ms.value = link.round_trip_ms.value, PARTITIONED
    lost = time.monotonic()
    while True:
        sent = time.monotonic()
        try:
            ask(PORTS[standby][0], "CONSISTENCY", "SWITCH", standby, "FORCE")
            break
        except RuntimeError:
            if sent - lost > TIMEOUT_S:
                raise
            time.sleep(0.02)
    ask(PORTS[standby][1], "INCR", "forced")
    results["forced switch, from the command"].append(1000 * (time.monotonic() - sent))
    results["forced switch, from the partition"].append(1000 * (time.monotonic() - lost))
    link.round_trip_ms.value = usual


def report(results: dict[str, list[float]]) -> None:
    for name, values in results.items():
        print(f"{name:38} median {statistics.median(values):8.2f} ms, range {min(values):.2f} to {max(values):.2f}", flush=True)
    results.clear()


def measure(options: argparse.Namespace, link: Link) -> None:
    results: dict[str, list[float]] = defaultdict(list)
    primary, _ = await_whole()
    median_write_ms(primary, 3000)  # Warms the nodes up.
    for _ in range(options.rounds):
        for name, delay in {"undelayed": 0, "delayed": options.round_trip_ms}.items():
            link.round_trip_ms.value = delay
            time.sleep(0.2)
            results[f"median write, standby {name}"].append(median_write_ms(primary, 500))
    report(results)
    measure_lag(results)
    report(results)
    for _ in range(options.rounds):
        measure_planned(results)
    report(results)
    for _ in range(options.rounds):
        measure_forced(link, results)
    report(results)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--round-trip-ms", type=float, default=80)
    parser.add_argument("--durability", default="always")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--logs", metavar="DIR", help="keep the nodes' logs there")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("server", nargs="?", default="bin/vigil-server")
    options = parser.parse_args()
    if not options.isolated:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv, "--isolated"])
    link = Link()
    group = " ".join(f"{HOSTS[site]}:{port}" for site in HOSTS for port in PORTS[site])
    with ExitStack() as stack:
        for site, host in HOSTS.items():
            lines = (f"--vigil-group {group} --vigil-group-site {site} --vigil-group-durability {options.durability}"
                     f" --bind {host} 127.0.0.1 --bind-source-addr {host} --protected-mode no")
            for port in PORTS[site]:
                node = Server("vigil", options.server, port, *lines.split())
                stack.callback(node.kill)
                if options.logs:
                    stack.callback(shutil.copy, node.log.name, Path(options.logs, f"{port}.log"))
        measure(options, link)


if __name__ == "__main__":
    main()
