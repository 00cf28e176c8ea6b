"""An application that writes without pause and remembers what was acknowledged."""

import itertools
import threading

from support import TRANSIENT, eventually


class Workload:
    def __init__(self, test, new_client, interval=0.01):
        self.test, self.new_client, self.interval = test, new_client, interval
        self.acknowledged = []
        self.stopped = threading.Event()
        thread = threading.Thread(target=self._write, daemon=True)
        thread.start()
        test.addCleanup(thread.join)
        test.addCleanup(self.stopped.set)
        self.verify()

    def _write(self):
        client = None
        for number in itertools.count():
            if self.stopped.wait(self.interval if client else 0.25):
                return
            try:
                client = client or self.new_client()
                client.sadd(f"set-{number % 16}", number)
                self.acknowledged.append(number)
            except TRANSIENT:
                client = None

    def _read(self):
        client = self.new_client()
        return {int(member) for key in range(16) for member in client.smembers(f"set-{key}")}

    def verify(self):
        """Waits until writes succeed again, then checks that none was lost."""
        goal = len(self.acknowledged) + 50
        eventually("writes to succeed", lambda: len(self.acknowledged) >= goal)
        expected = set(self.acknowledged)
        lost = expected - eventually("reads to succeed", self._read)
        self.test.assertEqual(sorted(lost), [], f"of {len(expected)} acknowledged writes")
