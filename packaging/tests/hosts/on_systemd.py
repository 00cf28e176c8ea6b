"""The Debian package under a running systemd. Runs in the guest."""

import os
import re
import shutil
import subprocess
import time
import urllib.request
from pathlib import Path

import redis
from cache import overfill, write
from support import CLONE, InstallTest, artifact, blocks, certificate, connect, eventually, run

SERVER, SENTINEL, BACKUP = UNITS = "vigil-server", "vigil-sentinel", "vigil-backup"
PROXY = "vigil-proxy"
ARCHIVE = "/var/lib/vigil-backup"


def systemctl(*arguments, status=0):
    return run("systemctl", "--no-pager", *arguments, status=status)


def show(unit, name):
    return systemctl("show", "--value", "-p", name, unit).strip()


def append(path, *lines):
    with open(path, "a") as file:
        file.writelines(line + "\n" for line in lines)


def await_archived(value):
    dump = Path("/tmp/restored.rdb")

    def is_restored():
        time.sleep(5)  # each try starts a JVM, which competes for the one processor
        dump.unlink(missing_ok=True)
        subprocess.run(f"vigil backup restore --from {ARCHIVE} --at latest --rdb {dump}".split(), capture_output=True)
        return value.encode() in dump.read_bytes()

    eventually(f"'{value}' in the archive", is_restored)


class PackageTest(InstallTest):
    def setUp(self):
        super().setUp()
        self.started = time.time()
        self.addCleanup(self.reset)

    def journal(self):
        return run("journalctl", "--no-pager", f"--since=@{self.started:.6f}", *(f"--unit={unit}" for unit in (*UNITS, PROXY)))

    def reset(self):
        run("sh", "-c", "cp /var/log/vigil/* . || :", cwd=self.scratch)
        (self.scratch / "journal.log").write_text(self.journal())
        systemctl("stop", "vigil-*")
        systemctl("reset-failed")
        run("sh", "-c", f"rm -rf /var/lib/vigil/* /var/log/vigil/* {ARCHIVE} /var/cache/vigil-backup")

    def stop(self, *units):
        systemctl("stop", *units)
        self.assertEqual([show(unit, "Result") for unit in units], ["success"] * len(units))


