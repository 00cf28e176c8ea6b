"""Reads the key "round" on a replica, and adds its value to the set LIBRARY.

Usage: group_reader.py LIBRARY NAME PASSWORD PORT...
"""

import sys
import time

from redis import RedisError
from redis.sentinel import Sentinel


def main(library: str, name: str, password: str, *ports: str) -> None:
    replica = Sentinel([("127.0.0.1", int(port)) for port in ports], password=password).slave_for(name)
    while True:
        try:
            replica.sadd(library, replica.get("round") or "missing")
        except RedisError as error:
            print(repr(error), flush=True)
        time.sleep(0.02)


main(*sys.argv[1:])
