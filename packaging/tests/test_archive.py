"""The archive on a Debian without Java: read-only, under a path with spaces, as an ordinary user."""

import shutil
import signal
import socket

from containers import Container
from support import DEBIAN, InstallTest, artifact, commands, connect, eventually, run

UNPACK, SET_PATH, UP = commands("docs/start/install.md#archive")


class ArchiveTest(InstallTest):
    def setUp(self):
        super().setUp()
        tree = self.directory("tree")
        self.addCleanup(shutil.rmtree, tree)
        folder, archive = self.directory("tree/my programs"), artifact("*.tar.gz")
        (folder / archive.name).symlink_to(archive)
        run("sh", "-c", UNPACK, cwd=folder)
        (unpacked,) = (path.name for path in folder.iterdir() if path.is_dir())
        self.user = self.directory("home", 1234)
        mounts = {"/opt": (tree, False), "/home": (self.user, True)}
        self.machine = Container(DEBIAN, "1234:1234", mounts, {"HOME": "/home"}, f"/opt/my programs/{unpacked}")

    def test_up_starts_a_group(self):
        self.assertLess(artifact("*.tar.gz").stat().st_size, 83_000_000)
        self.machine.start(self, "up", "sh", "-ec", f"cd ..\n{SET_PATH}\nexec {UP}")
        eventually("the table", lambda: "Ctrl-C stops" in self.log("up") or self.machine.process.poll() is not None)
        self.assertIsNone(self.machine.process.poll(), self.log("up"))
        self.assertEqual(connect(6379).info()["vigil_voters"], 3)
        pid = connect(6379).info()["process_id"]
        self.assertEqual(self.machine.execute("cat", f"/proc/{pid}/comm"), "vigil-server\n")
        self.assertEqual(self.machine.execute("bin/compat/redis-cli", "set", "key", "value"), "OK\n")
        eventually("replication", lambda: connect(6381).get("key") == "value")
        eventually("a spare node", lambda: "now: yes" in self.machine.execute("sh", "-c", "bin/vigil status || :"))
        self.machine.stop(signal.SIGINT)
        self.assertEqual(self.log("up").splitlines()[-1], "stopped")
        self.assertTrue((self.user / ".local/state/vigil/6379-group").is_dir())

    def test_every_program_uses_its_aot_cache(self):
        # This variable overrides the programs' own flags, with which the JVM may drop log lines.
        self.machine.env["_JAVA_OPTIONS"] = "-XX:AOTMode=on -Xlog:class+load -Xlog:async:stall"
        for program, heap in ("server", 256), ("server", 31744), ("server", 65536), ("sentinel", 256), ("cli", 256):
            self.machine.env["VIGIL_HEAP"] = heap
            for name in f"bin/vigil-{program}", f"bin/compat/redis-{program}", f"bin/compat/valkey-{program}":
                loaded = [line for line in self.machine.run(name, "--version").splitlines() if "Main source" in line]
                self.assertIn("shared objects file", loaded[0], name)
        self.assertIn("ProxyMain source: shared objects file", self.machine.run("bin/vigil", "proxy", "--help"))

    def test_bad_input_names_the_remedy(self):
        self.assertRegex(self.machine.run("bin/vigil", "up", "--dir", "here", status=1), r"^.*Read-only.*--dir.\n$")
        self.assertRegex(self.machine.run("bin/vigil-server", "--appendonly", "yes", status=1), "not writable.*--dir")
        self.assertIn("unknown program", self.machine.run("bin/vigil", "build", status=2))
        with socket.create_server(("127.0.0.1", 6379)):
            self.assertRegex(
                self.machine.run("bin/vigil-server", "conf/vigil.conf", status=1), "already in use.*--port"
            )
