"""The image under a Docker engine, run as people run the official Redis image. Runs in the guest."""

import json
import shutil
import tempfile
import time
from pathlib import Path

from cache import await_saves, overfill
from engine import IMAGE, build_image, docker
from support import InstallTest, connect, eventually, run


def setUpModule():
    build_image()


def inspect():
    return json.loads(docker("inspect", "one"))[0]


class ContainerTest(InstallTest):
    def start(self, options, *command, port=6379, **login):
        """The image's health check runs less often, since each run takes seconds of emulation."""
        health = "--health-interval=20s --health-start-interval=20s"
        docker(
            *f"run --detach --name=one --publish=127.0.0.1:{port}:{port} {health} {options}".split(), IMAGE, *command
        )
        self.addCleanup(docker, "rm", "--force", "--volumes", "one")
        self.addCleanup(lambda: (self.scratch / "container.log").write_text(docker("logs", "--timestamps", "one")))
        return connect(port, **login)

    def folder(self, owner=0):
        """On the guest's own disk, where owners and modes work as usual."""
        path = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, path)
        run("install", "-d", "-m755", f"-o{owner}", f"-g{owner}", path)
        return Path(path)

    def process_status(self):
        return Path(f"/proc/{inspect()['State']['Pid']}/status").read_text()

    def check_health(self):
        docker("exec", "one", "vigil-healthcheck")

    def stop_and_start(self):
        """Docker kills what has not ended after ten seconds, and the exit code is then 137."""
        start = time.monotonic()
        docker("stop", "one")
        print(f"stopped in {time.monotonic() - start:.1f} s", flush=True)
        self.assertEqual(inspect()["State"]["ExitCode"], 0)
        docker("start", "one")


class UsageTest(ContainerTest):
    def test_the_default_command_is_healthy_and_saves_at_stop(self):
        self.start("--env=JDK_JAVA_OPTIONS=-XX:AOTMode=on")
        self.assertRegex(self.process_status(), r"(?s)Uid:\t999\t.*Seccomp:\t2")
        self.assertIn("OK", docker("exec", "one", "redis-cli", "set", "key", "value"))
        eventually("health", lambda: time.sleep(5) or inspect()["State"]["Health"]["Status"] == "healthy")
        self.stop_and_start()
        self.assertEqual(connect(6379).get("key"), "value")

    def test_arguments_and_a_client_in_another_container(self):
        docker("network", "create", "net")
        self.addCleanup(docker, "network", "rm", "net")
        self.start("--network=net", "--requirepass", "secret", "--appendonly", "yes", "--save", "", password="secret")
        self.assertIn("PONG", docker(*f"run --rm --network=net {IMAGE} redis-cli -h one -a secret ping".split()))
        self.check_health()

    def test_a_read_only_configuration_file(self):
        folder = self.folder()
        (folder / "redis.conf").write_text("maxmemory 100mb\n")
        client = self.start(f"-v {folder}:/usr/local/etc/redis:ro", "redis-server", "/usr/local/etc/redis/redis.conf")
        self.assertEqual(client.info()["maxmemory"], 100 << 20)

    def works_with(self, options, user):
        client = self.start(options, "redis-server", "--appendonly", "yes")
        self.assertIn(f"Uid:\t{user}\t", self.process_status())
        client.eval("redis.call('set', KEYS[1], 1 + 2)", 1, "key")
        client.save()
        self.check_health()
        self.stop_and_start()
        self.assertEqual(connect(6379).get("key"), "3")

    def test_read_only_as_a_user_without_capabilities(self):
        self.works_with("--user=999 --read-only --cap-drop=ALL --security-opt=no-new-privileges --pids-limit=64", 999)

    def test_as_root_without_capabilities(self):
        self.works_with("--cap-drop=ALL", 0)

    def test_as_another_user_with_a_folder_of_the_host(self):
        self.works_with(f"--user=1000:1000 --init -v {self.folder(1000)}:/data", 1000)


class MemoryTest(ContainerTest):
    def overfill_and_restart(self, limit_mib):
        """With the manual's stop timeout, since the guest takes more than ten seconds to save a full cache."""
        options = f"-m {limit_mib}m --stop-timeout=120"
        client = self.start(options, "--maxmemory-policy", "allkeys-lru", "--appendonly", "yes")
        cgroup = Path(f"/sys/fs/cgroup/system.slice/docker-{inspect()['Id']}.scope")
        for aof, save in ("no", ""), ("yes", "60 10000"):
            client.config_set("appendonly", aof, "save", save)
            overfill(self, cgroup, limit_mib, seconds=60)
        self.check_health()
        await_saves(client)
        client.set("last", "write")
        keys = client.dbsize()
        self.assertFalse(inspect()["State"]["OOMKilled"])
        self.stop_and_start()
        client = connect(6379)
        self.assertEqual(client.get("last"), "write")
        self.assertGreater(client.dbsize(), keys * 0.9)  # a full cache may evict at any time

    def test_256m(self):
        self.overfill_and_restart(256)

    def test_1g(self):
        self.overfill_and_restart(1024)
