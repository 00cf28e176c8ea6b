"""./vigil test --release, with stand-ins for the build and the jobs."""

import io
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from unittest.mock import patch

import inputs
import main
import plan
import progress
from jobs import Job

PASS = "echo 1 passed, 0 failed, 0 skipped"


class ReleaseCheckTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        inputs.RELEASE_RECORD.parent.mkdir(parents=True)
        self.scripts = dict.fromkeys(["soak", "unit", "hosts"], PASS)
        self.files = {"pom.xml": inputs.File("old")}
        self.addCleanup(patch.stopall)
        patch.dict("os.environ", {name: value for name, value in os.environ.items() if name not in main.NARROWING}, clear=True).start()
        patch("plan.Plan.jobs", lambda tests: self.jobs(tests)).start()
        self.stand_in_tree = patch("inputs.tree", self.files.copy)
        self.stand_in_tree.start()
        patch("main.lock_clone").start()
        patch("subprocess.call", return_value=0).start()

    def jobs(self, tests: plan.Plan) -> list[Job]:
        kinds = self.scripts if tests.release else ["unit"]
        return [Job(kind, kind, ["sh", "-c", f"echo {kind} >> ran; {self.scripts[kind]}"], logs=tests.logs) for kind in kinds]

    def check(self, options: str, status: int, ran: str = "", left: str = "", kept: str = "") -> None:
        Path("ran").write_text("")
        with patch("sys.argv", ["main.py", "--cores=0", *options.split()]), redirect_stdout(io.StringIO()) as output:
            with self.assertRaises(SystemExit) as end:
                raise SystemExit(main.main())
        listed = [line.split()[-1] for line in output.getvalue().splitlines() if line.startswith("still to run:")]
        self.assertEqual((end.exception.code, Path("ran").read_text().split(), listed), (status, ran.split(), left.split()))
        self.assertEqual([line.removeprefix("kept from ") for line in output.getvalue().splitlines() if line.startswith("kept from ")], kept.splitlines())

    def commit(self, **files: str) -> str:
        """Replaces the stand-in tree with a repository that has just these files."""
        self.stand_in_tree.stop()
        Path(".gitignore").write_text(".gitignore\nran\ntarget\n")
        git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.invalid", "-c", "commit.gpgsign=false"]
        for old in Path().glob("*.java"):
            old.unlink()
        for name, text in files.items():
            Path(f"{name}.java").write_text(text)
            Path(f"{name}.java").chmod(0o755 if text.startswith("#!") else 0o644)
        for arguments in ["init", "--quiet"], ["add", "."], ["commit", "--quiet", "--message=Edit"]:
            subprocess.run([*git, *arguments], check=True)
        return subprocess.check_output(["git", "rev-parse", "--short=9", "HEAD"], text=True).strip()

    def test_a_late_fix_keeps_only_the_named_passes_and_says_so(self) -> None:
        first = self.commit(Changed="#!1", Removed="")
        self.check("--release", 0, ran="hosts unit soak")
        second = self.commit(Changed="2", Added="")
        self.check(f"--release --keep {first} soak", 0, left="unit hosts", kept=f"{first}: soak")
        self.check("--release", 0, ran="hosts unit", kept=f"{first}: soak")
        self.commit(Changed="3")
        self.check(f"--release --keep {second} soak hosts", 0, left="unit", kept=f"{first}: soak\n{second}: hosts")
        self.check("--release --restart soak", 0, ran="soak", left="unit", kept=f"{second}: hosts")
        self.commit(Changed="4")
        self.check("--release --status", 1, left="soak unit hosts")

    def test_only_a_last_run_that_passed_on_that_commit_is_kept(self) -> None:
        self.scripts["unit"] = f"mkdir once && {PASS}"
        self.commit(Changed="1")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        second = self.commit(Changed="2")
        self.check("--release unit", 0, ran="unit", left="soak hosts")
        self.commit(Changed="3")
        self.check("--all unit", 1, ran="unit")
        self.check(f"--release --keep {second} soak unit hosts", 1, left="soak unit hosts")
        self.check(f"--release --keep {second}", 2)
        self.check("--release --keep= --restart", 2)
        for name in "absent", "", f"^{second}":
            with patch("sys.argv", ["main.py", "--release", "--keep", name, "soak"]), redirect_stdout(io.StringIO()):
                self.assertRaisesRegex(SystemExit, re.escape(f": {name} is not a commit"), main.main)

    def test_a_pass_is_kept_after_a_fix_to_the_target_of_a_link(self) -> None:
        Path("link").symlink_to("Changed.java")
        first = self.commit(Changed="1")
        self.check("--release", 0, ran="hosts unit soak")
        self.commit(Changed="2")
        self.check(f"--release --keep {first} soak", 0, left="unit hosts", kept=f"{first}: soak")

    def test_a_merged_later_failure_overrules_a_kept_pass(self) -> None:
        first = self.commit(Changed="1")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        [passed] = progress.read(inputs.RELEASE_RECORD)
        self.commit(Changed="2")
        self.check(f"--release --keep {first} soak", 0, left="unit hosts", kept=f"{first}: soak")
        with inputs.RELEASE_RECORD.open("a") as record:
            print(passed._replace(ended="9999", passed=0).line(), file=record)
        self.check("--release --status", 1, left="soak unit hosts")

    def test_a_newer_pass_on_the_commit_does_not_hide_a_failure_on_the_fix(self) -> None:
        self.commit(Changed="fix")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        [on_fix] = progress.read(inputs.RELEASE_RECORD)
        without_fix = self.commit(Changed="1")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        self.commit(Changed="fix")
        with inputs.RELEASE_RECORD.open("a") as record:
            print(on_fix._replace(passed=0).line(), file=record)
        self.check(f"--release --keep {without_fix} soak", 1, left="soak unit hosts")

    def test_pieces_and_all_add_up(self) -> None:
        self.check("--release --status", 1, left="soak unit hosts")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        self.check("--all", 0, ran="unit")
        self.check("--release soak hosts --missing=slow", 0, ran="hosts")
        self.check("--release --restart soak", 0, ran="soak")
        self.files["CHANGELOG.md"] = inputs.File("new")
        self.check("--release --status", 0)
        self.files["pom.xml"] = inputs.File("new")
        self.check("--release --status", 1, left="soak unit hosts")

    def test_another_clone_continues_a_release_but_not_all(self) -> None:
        self.check("--all", 0, ran="unit")
        self.assertFalse(inputs.RELEASE_RECORD.exists())
        self.check("--release unit hosts", 0, ran="hosts", left="soak")
        shutil.rmtree("target")
        self.check("--release --status", 1, left="soak")
        self.check("--release", 0, ran="soak")
        self.check("--all", 0, ran="unit")

    def test_a_later_failure_withdraws_a_result(self) -> None:
        self.scripts["unit"] = f"mkdir once && {PASS}"
        self.check("--release", 0, ran="hosts unit soak")
        self.check("--all unit", 1, ran="unit")
        shutil.rmtree("target")
        self.check("--release --status", 1, left="unit")

    def test_a_failure_in_another_clone_overrules_an_earlier_pass(self) -> None:
        self.scripts["unit"] = f"mkdir once && {PASS}"
        self.check("--release", 0, ran="hosts unit soak")
        ours = inputs.RELEASE_RECORD.read_text()
        os.rename("target", "ours")
        self.check("--release --restart unit", 1, ran="unit", left="unit")
        shutil.copytree("ours", "target", dirs_exist_ok=True)
        inputs.RELEASE_RECORD.write_text(f"{inputs.RELEASE_RECORD.read_text()}\n{ours}")
        self.check("--release --status", 1, left="unit")
        os.rmdir("once")
        self.check("--release", 0, ran="unit")

    def test_an_untracked_file_is_refused_unless_it_is_the_record(self) -> None:
        subprocess.run(["git", "init", "--quiet"], check=True)
        Path(".gitignore").write_text(".gitignore\nran\ntarget\n")
        self.check("--release soak", 0, ran="soak", left="unit hosts")
        self.check("--release unit", 0, ran="unit", left="hosts")
        Path("nohup.out").touch()
        self.check("--release", 2)

    def test_a_files_mode_counts_but_not_the_publishers_variables(self) -> None:
        self.check("--release", 0, ran="hosts unit soak")
        os.environ["VIGIL_SIGNING_KEY"] = "secret"
        self.check("--release --status", 0)
        self.files["pom.xml"] = inputs.File("old", is_executable=True)
        self.check("--release --status", 1, left="soak unit hosts")

    def test_another_jdk_starts_again(self) -> None:
        self.check("--release", 0, ran="hosts unit soak")
        shutil.copy(Path(os.environ["JAVA_HOME"], "release"), "release")
        os.environ["JAVA_HOME"] = "."
        self.check("--release --status", 0)
        Path("release").write_text('JAVA_VERSION="99"\n')
        self.check("--release --status", 1, left="soak unit hosts")

    def test_a_damaged_record_is_named(self) -> None:
        inputs.RELEASE_RECORD.write_text("<<<<<<< HEAD\n")
        with patch("sys.argv", ["main.py", "--release", "--status"]), self.assertRaisesRegex(SystemExit, "release.results is damaged"):
            main.main()

    def test_a_job_that_is_skipped_partial_or_failed_is_left(self) -> None:
        self.check("--release", 0, ran="hosts unit soak")
        for script in "echo 0 passed, 0 failed, 1 skipped", f"echo left out: a part; {PASS}", f"{PASS}; false":
            self.scripts["hosts"] = script
            self.check("--release", 1, ran="hosts", left="hosts")

    def test_an_interrupted_run_lists_what_is_left_and_resumes(self) -> None:
        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, main.unwind))
        self.scripts["unit"] = f"if mkdir first; then kill {os.getpid()}; else {PASS}; fi"
        self.check("--release", 143, ran="hosts unit", left="soak unit")
        self.check("--release", 0, ran="unit soak")

    def test_a_weaker_run_does_not_count(self) -> None:
        for option in "--no-build", "--without-peers":
            self.check(f"--release {option}", 2)
            self.check(f"--all {option}", 0, ran="unit")
        self.check("--release --status", 1, left="soak unit hosts")
        os.environ["VIGIL_KEEP_DIST"] = "yes"
        self.check("--release", 2)
