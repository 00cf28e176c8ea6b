#!/usr/bin/env python3
"""Counts stale reads: Vigil's near cache, beside Jedis's client-side cache on Valkey with Sentinels. Needs root and nft.

One application writes a key, and then another reads it ten times. A read is stale if it is older than the last
acknowledged write. Each row covers a fault and the same time after its end; a killed node stays down.
"""
import argparse
import os
import re
import shlex
import subprocess
import time
from collections import Counter
from contextlib import ExitStack, closing
from dataclasses import dataclass

from comparison import PORT, ROOT, Build, wait_until
from everyday import start_sentinel
from faults import OWN_GROUP, isolate_network, kill
from forwarding import PROXY_PORT, SERVER, info, start_front
from group_speed import start_group, start_valkey
from servers import Client, Server

READS_PER_WRITE = 10
SENTINEL_PORT = PORT + 10
# Marks the reader's connections to the nodes, so that a partition can drop both directions.
FIREWALL = """add table inet stale
add chain inet stale out {{ type filter hook output priority 0; }}
add chain inet stale cut {{ type filter hook output priority 1; }}
add rule inet stale out meta skgid {reader} tcp dport {first}-{last} ct mark set 1
"""


class Application:
    def __init__(self, cleanup: ExitStack, kind: str, port: int) -> None:
        jdk = (ROOT / "target/built").read_text().splitlines()[1]
        jars = (ROOT / "tests/it/target/test.classpath").read_text().strip().split(":")
        path = ":".join(jar for jar in jars if re.search(r"/redis/clients/|commons-pool2|slf4j-api|/gson/|/org/json/", jar))
        command = [*shlex.split(OWN_GROUP), f"{jdk}/bin/java", "-XX:TieredStopAtLevel=1",
                   "-cp", path, str(ROOT / "bench/CachingClient.java"), kind, str(port)]
        self.process = cleanup.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        cleanup.callback(self.process.kill)

    def ask(self, line: object = "") -> str:
        assert self.process.stdin and self.process.stdout
        print(line, file=self.process.stdin, flush=True)
        return str(self.process.stdout.readline()).strip()


@dataclass
class Deployment:
    nodes: list[Server]
    lookup: tuple[int, str]  # A port that names the primary, and the name to ask for
    writer: Application
    reader: Application
    cache_pid: int
    sent: int = 0
    acknowledged: int = 0

    def primary(self) -> Server:
        with closing(Client(self.lookup[0])) as client:
            port = int(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", self.lookup[1])[1])
        return next(node for node in self.nodes if node.port == port)

    def run(self, seconds: float) -> Counter[str]:
        counts: Counter[str] = Counter()
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.sent += 1
            if self.writer.ask(self.sent) == "OK":
                self.acknowledged = self.sent
                counts["writes"] += 1
            for _ in range(READS_PER_WRITE):
                reply = self.reader.ask()
                if reply == "failed":
                    counts["failed"] += 1
                    break
                counts.update(reads=1, stale=int(reply == "null" or int(reply) < self.acknowledged))
            time.sleep(0.005)
        return counts


def vigil(cleanup: ExitStack) -> Deployment:
    nodes = start_group(cleanup, Build("vigil", OWN_GROUP + SERVER, ""), PORT, "always", "--vigil-group-near-cache", "hot:")
    command = [*shlex.split(OWN_GROUP), str(ROOT / "vigil"), "proxy", "--group", *(f"127.0.0.1:{node.port}" for node in nodes)]
    ports = PROXY_PORT, PROXY_PORT + 1
    proxies = [start_front(cleanup, port, *command, "--port", str(port)) for port in ports]
    writer, reader = (Application(cleanup, "proxy", port) for port in ports)
    return Deployment(nodes, (nodes[1].port, "mymaster"), writer, reader, proxies[1])


def valkey(cleanup: ExitStack, server: str) -> Deployment:
    nodes = start_valkey(cleanup, Build("valkey", OWN_GROUP + server, ""), PORT, "always")
    for index in range(3):
        start_sentinel(cleanup, server, SENTINEL_PORT + index)

    def has_quorum() -> bool | None:
        try:
            return "sentinels=3" in info(SENTINEL_PORT, "sentinel")["master0"] or None
        except ConnectionRefusedError:
            return None

    wait_until(has_quorum, "the Sentinels")
    writer, reader = (Application(cleanup, "sentinel", SENTINEL_PORT) for _ in range(2))
    return Deployment(nodes, (SENTINEL_PORT, "m"), writer, reader, reader.process.pid)


def nft(rules: str) -> None:
    subprocess.run(["nft", "-f", "-"], input=rules + "\n", text=True, check=True)


def drop(cleanup: ExitStack, match: str) -> None:
    nft(f"add rule inet stale cut {match} drop")
    cleanup.callback(nft, "flush chain inet stale cut")


def measure(name: str, deployment: Deployment, seconds: float) -> None:
    def row(label: str, fault: ExitStack) -> int:
        with fault:
            counts = deployment.run(seconds)
        counts += deployment.run(seconds)
        print(f"| {name} | {label} | {counts['writes']} | {counts['reads']} | {counts['failed']} | {counts['stale']} |", flush=True)
        return counts["reads"]

    nft(FIREWALL.format(reader=deployment.cache_pid, first=PORT, last=PORT + 2))
    deployment.writer.ask(0)
    deployment.reader.ask()
    fault = ExitStack()
    reads = row("None", fault)
    misses = int(re.findall(r"\d+", info(deployment.primary().port, "commandstats")["cmdstat_get"])[0])
    if 2 * misses > reads:
        raise SystemExit(f"{name} hardly caches: {misses} of {reads} reads reached the primary")
    drop(fault, "ct mark 1")
    row("Reader cut off", fault)
    drop(fault, f"meta skgid {os.stat(f'/proc/{deployment.primary().pid}').st_gid}")
    row("Primary cut off", fault)
    kill(fault, deployment.primary().pid)
    row("Primary killed", fault)
    nft("delete table inet stale")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("valkey", help="the folder of valkey-server")
    parser.add_argument("--seconds", type=float, default=5, help="the length of each fault")
    options = parser.parse_args()
    subprocess.run([ROOT / "dev/build", "--changed"], check=True)
    isolate_network()
    print("| Cache | Fault | Writes | Reads | Failed reads | Stale reads |\n|---|---|--:|--:|--:|--:|")
    with ExitStack() as cleanup:
        measure("Jedis on Valkey", valkey(cleanup, f"{options.valkey}/valkey-server"), options.seconds)
    with ExitStack() as cleanup:
        measure("Vigil", vigil(cleanup), options.seconds)


if __name__ == "__main__":
    main()
