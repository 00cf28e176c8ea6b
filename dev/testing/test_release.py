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
class ReleaseTest(unittest.TestCase):
    def setUp(self):
        self.clone = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.clone)
        modules = [f"{module}/pom.xml" for module in re.findall("<module>(.+?)<", POM)]
        for pattern in [*BUILD_FILES, *modules, "dev/cut-release", "dev/releases"]:
            for file in Path().glob(pattern):
                (self.clone / file.parent).mkdir(parents=True, exist_ok=True)
                shutil.copy(file, self.clone / file)
        (self.clone / "CHANGELOG.md").write_text(f"## {VERSION} (unreleased)\n\nNews\n")
        (self.clone / "page.md").write_text(f"vigil-{VERSION}.jar needs {VERSION} or later")
        self.shell("git init && git config user.name test && git config user.email test@example.com && git config commit.gpgsign false")
        self.shell("git add . && git commit -m start")

    def shell(self, line, status=0):
        done = subprocess.run(line, shell=True, cwd=self.clone, text=True, capture_output=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout.strip()

    def test_one_command_records_the_commit_and_raises_the_version(self):
        self.shell("dev/cut-release 99.0.0")
        version, commit = self.shell("git show HEAD:dev/releases").split()[-2:]
        self.assertEqual(version, VERSION)
        self.assertEqual(self.shell(f"git show {commit}:CHANGELOG.md"), f"## {VERSION}\n\nNews")
        self.assertEqual(self.shell("cat CHANGELOG.md"), f"## 99.0.0 (unreleased)\n\n## {VERSION}\n\nCommit {commit}.\n\nNews")
        self.assertEqual(self.shell("cat page.md"), f"vigil-99.0.0.jar needs {VERSION} or later")
        self.assertEqual(self.shell(f"git grep -lwF {VERSION}").split(), ["CHANGELOG.md", "dev/releases", "page.md"])

    def test_a_bad_version_or_an_uncommitted_change_is_refused(self):
        self.shell("dev/cut-release soon", status=2)
        self.shell(f"dev/cut-release {VERSION}", status=2)
        self.shell("echo >> page.md && dev/cut-release 99.0.0", status=1)
        self.assertEqual(self.shell("git log --format=%s && git diff --name-only").split(), ["start", "page.md"])
