"""search.py's rows for HNSW graphs: recall, CPU, memory and load time."""
import argparse
import os
import statistics
import tempfile
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing

import hnswlib
import numpy as np
from comparison import Build, cpu_seconds, pipelined, start

DIMENSION, QUERIES, K = 384, 500, 10
M, EF_CONSTRUCTION = 16, 200
EFS = [10, 20, 40, 100]
RECALL = 0.95
INSERTS_PER_TURN, LOADS = 1000, 3


class Library:
    """hnswlib, in this process and on one thread."""

    def __init__(self, capacity: int) -> None:
        self.capacity = capacity

    def reset(self) -> None:
        self.index = hnswlib.Index("cosine", DIMENSION)
        self.index.init_index(self.capacity, M, EF_CONSTRUCTION)

    def put(self, ids: Iterable[int], vectors: np.ndarray) -> None:
        self.index.add_items(vectors, list(ids), num_threads=1)

    def nearest(self, queries: np.ndarray, ef: int) -> list[list[int]]:
        self.index.set_ef(ef)
        return self.index.knn_query(queries, K, num_threads=1)[0].tolist()

    def cpu_s(self) -> float:
        return time.thread_time()

    def memory(self) -> int:
        """Leaves out its locks and its map of labels, which it does not report."""
        return self.index.index_file_size()

    def load_s(self, query: np.ndarray) -> float:
        with tempfile.NamedTemporaryFile() as file:
            self.index.save_index(file.name)
            self.index = hnswlib.Index("cosine", DIMENSION)
            began = time.perf_counter()
            self.index.load_index(file.name)
            self.nearest(query, K)
            return time.perf_counter() - began


class Store:
    """A server with an index over hashes (`kind` is "ft"), or with a vector set of that quantization."""

    def __init__(self, cleanup: ExitStack, build: Build, port: int, kind: str) -> None:
        self.cleanup, self.build, self.kind = cleanup, build, kind
        self.empty = self.server = start(cleanup, build, port)

    def reset(self) -> None:
        pipelined(self.server, [["FLUSHALL", "SYNC"]])
        if self.kind == "ft":
            options = f"TYPE FLOAT32 DIM {DIMENSION} DISTANCE_METRIC COSINE M {M} EF_CONSTRUCTION {EF_CONSTRUCTION}"
            pipelined(self.server, [f"FT.CREATE graph SCHEMA v VECTOR HNSW 10 {options}".split()])

    def put(self, ids: Iterable[int], vectors: np.ndarray) -> None:
        pipelined(self.server, (
            ["HSET", key, "v", vector.tobytes()] if self.kind == "ft"
            else ["VADD", "graph", "FP32", vector.tobytes(), key, self.kind, "M", M, "EF", EF_CONSTRUCTION]
            for key, vector in zip(ids, vectors, strict=True)))

    def nearest(self, queries: np.ndarray, ef: int) -> list[list[int]]:
        search = ["FT.SEARCH", "graph", f"*=>[KNN {K} @v $q EF_RUNTIME {ef}]", "NOCONTENT", "DIALECT", 2, "PARAMS", 2, "q"]
        replies = pipelined(self.server, (
            [*search, query.tobytes()] if self.kind == "ft"
            else ["VSIM", "graph", "FP32", query.tobytes(), "COUNT", K, "EF", ef, "NOTHREAD"]
            for query in queries))
        return [[int(key) for key in reply if isinstance(key, bytes)] for reply in replies]

    def cpu_s(self) -> float:
        return cpu_seconds(self.server)

    def memory(self) -> int:
        with closing(self.server.client()) as client:
            return int(client.info("memory")["used_memory"])

    def load_s(self, query: np.ndarray) -> float:
        """From the start of a new process to its first answer, less the start time of an empty one."""
        pipelined(self.server, [["SAVE"]])
        self.server.kill()
        self.server = start(self.cleanup, self.build, self.empty.port, "--dir", self.empty.dir)
        self.nearest(query, K)
        return time.perf_counter() - self.server.started - self.empty.ready_s