class UnitsTest(PackageTest):
    @classmethod
    def setUpClass(cls):
        run("dpkg", "--install", artifact("*.deb"))
        cls.addClassCleanup(run, "dpkg", "--purge", "vigil")

    def setUp(self):
        super().setUp()
        for name in "vigil.conf", "sentinel.conf":
            shutil.copyfile(f"/usr/share/vigil/{name}", f"/etc/vigil/{name}")

    def configure(self, *lines):
        append("/etc/vigil/vigil.conf", *lines)

    def limit_memory(self, unit):
        systemctl("set-property", "--runtime", unit, "MemoryMax=256M")
        self.addCleanup(systemctl, "revert", unit)

    def kill_and_await_restart(self, unit):
        old = show(unit, "MainPID")
        systemctl("kill", "--signal=KILL", unit)
        eventually("a restart", lambda: show(unit, "MainPID") not in (old, "0") and show(unit, "SubState") == "running")

    def test_exposure_is_under_3(self):
        for unit in *UNITS, PROXY:
            exposure = float(re.search(r"Overall exposure.*: (\S+)", run("systemd-analyze", "security", unit))[1])
            print(unit, exposure, flush=True)
            self.assertLess(exposure, 3)

    def test_the_server_is_ready_saves_at_stop_and_is_restarted(self):
        self.assertEqual(show(SERVER, "ActiveState"), "inactive")
        systemctl("start", SERVER)
        client = redis.Redis(decode_responses=True)  # no waiting: it has reported readiness
        self.assertEqual(str(client.info()["process_id"]), show(SERVER, "MainPID"))
        self.assertEqual(show(SERVER, "StatusText"), "Ready to accept connections")
        self.assertEqual(run("env", "JDK_JAVA_OPTIONS=-XX:AOTMode=on", "vigil-cli", "set", "key", "1")[-3:], "OK\n")
        self.stop(SERVER)
        systemctl("start", SERVER)
        self.assertEqual(redis.Redis().get("key"), b"1")
        self.kill_and_await_restart(SERVER)
        self.assertEqual(redis.Redis().get("key"), b"1")
        run("logrotate", "--force", "/etc/logrotate.d/vigil")
        self.stop(SERVER)
        self.assertIn("bye bye", Path("/var/log/vigil/vigil.log").read_text())

    def test_the_sandbox_allows_what_the_server_needs(self):
        data = Path("/srv/vigil")
        data.mkdir()
        self.addClassCleanup(shutil.rmtree, data)  # only once the server has stopped, or its last save fails
        run("chown", "-R", "vigil", certificate(data))
        self.configure(
            *(f"dir {data}", "appendonly yes", "syslog-enabled yes", "syslog-ident sandboxed", "oom-score-adj yes"),
            *("oom-score-adj-values 100 200 800", f"unixsocket {data}/socket", "unixsocketgroup vigil"),
            *("tls-port 6380", "tls-cert-file tls.crt", "tls-key-file tls.key", "tls-auth-clients no"),
        )
        systemctl("start", SERVER)
        client, process = connect(6379), Path("/proc", show(SERVER, "MainPID"))
        self.assertIn("Seccomp:\t2", (process / "status").read_text())
        self.assertEqual((process / "oom_score_adj").read_text(), "100\n")
        self.assertTrue(redis.Redis(unix_socket_path=f"{data}/socket").ping())
        self.assertEqual(run(*f"redis-cli -p 6380 --tls --cacert {data}/ca.crt ping".split()), "PONG\n")
        self.assertEqual(client.eval("local n = 0 for i = 1, 100000 do n = n + 1 end return n", 0), 100000)
        write(50_000, 100)
        eventually("io_uring", lambda: "Using io_uring" in Path("/var/log/vigil/vigil.log").read_text())
        client.config_set("maxclients", 77)
        client.config_rewrite()
        self.assertIn("maxclients 77", Path("/etc/vigil/vigil.conf").read_text())
        self.assertIn("Ready to accept", run("journalctl", "--identifier=sandboxed"))
        self.stop(SERVER)
        self.assertIn("TLS provider: OpenSSL", Path("/var/log/vigil/vigil.log").read_text())

    def test_a_port_below_1024_needs_the_drop_in_from_the_manual(self):
        self.configure("port 379")
        systemctl("start", SERVER, status=1)
        systemctl("stop", SERVER)
        (drop_in,) = blocks("docs/operate/sizing.md#change-the-unit")
        run("systemctl", "edit", "--stdin", SERVER, input=drop_in)
        self.addCleanup(systemctl, "revert", SERVER)
        systemctl("reset-failed")
        systemctl("start", SERVER)
        self.assertTrue(redis.Redis(port=379).ping())
        self.stop(SERVER)

    def test_a_node_is_ready_and_stops_without_its_peers(self):
        for line in "replicaof localhost 6390", "vigil-group localhost:6379 localhost:6390 localhost:6391":
            shutil.copyfile("/usr/share/vigil/vigil.conf", "/etc/vigil/vigil.conf")
            self.configure(line)
            systemctl("start", SERVER)
            self.stop(SERVER)

    def test_a_bad_configuration_fails_the_start_and_is_named(self):
        self.configure("no-such-directive yes")
        systemctl("start", SERVER, status=1)
        self.assertIn("no-such-directive", self.journal())

    def test_a_cache_stays_within_memory_max(self):
        self.configure("maxmemory-policy allkeys-lfu", "save 10 1")
        self.limit_memory(SERVER)
        systemctl("start", SERVER)
        overfill(self, Path("/sys/fs/cgroup" + show(SERVER, "ControlGroup")), 256, seconds=30)
        connect(6379).set("last", "write")
        self.stop(SERVER)
        systemctl("start", SERVER)
        self.assertEqual(connect(6379).get("last"), "write")

    def test_the_sentinel_keeps_its_state_and_runs_scripts(self):
        script = Path("/var/lib/vigil/notify")
        script.write_text('#!/bin/sh\necho "$1" >> /var/lib/vigil/events\n')
        script.chmod(0o755)
        append("/etc/vigil/sentinel.conf", f"sentinel notification-script mymaster {script}")
        self.limit_memory(SENTINEL)
        systemctl("start", SENTINEL)
        identity = redis.Redis(port=26379).execute_command("SENTINEL", "MYID")
        eventually("the script", lambda: "+sdown" in Path("/var/lib/vigil/events").read_text())
        self.kill_and_await_restart(SENTINEL)
        self.assertEqual(redis.Redis(port=26379).execute_command("SENTINEL", "MYID"), identity)
        self.stop(SENTINEL)

    def test_the_proxy_forwards_reports_its_health_and_is_restarted(self):
        self.configure("port 6380", "vigil-group localhost:6380")
        append("/etc/default/vigil-proxy", "VIGIL_PROXY_OPTIONS=--group localhost:6380 --vigil-http-port 9123")
        self.limit_memory(PROXY)
        systemctl("start", SERVER)
        eventually("a primary", lambda: connect(6380).set("key", "direct"))
        systemctl("start", PROXY)
        self.assertEqual(redis.Redis().append("key", " and forwarded"), 20)  # no waiting: it has reported readiness
        self.assertIn("Seccomp:\t2", Path("/proc", show(PROXY, "MainPID"), "status").read_text())
        with urllib.request.urlopen("http://127.0.0.1:9123/health") as health:
            self.assertEqual(health.status, 200)
        running = show(PROXY, "MainPID")
        self.assertIn("vigil-proxy still runs", run("/var/lib/dpkg/info/vigil.postinst", "configure", "0"))
        self.assertEqual(show(PROXY, "MainPID"), running)
        self.kill_and_await_restart(PROXY)
        self.assertEqual(redis.Redis().get("key"), b"direct and forwarded")
        self.stop(PROXY, SERVER)

    def test_the_backup_archives_and_resumes_after_a_restart(self):
        self.limit_memory(BACKUP)
        systemctl("start", SERVER, BACKUP)
        client = connect(6379)
        client.set("key", "before the restart")
        await_archived("before the restart")
        self.kill_and_await_restart(BACKUP)
        client.set("key", "after the restart")
        eventually("the backup to resume", lambda: client.info().get("vigil_observers"))
        await_archived("after the restart")
        self.assertEqual(show(BACKUP, "NRestarts"), "1")
        self.stop(BACKUP)


