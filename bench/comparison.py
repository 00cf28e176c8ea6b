"""What the rows of compare.py share: the contestants, the table's lines and the load generator."""
import argparse
import ctypes
import functools
import itertools
import os
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import ExitStack, closing, suppress
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

from clusters import SLOTS
from servers import Server

ROOT = Path(__file__).resolve().parent.parent
PORT = 7600

Subject = TypeVar("Subject")


class Build(NamedTuple):
    name: str
    server: str
    cli: str


class Row(NamedTuple):
    """`figures` is keyed by "vigil", "previous" and the peer's name."""

    work: str
    unit: str
    figures: dict[str, float]
    target: str
    peer: str = "Valkey"


class Load(NamedTuple):
    per_second: float
    p99_ms: float
    p999_ms: float
    worst_ms: float
    median_ms: float
    replies: float
    get_p99_ms: float
    set_p99_ms: float
    set_median_ms: float


def start(cleanup: ExitStack, build: Build, port: int, *options: object) -> Server:
    server = Server(build.name, build.server, port, "--bind", "127.0.0.1", "--save", "", *options)
    cleanup.callback(shutil.rmtree, server.dir)
    cleanup.callback(server.kill)
    return server


def start_all(cleanup: ExitStack, args: argparse.Namespace, *options: object) -> dict[str, Server]:
    return {build.name: start(cleanup, build, port, *options) for port, build in enumerate(args.builds, PORT)}


def pipelined(server: Server, commands: Iterable[Sequence[object]]) -> list[Any]:
    """The replies, none of which may be an error."""
    replies, remaining = [], iter(commands)
    with closing(server.client()) as client:
        while batch := list(itertools.islice(remaining, 100)):
            client.sock.sendall(b"".join(map(client.encode, batch)))
            replies += [client.read() for _ in batch]
    return replies


def cpu_seconds(server: Server) -> float:
    return process_cpu_seconds(server.pid)


def process_cpu_seconds(pid: int) -> float:
    """Of all its threads, without the 10 ms steps of Server.cpu_s."""
    clock = ctypes.c_int()
    if error := ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise OSError(error, os.strerror(error))
    return time.clock_gettime(clock.value)


def cpu_without_compilers(pids: Iterable[int]) -> float:
    """In seconds. The JIT compilers take minutes to finish when several JVMs share the cores."""
    seconds = 0.0
    for pid in pids:
        seconds += process_cpu_seconds(pid)  # Unlike a sum over its threads, this never falls when one ends.
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):
                if "Compiler" in (thread / "comm").read_text():
                    seconds -= int((thread / "schedstat").read_text().split()[0]) / 1e9
    return seconds


def medians(subjects: dict[str, Subject], measure: Callable[[Subject], Sequence[float]], rounds: int,
            warm_up: int = 0) -> list[dict[str, float]]:
    """For each figure that `measure` returns, its median by subject. The subjects take turns in every round."""
    results = [{name: measure(subject) for name, subject in subjects.items()} for _ in range(warm_up + rounds)][warm_up:]
    count = len(next(iter(results[0].values())))
    return [{name: statistics.median(result[name][index] for result in results) for name in subjects}
            for index in range(count)]


def wait_until(find: Callable[[], Subject | None], what: str) -> Subject:
    deadline = time.monotonic() + 120
    while (found := find()) is None:
        if time.monotonic() > deadline:
            raise SystemExit(f"timed out waiting for {what}")
        time.sleep(0.1)
    return found


def pin(pid: int, cpus: Iterable[int]) -> None:
    """Threads that start later inherit it."""
    for thread in os.listdir(f"/proc/{pid}/task"):
        try:
            os.sched_setaffinity(int(thread), cpus)
        except ProcessLookupError:
            continue  # It has just ended.


@functools.cache
def compiled(name: str, *flags: str) -> Path:
    program = ROOT / "target/bench" / name
    program.parent.mkdir(parents=True, exist_ok=True)
    subprocess.run(["gcc", "-O2", "-Wall", "-Wextra", *flags, "-o", program, ROOT / f"bench/{name}.c"], check=True)
    return program


def load(work: str, port: int, keys: int, clients: int = 1, seconds: float = 0, rate: int = 0, depth: int = 1,
         slots: int = SLOTS) -> Load:
    """See load.c."""
    command = [str(word) for word in (compiled("load"), work, port, clients, keys, seconds, rate, depth, slots)]
    return Load(*map(float, subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.split()))
