"""dev/cut-release, on a copy of the files that name the version."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

POM = Path("pom.xml").read_text()
VERSION = re.findall("<version>(.+?)<", POM)[0]
BUILD_FILES = ["pom.xml", "Dockerfile", "deploy/compose/*.yaml", "deploy/helm/*/Chart.yaml", "examples/*/pom.xml", "core/base/src/**/Version.java"]


@unittest.skipUnless(shutil.which("git"), "needs Git")
class CloneTest(unittest.TestCase):
    def setUp(self):
        self.clone = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.clone)
        modules = [f"{module}/pom.xml" for module in re.findall("<module>(.+?)<", POM)]
        for pattern in [*BUILD_FILES, *modules, "dev/cut-release", "dev/release", "dev/*.sh"]:
            for file in Path().glob(pattern):
                (self.clone / file.parent).mkdir(parents=True, exist_ok=True)
                shutil.copy(file, self.clone / file)
        (self.clone / "CHANGELOG.md").write_text(f"# Changelog\n## {VERSION} (unreleased)\n\nNews\n")
        (self.clone / "dev/release-differences").write_text("# Format\nA.b | text | reason\n")
        self.script("dev/quick", 'mkdir "$3" && echo data > "$3/dump.rdb"')  # StoredFormatsIT tests the real writer
        self.script("dev/test", '[ "$*" = "--release --status" ]')
        (self.clone / "page.md").write_text(f"vigil-{VERSION}.jar needs {VERSION} or later")
        self.shell("git init && git config user.name test && git config user.email test@example.com && git config commit.gpgsign false")
        self.shell("git config tag.gpgsign false && git commit --allow-empty -m old && git log --format='0.0.1 %h' > dev/releases")
        self.shell("echo 0.0.2 0123abcd >> dev/releases && echo dump.rdb > .gitignore && git add . && git commit -m start")

    def script(self, path: str, text: str) -> None:
        (self.clone / path).parent.mkdir(exist_ok=True)
        (self.clone / path).write_text(f"#!/bin/sh\n{text}\n")
        (self.clone / path).chmod(0o755)

    def shell(self, line, status=0):
        done = subprocess.run(line, shell=True, cwd=self.clone, text=True, capture_output=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout.strip()


class ReleaseTest(CloneTest):
    def assert_changes_nothing(self, line: str, status: int = 1) -> None:
        state = f"git rev-parse HEAD && git status --porcelain --ignored && git tag --list v{VERSION}"
        before = self.shell(state)
        self.shell(line, status)
        self.assertEqual(self.shell(state), before)

    def test_a_release_gets_fixtures_and_a_tag_and_keeps_its_version(self) -> None:
        self.shell("dev/cut-release")
        changed = self.shell(f"git diff --name-only HEAD~ v{VERSION}").split()
        self.assertEqual(changed, ["CHANGELOG.md", f"tests/it/src/test/fixtures/release-{VERSION}/dump.rdb"])
        self.assertEqual(self.shell("git tag").split(), ["v0.0.1", f"v{VERSION}"])
        self.assert_changes_nothing("dev/cut-release")

    def test_the_next_version_compares_with_the_release_even_without_its_tag(self) -> None:
        self.shell(f"dev/cut-release && git tag -d v{VERSION} && git commit --allow-empty -m later && dev/cut-release --next 99.0.0")
        self.assertEqual(self.shell("dev/release latest --commit"), self.shell("git rev-parse HEAD~2"))
        self.assertRegex(self.shell("cat CHANGELOG.md"), rf"^# Changelog\n## 99.0.0 \(unreleased\)\n\n## {VERSION} \(\d{{4}}-\d\d-\d\d\)\n\nNews$")
        self.assertEqual(self.shell("cat dev/release-differences"), "# Format")
        self.assertEqual(self.shell("cat page.md"), f"vigil-99.0.0.jar needs {VERSION} or later")
        self.assertEqual(self.shell(f"git grep -lwF {VERSION}").split(), ["CHANGELOG.md", "dev/releases", "page.md"])

    def test_a_tag_finds_a_release_whose_commit_was_rewritten(self) -> None:
        self.shell("dev/release 0.0.2 --commit", status=1)
        self.shell("git tag v0.0.2")
        for name in ("0.0.2", "0123abcd", "latest"):
            self.assertEqual(self.shell(f"dev/release {name} --commit"), self.shell("git rev-parse HEAD"))

    def test_a_failed_release_can_be_repeated(self) -> None:
        for obstacle in (".git/hooks/pre-commit", f".git/refs/tags/v{VERSION}.lock"):
            self.script(obstacle, "exit 1")
            self.assert_changes_nothing("dev/cut-release")
            (self.clone / obstacle).unlink()
        self.shell("dev/cut-release")

    def test_a_failure_of_the_fixtures_releases_nothing(self) -> None:
        self.shell("echo exit 1 >> dev/quick && git commit -am broken")
        self.assert_changes_nothing("dev/cut-release")

    def test_a_release_whose_checks_have_not_passed_is_refused(self) -> None:
        self.shell("echo exit 1 >> dev/test && git commit -am unchecked")
        self.assert_changes_nothing("dev/cut-release")

    def test_a_bad_version_or_an_uncommitted_change_is_refused(self) -> None:
        self.assert_changes_nothing("dev/cut-release --next soon", status=2)
        self.assert_changes_nothing(f"dev/cut-release --next {VERSION}", status=2)
        self.assert_changes_nothing("dev/cut-release --next 99.0.0")
        self.shell("echo >> page.md")
        self.assert_changes_nothing("dev/cut-release")
        self.assert_changes_nothing("dev/cut-release --next 99.0.0")
