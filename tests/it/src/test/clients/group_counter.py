"""Increments the key LIBRARY through Sentinel discovery. Usage: group_counter.py LIBRARY NAME PASSWORD PORT..."""

import sys
import time

from redis import RedisError
from redis.sentinel import Sentinel


def main(library: str, name: str, password: str, *ports: str) -> None:
    sentinel = Sentinel(
        [("127.0.0.1", int(port)) for port in ports],
        min_other_sentinels=2,
        password=password,
    )
    primary = sentinel.master_for(name)
    while True:
        try:
            primary.incr(library)
        except RedisError as error:
            print(repr(error), flush=True)
        time.sleep(0.02)


main(*sys.argv[1:])
