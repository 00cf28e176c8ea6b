#!/usr/bin/env python3
"""Server CPU per command under production settings, side by side in one run.

Each scenario starts fresh servers. `cold` measures the first commands after startup, once; the
others discard ten warm-up rounds and print medians. Needs redis-benchmark and openssl.
"""
import argparse
import csv
import shutil
import statistics
import subprocess
import tempfile
import time
from contextlib import ExitStack
from typing import NamedTuple

from servers import Server, parse_targets

TLS_PORT_OFFSET = 50


class Scenario(NamedTuple):
    tests: str
    requests: int
    client_options: str
    server_options: str = ""
    tls: bool = False
    warm: bool = True


class Result(NamedTuple):
    per_second: float
    p99_ms: float
    cpu_us: float


SMALL = "-d 100 -r 100000"
SCENARIOS = {
    "cold": Scenario("set,get,hset,lpush,zadd", 100_000, f"-P 16 {SMALL}", warm=False),
    "tls": Scenario("set,get", 40_000, SMALL, tls=True),
    "tls-connect": Scenario("get", 600, "-k 0 -c 4", tls=True),
    "aof": Scenario("set", 800_000, f"-P 16 {SMALL}", "--appendonly yes"),
    "aof-always": Scenario("set", 40_000, SMALL, "--appendonly yes --appendfsync always"),
    "values-64k": Scenario("set,get", 15_000, "-d 65536 -r 2000"),
    "evicting": Scenario("set", 600_000, "-P 16 -d 100 -r 10000000", "--maxmemory 50mb --maxmemory-policy allkeys-lru"),
}


def create_certificate(directory: str) -> list[str]:
    """Returns the server options that use a new self-signed certificate."""
    key, cert = f"{directory}/key.pem", f"{directory}/cert.pem"
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost".split()
    subprocess.run([*request, "-keyout", key, "-out", cert], capture_output=True, check=True)
    return ["--tls-cert-file", cert, "--tls-key-file", key, "--tls-auth-clients", "no"]


def cpu_seconds(server: Server) -> float:
    """From Linux's CPU clock of that process. /proc counts in steps of 10 ms, too coarse for a short round."""
    return time.clock_gettime(~server.pid << 3 | 2)


def measure(server: Server, scenario: Scenario) -> Result:
    target = f"--tls --insecure -p {server.port + TLS_PORT_OFFSET}" if scenario.tls else f"-p {server.port}"
    command = f"redis-benchmark {target} {scenario.client_options} -n {scenario.requests} -t {scenario.tests} --csv"
    before = cpu_seconds(server)
    output = subprocess.run(command.split(), capture_output=True, text=True, check=True, timeout=120).stdout
    cpu_s = cpu_seconds(server) - before
    rows = list(csv.DictReader(line for line in output.splitlines() if line.startswith('"')))
    return Result(
        statistics.harmonic_mean([float(row["rps"]) for row in rows]),
        max(float(row["p99_latency_ms"]) for row in rows),
        cpu_s * 1e6 / (scenario.requests * len(rows)),
    )


def medians_of(rounds: list[list[Result]]) -> list[Result]:
    """One result per server, each figure the median of its rounds."""
    return [Result(*map(statistics.median, zip(*results, strict=True))) for results in zip(*rounds, strict=True)]


def compare(name: str, args: argparse.Namespace, tls_options: list[str]) -> None:
    scenario = SCENARIOS[name]
    with ExitStack() as cleanup:
        servers = []
        for port, (label, command) in enumerate(parse_targets(args.targets), args.port):
            options = ["--bind", "127.0.0.1", "--save", "", *scenario.server_options.split()]
            if scenario.tls:
                options += ["--tls-port", str(port + TLS_PORT_OFFSET), *tls_options]
            server = Server(label, command, port, *options)
            cleanup.callback(shutil.rmtree, server.dir)
            cleanup.callback(server.kill)
            servers.append(server)
        discarded, counted = (args.warm_up, args.rounds) if scenario.warm else (0, 1)
        rounds = [[measure(server, scenario) for server in servers] for _ in range(discarded + counted)][discarded:]
    medians = medians_of(rounds)
    for server, result in zip(servers, medians, strict=True):
        print(f"{name:12} {server.name:8} {result.per_second:9.0f} {result.p99_ms:8.2f} {result.cpu_us:10.2f}"
              f" {result.cpu_us / medians[0].cpu_us:8.2f}x", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--warm-up", type=int, default=10, help="rounds that are discarded")
    parser.add_argument("--only", default=",".join(SCENARIOS), help="scenarios to run (default: %(default)s)")
    parser.add_argument("--port", type=int, default=7400, help="the first server's port")
    parser.add_argument("targets", nargs="+", metavar="NAME=COMMAND")
    args = parser.parse_args()
    names = args.only.split(",")
    if not set(names) <= set(SCENARIOS):
        parser.error(f"--only accepts {', '.join(SCENARIOS)}")
    if args.rounds < 1:
        parser.error("--rounds must be at least 1")
    print(f"{'scenario':12} {'server':8} {'req/s':>9} {'p99 ms':>8} {'cpu us/op':>10} {'vs first':>9}")
    with tempfile.TemporaryDirectory() as directory:
        tls_options = create_certificate(directory)
        for name in names:
            compare(name, args, tls_options)


if __name__ == "__main__":
    main()
