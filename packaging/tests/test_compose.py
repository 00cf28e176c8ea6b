"""The commands, variables and volumes that Compose resolves, run from the image in one shared network."""

import http.client
import json
import os
import signal
from contextlib import closing
from pathlib import Path

import redis
from containers import arguments_of, check_health, entrypoint, from_image, image
from support import CLONE, InstallTest, await_shards, commands, connect, eventually, run
from workload import Workload

PASSWORD = "chosen-by-the-user"
AUTH = {"password": PASSWORD, "socket_timeout": 5}
ENVIRONMENT = os.environ | {"VIGIL_PASSWORD": PASSWORD}
PROXY_PORT, PROXY_HTTP_PORT = 6389, 9189


def node(port):
    return connect(port, password=PASSWORD)


def await_replicas(*ports):
    eventually(f"replicas {ports}", lambda: all(node(port).info().get("master_link_status") == "up" for port in ports))


class ComposeTest(InstallTest):
    def up(self, name, ports):
        return self.up_with(["-f", f"deploy/compose/{name}.yaml"], ports)

    def up_with(self, options, ports):
        text = run("docker-compose", *options, "config", "--format=json", cwd=CLONE, env=ENVIRONMENT)
        self.services = json.loads(text)["services"]
        published = {int(port["published"]): port["target"] for port in self.services.pop("network")["ports"]}
        proxied = [PROXY_PORT, PROXY_HTTP_PORT] if "proxy" in self.services else []
        self.assertEqual(published, {port: port for port in [*ports, *proxied]})
        containers = {service: self.start(service) for service in self.services}
        self.proxy = containers.pop("proxy", None)
        return containers

    def start(self, name):
        service = self.services[name]
        self.assertEqual(service["network_mode"], "service:network")
        self.assertEqual(service["image"], image()[2])
        mounts = {}
        for volume in service.get("volumes", ()):
            source = Path(volume["source"]) if volume["type"] == "bind" else self.directory(volume["source"], 999)
            mounts[volume["target"]] = (source, not volume.get("read_only"))
        return from_image(mounts, service.get("environment")).start(self, name, *entrypoint(*service["command"]))

    def test_every_file_requires_a_password(self) -> None:
        files = list(CLONE.glob("deploy/compose/*.yaml"))
        self.assertTrue(files)
        for file in files:
            config = ["docker-compose", "-f", file, "config", "--format=json"]
            self.assertIn("a password of your own", run(*config, status=1, env=os.environ | {"VIGIL_PASSWORD": ""}))
            for name, service in json.loads(run(*config, env=ENVIRONMENT))["services"].items():
                if name not in ("network", "proxy"):
                    self.assertEqual({service["environment"][key] for key in ("VIGIL_PASSWORD", "REDISCLI_AUTH")}, {PASSWORD})

    def test_replication(self):
        containers = self.up("replication", [6380, 6381, 6382])
        node(6380).set("key", "value")
        eventually("replication", lambda: node(6381).get("key") and node(6382).get("key"))
        self.assertEqual(containers["replica-2"].execute("redis-cli", "-p", "6382", "get", "key"), "value\n")

    def test_a_client_follows_a_sentinel_failover(self):
        ports = [26380, 26381, 26382]
        containers = self.up("sentinel", [6380, 6381, 6382, *ports])
        await_replicas(6381, 6382)
        eventually(
            "a quorum",
            lambda: all(node(port).sentinel_master("mymaster")["num-other-sentinels"] == 2 for port in ports),
        )
        sentinels = redis.Sentinel([("127.0.0.1", port) for port in ports], sentinel_kwargs=AUTH, **AUTH)
        self.survive_kill(containers, "server-1", 6380, lambda: sentinels.master_for("mymaster"))

    def test_a_client_follows_a_group_failover(self) -> None:
        ports = [6380, 6381, 6382]
        choose, up, count, kill = commands("docs/operate/containers.md#docker-compose")
        self.assertRegex(run("sh", "-c", f"{choose}; printenv VIGIL_PASSWORD"), "^[0-9a-f]{48}$")
        *options, action, victim = arguments_of("docker compose", kill)
        self.assertEqual((arguments_of("docker compose", up), action), ([*options, "up", "--wait"], "kill"))
        containers = self.up_with(options, ports)
        for port, container in zip(ports, containers.values(), strict=True):  # what --wait does
            node(port)
            check_health(container)
        node(PROXY_PORT)
        check_health(self.proxy)
        with closing(http.client.HTTPConnection("127.0.0.1", PROXY_HTTP_PORT)) as connection:
            connection.request("GET", "/health")
            self.assertEqual(connection.getresponse().status, 200)
        terminal = from_image({}, {"VIGIL_PASSWORD": PASSWORD})
        self.assertEqual(terminal.run("sh", "-c", count), "1\n")
        containers[victim].stop(signal.SIGKILL)
        self.assertEqual(terminal.run("sh", "-c", count), "2\n")
        containers[victim] = self.start(victim)

        (primary,) = eventually(
            "three voters", lambda: [port for port in ports if node(port).info().get("vigil_voters_online") == 3]
        )
        sentinels = redis.Sentinel([("127.0.0.1", port) for port in ports], sentinel_kwargs=AUTH, **AUTH)
        self.survive_kill(
            containers, f"server-{ports.index(primary) + 1}", primary, lambda: sentinels.master_for("mymaster")
        )

    def test_a_witness_elects_the_other_data_node(self) -> None:
        containers = self.up("witness", [6380, 6381, 6382])
        self.assertEqual(int(self.services["witness"]["mem_limit"]), 256 << 20)

        def is_whole(port: int) -> bool:
            info = node(port).info()
            return bool(info.get("vigil_voters_online") == 3 and not info["vigil_group_single_copy"])

        (primary,) = eventually("two copies", lambda: list(filter(is_whole, (6380, 6381))))
        self.assertEqual(node(primary).info()["vigil_group_witness"], "127.0.0.1:6382")
        self.survive_kill(containers, f"server-{primary - 6379}", primary, lambda: node(PROXY_PORT))

    def test_a_client_of_one_shard_follows_a_failover_of_the_other(self):
        ports = range(6380, 6386)
        containers = self.up("shards", ports)
        primary = await_shards(node, ports)
        self.assertTrue(node(PROXY_PORT).set("key", "value"))
        self.survive_kill(containers, f"server-{primary - 6379}", primary, lambda: node(6380))

    def test_a_client_follows_a_cluster_failover(self):
        containers = self.up("cluster", range(7001, 7007))
        await_replicas(7002, 7004, 7006)
        self.survive_kill(containers, "node-1", 7001, lambda: redis.RedisCluster("127.0.0.1", 7003, **AUTH))

    def survive_kill(self, containers, primary, port, new_client):
        workload = Workload(self, new_client)
        for container in containers.values():
            check_health(container)
        containers[primary].stop(signal.SIGKILL)
        workload.verify()
        self.start(primary)
        await_replicas(port)
        workload.verify()
