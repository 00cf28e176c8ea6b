#!/usr/bin/env python3
"""A Spring Boot application with default settings: straight to Valkey's primary, and through the starter to a group.

32 threads share one RedisTemplate. Latency is GET's median at 2,000 commands per second. Needs gcc.
"""
import argparse
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

from comparison import PORT, ROOT, Build, compiled
from forwarding import SERVER
from group_speed import start_group, start_valkey
from servers import fill

# The prefix, the number of keys, and the commands per write.
MIXED = "key: 100000 10"
HOT = "hot: 1000 1000"
CHANGING = "hot: 1000 2"


class Application:
    def __init__(self, cleanup: ExitStack, java: list[str], target: str, seconds: int) -> None:
        self.process = cleanup.enter_context(subprocess.Popen([*java, "bench.SpringLoad", target], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        self.seconds = seconds

    def run(self, load: str, rate: int, seconds: int) -> int:
        assert self.process.stdout
        print(load, rate, seconds, file=self.process.stdin, flush=True)
        output = ""
        for line in self.process.stdout:
            if line.startswith("RESULT "):
                return int(line.split()[1])
            output += line
        raise RuntimeError("The application has ended:\n" + output)

    def measure(self, load: str, warm_up: int = 2) -> tuple[int, int]:
        self.run(load, 0, warm_up)
        return self.run(load, 2000, self.seconds), self.run(load, 0, self.seconds)


def build(folder: str) -> list[str]:
    """Compiles the application, and returns the start of its command."""
    subprocess.run([ROOT / "dev/build", "--changed"], check=True)
    jdk = (ROOT / "target/built").read_text().splitlines()[1]
    libraries = (ROOT / "spring/target/test.classpath").read_text().split(":")
    path = ":".join([folder, str(ROOT / "spring/target/classes"), *(jar for jar in libraries if not re.search(r"redisson|jedis|spring-boot.*-4\.", jar))])
    subprocess.run([f"{jdk}/bin/javac", "-proc:none", "-cp", path, "-d", folder, ROOT / "bench/SpringLoad.java"], check=True)
    return [f"{jdk}/bin/java", "-cp", path]


def rows(name: str, java: list[str], switch: Path, options: argparse.Namespace) -> Iterator[tuple[str, tuple[int, int]]]:
    with ExitStack() as cleanup:
        if name == "valkey":
            nodes = start_valkey(cleanup, Build(name, f"{options.valkey}/valkey-server", ""), PORT, "memory")
            target = f"--spring.data.redis.url=redis://127.0.0.1:{PORT}"
        else:
            library = compiled("slow_fsync", "-shared", "-fPIC", "-DDELAY_US=2000")
            nodes = start_group(cleanup, Build(name, f"env LD_PRELOAD={library} SLOW_FSYNC_SWITCH={switch} {SERVER}", ""), PORT, name)
            target = "--vigil.nodes=" + ",".join(f"127.0.0.1:{node.port}" for node in nodes)
        fill(nodes[0].port, 100_000)
        application = Application(cleanup, java, target, options.seconds)
        yield "mixed", application.measure(MIXED, options.warm_up)
        if name == "always":
            switch.touch()
            yield "mixed, 2 ms more per fsync", application.measure(MIXED)
            switch.unlink()
        if name != "memory":
            nodes[0].client().pipeline([("SET", f"hot:{number:012}", "v" * 100) for number in range(1000)])
            yield "hot", application.measure(HOT)
        if name == "always":
            yield "changing", application.measure(CHANGING)
            nodes[0].client().call("CONFIG", "SET", "vigil-group-near-cache", "hot:")
            yield "changing, near cache", application.measure(CHANGING, 5)
            yield "hot, near cache", application.measure(HOT, options.warm_up)
            nodes[0].client().call("CONFIG", "SET", "vigil-group-near-cache", "key:")
            yield "mixed, near cache", application.measure(MIXED, options.warm_up)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("valkey", help="the folder of valkey-server")
    parser.add_argument("deployments", nargs="*", default=["valkey", "memory", "always"])
    parser.add_argument("--warm-up", type=int, default=30, help="seconds")
    parser.add_argument("--seconds", type=int, default=5)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        java = build(folder)
        print("| Deployment | Load | Median, µs | Most GETs per second |\n|---|---|--:|--:|")
        for name in options.deployments:
            for load, (median, rate) in rows(name, java, Path(folder, "slow"), options):
                print(f"| {name} | {load} | {median:,} | {rate:,} |", flush=True)


if __name__ == "__main__":
    main()
