"""dev/peers.sh and dev/fetch-suite as on Ubuntu, with a downloader that copies local files."""

import hashlib
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

STUBS = {
    "apt-get": "echo Repo-URI: http://127.0.0.1/ubuntu/",
    "apt-helper": 'shift $(($# - 2)); case $1 in */debian/pool/main/s/* | */file/*) cp "served/${1##*/}" "$2" ;; *) exit 1 ;; esac',
}


class PinTest(unittest.TestCase):
    def test_packages_and_actions_have_exact_versions(self) -> None:
        for package in re.findall(r"(?m)^\w+ +(?:conda|npm|tarball) +(\S+)", Path("dev/packages").read_text()):
            for part in package.split(","):
                self.assertRegex(part, r"[=@]\d+\.\d+(\.\d+)?([+~][\w.]+)?$")
        for file in Path(".github").rglob("*.yml"):
            for action in re.findall(r"uses: (\w\S+)", file.read_text()):
                self.assertRegex(action, r"@(v\d+\.\d+\.\d+|[0-9a-f]{40})$")


@unittest.skipUnless(shutil.which("apt-get"), "needs the tools of Debian or Ubuntu")
class TarballTest(unittest.TestCase):
    def setUp(self) -> None:
        self.clone = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.clone)
        for folder in ("dev", "stubs", "served"):
            (self.clone / folder).mkdir()
        for script in ("dev/fetch-suite", "dev/peers.sh"):
            shutil.copy(script, self.clone / script)
        for name, body in STUBS.items():
            (self.clone / "stubs" / name).write_text(f"#!/bin/sh\n{body}\n")
            (self.clone / "stubs" / name).chmod(0o755)
        self.tarball = Path(shutil.make_archive(str(self.clone / "served/suite_1.0.orig"), "gztar", self.clone, "dev"))
        (self.clone / "dev/tarballs").write_text(f"suite=1.0 {hashlib.sha256(self.tarball.read_bytes()).hexdigest()} abc\n")
        self.unpacked = self.clone / ".build/packages/suite/peers.sh"

    def install(self, group: str, *packages: str) -> int:
        (self.clone / "dev/packages").write_text("".join(f"{group} tarball {package} -\n" for package in packages))
        command = ["bash", "-euc", f"source dev/peers.sh; set_up_packages {group}"]
        return subprocess.run(command, cwd=self.clone, env={"PATH": f"{self.clone}/stubs:{os.environ['PATH']}"}, capture_output=True).returncode

    def test_a_missing_suite_does_not_affect_the_others(self) -> None:
        self.assertEqual((self.install("slow", "gone=1.0", "suite=1.0"), self.unpacked.exists()), (0, True))

    def test_a_dropped_version_comes_from_the_snapshot_archive(self) -> None:
        self.tarball.rename(self.tarball.with_name("abc"))
        self.assertEqual((self.install("extended", "suite=1.0"), self.unpacked.exists()), (0, True))

    def test_a_changed_file_is_refused(self) -> None:
        self.tarball.write_bytes(self.tarball.read_bytes() + b"\0")
        self.assertEqual((self.install("extended", "suite=1.0"), self.unpacked.exists()), (1, False))
