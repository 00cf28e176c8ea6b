"""The redis-py application of OutageMatrixIT, with default settings. Usage: outage.py PATH=PORTS..."""

import itertools
import os
import sys
import threading
import time
from collections.abc import Callable

from redis import Redis, RedisError, Sentinel


class Application:
    def __init__(self, path: str, ports: str) -> None:
        self.name = f"redis-py/{path}"
        if "," in ports:
            self.redis = Sentinel([("127.0.0.1", int(port)) for port in ports.split(",")]).master_for("orders", decode_responses=True)
        else:
            self.redis = Redis("127.0.0.1", int(ports), decode_responses=True)
        self.numbers = itertools.count(1)
        self.last_entry = "0"

    def report(self, kind: str, value: object) -> None:
        os.write(1, f"{self.name} {kind} {value}\n".encode())

    def repeat(self, step: Callable[[], None]) -> None:
        while True:
            try:
                step()
            except RedisError as error:
                self.report(f"{step.__name__}-error", error)
                time.sleep(0.5)

    def write(self) -> None:
        number = next(self.numbers)
        self.redis.rpush(f"{self.name}/writes", number)
        self.report("write", number)
        time.sleep(0.1)

    def job(self) -> None:
        self.report("job", self.redis.blpop([f"{self.name}/jobs"])[1])

    def message(self) -> None:
        with self.redis.pubsub(ignore_subscribe_messages=True) as subscription:
            subscription.subscribe("messages")
            for message in subscription.listen():
                self.report("message", message["data"])

    def entry(self) -> None:
        for _, entries in self.redis.xread({"entries": self.last_entry}, block=2000):
            for entry_id, fields in entries:
                self.last_entry = entry_id
                self.report("entry", fields["n"])


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        application = Application(*argument.split("="))
        for task in (application.write, application.job, application.message, application.entry):
            threading.Thread(target=application.repeat, args=(task,), daemon=True).start()
    sys.stdin.read()
