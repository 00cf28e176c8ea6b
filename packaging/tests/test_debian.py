"""The package's life cycle beside Debian's redis-server. systemd checks the units, but does not run."""

import shutil
import socket

from containers import Container
from support import DEBIAN, DIST, InstallTest, artifact, blocks, connect, eventually, run


def privileges(unit: dict[str, str]) -> list[str]:
    bounding, ambient = (
        ",".join(["-all", *unit.get(key, "").replace("CAP_", "+").lower().split()])
        for key in ("CapabilityBoundingSet", "AmbientCapabilities")
    )
    user = f"--reuid={unit['User']} --regid={unit['Group']} --clear-groups --no-new-privs"
    return f"setpriv --bounding-set={bounding} {user} --inh-caps={ambient} --ambient-caps={ambient}".split()


class DebianTest(InstallTest):
    def setUp(self):
        super().setUp()
        self.root = self.scratch / "root"
        run("cp", "-a", DEBIAN, self.root)
        self.addCleanup(shutil.rmtree, self.root)
        self.admin = Container(
            self.root, "0:0", {"/mnt": (DIST, False)}, {"DEBIAN_FRONTEND": "noninteractive"}, "/mnt", writable=True
        )
        # Nobody is there to confirm, and only the required packages are in apt's cache.
        (self.root / "etc/apt/apt.conf").write_text("APT::Get::Assume-Yes true;\nAPT::Install-Recommends false;\n")
        (install,) = blocks("docs/start/install.md#debian-package")
        self.admin.run("sh", "-ec", install.removeprefix("sudo "))
        self.package = "/mnt/" + artifact("*.deb").name

    def read_unit(self, name):
        files = [self.root / f"lib/systemd/system/{name}.service", *self.root.glob(f"etc/systemd/system/{name}.service.d/*")]
        lines = [line for file in files for line in file.read_text().splitlines()]
        return dict(line.split("=", 1) for line in lines if "=" in line)

    def start_unit(self, name):
        """Runs ExecStart with the unit's user, capabilities and writable directories, and waits for READY=1."""
        unit = self.read_unit(name)
        paths = [
            unit["ReadWritePaths"].lstrip("-"),
            "/var/lib/" + unit["StateDirectory"],
            "/var/log/" + unit["LogsDirectory"],
        ]
        mounts = {path: (self.root / path[1:], True) for path in paths}
        env = {"NOTIFY_SOCKET": "@vigil-test"}
        # A Sentinel that notifies systemd needs a JVM flag that its cache was not trained with.
        if name == "vigil-server":
            env["JDK_JAVA_OPTIONS"] = "-XX:AOTMode=on"
        service = Container(self.root, "0:0", mounts, env, unit["WorkingDirectory"])
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications:
            notifications.bind("\0vigil-test")
            notifications.setblocking(False)
            service.start(self, name, *privileges(unit), *unit["ExecStart"].split())
            eventually("READY=1", lambda: service.process.poll() is not None or notifications.recv(1024) == b"READY=1\n")
        self.assertIsNone(service.process.poll(), self.log(name))
        return service

    def upgrade(self):
        self.admin.run(
            "sh",
            "-ec",
            f"""dpkg-deb -R {self.package} /tmp/next
            sed -i 's/^Version: .*/&+1/' /tmp/next/DEBIAN/control
            echo '# changed' >> /tmp/next/usr/share/vigil/vigil.conf
            dpkg-deb -Znone -b /tmp/next && dpkg -i /tmp/next.deb""",
        )

    def test_lintian_finds_nothing_but_the_overrides(self):
        run("lintian", "--allow-root", "--profile=debian", "--fail-on=error,warning", artifact("*.deb"))
        self.assertIn("\\-\\-cluster", self.admin.run("zcat", "/usr/share/man/man1/vigil-cli.1.gz"))

    def test_the_sample_starts_a_group_node_that_waits_for_its_peers(self) -> None:
        sample = self.root / "etc/vigil/vigil.conf"
        text = sample.read_text().replace("# vigil-group 1", "vigil-group 1").replace("192.0.2.", "127.0.0.")
        sample.write_text(text)
        server = self.start_unit("vigil-server")
        self.assertEqual(connect(6379).config_get("appendfsync"), {"appendfsync": "always"})
        self.assertTrue(connect(6379).info()["vigil_group_waiting_for"])
        self.assertEqual(server.stop(), 0)
        self.assertNotIn("Ignoring", (self.root / "var/log/vigil/vigil.log").read_text())

    def test_the_backup_unit_archives_the_local_server(self):
        self.start_unit("vigil-server")
        connect(6379).set("key", "archived")
        unit = self.read_unit("vigil-backup")
        paths = ["/var/lib/" + unit["StateDirectory"], "/var/cache/" + unit["CacheDirectory"]]
        self.admin.run("install", "-d", "-o", unit["User"], *paths)
        lines = (self.root / unit["EnvironmentFile"][1:]).read_text().splitlines()
        env = dict(line.split("=", 1) for line in lines if line and not line.startswith("#"))
        mounts = {path: (self.root / path[1:], True) for path in paths}
        service = Container(self.root, f"{unit['User']}:{unit['Group']}", mounts, env)
        service.start(self, "vigil-backup", "sh", "-c", "exec " + unit["ExecStart"])

        restore = f"vigil backup restore --from {env['VIGIL_BACKUP_TO']} --at latest --rdb /tmp/dump"
        eventually("a restore", lambda: "restored" in self.admin.run("sh", "-c", f"{restore} && echo restored || :"))
        self.assertIn(b"archived", (self.root / "tmp/dump").read_bytes())
        self.assertEqual(service.stop(), 0)

    def test_data_and_configuration_survive_upgrade_and_removal(self):
        self.admin.run("apt-get", "-qq", "install", "systemd", "logrotate", "redis-server")
        self.assertIn("Valkey contributors", (self.root / "usr/share/doc/vigil/copyright").read_text())
        self.assertIn("valkey-check-aof", self.admin.run("/usr/lib/vigil/bin/compat/valkey-check-aof", "-v"))
        self.assertIn("jemalloc", self.admin.run("redis-server", "--version"))
        (drop_in,) = blocks("docs/operate/sizing.md#change-the-unit")
        (self.directory("root/etc/systemd/system/vigil-server.service.d") / "override.conf").write_text(drop_in)
        units = [f"vigil-{name}.service" for name in ("server", "sentinel", "backup", "proxy")]
        self.assertEqual(self.admin.run("systemd-analyze", "verify", *units), "")
        self.assertEqual((self.root / "etc/default/vigil-backup").stat().st_mode & 0o777, 0o600)
        self.assertIn("VIGIL_HEAP=", (self.root / "etc/default/vigil-server").read_text())
        self.assertTrue((self.root / "usr/share/doc/vigil/deploy/monitoring/alerts.yml").exists())
        server, sentinel = self.start_unit("vigil-server"), self.start_unit("vigil-sentinel")
        self.assertEqual(self.admin.run("vigil-cli", "set", "key", "value"), "OK\n")
        connect(6379).config_set("maxclients", 77)
        connect(6379).config_set("port", 379)  # which the drop-in allows
        connect(379).config_rewrite()
        self.admin.run("logrotate", "--force", "/etc/logrotate.d/vigil")
        self.assertEqual([sentinel.stop(), server.stop()], [0, 0])
        self.assertIn("Ready to accept", (self.root / "var/log/vigil/vigil.log.1").read_text())
        self.assertIn("bye bye", (self.root / "var/log/vigil/vigil.log").read_text())

        self.upgrade()
        self.admin.run("dpkg", "--remove", "vigil")
        self.assertFalse((self.root / "usr/lib/vigil").exists())
        self.admin.run("dpkg", "-i", self.package)
        server = self.start_unit("vigil-server")
        self.assertEqual(connect(379).get("key"), "value")
        self.assertEqual(connect(379).config_get("maxclients"), {"maxclients": "77"})
        self.assertIn("sentinel myid", (self.root / "etc/vigil/sentinel.conf").read_text())
        server.stop()

        self.admin.run("dpkg", "--purge", "vigil")
        self.assertFalse((self.root / "etc/vigil").exists())
        self.assertTrue((self.root / "var/lib/vigil/dump.rdb").exists())
