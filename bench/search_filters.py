"""search.py's rows for large indexes: a selective query, and what other clients notice of costly work."""
import argparse
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing

from comparison import cpu_seconds, medians, pipelined, start, wait_until
from durable import serving_primary
from group_scale import info, wait_for
from servers import Server

CREATE = "FT.CREATE docs PREFIX 1 doc: SCHEMA owner TAG n NUMERIC body TEXT".split()
KEYS_PER_OWNER, QUERIES = 10, 10_000
COSTLY = {
    "Sorting every key": ["FT.SEARCH", "docs", "*", "SORTBY", "n", "DESC"],
    "Scoring every key": ["FT.SEARCH", "docs", "common -@n:[0 9]", "WITHSCORES"],
    "A prefix, an infix and a fuzzy term": ["FT.SEARCH", "docs", "word12* | *345* | %word6789%"],
    "A phrase": ["FT.SEARCH", "docs", '"common text"'],
    "Grouping every key": "FT.AGGREGATE docs * GROUPBY 1 @owner REDUCE SUM 1 @n AS total SORTBY 2 @total DESC".split(),
}


def fill(server: Server, keys: int) -> None:
    owners = keys // KEYS_PER_OWNER
    pipelined(server, (["HSET", f"doc:{n}", "owner", f"o{n % owners}", "n", n, "body", f"common text word{n % 50_000}"]
                       for n in range(keys)))


def tag_us(subject: tuple[Server, int]) -> list[float]:
    server, owners = subject
    before = cpu_seconds(server)
    replies = pipelined(server, (["FT.SEARCH", "docs", f"@owner:{{o{n * 7919 % owners}}}", "NOCONTENT"] for n in range(QUERIES)))
    if any(reply[0] < KEYS_PER_OWNER for reply in replies):
        raise SystemExit("a tag query missed keys")
    return [(cpu_seconds(server) - before) / QUERIES * 1e6]


def tag_rows(args: argparse.Namespace) -> Iterator[list[str]]:
    yield ["Keys", f"CPU of a tag query with {KEYS_PER_OWNER} matches, µs"]
    with ExitStack() as cleanup:
        subjects = {}
        for port, keys in enumerate([args.keys // 10, args.keys], args.port):
            server = start(cleanup, args.builds["vigil"], port)
            pipelined(server, [CREATE])
            fill(server, keys)
            subjects[f"{keys:,}"] = server, keys // KEYS_PER_OWNER
        for name, cost in medians(subjects, tag_us, args.rounds, warm_up=10)[0].items():
            yield [name, f"{cost:.1f}"]


def run_to_end(nodes: list[Server], primary: Server, command: list[str]) -> None:
    def is_built(node: Server) -> bool:
        reply = pipelined(node, [["READONLY"], ["FT.INFO", "docs"]])[1]
        return int(reply[reply.index("indexing") + 1]) == 0

    pipelined(primary, [command, ["WAIT", 2, 0]])
    if command == CREATE:
        wait_for(lambda: all(map(is_built, nodes)), "the index")


def stall_rows(args: argparse.Namespace) -> Iterator[list[str]]:
    """The other client writes an indexed key, which needs a replica as well as the primary."""
    yield [f"A group with {args.keys:,} keys", "Duration, s", "Longest wait of another client, ms", "Elections"]
    with ExitStack() as cleanup:
        ports = range(args.port, args.port + 3)
        options = ["--vigil-group-durability", "memory", "--vigil-group", *(f"127.0.0.1:{port}" for port in ports)]
        nodes = [start(cleanup, args.builds["vigil"], port, *options) for port in ports]
        primary = wait_until(lambda: serving_primary(nodes), "the group to form")
        fill(primary, args.keys)
        other = cleanup.enter_context(closing(primary.client()))
        thread = cleanup.enter_context(ThreadPoolExecutor(1))

        def epoch() -> int:
            return max(int(info(node, "replication")["vigil_epoch"]) for node in nodes)

        for name, command in {"Idle": ["BLPOP", "nothing", "3"], "Building the index": CREATE, **COSTLY}.items():
            first_epoch, began, longest = epoch(), time.perf_counter(), 0.0
            work = thread.submit(run_to_end, nodes, primary, command)
            while not wait([work], 0.001).done:
                sent = time.perf_counter()
                other.call("HINCRBY", "doc:0", "n", 1)
                longest = max(longest, time.perf_counter() - sent)
            work.result()
            yield [name, f"{time.perf_counter() - began:.2f}", f"{longest * 1e3:.0f}", str(epoch() - first_epoch)]
