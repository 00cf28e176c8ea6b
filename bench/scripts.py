#!/usr/bin/env python3
"""Server CPU per call of Lua scripts, side by side in one run.

usage: scripts.py [--rounds 3] [--seconds 1] [--only set,fib] NAME=COMMAND ...
e.g.   scripts.py redis=redis-server vigil=bin/vigil-server

Every script is called by EVALSHA over one pipelined connection. The targets take turns inside every round, so a change in
the machine's speed hits all alike; medians are printed. CPU is the server process's own user and system time, everything
that its background threads do included. The first rounds, which let a JIT reach its steady state, are not counted.
"""
import argparse, statistics as st, time
from servers import Client, Server, parse_targets

# name: (script, commands in a pipeline, words after the digest for the n-th call)
SCRIPTS = {
    "set": ("return redis.call('SET', KEYS[1], ARGV[1])", 1000, lambda n: (1, f"key:{n}", "x" * 100)),
    "ten": ("""
        redis.call('SET', KEYS[1], ARGV[1])
        redis.call('INCR', KEYS[2])
        redis.call('HSET', KEYS[3], 'name', ARGV[1], 'age', 42)
        redis.call('EXPIRE', KEYS[3], 1000)
        redis.call('SADD', KEYS[4], ARGV[2])
        redis.call('ZADD', KEYS[5], 12, ARGV[2])
        local value = redis.call('GET', KEYS[1])
        local age = redis.call('HGET', KEYS[3], 'age')
        local score = redis.call('ZSCORE', KEYS[5], ARGV[2])
        redis.call('DEL', KEYS[4])
        return {value, age, score}""", 500,
            lambda n: (5, f"a:{n}", f"b:{n}", f"c:{n}", f"d:{n}", f"e:{n}", "x" * 20, f"member:{n}")),
    # How Redisson 3 takes a lock that may be taken again by its holder.
    "lock": ("if ((redis.call('exists', KEYS[1]) == 0) or (redis.call('hexists', KEYS[1], ARGV[2]) == 1)) then "
             "redis.call('hincrby', KEYS[1], ARGV[2], 1); redis.call('pexpire', KEYS[1], ARGV[1]); return nil; end; "
             "return redis.call('pttl', KEYS[1]);", 1000,
             lambda n: (1, f"lock:{n}", 30000, "9f2c3c3e-4a0e-4a52-9d3b-0f5d9d2a7c11:57")),
    "fib": ("local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib(24)", 4,
            lambda n: (0,)),
    "sort": ("""
        local list, x = {}, 42
        for i = 1, 10000 do x = (x * 16807) % 2147483647; list[i] = x end
        table.sort(list)
        return list[1]""", 4, lambda n: (0,)),
    "strings": ("""
        local parts = {}
        for i = 1, 5000 do parts[#parts + 1] = 'item:' .. i .. ':' .. (i * 2) end
        local all = table.concat(parts, ',')
        local text = ''
        for i = 1, 200 do text = text .. i end
        return #all + #text""", 8, lambda n: (0,)),
    "json": ("""
        local document = cjson.decode(ARGV[1])
        document.count = #document.orders
        return #cjson.encode(document)""", 50, lambda n: (0, DOCUMENT)),
}
DOCUMENT = ('{"id":12345,"name":"Ada Lovelace","active":true,"address":{"street":"12 Main Street","city":"London","zip":null},'
            '"orders":[' + ",".join('{"id":%d,"total":%.2f,"tags":["new","paid"],"items":[{"sku":"A-%d","count":%d}]}'
                                    % (i, i * 1.25, i, i % 5) for i in range(50)) + "]}")


class Caller:
    """Sends the same pipeline again and again."""

    def __init__(self, server, script, depth, words):
        self.server = server
        self.client = Client(server.port)
        digest = self.client.call("SCRIPT", "LOAD", script)
        commands = [("EVALSHA", digest, *words(n)) for n in range(depth)]
        for reply in self.client.pipeline(commands):
            if isinstance(reply, Exception):
                raise reply
        self.request = b"".join(map(Client.encode, commands))
        self.depth = depth

    def run(self, seconds):
        """Server CPU in microseconds per call."""
        before, end, calls = sum(self.server.cpu_s()), time.perf_counter() + seconds, 0
        while time.perf_counter() < end:
            self.client.sock.sendall(self.request)
            for _ in range(self.depth):
                self.client.read()
            calls += self.depth
        return (sum(self.server.cpu_s()) - before) / calls * 1e6


ap = argparse.ArgumentParser()
ap.add_argument("--rounds", type=int, default=3)
ap.add_argument("--warm-up", type=int, default=10, metavar="ROUNDS")
ap.add_argument("--seconds", type=float, default=1.0, help="length of one measurement")
ap.add_argument("--only", default=",".join(SCRIPTS), help="names of scripts: " + ", ".join(SCRIPTS))
ap.add_argument("--port", type=int, default=7300)
ap.add_argument("targets", nargs="+")
a = ap.parse_args()

servers = []
try:
    for i, (name, command) in enumerate(parse_targets(a.targets)):
        servers.append(Server(name, command, a.port + i, "--save", "", "--appendonly", "no"))
    print(f"{'script':8} {'server':12} {'cpu us/call':>12} {'vs first':>9}")
    for name in a.only.split(","):
        callers = [Caller(s, *SCRIPTS[name]) for s in servers]
        rows = [[c.run(a.seconds) for c in callers] for _ in range(a.warm_up + a.rounds)][a.warm_up:]
        medians = [st.median(column) for column in zip(*rows)]
        for s, cpu in zip(servers, medians):
            print(f"{name:8} {s.name:12} {cpu:12.2f} {cpu / medians[0]:8.2f}x", flush=True)
finally:
    for s in servers:
        s.kill()
