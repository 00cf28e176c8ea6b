"""The runnable jar, with no JVM flags."""

import os
import pty
import subprocess
import termios
import zipfile

import redis
from support import CLONE, JAVA_17, JAVA_21, JAVA_25, TIMEOUT_SECONDS, InstallTest, artifact, commands, connect, eventually, run

HOT_SCRIPT = "local function f(x) return x + 1 end local n = 0 for i = 1, 100000 do n = f(n) end return n"


def vigil(java, *flags):
    return [java / "bin/java", *flags, "-jar", artifact("*.jar")]


class JarTest(InstallTest):
    def test_data_move_between_java_versions(self):
        serve, check, reply = commands("docs/start/install.md#runnable-jar")
        (self.scratch / artifact("*.jar").name).symlink_to(artifact("*.jar"))
        for starts, java in enumerate([JAVA_21, JAVA_25], 1):
            terminal = {"cwd": self.scratch, "env": os.environ | {"PATH": f"{java}/bin:{os.defpath}"}}
            server = self.spawn("server", "sh", "-c", f"exec {serve}", **terminal)
            client = connect(6380)
            self.assertEqual(run("sh", "-c", check.removeprefix("$ "), **terminal), reply + "\n")
            self.assertEqual(client.eval(HOT_SCRIPT, 0), 100000)
            self.assertEqual(client.incr("starts"), starts)
            self.type_into_cli(java, f"set typed {starts}")
            self.assertEqual(client.get("typed"), str(starts))
            server.terminate()
            self.assertEqual(server.wait(TIMEOUT_SECONDS), 0)
        self.assertNotRegex(self.log("server"), "(?m)^WARNING|Exception")

    def type_into_cli(self, java, line):
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (24, 80))
        env = os.environ | {"HOME": str(self.scratch), "TERM": "xterm"}
        command = ["timeout", "--foreground", "120", *vigil(java), "cli", "-p", "6380"]
        cli = subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env=env)
        os.close(theirs)
        screen = b""
        for awaited, typed in (b"6380>", line), (b"OK", "quit"):
            while awaited not in screen:
                screen += os.read(ours, 4096)
            os.write(ours, typed.encode() + b"\r")
        self.assertEqual(cli.wait(), 0)
        os.close(ours)
        self.assertNotIn(b"WARNING", screen)

    def test_up_on_java_21(self):
        up = self.spawn("up", *vigil(JAVA_21), "up", "--replicas=1", "--sentinels=1", "--dir", self.scratch / "group")
        connect(6379).set("key", "value")
        eventually("replication", lambda: connect(6380).get("key") == "value")
        self.assertEqual(connect(26379).sentinel_master("mymaster")["port"], 6379)
        status = subprocess.run([*vigil(JAVA_21), "status"], capture_output=True, text=True, check=False)
        self.assertRegex(status.stdout, r"127.0.0.1:6380 +replica")
        up.terminate()
        up.wait(TIMEOUT_SECONDS)

    def test_backup_and_restore_on_java_21(self):
        self.spawn("server", *vigil(JAVA_21), "server", cwd=self.scratch)
        connect(6379).set("key", "value")
        archive = self.scratch / "archive"
        run(*vigil(JAVA_21), "backup", "run", "--once", "--to", archive)
        connect(6379).flushall()
        run(*vigil(JAVA_21), "backup", "restore", "--from", archive, "--at", "latest", "-p", "6379", "--yes")
        self.assertEqual(connect(6379).get("key"), "value")

    def test_a_full_default_heap_refuses_writes_and_keeps_serving(self):
        for port, collector in (7001, "-XX:+UseSerialGC"), (7002, "-XX:+UseG1GC"):
            self.spawn(
                "server", *vigil(JAVA_21, "-XX:MaxRAM=1g", collector), "server", "--port", str(port), cwd=self.scratch
            )
            client = connect(port)
            with self.assertRaisesRegex(redis.ResponseError, "OOM"):
                for key in range(4000):
                    client.set(key, "x" * 100_000)
            self.assertEqual(len(client.get(0)), 100_000)

    def test_it_has_the_notice(self) -> None:
        self.assertEqual(zipfile.ZipFile(artifact("*.jar")).read("META-INF/NOTICE"), (CLONE / "NOTICE").read_bytes())

    def test_an_old_java_gets_one_line(self):
        self.assertRegex(run(*vigil(JAVA_17), "server", status=1), r"^vigil: Java 17 is too old; use Java 21.*\n$")

    def test_the_server_module_uses_no_newer_api(self):
        """Maven cannot compile this one module with --release."""
        sources = (CLONE / "server/src/main/java").rglob("*.java")
        run(JAVA_21 / "bin/javac", "-J-XX:TieredStopAtLevel=1", "-cp", artifact("*.jar"), "-d", self.scratch, *sources)