def recalls(subject: Library | Store, vectors: np.ndarray, queries: np.ndarray) -> list[float]:
    """By EF. The embeddings have unit length, so their dot product is the cosine."""
    truth = np.argpartition(-queries @ vectors.T, K)[:, :K]
    return [statistics.mean(len(set(found) & set(best)) / K for found, best in zip(subject.nearest(queries, ef), truth, strict=True))
            for ef in EFS]


def query_us(subject: Library | Store, queries: np.ndarray, ef: int) -> float:
    before = subject.cpu_s()
    subject.nearest(queries, ef)
    return (subject.cpu_s() - before) / len(queries) * 1e6


def measure(subject: Library | Store, vectors: np.ndarray, queries: np.ndarray, rounds: int) -> Iterator[list[str]]:
    """Yields no cells at the end of each turn, and the row last."""
    count = len(vectors)
    subject.reset()
    empty = subject.memory()
    subject.put(range(count // 5), vectors[:count // 5])  # The warm-up.
    subject.reset()

    insert_us = build_s = 0.0
    for first in range(0, count, INSERTS_PER_TURN):
        yield []
        turn = slice(first, first + INSERTS_PER_TURN)
        cpu, began = subject.cpu_s(), time.perf_counter()
        subject.put(range(count)[turn], vectors[turn])
        insert_us += (subject.cpu_s() - cpu) / count * 1e6
        build_s += time.perf_counter() - began
    yield []
    memory = (subject.memory() - empty) / count

    for _ in range(count // QUERIES):
        subject.nearest(queries, K)  # The warm-up.
    fresh = recalls(subject, vectors, queries)
    samples = []
    for _ in range(rounds):
        yield []
        samples.append([query_us(subject, queries, ef) for ef in EFS])
    costs = np.median(samples, axis=0)
    yield []

    # Every second key gets the vector of another.
    replaced = vectors.copy()
    replaced[::2] = np.random.default_rng(1).permutation(vectors[::2])
    subject.put(range(0, count, 2), replaced[::2])
    worn = recalls(subject, replaced, queries)
    load_s = statistics.median(subject.load_s(queries[:1]) for _ in range(LOADS))
    yield [
        *(" / ".join(f"{recall:.3f}" for recall in each) for each in (fresh, worn)),
        " / ".join(f"{cost:.0f}" for cost in costs), f"{np.interp(RECALL, fresh, costs, right=np.nan):.0f}",
        f"{insert_us:.0f}", f"{memory:.0f}", f"{build_s:.1f}", f"{load_s:.2f}",
    ]


def vector_rows(args: argparse.Namespace) -> Iterator[list[str]]:
    needed = args.vectors + QUERIES
    if not os.path.exists(args.embeddings) or os.path.getsize(args.embeddings) < needed * DIMENSION * 4:
        raise SystemExit(f"too few embeddings: run bench/embeddings/make {args.embeddings} {needed}")
    embeddings = np.fromfile(args.embeddings, "<f4", needed * DIMENSION).reshape(needed, DIMENSION)
    yield [f"{args.vectors:,} vectors", "Recall at EF " + " / ".join(map(str, EFS)), "After replacing half", "Query CPU, µs",
           f"At recall {RECALL}", "Insert CPU, µs", "Bytes per vector", "Build, s", "Load, s"]
    with ExitStack() as cleanup:
        def turns(port: int, name: str) -> Iterator[list[str]]:
            program, _, kind = name.partition("-")
            subject = Store(cleanup, args.builds[program], port, kind) if kind else Library(args.vectors)
            yield from measure(subject, embeddings[:args.vectors], embeddings[args.vectors:], args.rounds)

        # The machine's speed drifts, so the subjects take turns.
        *_, rows = zip(*(turns(port, name) for port, name in enumerate(args.subjects, args.port)), strict=True)
    yield from ([name, *cells] for name, cells in zip(args.subjects, rows, strict=True))
