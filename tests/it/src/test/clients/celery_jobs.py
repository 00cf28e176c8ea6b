"""A Celery producer or worker for PlannedFailoverClientIT: celery_jobs.py ROLE GROUP SENTINEL_PORT..."""

import itertools
import os
import select
import sys

from celery import Celery

role, group, *ports = sys.argv[1:]
app = Celery("jobs", broker=";".join(f"sentinel://127.0.0.1:{port}" for port in ports))
app.conf.broker_transport_options = {"master_name": group, "visibility_timeout": 5}


def report(event: str, number: int) -> None:
    os.write(1, f"{event} {number}\n".encode())


def work(number: int) -> None:
    report("done", number)


task = app.task(work, name="work", acks_late=True)

if role == "worker":
    # With worker events on, Celery 5.2 can stop consuming after any reconnect to its broker.
    no_events = ["--without-heartbeat", "--without-gossip", "--without-mingle"]
    app.worker_main(["worker", "--concurrency=1", "--loglevel=WARNING", *no_events])
else:
    for job in itertools.count():
        task.delay(job)
        report("acknowledged", job)
        if select.select([sys.stdin], [], [], 0.25)[0]:  # until standard input is closed
            break
