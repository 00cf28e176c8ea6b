"""A Celery producer or worker of OutageMatrixIT, with default settings. Usage: outage_celery.py ROLE CLIENT PORTS"""

import itertools
import logging
import os
import sys
import time
import traceback

from celery import Celery
from kombu.exceptions import KombuError
from kombu.transport.redis import Channel, QoS
from redis import Redis, RedisError

role, client, ports = sys.argv[1:]
# Two paths lead to the same group, so each has its own database.
database = 1 if client.endswith("/node") else 0
if "," in ports:
    app = Celery(broker=";".join(f"sentinel://127.0.0.1:{port}/{database}" for port in ports.split(",")))
    app.conf.broker_transport_options = {"master_name": "orders"}
else:
    app = Celery(broker=f"redis://127.0.0.1:{ports}/{database}")


def report(kind: str, value: object) -> None:
    os.write(1, f"{client} {kind} {value}\n".encode())


def work(number: int) -> None:
    report("job", number)
    time.sleep(0.2)


def report_dropped_job(record: logging.LogRecord) -> bool:
    """Kombu records a popped job with a second request, and forgets the job if that fails."""
    if record.exc_info and any(frame.name == "_deliver" for frame in traceback.extract_tb(record.exc_info[2])):
        report("job-dropped", type(record.exc_info[1]).__name__)
    return True


class ReportingQoS(QoS):
    """A job that the worker cannot put back after a closed connection returns only after the visibility timeout of an hour."""

    def restore_unacked(self, client: Redis | None = None) -> None:
        try:
            super().restore_unacked(client)
        except RedisError as error:
            for _ in self._delivered:
                report("job-dropped", type(error).__name__)
            raise


task = app.task(work, name="work")

if role == "worker":
    logging.getLogger("celery.worker.consumer.consumer").addFilter(report_dropped_job)
    Channel.QoS = ReportingQoS
    app.worker_main(["worker"])
else:
    for number in itertools.count(1):
        try:
            task.delay(number)
            report("write", number)
        except (KombuError, RedisError, AttributeError) as error:  # Kombu 5.6 can retry on a channel that it has closed.
            report("write-error", error)
        time.sleep(0.25)
