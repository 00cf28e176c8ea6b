"""A producer or a plain BRPOP loop of OutageMatrixIT, neither of which resends. Usage: outage_brpop.py ROLE CLIENT PORTS"""

import itertools
import os
import sys
import time

from redis import Redis, RedisError, Sentinel

role, client, ports = sys.argv[1:]
if "," in ports:
    redis = Sentinel([("127.0.0.1", int(port)) for port in ports.split(",")]).master_for("orders", decode_responses=True)
else:
    redis = Redis.from_url(f"redis://127.0.0.1:{ports}", decode_responses=True)


def report(kind: str, value: object) -> None:
    os.write(1, f"{client} {kind} {value}\n".encode())


def produce(first: int) -> None:
    """Keeps the list filled, so that every pop takes a job."""
    while redis.llen(client) > 20:
        time.sleep(0.1)
    numbers = range(first, first + 10)
    redis.lpush(client, *numbers)
    for number in numbers:
        report("write", number)


def work(_: int) -> None:
    report("job", redis.brpop([client])[1])
    time.sleep(0.02)


kind, step = ("job", work) if role == "worker" else ("write", produce)
for start in itertools.count(1, 10):
    try:
        step(start)
    except RedisError as error:
        report(f"{kind}-error", error)
        time.sleep(0.2)
