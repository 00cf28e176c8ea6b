"""The Python clients of Applications.java, which describes the arguments and the output."""

import contextlib
import itertools
import logging
import os
import sys
import threading
import time
from collections.abc import Callable

from redis import Redis
from redis.sentinel import Sentinel

PAUSE = 0.05

library, prefix, password, name, *ports = sys.argv[1:]
key = f"{prefix}-{library}"


def report(event: str, value: object) -> None:
    os.write(1, f"{library} {event} {value!r}\n".encode())


def repeat(call: Callable[[], object], pause: float = PAUSE) -> None:
    while True:
        try:
            report("acknowledged", call())
        except Exception as error:  # Whatever reaches the application counts.
            report("error", error)
            time.sleep(PAUSE - pause)
        time.sleep(pause)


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
    from celery.exceptions import TimeoutError as NoResult
    from celery.signals import worker_ready

    results = library == "celery-results"
    scheme = "sentinel" if name else "redis"
    url = ";".join(f"{scheme}://:{password}@127.0.0.1:{port}" for port in ports)
    app = Celery(key, broker=url, backend=url if results else None)
    app.conf.task_default_queue = key
    if name:
        app.conf.broker_transport_options = {"master_name": name}
        app.conf.result_backend_transport_options = {"master_name": name}
    logging.getLogger("celery.worker.consumer.consumer").addHandler(Errors(logging.WARNING))
    numbers = itertools.count(1)

    def work(number: int) -> int:
        if results:
            time.sleep(PAUSE)  # Instead of the caller, so that a failover finds a result outstanding.
        else:
            report("done", number)
        return number

    task = app.task(work, name="work")

    def enqueue() -> int:
        number = next(numbers)
        result = task.delay(number)
        if results:
            with contextlib.suppress(NoResult):  # A result that is never reported counts as lost.
                report("done", result.get(timeout=10, disable_sync_subtasks=False))
        return number

    caller = threading.Thread(target=repeat, args=(enqueue, 0 if results else PAUSE), daemon=True)
    # Otherwise the worker's start would count against the first result's timeout.
    worker_ready.connect(lambda **_: caller.start(), weak=False)
    app.worker_main(["--quiet", "worker", "--pool=solo", "--loglevel=WARNING", f"--hostname={key}"])


if library.startswith("celery"):
    run_celery()
else:
    run_redis_py()
