"""The runner must never report a failure as a success."""

import ast
import re
import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

import costs
import main
import plan
import scheduler
from jobs import Count, Job, read_count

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

    def test_a_suite_of_many_servers_gets_two_cores(self):
        suite, file = self.job("cluster", PASS, load=plan.MANY_SERVERS), self.job("file", PASS)
        self.assertFalse(scheduler.may_start(file, [suite], 2, Mock()))
        self.assertTrue(scheduler.may_start(file, [suite], 4, Mock()))

    def test_cpu_time_is_counted_per_job(self):
        busy = self.job("busy", f"{sys.executable} -c 'import time\nwhile time.process_time() < 0.5: pass'; {PASS}")
        idle = self.job("idle", PASS)
        scheduler.run([busy, idle], 0)
        self.assertGreater(busy.cpu_seconds, 0.4)
        self.assertLess(idle.cpu_seconds, 0.4)

    def test_the_nightly_matrix_has_each_job_once(self):
        matrix = Path(".github/workflows/nightly.yml").read_text().partition("kinds:")[2].partition("steps:")[0]
        jobs = [job for job in jobs_of("all") if job.name != "soak/short"]  # a third of soak/shards
        nightly = [job.name for row in matrix.split("- ")[1:] for job in main.named(jobs, row.split())]
        self.assertCountEqual(nightly, [job.name for job in jobs])

    def test_each_part_of_the_release_check_exists(self):
        self.assertEqual([word for word in plan.RELEASE if not main.named(jobs_of("all"), [word])], [])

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

    def test_a_missing_peer_skips_no_job_in_ci(self):
        for ci, skipped in [("true", set()), ("", {"slow"})]:
            with patch.dict("os.environ", CI=ci), patch("sys.argv", ["main.py", "--all", "--missing=slow"]):
                self.assertEqual(main.make_plan(main.parse_options(), "all").missing, skipped)

    def test_each_class_of_the_hosts_tests_has_a_job(self):
        nodes = [node for file in Path("packaging/tests/hosts").glob("on_*.py") for node in ast.parse(file.read_bytes()).body]
        classes = [node.name for node in nodes if isinstance(node, ast.ClassDef) and "def test" in ast.unparse(node)]
        self.assertCountEqual([job.name.split()[1] for job in plan.host_jobs()], classes)

    def test_jobs_take_turns_in_the_guest_with_small_ones_beside_them(self):
        large, small = self.job("large", PASS, load=plan.ALONE), self.job("small", PASS)
        first, second = (self.job(name, PASS, load=1, uses_guest=True) for name in "12")
        self.assertFalse(scheduler.may_start(second, [first], 8, Mock()))
        self.assertIs(scheduler.next_job([second, large, small], [first], 2), small)
        self.assertIs(scheduler.next_job([second, large], [small], 2), second)

    def test_the_simulators_parts_have_each_class_once(self):
        for file in Path("tests/sim/src/test").rglob("*Test.java"):
            self.assertEqual(sum(bool(re.match(initials, file.stem)) for initials in plan.SIMULATOR_PARTS.values()), 1, file)

    def test_one_job_that_yields_runs_beside_a_large_one(self):
        large, small = self.job("large", PASS, load=plan.ALONE), self.job("small", PASS)
        first, second = (self.job(name, PASS, load=1, yields=True) for name in "12")
        self.assertIs(scheduler.next_job([small, first], [large], 2), first)
        for job, running, expected in [(first, [large], True), (large, [first], True), (second, [large, first], False), (small, [large, first], False)]:
            self.assertEqual(scheduler.may_start(job, running, 2, Mock()), expected)

    def test_growth_is_reported_but_a_slow_host_is_not(self):
        file = Path(self.folder, "fast.costs")
        costs.write(file, {f"job {number}": costs.Cost(20, 30) for number in range(5)})
        now = {name: costs.Cost(60, 90) for name in costs.read(file)} | {"job 3": costs.Cost(100, 90)}
        self.assertEqual(costs.compare(costs.read(file), now)[1:], ["job 3 took 100 s of CPU; its recorded share is 60 s on this host"])


if __name__ == "__main__":
    result = unittest.main(None, argv=["", *(sys.argv[1:] or ["discover", "dev/testing"])], exit=False, buffer=True).result
    failed = len(result.failures + result.errors)
    print(Count(result.testsRun - failed - len(result.skipped), failed, len(result.skipped)))
    sys.exit(failed)
