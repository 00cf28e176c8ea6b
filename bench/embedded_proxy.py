#!/usr/bin/env python3
"""The embedded proxy, in a JVM without flags, beside `vigil proxy`: throughput, and its heap with 100 busy connections.

The two take turns with the load of forwarding.py, and the table has medians. Needs redis-benchmark.
"""
import argparse
import subprocess
import tempfile
import time
from contextlib import ExitStack

from comparison import PORT, ROOT, medians, wait_until
from forwarding import PROXY_PORT, SERVER, WORKLOADS, info, start_group, start_proxy, throughput
from servers import Server

EMBEDDED_PORT = PROXY_PORT + 1
CONNECTIONS = 100


def start_embedded(cleanup: ExitStack, nodes: list[Server]) -> subprocess.Popen[str]:
    jars, jdk = (ROOT / "target/built").read_text().splitlines()
    classes = cleanup.enter_context(tempfile.TemporaryDirectory())
    path = ":".join([classes, *(str(ROOT / jars / f"{name}.jar") for name in ("core", "lua", "transport"))])
    # ./vigil build leaves embed out.
    subprocess.run([f"{jdk}/bin/javac", "-cp", path, "-sourcepath", "embed/src/main/java", "-d", classes, "bench/EmbeddedProxy.java"], cwd=ROOT, check=True)
    command = [f"{jdk}/bin/java", "-cp", path, "EmbeddedProxy", str(EMBEDDED_PORT), *(f"127.0.0.1:{node.port}" for node in nodes)]
    process = cleanup.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    cleanup.callback(process.kill)
    heap_bytes(process)  # It replies once it listens.
    return process


def heap_bytes(proxy: subprocess.Popen[str]) -> int:
    assert proxy.stdin and proxy.stdout
    print(file=proxy.stdin, flush=True)
    return int(proxy.stdout.readline())


def report_heap(cleanup: ExitStack, proxy: subprocess.Popen[str], primary: int) -> None:
    arguments = f"-p {EMBEDDED_PORT} -t set -P 16 -c {CONNECTIONS} -d 100 -r 100000 -n 2000000000 -q".split()
    load = cleanup.enter_context(subprocess.Popen(["redis-benchmark", *arguments], stdout=subprocess.DEVNULL))
    cleanup.callback(load.kill)
    wait_until(lambda: int(info(primary, "clients")["vigil_relayed_clients"]) >= CONNECTIONS or None, "the connections")
    samples = []
    for _ in range(5):
        time.sleep(0.3)
        samples.append(heap_bytes(proxy))
    print(f"\nWith {CONNECTIONS} busy connections, the embedded proxy holds at most {max(samples) / 1e6:.1f} MB of heap.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--warm-up", type=int, default=8, help="rounds that are discarded")
    parser.add_argument("--seconds", type=float, default=0.5)
    options = parser.parse_args()
    with ExitStack() as cleanup:
        nodes = start_group(cleanup, SERVER, PORT)
        primary = nodes[0].port
        start_proxy(cleanup, nodes)
        proxy = start_embedded(cleanup, nodes)
        workloads = sorted(WORKLOADS, reverse=True)  # SET first, so that GET finds values.

        # Each round has every workload, so that no compiler is still busy with a new one after the warm-up.
        def measure(port: int) -> list[float]:
            return [throughput(options.seconds, command, pipeline, (port, primary))[0] for command, pipeline in workloads]

        results = medians({"separate": PROXY_PORT, "embedded": EMBEDDED_PORT}, measure, options.rounds, options.warm_up)
        print("| 1,000 commands/s | `vigil proxy` | Embedded | Ratio |\n|---|--:|--:|--:|")
        for (command, pipeline), rates in zip(workloads, results, strict=True):
            separate, embedded = rates.values()
            print(f"| {command.upper()}, pipeline {pipeline} | {separate / 1000:.0f} | {embedded / 1000:.0f} | {embedded / separate:.2f} |")
        report_heap(cleanup, proxy, primary)


if __name__ == "__main__":
    main()
