"""The image follows the conventions of the official Redis image."""

import argparse
import signal
import socket

import redis
from containers import DOCKER_RUN, arguments_of, check_health, entrypoint, from_image, image
from support import InstallTest, certificate, connect, eventually, run


class ImageTest(InstallTest):
    def start(self, *command, owner=999, user=None):
        self.data = self.directory("data", owner)
        container = from_image({"/data": (self.data, True)}, {"JDK_JAVA_OPTIONS": "-XX:AOTMode=on"}, user)
        return container.start(self, "server", *entrypoint(*command))

    def test_the_default_command_serves_private_networks_and_saves_on_sigterm(self):
        self.assertEqual((image()[0] / "data").stat().st_uid, 999)
        container = self.start(owner=0)
        connect(6379)
        run("ip", "address", "add", "172.17.0.2/32", "dev", "lo")
        self.addCleanup(run, "ip", "address", "delete", "172.17.0.2/32", "dev", "lo")
        redis.Redis("172.17.0.2").set("key", "value")
        with socket.create_connection(("198.18.0.1", 6379)) as stranger:  # dev/isolate's address, which is not private
            self.assertEqual(stranger.recv(7), b"-DENIED")
        pid = connect(6379).info()["process_id"]
        self.assertEqual(container.execute("cat", f"/proc/{pid}/comm"), "redis-server\n")
        self.assertIn("PONG", container.execute("redis-cli", "ping"))
        self.assertEqual(container.stop(), 0)
        self.assertEqual((self.data / "dump.rdb").stat().st_uid, 999)
        self.assertEqual((self.data / "dump.rdb").stat().st_mode & 0o777, 0o600)
        self.assertIn("valkey-cli", self.start("valkey-server").execute("valkey-cli", "--version"))
        self.assertEqual(connect(6379).get("key"), "value")

    def test_the_manuals_command_serves_its_port_and_writes_to_its_volume(self) -> None:
        docker_run = argparse.ArgumentParser("docker run")
        for name in "-p", "-v", "image":
            docker_run.add_argument(name)
        docker_run.add_argument("command", nargs=argparse.REMAINDER)
        given = docker_run.parse_args(arguments_of("docker run", DOCKER_RUN))
        self.assertEqual(given.image, image()[2])
        (address, _, port), (volume, target) = given.p.split(":"), given.v.split(":")
        self.assertEqual(address, "127.0.0.1", "the server has no password")
        data = self.directory(volume, 999)
        container = from_image({target: (data, True)}).start(self, "server", *entrypoint(*given.command))
        connect(int(port)).set("key", "value")
        check_health(container)
        self.assertTrue((data / "appendonlydir").is_dir())

    def test_health_follows_any_port_and_password(self):
        container = self.start("--port", "7000", "--requirepass", "secret", "--vigil-http-port", "6000")
        connect(7000, password="secret")
        check_health(container)
        container.send(signal.SIGSTOP)
        self.assertIn("no reply", check_health(container, status=1))

    def test_a_configuration_file_with_tls_only(self):
        data = certificate(self.directory("data"))
        (data / "redis.conf").write_text(
            "port 0\ntls-port 6379\ntls-cert-file tls.crt\ntls-key-file tls.key\ntls-auth-clients no\n"
        )
        container = self.start("redis.conf")
        connect(6379, ssl=True, ssl_ca_certs=data / "ca.crt")
        check_health(container)

    def test_a_sentinel_keeps_its_state_in_a_mounted_file(self) -> None:
        file = self.scratch / "sentinel.conf"
        file.write_text("sentinel monitor mymaster 127.0.0.1 6379 1\n")
        mounts = {"/data": (self.directory("data"), True), "/etc/sentinel.conf": (file, True)}
        container = from_image(mounts).start(self, "sentinel", *entrypoint("valkey-sentinel", "/etc/sentinel.conf"))
        line = "sentinel myid " + connect(26379).execute_command("SENTINEL", "MYID")
        eventually("the id in the mounted file", lambda: line in file.read_text())  # saves run in the background
        check_health(container)
        self.assertIn("Valkey contributors", container.execute("sh", "-c", "cat /opt/vigil-*/NOTICE"))

    def test_it_runs_without_ever_being_root(self):
        container = self.start("redis-server", "--appendonly", "yes", user="999:999")
        connect(6379).set("key", "value")
        check_health(container)
        self.assertEqual((self.data / "appendonlydir").stat().st_uid, 999)
