"""The Python clients of Applications.java, which describes the arguments and the output."""

import itertools
import logging
import os
import sys
import threading
import time
from collections.abc import Callable

from redis import Redis
from redis.sentinel import Sentinel

library, prefix, password, name, *ports = sys.argv[1:]
key = f"{prefix}-{library}"


def report(event: str, value: object) -> None:
    os.write(1, f"{library} {event} {value!r}\n".encode())


def repeat(call: Callable[[], object]) -> None:
    while True:
        try:
            report("acknowledged", call())
        except Exception as error:  # Whatever reaches the application counts.
            report("error", error)
        time.sleep(0.05)


def run_redis_py() -> None:
    if name:
        client = Sentinel([("127.0.0.1", int(port)) for port in ports], password=password).master_for(name)
    else:
        client = Redis("127.0.0.1", int(ports[0]), password=password)
    repeat(lambda: client.incr(key))


class Errors(logging.Handler):
    """A Celery worker reports a lost connection only in its log."""

    def emit(self, record: logging.LogRecord) -> None:
        report("error", record.getMessage())


def run_celery() -> None:
    from celery import Celery  # Not installed beside the current redis-py.

    scheme = "sentinel" if name else "redis"
    app = Celery(key, broker=";".join(f"{scheme}://:{password}@127.0.0.1:{port}" for port in ports))
    app.conf.task_default_queue = key
    if name:
        app.conf.broker_transport_options = {"master_name": name}
    logging.getLogger("celery.worker.consumer.consumer").addHandler(Errors(logging.WARNING))
    numbers = itertools.count(1)

    def work(number: int) -> None:
        report("done", number)

    task = app.task(work, name="work")

    def enqueue() -> int:
        number = next(numbers)
        task.delay(number)
        return number

    threading.Thread(target=repeat, args=(enqueue,), daemon=True).start()
    app.worker_main(["--quiet", "worker", "--pool=solo", "--loglevel=WARNING", f"--hostname={key}"])


if library == "celery":
    run_celery()
else:
    run_redis_py()
