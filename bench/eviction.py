#!/usr/bin/env python3
"""How well each eviction policy chooses, and what an eviction costs, side by side.

usage: eviction.py [--keys 50000] [--ops 600000] [--samples 5] [--port 23900] [--measures hits,order,ttl,cost] NAME=COMMAND ...
hits:    a cache of so many keys in front of four times as many, asked for by a power law (s = 0.9): the share of GETs
         that hit in the second half of the run, beside that of an exact LRU of the same size, and of one that keeps the
         most frequent keys for ever.
order:   keys written in ten batches a second apart, the first half of them used again, then half as many new keys: the
         share that survives of those used again, of those not used, and of the new ones. An exact LRU keeps all but those not used.
ttl:     keys with deadlines in an even spread, half of them evicted: the share of the half that ends sooner that is gone.
cost:    server CPU per SET of a new key at full memory, pipelined by 16, and below it.
Each server's memory limit is what it uses itself with so many keys.
"""
import argparse, bisect, itertools, random, time
from collections import OrderedDict
from servers import Server, fill, parse_targets

ap = argparse.ArgumentParser()
ap.add_argument("--keys", type=int, default=50_000)
ap.add_argument("--ops", type=int, default=600_000)
ap.add_argument("--samples", type=int, default=5)
ap.add_argument("--port", type=int, default=23900)
ap.add_argument("--measures", default="hits,order,ttl,cost")
ap.add_argument("targets", nargs="+")
a = ap.parse_args()
VALUE = b"x" * 100


def power_law(universe, exponent, seed):
    rng = random.Random(seed)
    sums = list(itertools.accumulate(1 / (i + 1) ** exponent for i in range(universe)))
    names = list(range(universe))
    rng.shuffle(names)
    return lambda: names[bisect.bisect_left(sums, rng.random() * sums[-1])]


def start(name, command, port, policy):
    server = Server(name, command, port, "--save", "", "--maxmemory-policy", policy, "--maxmemory-samples", a.samples)
    return server, server.client()


def limit(client):
    used = int(client.info("memory")["used_memory"])
    client.call("CONFIG", "SET", "maxmemory", used)


def key(i):
    return b"key:%012d" % i


def hits(client):
    draw = power_law(4 * a.keys, 0.9, 7)
    fill(a.port, a.keys)
    limit(client)
    asked = hit = 0
    drawn = []
    for done in range(0, a.ops, 200):
        batch = [draw() for _ in range(200)]
        drawn += batch
        missing = [k for k, v in zip(batch, client.pipeline([("GET", key(k)) for k in batch])) if v is None]
        if missing:
            client.pipeline([("SET", key(k), VALUE) for k in missing])
        if done >= a.ops // 2:
            asked += len(batch)
            hit += len(batch) - len(missing)
    return hit / asked, client.call("DBSIZE"), drawn


def exact(drawn, size):
    cache = OrderedDict((k, None) for k in range(size))
    hit = 0
    for i, k in enumerate(drawn):
        if k in cache:
            cache.move_to_end(k)
            hit += i >= len(drawn) // 2
        else:
            cache[k] = None
            cache.popitem(last=False)
    return hit / (len(drawn) - len(drawn) // 2)


def best_fixed(size):
    weights = [1 / (i + 1) ** 0.9 for i in range(4 * a.keys)]
    return sum(weights[:size]) / sum(weights)


def survivors(client, first, count):
    return sum(client.pipeline([("EXISTS", key(i)) for i in range(first, first + count)])) / count


def order(client):
    tenth = a.keys // 10
    for batch in range(10):
        fill(a.port, tenth, start=batch * tenth)
        time.sleep(1.1)
    for i in range(0, 5 * tenth, 1000):
        client.pipeline([("GET", key(j)) for j in range(i, i + 1000)])
    time.sleep(1.1)
    limit(client)
    fill(a.port, 5 * tenth, start=a.keys)
    client.call("CONFIG", "SET", "maxmemory", 0)
    return survivors(client, 0, 5 * tenth), survivors(client, 5 * tenth, 5 * tenth), survivors(client, a.keys, 5 * tenth)


def ttl(client):
    for i in range(0, a.keys, 1000):
        client.pipeline([("SET", key(j), VALUE, "EX", 10_000 + j) for j in range(i, i + 1000)])
    limit(client)
    gone = 0
    i = a.keys
    while gone < a.keys // 2:
        client.pipeline([("SET", key(j), VALUE, "EX", 10_000_000) for j in range(i, i + 500)])
        i += 500
        gone = int(client.info("stats")["evicted_keys"])
    client.call("CONFIG", "SET", "maxmemory", 0)
    return 1 - survivors(client, 0, a.keys // 2)


def cost(server, client):
    fill(a.port, a.keys)
    figures = []
    for full in (False, True):
        if full:
            limit(client)
        rounds = []
        for _ in range(10 + 3):  # ten are a warm-up
            before = sum(server.cpu_s())
            for i in range(0, 200_000, 16):
                first = random.randrange(10**9)
                client.pipeline([("SET", key(first + j), VALUE) for j in range(16)])
            rounds.append((sum(server.cpu_s()) - before) / 200_000 * 1e6)
        figures.append(sorted(rounds[10:])[1])
    return figures


MEASURES = a.measures.split(",")
for policy in ("allkeys-lru", "allkeys-lfu") if "hits" in MEASURES else ():
    for name, command in parse_targets(a.targets):
        server, client = start(name, command, a.port, policy)
        rate, size, drawn = hits(client)
        server.kill()
        print(f"hits  {policy:12} {name:8} {100 * rate:6.2f} % of GETs with {size} keys | exact LRU {100 * exact(drawn, size):6.2f} % |"
              f" most frequent for ever {100 * best_fixed(size):6.2f} %", flush=True)
for name, command in parse_targets(a.targets) if "order" in MEASURES else ():
    server, client = start(name, command, a.port, "allkeys-lru")
    used, idle, new = order(client)
    server.kill()
    print(f"order allkeys-lru  {name:8} survive: used again {100 * used:6.2f} % | not used {100 * idle:6.2f} % | new {100 * new:6.2f} %", flush=True)
for name, command in parse_targets(a.targets) if "ttl" in MEASURES else ():
    server, client = start(name, command, a.port, "volatile-ttl")
    gone = ttl(client)
    server.kill()
    print(f"ttl   volatile-ttl {name:8} of the half that ends sooner {100 * gone:6.2f} % are gone", flush=True)
for name, command in parse_targets(a.targets) if "cost" in MEASURES else ():
    server, client = start(name, command, a.port, "allkeys-lru")
    free, full = cost(server, client)
    server.kill()
    print(f"cost  allkeys-lru  {name:8} server CPU per SET: {free:5.2f} us with room, {full:5.2f} us with an eviction each", flush=True)
