#!/usr/bin/env python3
"""The time of `vigil import` against a stock replica's full sync, the pause at its cut-over, and its memory.

usage: live_import.py --valkey PROGRAM [--keys 1000000] [--nodes 3] [--durability always] [--cases strings:12,strings:1,mixed:1] [--no-verify]

A case is a dataset and a number of source shards. `strings` have random values of 100 bytes; `mixed` has a third each of those,
the same with a TTL, and hashes of five fields. The pause lasts from a client's last INCR on the source to its first on the target.
The first case meets cold nodes. `--no-verify` aborts each import after its copy, which halves the time of a run.
"""
import argparse
import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path

from clusters import wait_until
from servers import Client, Server

ROOT = Path(__file__).resolve().parent.parent
SOURCE, REPLICA, TARGET = 7400, 7399, 7390
OPTIONS = ("--bind", "127.0.0.1", "--save", "", "--repl-diskless-sync-delay", "0")
COMMAND = [str(ROOT / "vigil"), "import", "--from", f"redis://127.0.0.1:{SOURCE}", "--to", f"redis://127.0.0.1:{TARGET}"]
FILL = """
local text = {}
for i = 1, 10100 do text[i] = string.char(math.random(0, 255)) end
text = table.concat(text)
for i = 1, tonumber(ARGV[1]) do
  local key, value, kind = KEYS[1] .. i, text:sub(i % 10000 + 1, i % 10000 + 100), ARGV[2] == 'mixed' and i % 3
  if kind == 1 then redis.call('SET', key, value, 'EX', 86400)
  elseif kind == 2 then redis.call('HSET', key, 'a', i, 'b', i, 'c', i, 'd', i, 'e', value:sub(1, 50))
  else redis.call('SET', key, value) end
end
"""


def start(cleanup: ExitStack, program: str, port: int, *options: str) -> Server:
    server = Server("import", program, port, *options)
    cleanup.callback(server.kill)
    return server


def start_source(cleanup: ExitStack, args: argparse.Namespace, dataset: str, shards: int) -> str:
    """Returns a key of the first node."""
    clustered = ("--cluster-enabled", "yes" if shards > 1 else "no")
    clients = [start(cleanup, args.valkey, SOURCE + i, *OPTIONS, *clustered).client() for i in range(shards)]
    tags = ["key:"] * shards
    if shards > 1:
        for i, client in enumerate(clients):
            slots = range(i * 16384 // shards, (i + 1) * 16384 // shards)
            client.call("CLUSTER", "ADDSLOTSRANGE", slots[0], slots[-1])
            for other in range(i):
                client.call("CLUSTER", "MEET", "127.0.0.1", SOURCE + other)
            tags[i] = next(f"{{{n}}}" for n in range(10000) if client.call("CLUSTER", "KEYSLOT", n) in slots)
        wait_until("a cluster", lambda: all(b"cluster_state:ok" in each.call("CLUSTER", "INFO") for each in clients))
    for i, client in enumerate(clients):
        client.call("EVAL", FILL, 1, tags[i], args.keys // shards, dataset)
    return tags[0] + "counter"


def full_sync_s(program: str) -> float:
    with ExitStack() as cleanup:
        client = start(cleanup, program, REPLICA, *OPTIONS).client()
        began = time.perf_counter()
        client.call("REPLICAOF", "127.0.0.1", SOURCE)
        wait_until("a full sync", lambda: client.info("replication")["master_link_status"] == "up")
        return time.perf_counter() - began


def pause_s(key: str, tool: "subprocess.Popen[str]") -> float:
    source, target = Client(SOURCE), Client(TARGET)
    count, last = 0, 0.0
    while not tool.poll():
        time.sleep(0.002)
        with suppress(RuntimeError):
            count, last = source.call("INCR", key), time.perf_counter()
            continue
        with suppress(RuntimeError):
            if target.call("INCR", key) != count + 1:
                raise SystemExit("the counter differs")
            return time.perf_counter() - last
    raise SystemExit("the import has failed")


def steps(at: dict[str, float]) -> str:
    return f"(read {at['Checking'] - at['Reading']:.1f}, check {at['Copying'] - at['Checking']:.1f})"


def measure(key: str) -> tuple[float, str]:
    with subprocess.Popen(COMMAND, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as tool, ThreadPoolExecutor() as pool:
        assert tool.stdin and tool.stdout
        pause = pool.submit(pause_s, key, tool)
        at: dict[str, float] = {}
        for line in tool.stdout:
            at.setdefault(re.split(r"\W", line)[0], time.perf_counter())
            if "Type cutover" in line:
                rss_kib = int(Path(f"/proc/{tool.pid}/status").read_text().split("VmHWM:")[1].split()[0])
                print("cutover", file=tool.stdin, flush=True)
        pause_ms = pause.result() * 1000
    return at["Copied"] - at["Reading"], (
        f"{steps(at)}, verification {at['Verified'] - at['Copied']:.1f} s, pause {pause_ms:.0f} ms, peak RSS {rss_kib // 1024} MiB")


def measure_copy(nodes: list[Server]) -> tuple[float, str]:
    at: dict[str, float] = {}
    cpu_s = -sum(sum(each.cpu_s()) for each in nodes)
    with subprocess.Popen(COMMAND, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as tool:
        assert tool.stdout
        for line in tool.stdout:
            at.setdefault(re.split(r"\W", line)[0], time.perf_counter())
            if "Copied" in at:
                tool.terminate()
    cpu_s += sum(sum(each.cpu_s()) for each in nodes)
    subprocess.run([*COMMAND, "--abort"], check=True, stdout=subprocess.DEVNULL)
    return at["Copied"] - at["Reading"], f"{steps(at)}, the nodes' CPU {cpu_s:.1f} s"


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--valkey", required=True)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--durability", default="always")
    parser.add_argument("--cases", default="strings:12,strings:1,mixed:1")
    parser.add_argument("--no-verify", action="store_true")
    args = parser.parse_args()
    with ExitStack() as group:
        members = [f"127.0.0.1:{TARGET + i}" for i in range(args.nodes)]
        nodes = [start(group, str(ROOT / "bin/vigil-server"), TARGET + i, "--bind", "127.0.0.1", "--vigil-group", *members,
                       "--vigil-group-durability", args.durability) for i in range(args.nodes)]
        clients = [each.client() for each in nodes]
        wait_until("a group", lambda: all(each.info().get("vigil_ready") == "1" for each in clients))
        for case in args.cases.split(","):
            dataset, shards = case.split(":")
            with ExitStack() as cleanup:
                key = start_source(cleanup, args, dataset, int(shards))
                stock = full_sync_s(args.valkey) if shards == "1" else None
                copy, details = measure_copy(nodes) if args.no_verify else measure(key)
                ratio = f"; {copy / stock:.1f} times a full sync of {stock:.1f} s" if stock else ""
                print(f"{case}: copy {copy:.1f} s {details}{ratio}", flush=True)
            clients[0].call("FLUSHALL")


if __name__ == "__main__":
    main()
