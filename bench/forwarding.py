#!/usr/bin/env python3
"""What forwarding costs: throughput through a replica, a proxy and HAProxy, and the memory of many and slow clients.

usage: forwarding.py [--rounds 5] [--warm-up 10] [--seconds 0.6] [--baseline SERVER_COMMAND]

A group of three takes the load of redis-benchmark's 50 clients. The routes take turns in every round, and the table
has medians. --baseline names a build without forwarding, whose primary then takes direct clients too.
Needs redis-benchmark and haproxy.
"""
import argparse
import functools
import re
import resource
import shutil
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path

from comparison import PORT, ROOT, Build, medians, start, wait_until
from servers import Client, Server

SERVER = str(ROOT / "bin/vigil-server")
PROXY_PORT, HAPROXY_PORT = PORT + 10, PORT + 11
WORKLOADS = [("get", 1), ("set", 1), ("get", 16), ("set", 16)]
CONNECTIONS, SLOW_READERS, SMALL_HEAP_MIB = 5000, 100, 96


def info(port: int, section: str) -> dict[str, str]:
    with closing(Client(port)) as client:
        return dict(client.info(section))


def start_group(cleanup: ExitStack, command: str, first_port: int) -> list[Server]:
    """Returns the nodes, the primary first."""
    ports = range(first_port, first_port + 3)
    group = ["--vigil-group-timeout", "10000", "--vigil-group", *(f"127.0.0.1:{port}" for port in ports)]
    nodes = [start(cleanup, Build("vigil", command, ""), port, *group) for port in ports]

    def whole_primary() -> Server | None:
        for node in nodes:
            fields = info(node.port, "replication")
            if fields["role"] == "master" and fields.get("vigil_voters_online") == "3":
                return node
        return None

    primary = wait_until(whole_primary, "a whole group")
    return sorted(nodes, key=lambda node: node is not primary)


def start_front(cleanup: ExitStack, port: int, *command: str) -> int:
    """Returns the process id once it forwards."""
    process = cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
    cleanup.callback(process.kill)

    def forwards() -> bool | None:
        try:
            return bool(info(port, "server"))
        except OSError:
            return None

    wait_until(forwards, command[0])
    return process.pid


def start_proxy(cleanup: ExitStack, nodes: list[Server], port: int = PROXY_PORT) -> int:
    group = [f"127.0.0.1:{node.port}" for node in nodes]
    return start_front(cleanup, port, str(ROOT / "vigil"), "proxy", "--port", str(port), "--group", *group)


def start_haproxy(cleanup: ExitStack, primary: int) -> int:
    file = Path(cleanup.enter_context(tempfile.TemporaryDirectory())) / "haproxy.cfg"
    lines = ["listen vigil", f"bind 127.0.0.1:{HAPROXY_PORT}", "timeout connect 5s", "timeout client 1h", "timeout server 1h"]
    file.write_text("\n".join([*lines, f"server primary 127.0.0.1:{primary}", ""]))
    return start_front(cleanup, HAPROXY_PORT, shutil.which("haproxy") or "/usr/sbin/haproxy", "-db", "-f", str(file))


def throughput(seconds: float, command: str, pipeline: int, ports: tuple[int, int]) -> list[float]:
    """Commands per second, as the primary counts them. `ports` are the clients' and the primary's."""
    def calls() -> int:
        return int(info(ports[1], "commandstats").get(f"cmdstat_{command}", "calls=0").split(",")[0].removeprefix("calls="))

    arguments = f"-p {ports[0]} -t {command} -P {pipeline} -c 50 -d 100 -r 100000 -n 2000000000 -q".split()
    idle = calls()
    with subprocess.Popen(["redis-benchmark", *arguments], stdout=subprocess.DEVNULL) as load:
        try:
            wait_until(lambda: calls() > idle or None, "the load")
            time.sleep(0.05)  # Until all 50 have connected.
            before, began = calls(), time.monotonic()
            time.sleep(seconds)
            return [(calls() - before) / (time.monotonic() - began)]
        finally:
            load.kill()


def report_throughput(options: argparse.Namespace) -> None:
    with ExitStack() as cleanup:
        nodes = start_group(cleanup, SERVER, PORT)
        primary = nodes[0].port
        start_proxy(cleanup, nodes)
        start_haproxy(cleanup, primary)
        entries = {"Direct": primary, "Replica": nodes[1].port, "vigil proxy": PROXY_PORT, "HAProxy": HAPROXY_PORT}
        routes = {name: (port, primary) for name, port in entries.items()}
        if options.baseline:
            baseline = start_group(cleanup, options.baseline, PORT + 3)[0].port
            routes["Direct, baseline"] = (baseline, baseline)
        print(f"| 1,000 commands/s (share of direct) | {' | '.join(routes)} |\n|---|{'--:|' * len(routes)}")
        for command, pipeline in sorted(WORKLOADS, reverse=True):  # SET first, so that GET finds values.
            measure = functools.partial(throughput, options.seconds, command, pipeline)
            [rates] = medians(routes, measure, options.rounds, options.warm_up)
            cells = [f"{rate / 1000:.0f} ({rate / rates['Direct']:.2f})" for rate in rates.values()]
            print(f"| {command.upper()}, pipeline {pipeline} | {' | '.join(cells)} |", flush=True)


def crowd(cleanup: ExitStack, port: int) -> None:
    """Connections that have each written once, and readers that ask for 100 MB each and read nothing."""
    clients = [cleanup.enter_context(closing(Client(port))) for _ in range(CONNECTIONS)]
    for client in clients:
        client.sock.sendall(Client.encode(["INCR", "count"]))
    for client in clients:
        client.read()
    clients[0].call("SET", "large", "x" * 100_000)
    for _ in range(SLOW_READERS):
        cleanup.enter_context(socket.create_connection(("127.0.0.1", port))).sendall(b"GET large\r\n" * 1000)
    time.sleep(1)
    for client in clients[::100]:
        client.call("INCR", "count")


def report_memory() -> None:
    def buffers(node: Server) -> str:
        memory = info(node.port, "memory")
        return f"{int(memory['vigil_memory_buffers']) / 1e6:.0f} of {int(memory['vigil_memory_budget']) / 1e6:.0f}"

    print(f"\n| {CONNECTIONS:,} connections and {SLOW_READERS} slow readers through | Its memory, MB | The primary's buffers, MB |")
    print("|---|--:|--:|")
    with ExitStack() as cleanup:
        primary, replica, _ = nodes = start_group(cleanup, f"env VIGIL_HEAP={SMALL_HEAP_MIB} {SERVER}", PORT)
        with ExitStack() as clients:
            crowd(clients, replica.port)
            print(f"| Replica | buffers: {buffers(replica)} | {buffers(primary)} |")
        wait_until(lambda: info(primary.port, "clients")["vigil_relayed_clients"] == "0" or None, "the clients to leave")
        proxy = start_proxy(cleanup, nodes)
        crowd(cleanup, PROXY_PORT)
        [peak_kib] = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{proxy}/status").read_text())
        print(f"| vigil proxy | peak RSS: {int(peak_kib) * 1024 / 1e6:.0f} | {buffers(primary)} |")


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that are discarded")
    parser.add_argument("--seconds", type=float, default=0.6)
    parser.add_argument("--baseline", metavar="SERVER_COMMAND")
    options = parser.parse_args()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    report_throughput(options)
    report_memory()


if __name__ == "__main__":
    main()
