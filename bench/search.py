#!/usr/bin/env python3
"""Search indexes and vector sets, beside hnswlib and Redis's vector sets. README.md says what it needs."""
import argparse
import signal
import sys
import time

from comparison import PORT, ROOT, Build
from search_filters import stall_rows, tag_rows
from search_vectors import vector_rows

ROWS = {"vectors": vector_rows, "tags": tag_rows, "stalls": stall_rows}
SUBJECTS = ["hnswlib", "vigil-ft", "vigil-noquant", "redis-noquant", "vigil-q8", "redis-q8"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), help="what to measure")
    parser.add_argument("--subjects", nargs="+", choices=SUBJECTS, default=SUBJECTS, help="of the vector rows")
    parser.add_argument("--embeddings", default=ROOT / "target/embeddings", help="from bench/embeddings/make")
    parser.add_argument("--vectors", type=int, default=20_000, help="in each graph; the next 500 are the queries")
    parser.add_argument("--keys", type=int, default=1_000_000, help="of the tag and stall rows")
    parser.add_argument("--rounds", type=int, default=7, help="of each query, after the warm-up")
    parser.add_argument("--port", type=int, default=PORT, help="the first of six")
    for name, program in ("vigil", "bin/vigil-server"), ("redis", ".build/packages/redis-server/bin/redis-server"):
        parser.add_argument(f"--{name}", default=str(ROOT / program), help="server command")
    args = parser.parse_args()
    if args.vectors < 100 or args.keys < 1000 or args.rounds < 1:
        parser.error("it takes at least 100 vectors, 1,000 keys and one round")
    args.builds = {"vigil": Build("vigil", args.vigil, ""), "redis": Build("redis", args.redis, "")}
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The servers must not outlive a timeout.
    for name in args.rows:
        began = time.monotonic()
        for number, cells in enumerate(ROWS[name](args)):
            print("| " + " | ".join(cells) + " |", flush=True)
            if number == 0:
                print("|---" + "|--:" * (len(cells) - 1) + "|")
        print(f"{name} took {time.monotonic() - began:.0f} s\n", file=sys.stderr)


if __name__ == "__main__":
    main()
