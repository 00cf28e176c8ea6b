"""The runner must never report a failure as a success."""

import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

import main
import plan
import scheduler
from jobs import Count, Job, read_count
from progress import Progress

PASS = "echo 1 passed, 0 failed, 0 skipped"


def jobs_of(tier, *missing):
    return plan.Plan(tier, frozenset(missing), isolated=True).jobs()


class RunnerTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        self.addCleanup(patch.stopall)

    def job(self, name, script, **more):
        return Job("unit", name, ["sh", "-c", script], folder=self.folder, logs=Path(self.folder), **more)

    def test_output_without_totals_fails(self):
        self.assertEqual(read_count("", 0), Count(0, 1, 0))

    def test_bad_exit_status_fails(self):
        self.assertEqual(read_count("3 passed, 0 failed, 1 skipped\n", 1), Count(3, 1, 1))

    def test_kind_without_tests_fails(self):
        jobs = [self.job("empty", "echo 0 passed, 0 failed, 0 skipped")]
        scheduler.run(jobs, 1)
        self.assertEqual(main.report(jobs, []).failed, 1)

    def test_hanging_job_fails(self):
        job = self.job("hangs", f"{PASS}; tail -f /dev/null")
        with patch("jobs.TIME_LIMIT_SECONDS", 0):
            scheduler.run([job], 1)
        self.assertEqual(job.count.failed, 1)

    def test_only_marked_jobs_are_retried(self):
        jobs = [self.job(name, f"mkdir {name} || {PASS}", may_retry=name == "slow") for name in ("fast", "slow")]
        scheduler.run(jobs, 1)
        self.assertEqual(main.retry_alone(jobs), ["passed only when run again, alone: slow"])
        self.assertEqual([job.count.failed for job in jobs], [1, 0])

    def test_more_jobs_than_cores_need_spare_cpu(self):
        job, meter = self.job("waits", PASS), Mock()
        for running, spare, expected in [(1, False, True), (2, False, False), (2, True, True), (4, True, False)]:
            meter.found_spare_cpu.return_value = spare
            self.assertEqual(scheduler.may_start(job, [job] * running, 2, meter), expected)

    def test_only_a_job_that_may_be_retried_goes_beside_a_suite(self):
        suite = self.job("cluster", PASS, load=1.5, may_retry=True)
        once, file = self.job("once", PASS), self.job("file", PASS, may_retry=True)
        self.assertIs(scheduler.next_job([suite, once, file], [suite], 2), file)
        self.assertIs(scheduler.next_job([suite, once, file], [file], 2), suite)
        self.assertIs(scheduler.next_job([suite, once], [suite], 2), suite)

    def test_cpu_time_is_counted_per_job(self):
        busy = self.job("busy", f"{sys.executable} -c 'import time\nwhile time.process_time() < 0.5: pass'; {PASS}")
        idle = self.job("idle", PASS)
        scheduler.run([busy, idle], 0)
        self.assertGreater(busy.cpu_seconds, 0.4)
        self.assertLess(idle.cpu_seconds, 0.4)

    def test_ci_has_no_retries(self):
        self.assertEqual({job.may_retry for job in jobs_of("fast") + jobs_of("extended")}, {False})

    def test_every_class_that_is_not_slow_runs_in_ci(self):
        names = {job.name for job in jobs_of("fast") + jobs_of("extended")}
        classes = [file for file in Path("tests/it/src/test/java").rglob("*IT.java") if b'\n@Tag("slow")' not in file.read_bytes()]
        self.assertGreater(len(classes), 40)
        self.assertEqual({f"it/{file.stem}" for file in classes} - names, set())

    def test_jobs_without_their_peer_are_named_and_counted_as_skipped(self):
        jobs = {job.name: job for job in jobs_of("all", "fast")}
        self.assertLessEqual({job.name for job in jobs_of("all")} | {"it (no peer)"}, set(jobs))
        job = jobs["unit/sort"]
        job.logs = Path(self.folder)
        scheduler.run([job], 1)
        self.assertEqual(main.report([job], []), Count(0, 0, 1))
        self.assertIn("skipped: unit/sort", sys.stdout.getvalue())

    def test_a_missing_peer_fails_in_ci(self):
        with patch.dict("os.environ", CI="true"), patch("sys.argv", ["main.py", "--missing=fast"]):
            self.assertEqual(main.main(), 1)
        self.assertIn("0 passed, 1 failed", sys.stdout.getvalue())

    def test_only_jobs_that_passed_under_the_same_conditions_are_resumed(self):
        file, sources = Path(self.folder, "passed.json"), patch("progress.sources_id", return_value="a").start()
        scheduler.run([self.job("good", PASS), self.job("bad", "false")], 1, Progress(file, "root").record)
        good = self.job("good", PASS)
        self.assertTrue(Progress(file, "root").restore(good))
        self.assertEqual(good.count, Count(passed=1))
        self.assertFalse(Progress(file, "root").restore(self.job("bad", PASS)))
        self.assertFalse(Progress(file, "another user").restore(good))
        sources.return_value = "b"
        self.assertFalse(Progress(file, "root").restore(good))
        Progress(file, "root").record(good)
        sources.return_value = "a"
        self.assertTrue(Progress(file, "root").restore(good))
        scheduler.run([self.job("good", "false")], 1, Progress(file, "root").record)
        self.assertFalse(Progress(file, "root").restore(good))


if __name__ == "__main__":
    result = unittest.main(exit=False, buffer=True).result
    failed = len(result.failures + result.errors)
    print(Count(result.testsRun - failed, failed))
    sys.exit(failed)
