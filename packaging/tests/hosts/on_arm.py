"""The jar and the Arm archive under qemu-aarch64, with Debian's Java for Arm."""

import os
import shlex
import shutil
from pathlib import Path

import redis
from support import TIMEOUT_SECONDS, InstallTest, artifact, certificate, connect, eventually, run
from workload import Workload

JDK = Path(os.environ["ARM_JDK"])
QEMU = ["qemu-aarch64", "-cpu", "neoverse-n1", "-L", str(JDK.parents[3])]
# Without binfmt_misc, a setting of the host's kernel, Java cannot start the helper that spawns processes.
FORK = "-Djdk.lang.Process.launchMechanism=FORK"
JAR = [*QEMU, JDK / "bin/java", FORK, "-Xmx256m", "-jar", artifact("*.jar")]


class ArmTest(InstallTest):
    def serve(self, name, program, *options):
        return self.spawn(name, *program, "server", "--dir", self.directory(name), *options)

    def stop(self, server):
        server.terminate()
        self.assertEqual(server.wait(TIMEOUT_SECONDS), 0)

    def check_persistence_and_tls(self, program):
        keys = certificate(self.directory("keys"))
        options = ["--enable-debug-command", "yes", "--tls-port", "6380", "--tls-auth-clients", "no"]
        options += ["--tls-cert-file", keys / "tls.crt", "--tls-key-file", keys / "tls.key"]
        logging = ["env", f"_JAVA_OPTIONS=-Xlog:async:stall -Xlog:class+load:file={self.scratch}/classes"]
        server = self.serve("server", [*logging, *program], *options, "--appendonly", "yes")
        client = connect(6380, ssl=True, ssl_ca_certs=keys / "ca.crt")
        self.assertIn("aarch64", client.info()["os"])
        self.assertIn("io.vigil.transport.epoll.EpollSelector", (self.scratch / "classes").read_text())
        self.assertEqual(client.eval("local n = 0 for i = 1, 100000 do n = n + i end return n", 0), 5000050000)
        run(*"redis-benchmark -t set,incr,lpush,sadd,hset,zadd -n 2000 -r 2000 -c 20 -P 4 -q".split())
        digest = client.execute_command("DEBUG", "DIGEST")
        self.assertGreater(client.dbsize(), 1000)
        for aof in "yes", "no":
            self.stop(server)
            server = self.serve("server", program, *options, "--appendonly", aof)
            self.assertEqual(connect(6379).execute_command("DEBUG", "DIGEST"), digest)
        self.assertIn("TLS provider: OpenSSL", self.log("server"))

    def test_the_jar_keeps_data_and_serves_tls(self):
        self.check_persistence_and_tls(JAR)

    def test_the_archive_keeps_data_and_serves_tls(self):
        tree = self.directory("tree")
        self.addCleanup(shutil.rmtree, tree)
        run("tar", "-xf", artifact("arm/*-linux-aarch64.tar.gz"), "--strip-components=1", "-C", tree)
        java = tree / "runtime/bin/java"
        emulated = shlex.join([*QEMU, str(java.rename(java.with_name("java-arm"))), FORK])
        java.write_text(f'#!/bin/sh\nexec {emulated} "$@"\n')
        java.chmod(0o755)
        self.check_persistence_and_tls(["env", "VIGIL_HEAP=240", tree / "bin/vigil"])
        self.assertEqual(run(tree / "bin/compat/redis-cli", "ping"), "PONG\n")

    def test_a_group_of_jars_fails_over(self):
        ports = [6380, 6381, 6382]
        group = ["--vigil-group", *(f"127.0.0.1:{port}" for port in ports), "--vigil-group-timeout", "10000"]
        servers = {
            port: self.serve(str(port), JAR, "--port", str(port), "--requirepass", "secret", *group) for port in ports
        }
        nodes = {port: connect(port, password="secret") for port in ports}
        (primary,) = eventually(
            "three voters", lambda: [port for port in ports if nodes[port].info().get("vigil_voters_online") == 3]
        )
        replica = next(port for port in ports if port != primary)
        workload = Workload(self, lambda: redis.Redis("127.0.0.1", replica, password="secret", socket_timeout=60))
        servers[primary].kill()
        workload.verify()
