"""The runner must never report a failure as a success."""

import ast
import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

import costs
import inputs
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

    def test_the_nightly_matrix_has_every_kind(self):
        matrix = Path(".github/workflows/nightly.yml").read_text().partition("kinds:")[2].partition("steps:")[0]
        self.assertCountEqual([word for word in matrix.split() if word != "-"], plan.KINDS)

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
                self.assertEqual(main.make_plan(main.parse_options()).missing, skipped)

    def test_only_jobs_that_passed_with_the_same_inputs_and_conditions_are_resumed(self):
        file, old, new = Path(self.folder, "passed"), {"pom.xml": inputs.File("a")}, {"pom.xml": inputs.File("b")}
        tree = patch("inputs.tree", return_value=old).start()
        scheduler.run([self.job("good", PASS), self.job("bad", "false")], 1, Progress(file, "root", old).record)
        good = self.job("good", PASS)
        self.assertTrue(Progress(file, "root", old).restore(good))
        self.assertEqual(good.count, Count(passed=1))
        self.assertFalse(Progress(file, "root", old).restore(self.job("bad", "false")))
        self.assertFalse(Progress(file, "root", old).restore(self.job("good", "another command")))
        self.assertFalse(Progress(file, "another user", old).restore(good))
        self.assertFalse(Progress(file, "root", new).restore(good))
        tree.return_value = new  # an edit during the run
        Progress(file, "root", old).record(good)
        self.assertFalse(Progress(file, "root", old).restore(good))

    def test_an_edit_repeats_only_the_jobs_that_it_can_affect(self):
        it = "tests/it/src/test/java/io/vigil/it/"
        servers = {"it/TlsIT", "it/JdkTlsIT", "it/ReadmeIT", "unit/sort", "install/jar"}
        core = {"sim/A-G", "core/base"}
        cases = {
            "CHANGELOG.md": ("", set()),
            "README.md": ("", {"it/ReadmeIT"}),
            it + "manual/ReadmeIT.java": ('read("README.md"); run("spring/target")', {"it/ReadmeIT"}),
            it + "security/JdkTlsIT.java": ('extends TlsIT "deploy/alerts.yml"', {"it/JdkTlsIT"}),
            it + "security/TlsIT.java": ("Await.until", {"it/TlsIT", "it/JdkTlsIT"}),
            it + "Await.java": ("", {"it/TlsIT", "it/JdkTlsIT"}),
            "deploy/alerts.yml": ("", {"it/JdkTlsIT", "it/ReadmeIT", "install/jar"}),
            "tests/conformance/skip": ("", {"unit/sort"}),
            "tests/conformance/valkey/skip": ("", set()),
            "tests/it/src/test/fixtures/recipe": ("", servers - {"unit/sort"}),
            "spring/src/main/java/Starter.java": ("", {"it/ReadmeIT", "install/jar"}),
            "dev/cut-release": ("", set()),
            "tests/sim/src/main/java/World.java": ("", {"sim/A-G"}),
            "server/src/main/java/ServerMain.java": ("", servers),
            "core/base/src/main/java/Glob.java": ("", servers | core),
            "a/new/folder": ("", servers | core),
        }
        files = {path: inputs.parse(path, text.encode()) for path, (text, _) in cases.items()}
        jobs = [job for job in jobs_of("all") if job.name in servers | core | {"model", "arch"}]
        for path, (_, affected) in cases.items():
            self.assertEqual({job.name for job in jobs if path in inputs.of(job, files)}, affected | {"arch"}, path)

    def test_an_install_job_is_repeated_for_the_tests_that_it_imports_or_runs(self):
        cases = {
            "packaging/tests/test_helm.py": ("", {"install/helm", "install/shards"}),
            "packaging/tests/test_shards.py": ("from test_helm import CHART", {"install/shards"}),
            "examples/spring-boot/src/test/java/ShopTest.java": ("", {"install/maven"}),
        }
        files = {path: inputs.parse(path, text.encode()) for path, (text, _) in cases.items()}
        for path, (_, affected) in cases.items():
            self.assertEqual({job.name for job in plan.install_jobs() if path in inputs.of(job, files)}, affected, path)

    def test_the_backup_tool_repeats_only_the_jobs_that_may_run_it(self):
        it, tool = "tests/it/src/test/java/io/vigil/it/", "tools/backup/src/main/java/Retention.java"
        texts = {
            tool: "",
            it + "security/TlsIT.java": "import java.util.List;",
            it + "security/JdkTlsIT.java": 'run("vigil", "import")',
            it + "security/SecretsIT.java": "new Helper()",
            it + "Helper.java": 'run("vigil-backup")',
            it + "manual/ReadmeIT.java": 'follow("README.md")',
            "packaging/tests/hosts/on_compose.py": 'from engine import docker\ndocker("import", base)',
            "packaging/tests/hosts/on_systemd.py": '"vigil-backup"',
        }
        affected = {"it/JdkTlsIT", "it/SecretsIT", "it/ReadmeIT", "hosts/systemd UnitsTest", "install/jar", "redis-py"}
        others = {"it/TlsIT", "hosts/compose ComposeTest", "unit/sort"}
        files = {path: inputs.parse(path, text.encode()) for path, text in texts.items()}
        jobs = [job for job in plan.Plan("all", frozenset(), isolated=True, release=True).jobs() if job.name in affected | others]
        self.assertEqual(len(jobs), len(affected | others))
        self.assertEqual({job.name for job in jobs if tool in inputs.of(job, files)}, affected)

    def test_valkeys_suite_is_repeated_for_its_lists(self):
        files = {"tests/conformance/valkey/skip": inputs.File("a")}
        for job in plan.valkey_jobs():
            self.assertEqual(inputs.of(job, files), list(files), job.name)

    def test_no_digest_depends_on_where_the_clone_or_the_jdk_is(self):
        with patch.dict("os.environ", JAVA_HOME="/somewhere/jdk", TMPDIR="/somewhere/tmp"):
            for job in plan.Plan("all", frozenset(), isolated=True, release=True).jobs():
                for place in os.getcwd(), "/somewhere", ".jar", plan.MEMORY_DISK:
                    self.assertNotIn(place, " ".join(inputs.portable(job.command)), job.name)

    def test_an_install_job_is_repeated_for_the_pages_that_it_reads(self):
        readers = {"docs/own.md": "test_image", "docs/shared.md": "containers", "docs/other.md": "test_jar"}
        texts = {f"packaging/tests/{module}.py": f'blocks("{page}#heading")' for page, module in readers.items()} | dict.fromkeys(readers, "")
        files = {path: inputs.parse(path, text.encode()) for path, text in texts.items()}
        (job,) = (job for job in plan.install_jobs() if job.name == "install/image")
        self.assertEqual(readers.keys() & inputs.of(job, files), {"docs/own.md", "docs/shared.md"})

    def test_hosts_and_soaks_are_repeated_only_for_what_they_read(self):
        systemd, arm, soak, install = names = "hosts/systemd UnitsTest", "hosts/arm ArmTest", "soak/sites", "install/jar"
        cases = {
            "CHANGELOG.md": ("", set()),
            "bench/RESULTS.md": ("", set()),
            "docs/install.md": ("", {install}),
            "docs/production.md": ("", {systemd}),
            "packaging/tests/containers.py": ('"docs/install.md"', {install}),
            "packaging/tests/support.py": ("", {systemd, install}),
            "packaging/tests/hosts/cache.py": ("from support import run", {systemd}),
            "packaging/tests/hosts/on_systemd.py": ('import cache\n"docs/production.md"', {systemd}),
            "packaging/tests/hosts/run": ("", {systemd, arm}),
            "packaging/debian/postinst": ("", {systemd, arm, install}),
            "tests/it/src/test/java/io/vigil/it/consistency/ConsistencyCheck.java": ("new Soak()", {soak}),
            "tests/it/src/test/java/io/vigil/it/consistency/Soak.java": ("", {soak}),
            "server/src/main/java/ServerMain.java": ("", set(names)),
        }
        files = {path: inputs.parse(path, text.encode()) for path, (text, _) in cases.items()}
        jobs = [job for job in plan.Plan("all", frozenset(), isolated=True, release=True).jobs() if job.name in names]
        for path, (_, affected) in cases.items():
            self.assertEqual({job.name for job in jobs if path in inputs.of(job, files)}, affected, path)

    def test_a_test_reads_the_whole_manual_only_if_it_names_no_page(self):
        for text, pages in [(b'Path.of("docs", "commands.md")', {"commands.md"}), (b'list("docs")', {"docs"})]:
            self.assertEqual(inputs.parse("a/src/test/java/ATest.java", text).pages, pages)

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
        parts = [path for job in jobs_of("all") if job.kind == "simulator" for path in job.sources]
        self.assertCountEqual(parts, map(str, Path("tests/sim/src/test").rglob("*Test.java")))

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
