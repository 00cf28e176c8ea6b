"""An RQ producer or worker of OutageMatrixIT, with default settings. Usage: outage_rq.py ROLE CLIENT PORTS"""

import itertools
import logging
import os
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

from redis import Redis, RedisError, Sentinel
from rq import Queue, Worker
from rq.job import Job

role, client, ports = sys.argv[1:]


def report(kind: str, value: object) -> None:
    os.write(1, f"{client} {kind} {value}\n".encode())


def work(number: int) -> None:
    report("job", number)
    time.sleep(0.5)


def connect() -> Redis:
    """Connects as `rq worker` does with --url, or with SENTINEL in its settings."""
    if "," in ports:
        return Sentinel([("127.0.0.1", int(port)) for port in ports.split(",")]).master_for("orders")
    return Redis.from_url(f"redis://127.0.0.1:{ports}")


def report_fatal_error(record: logging.LogRecord) -> bool:
    """RQ only logs the exception that ends a worker."""
    if record.exc_info and "quitting" in record.msg:
        report("fatal", type(record.exc_info[1]).__name__)
    return True


@contextmanager
def reporting_dropped_job() -> Iterator[None]:
    """RQ sends several requests between the pop and the job's function, and fails the job if one of them fails."""
    try:
        yield
    except RedisError as error:
        report("job-dropped", type(error).__name__)
        raise


class ReportingJob(Job):
    def perform(self) -> object:
        with reporting_dropped_job():
            return super().perform()


class ReportingWorker(Worker):
    def prepare_job_execution(self, job: Job, remove_from_intermediate_queue: bool = False) -> None:
        with reporting_dropped_job():
            super().prepare_job_execution(job, remove_from_intermediate_queue)


def produce(queue: Queue) -> None:
    for number in itertools.count(1):
        try:
            queue.enqueue("outage_rq.work", number)
            report("write", number)
        except RedisError as error:
            report("write-error", error)
        time.sleep(1)  # The worker forks for each job, which is costly.


if __name__ == "__main__":
    queue = Queue(client, connection=connect())
    if role == "worker":
        logging.getLogger("rq.worker").addFilter(report_fatal_error)
        ReportingWorker([queue], job_class=ReportingJob).work()
    else:
        produce(queue)
