#!/usr/bin/env python3
"""How much of a container's memory holds data, and the peak RSS under overload.

usage: container.py [LIMIT_MIB...]

Starts Vigil with the heap that the launcher picks for each limit, fills it as an allkeys-lru cache,
then runs each load on the full cache. No cgroup is created: the kernel's peak RSS (VmHWM), less the
file pages that it can reclaim, is compared with the limit. Exits with 1 if it is higher. Needs redis-benchmark.
"""
import argparse
import re
import shlex
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from servers import Client, Server

BIN = Path(__file__).resolve().parent.parent / "bin"


def heap_mib(limit_mib: int) -> int:
    """Runs the launcher's own sizing functions on a mock cgroup."""
    functions = re.findall(r"^(?:least|size_heap)\(\) \{.*?^\}", (BIN / "launch").read_text(), re.DOTALL | re.MULTILINE)
    script = "\n".join(functions).replace("/proc/self/cgroup", "cgroup").replace("/sys/fs/cgroup", ".")
    with tempfile.TemporaryDirectory() as mock:
        Path(mock, "cgroup").write_text("0::/\n")
        Path(mock, "memory.max").write_text(f"{limit_mib << 20}\n")
        return int(subprocess.check_output(["sh", "-c", script + "\nsize_heap; echo $heap_mib"], cwd=mock))


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@contextmanager
def stalled_clients(port: int, count: int, request: bytes) -> Iterator[None]:
    with ExitStack() as sockets:
        for _ in range(count):
            sockets.enter_context(socket.create_connection(("127.0.0.1", port))).sendall(request)
        yield


def write(client: Client, mib: int, prefix: str) -> None:
    for batch in range(mib):
        for reply in client.pipeline([("SETRANGE", f"{prefix}:{batch}:{i}", 8000, "x") for i in range(128)]):
            if isinstance(reply, Exception):
                raise reply


def overload(server: Server, client: Client) -> Iterator[str]:
    """Yields the name of each load after running it."""
    benchmark = f"redis-benchmark -q -p {server.port} -r 100000"
    for name, options in (("small commands", "-n 50000 -P 32 -t set,get,lpush,rpop,sadd,hset,zadd"),
                          ("100 writers of 1 MiB", "-n 500 -c 100 -d 1048576 -t set")):
        subprocess.run(f"{benchmark} {options}".split(), stdout=subprocess.DEVNULL, check=True)
        yield name
    client.call("EVAL", "for i = 1, 200000 do cjson.encode({i}) end", 0)
    yield "Lua"
    with stalled_clients(server.port, 600, b"SUBSCRIBE news\r\n"):
        while client.call("PUBSUB", "NUMSUB", "news")[1] < 600:
            pass
        client.call("PUBLISH", "news", "m" * 500_000)
    yield "PUBLISH to 600"
    client.call("SET", "v", "v" * 10_000)
    with stalled_clients(server.port, 60, b"GET v\r\n" * 2000):
        write(client, 32, "readers")
    yield "60 slow readers"
    with stalled_clients(server.port, 1, b"PSYNC ? -1\r\n"):
        write(client, 128, "replica")
    yield "stalled replica"
    http_port = free_port()
    client.call("CONFIG", "SET", "vigil-http-port", http_port)
    with stalled_clients(http_port, 900, b"GET /health HTTP/1.1\r\n"):
        write(client, 32, "http")
    yield "stalled HTTP requests"


def measure(limit_mib: int) -> bool:
    heap = heap_mib(limit_mib)
    server = Server("vigil", f"env VIGIL_HEAP={heap} {shlex.quote(str(BIN / 'vigil-server'))}", free_port(),
                    "--bind", "127.0.0.1", "--save", "", "--maxmemory-policy", "allkeys-lru",
                    "--repl-diskless-sync-delay", 0)
    try:
        with closing(server.client()) as client:
            write(client, limit_mib, "key")
            used = int(client.info("memory")["used_memory"]) / 2**20
            print(f"limit {limit_mib} MiB, heap {heap} MiB, used_memory {used:.0f} MiB ({used / limit_mib:.1%})")
            for load in overload(server, client):
                client.call("PING")
                print(f"  peak RSS {server.peak_rss_bytes() >> 20} MiB after {load}", flush=True)
        file_kib = int(re.findall(r"RssFile:\s+(\d+)", Path(f"/proc/{server.pid}/status").read_text())[0])
        print(f"  {file_kib >> 10} MiB of it are file pages")
        return bool(server.peak_rss_bytes() - (file_kib << 10) < limit_mib << 20)
    except (OSError, RuntimeError, subprocess.CalledProcessError):
        print(Path(server.log.name).read_text()[-3000:], file=sys.stderr)
        raise
    finally:
        server.kill()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("limits", nargs="*", type=int, default=[256, 512, 1024, 4096], metavar="LIMIT_MIB")
    results = [measure(limit) for limit in parser.parse_args().limits]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
