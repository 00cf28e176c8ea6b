"""The Compose files under a Docker engine, with clients on their published ports. Runs in the guest."""

import json
import os
import shutil
import tempfile
from pathlib import Path

import redis
from engine import IMAGE, build_image, docker
from support import CLONE, InstallTest, await_shards, connect, eventually
from workload import Workload

PASSWORD = "chosen-by-the-user"
AUTH = {"password": PASSWORD, "socket_timeout": 10}
SERVERS, SENTINELS = [6380, 6381, 6382], [26380, 26381, 26382]


def setUpModule():
    build_image()


def node(port):
    return connect(port, password=PASSWORD)


def await_replicas(ports, count):
    def in_sync():
        return sum(node(port).info("replication").get("master_link_status") == "up" for port in ports)

    eventually(f"{count} replicas", lambda: in_sync() == count)


def await_primary_service():
    (primary,) = eventually(
        "three voters", lambda: [port for port in SERVERS if node(port).info().get("vigil_voters_online") == 3]
    )
    return f"server-{SERVERS.index(primary) + 1}"


def await_sentinels():
    def knows_all(port):
        master = node(port).sentinel_master("mymaster")
        return master["num-other-sentinels"] == master["num-slaves"] == 2

    eventually("the Sentinels to find all nodes", lambda: all(map(knows_all, SENTINELS)))


def primary_by(ports):
    return redis.Sentinel([("127.0.0.1", port) for port in ports], sentinel_kwargs=AUTH, **AUTH).master_for("mymaster")


class ComposeTest(InstallTest):
    def up(self, file):
        """Changes only the interval of the health checks, since each takes seconds of emulation."""
        self.files = ["--file", file]
        rarely = {"healthcheck": {"interval": "10m", "start_interval": "10m"}}
        services = {name: rarely for name in self.compose("config", "--services").split()}
        (self.scratch / "override.json").write_text(json.dumps({"services": services}))
        self.files += ["--file", self.scratch / "override.json"]
        self.addCleanup(self.compose, "down", "--volumes", "--timeout=0")
        self.addCleanup(self.keep_logs)
        self.compose("up", "--detach")

    def compose(self, *arguments):
        return docker("compose", *self.files, *arguments, env=os.environ | {"VIGIL_PASSWORD": PASSWORD})

    def keep_logs(self):
        with (self.scratch / "containers.log").open("a") as log:
            print(self.compose("logs", "--no-color"), file=log)

    def down_and_up(self):
        self.keep_logs()
        self.compose("down")
        self.compose("up", "--detach")

    def survive(self, primary, ports, replicas, new_client):
        """A killed primary, its return, and `down` and `up` must lose no acknowledged write."""
        workload = Workload(self, new_client, interval=0.1)
        self.compose("kill", primary)
        workload.verify()
        self.compose("start", primary)
        await_replicas(ports, replicas)
        workload.verify()
        self.down_and_up()
        await_replicas(ports, replicas)
        workload.verify()

    def test_group(self):
        self.up(CLONE / "deploy/compose/group.yaml")
        self.survive(await_primary_service(), SERVERS, 2, lambda: primary_by(SERVERS))

    def test_witness(self):
        """The client uses the proxy, and the witness has a real memory limit."""
        self.up(CLONE / "deploy/compose/witness.yaml")
        self.survive(await_primary_service(), SERVERS[:2], 1, lambda: node(6389))

    def test_shards(self):
        ports = range(6380, 6386)
        self.up(CLONE / "deploy/compose/shards.yaml")
        self.survive(f"server-{await_shards(node, ports) - 6379}", ports, 4, lambda: node(6380))

    def test_sentinel(self):
        self.up(CLONE / "deploy/compose/sentinel.yaml")
        await_replicas(SERVERS, 2)
        await_sentinels()
        self.survive("server-1", SERVERS, 2, lambda: primary_by(SENTINELS))

    def test_cluster(self):
        ports = range(7001, 7007)
        self.up(CLONE / "deploy/compose/cluster.yaml")
        await_replicas(ports, 3)
        self.survive("node-1", ports, 3, lambda: redis.RedisCluster("127.0.0.1", 7003, **AUTH))

    def test_replication(self):
        """This file has no failover, so the replicas serve reads until the primary is back."""
        self.up(CLONE / "deploy/compose/replication.yaml")
        await_replicas(SERVERS, 2)
        client = node(6380)
        self.assertEqual(
            client.pipeline(False).set("key", "value").execute_command("WAITAOF", 1, 2, 0).execute()[1], [1, 2]
        )
        self.compose("kill", "primary")
        self.assertEqual(node(6381).get("key"), "value")
        self.compose("start", "primary")
        node(6380).append("key", "s")
        self.down_and_up()
        await_replicas(SERVERS, 2)
        self.assertEqual([node(port).get("key") for port in SERVERS], ["values"] * 3)

    def test_a_sentinel_set_up_written_for_the_official_image(self):
        self.up(self.write_tutorial())
        await_replicas(SERVERS, 2)
        await_sentinels()
        workload = Workload(self, lambda: primary_by(SENTINELS), interval=0.1)
        self.compose("kill", "server-1")
        workload.verify()
        self.compose("start", "server-1")
        # As in Redis, it cannot synchronize, since its file has no masterauth.
        eventually("the old primary to be a replica", lambda: node(6380).info()["role"] == "slave")
        workload.verify()
        self.down_and_up()
        workload.verify()

    def write_tutorial(self):
        """The host's network, stock commands, and for each node one mounted file that belongs to root."""
        folder = Path(tempfile.mkdtemp(prefix="tutorial", suffix="0"))
        self.addCleanup(shutil.rmtree, folder)
        services = {}
        for number, (server, sentinel) in enumerate(zip(SERVERS, SENTINELS, strict=True), 1):
            replica = f"replicaof 127.0.0.1 6380\nmasterauth {PASSWORD}\n" if number > 1 else ""
            monitor = f"sentinel monitor mymaster 127.0.0.1 6380 2\nsentinel auth-pass mymaster {PASSWORD}\n"
            for program, port, lines in ("server", server, replica), ("sentinel", sentinel, monitor):
                name = f"{program}-{number}"
                (folder / f"{name}.conf").write_text(f'port {port}\n{lines}requirepass "{PASSWORD}"\n')
                services[name] = {
                    "image": IMAGE,
                    "network_mode": "host",
                    "command": f"redis-{program} /usr/local/etc/redis/redis.conf",
                    "volumes": [f"./{name}.conf:/usr/local/etc/redis/redis.conf", f"./{name}:/data"],
                }
        (folder / "compose.json").write_text(json.dumps({"services": services}))
        return folder / "compose.json"