class UpgradeTest(PackageTest):
    def test_upgrade_from_the_last_release_then_purge(self):
        self.addCleanup(run, "dpkg", "--purge", "vigil")
        run("dpkg", "--install", CLONE / "release.deb")
        append("/etc/vigil/vigil.conf", "maxclients 77")
        append("/etc/default/vigil-server", "VIGIL_HEAP=200")
        systemctl("enable", "--now", *UNITS)
        eventually("the backup to start", lambda: connect(6379).info().get("vigil_observers"))
        identity = connect(26379).execute_command("SENTINEL", "MYID")
        old = [show(unit, "MainPID") for unit in UNITS]
        connect(6379).set("unsaved", "value")

        run("apt-get", "install", "--yes", artifact("*.deb"), stdin=subprocess.DEVNULL)
        self.assertEqual([show(unit, "SubState") for unit in UNITS], ["running"] * 3)
        self.assertFalse({show(unit, "MainPID") for unit in UNITS} & set(old))
        self.assertNotRegex(self.journal(), "Failed with result|Exception|Error")
        client = connect(6379)
        self.assertIn(f"vigil_{client.info()['vigil_version']}_", artifact("*.deb").name)
        self.assertEqual(client.get("unsaved"), "value")
        self.assertEqual(client.config_get("maxclients"), {"maxclients": "77"})
        self.assertIn("VIGIL_HEAP=200", Path("/proc", show(SERVER, "MainPID"), "environ").read_text())
        self.assertEqual(connect(26379).execute_command("SENTINEL", "MYID"), identity)
        await_archived("unsaved")

        client.set("key", "written before the purge")
        run("apt-get", "purge", "--yes", "vigil")
        run("pgrep", "--uid", "vigil", status=1)
        self.assertIn(b"written before the purge", Path("/var/lib/vigil/dump.rdb").read_bytes())
        self.assertTrue(os.listdir(ARCHIVE))
        self.assertEqual(run(*"find /etc /usr /var/log /var/cache -name *vigil*".split()), "")
