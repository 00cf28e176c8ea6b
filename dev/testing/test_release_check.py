"""./vigil test --release, with stand-ins for the build and the jobs."""

import io
import os
import signal
import subprocess
import tempfile
import unittest
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from unittest.mock import patch

import costs
import main
import plan
from jobs import Job

PASS = "echo 1 passed, 0 failed, 0 skipped"
TIERS = {"fast": ["unit"], "extended": ["static"], "all": ["soak/short", "soak/sites", "install", "simulator", "hosts"]}
RELEASE = "unit static install soak/short"


class ReleaseCheckTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        Path(".gitignore").write_text("ran\nonce\ntarget\n")
        self.commit()
        self.scripts: dict[str, str] = {}
        self.addCleanup(patch.stopall)
        patch.dict("os.environ", {name: value for name, value in os.environ.items() if name not in main.NARROWING}, clear=True).start()
        patch("plan.Plan.jobs", lambda tests: self.jobs(tests)).start()
        patch("main.lock_clone").start()
        patch("subprocess.call", return_value=0).start()

    def jobs(self, tests: plan.Plan) -> list[Job]:
        scripts = {name: f"echo {name} >> ran; {self.scripts.get(name, PASS)}" for name in TIERS[tests.tier]}
        return [Job(name.partition("/")[0], name, ["sh", "-c", script], logs=tests.logs) for name, script in scripts.items()]

    def commit(self) -> None:
        git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.invalid", "-c", "commit.gpgsign=false"]
        for arguments in ["init", "--quiet"], ["add", "."], ["commit", "--quiet", "--allow-empty", "--message=Edit"]:
            subprocess.run([*git, *arguments], check=True)

    def check(self, options: str, status: int, ran: str = "", left: str = "") -> str:
        Path("ran").write_text("")
        with patch("sys.argv", ["main.py", "--cores=0", *options.split()]), redirect_stdout(io.StringIO()) as output, redirect_stderr(output):
            with self.assertRaises(SystemExit) as end:
                raise SystemExit(main.main())
        listed = [line.split()[3] for line in output.getvalue().splitlines() if line.startswith("still to run:")]
        self.assertEqual((end.exception.code, Path("ran").read_text().split(), listed), (status, ran.split(), left.split()))
        return output.getvalue()

    def test_pieces_add_up_on_one_commit_and_count_for_no_other(self) -> None:
        self.check("--release --status", 1, left=RELEASE)
        self.check("--release soak", 0, ran="soak/short", left="unit static install")
        self.check("--all", 0, ran="install simulator")
        self.check("--release", 0, ran="unit static")
        self.check("--release --status", 0)
        self.check("--release --restart install", 0, ran="install")
        self.commit()
        self.check("--release --status", 1, left=RELEASE)
        self.check("--release install", 0, ran="install", left="unit static soak/short")

    def test_hosts_and_long_soaks_run_by_name(self) -> None:
        self.check("--release hosts soak/sites", 0, ran="hosts soak/sites", left=RELEASE)
        self.check("--all soak hosts", 0, ran="hosts soak/short soak/sites")
        self.check("--release absent", 2)

    def test_only_the_tiers_of_ci_get_small_servers(self) -> None:
        self.scripts = {"static": f'[ "$VIGIL_HEAP" ] && {PASS}', "soak/short": f'[ -z "$VIGIL_HEAP" ] && {PASS}'}
        self.check("--release", 0, ran=RELEASE)

    def test_a_later_failure_in_any_run_withdraws_a_pass(self) -> None:
        self.scripts["unit"] = f"mkdir once && {PASS}"
        self.check("--release", 0, ran=RELEASE)
        self.check("--no-build", 1, ran="unit")
        self.check("--release --status", 1, left="unit")

    def test_a_failure_in_one_tier_withdraws_the_passes_of_the_others(self) -> None:
        for in_ci, in_all in ("unit/A", "unit/A"), ("unit", "unit/part"):
            with patch.dict(TIERS, fast=[in_ci], all=[in_all]):
                self.scripts = {}
                self.check("--release --restart", 0, ran=f"{in_ci} static")
                self.scripts[in_all] = "false"
                self.check("--all", 1, ran=in_all)
                self.check("--release --status", 1, left=in_ci)

    def test_a_pass_in_one_tier_does_not_count_for_another(self) -> None:
        with patch.dict(TIERS, extended=["install"]):
            self.check("--extended", 0, ran="install")
            self.check("--release", 0, ran="unit install soak/short")

    def test_recording_costs_keeps_those_of_the_jobs_that_did_not_run(self) -> None:
        file = costs.RECORDS / "all.costs"
        file.parent.mkdir(parents=True)
        costs.write(file, dict.fromkeys(["hosts", "removed"], costs.Cost(7, 9)))
        self.commit()
        self.check("--release --record-costs", 0, ran=RELEASE)
        self.assertEqual(sorted(costs.read(file)), ["hosts", "install", "soak/short"])

    def test_a_job_that_is_skipped_partial_or_failed_is_left(self) -> None:
        self.check("--release", 0, ran=RELEASE)
        for script in "echo 0 passed, 0 failed, 1 skipped", f"echo left out: a part; {PASS}", f"{PASS}; false":
            self.scripts["install"] = script
            self.check("--release --restart install", 1, ran="install", left="install")

    def test_changed_files_count_for_no_commit(self) -> None:
        self.scripts["install"] = f"touch edit; {PASS}"
        self.assertIn("install does not count", self.check("--release", 1, ran=RELEASE, left=RELEASE))
        self.check("--release", 2)
        for _ in range(2):
            self.check("--all", 0, ran="install simulator")
        Path("edit").unlink()
        self.check("--release --status", 1, left="install soak/short")

    def test_an_interrupted_run_lists_what_is_left_and_resumes(self) -> None:
        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, main.unwind))
        self.scripts["install"] = f"if mkdir once; then kill {os.getpid()}; else {PASS}; fi"
        self.check("--release", 143, ran="unit static install", left="install soak/short")
        self.check("--release", 0, ran="install soak/short")

    def test_a_weaker_run_does_not_count(self) -> None:
        for option in "--no-build", "--without-peers":
            self.check(f"--release {option}", 2)
            self.check(f"--all {option}", 0, ran="install simulator")
        self.check("--release --status", 1, left=RELEASE)
        os.environ["VIGIL_KEEP_DIST"] = "yes"
        self.check("--release", 2)

    def test_another_jdk_starts_again_but_the_publishers_variables_do_not(self) -> None:
        self.check("--release", 0, ran=RELEASE)
        os.environ["VIGIL_SIGNING_KEY"] = "secret"
        self.check("--release --status", 0)
        os.environ["JAVA_HOME"] = "target"
        Path("target/release").write_text('JAVA_VERSION="99"\n')
        self.check("--release --status", 1, left=RELEASE)
