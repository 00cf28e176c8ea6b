"""Increments the keys redis-py:N in turn in cluster mode until its input ends, and prints each reply or error.

Usage: cluster_counter.py KEYS PORT
"""

import select
import sys

from redis.cluster import RedisCluster
from redis.exceptions import RedisClusterException, RedisError


def main(keys: str, port: str) -> None:
    client = RedisCluster("127.0.0.1", int(port))
    n = 0
    while not select.select([sys.stdin], [], [], 0.01)[0]:
        try:
            print(n, client.incr(f"redis-py:{n}"), flush=True)
        except (RedisError, RedisClusterException) as error:
            print(n, repr(error), flush=True)
        n = (n + 1) % int(keys)


main(*sys.argv[1:])
