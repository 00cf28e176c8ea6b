"""How Helm, Argo CD and Flux change a release, against a real API server and its controllers."""

import json
import re
import signal
import subprocess
from pathlib import Path

import redis
import yaml
from control_plane import ControlPlane
from hooks import Hooks
from pods import Pod, Release
from support import CLONE, InstallTest, eventually, releases, run
from test_helm import CHART, WITNESS
from workload import Workload

GROUP = "mode=group,group.timeoutMilliseconds=4000"
UNDRAINED = "no hook has drained"


class LifecycleTest(InstallTest):
    def setUp(self) -> None:
        super().setUp()
        self.plane = ControlPlane(self)
        self.plane.start_controller()
        self.hooks = Hooks(self, self.plane)
        self.helm = self.hooks.helm

    def deploy(self, values: str, *options: str, chart: Path = CHART, status: int = 0) -> str:
        return self.helm("upgrade", "--install", "vigil", chart, f"--set={values}", *options, status=status)

    def sync(self, values: str) -> bool:
        return self.hooks.sync(run("helm", "template", "vigil", CHART, f"--set=auth.password=x,{values}"))

    def sizes(self) -> dict[str, int]:
        sets = self.plane.objects("statefulsets")
        return {name.removeprefix("vigil-"): each["spec"]["replicas"] for name, each in sets.items()}

    def previous_chart(self) -> Path:
        version = "0.9.0"
        archive = subprocess.check_output(["git", "archive", releases()[version] + ":deploy/helm/vigil"], cwd=CLONE)
        subprocess.run(["tar", "-x"], input=archive, cwd=self.directory(version), check=True)
        return self.directory(version)

    def await_size_guard(self) -> None:
        """The API server loads a new policy within about a second."""
        patch = ["kubectl", "patch", "statefulset/vigil-server", "--dry-run=server", "-p", '{"spec":{"replicas":1}}']
        eventually(
            "the size guard",
            lambda: UNDRAINED in subprocess.run(patch, env=self.plane.env, capture_output=True, text=True).stderr,
        )

    def uninstall(self) -> None:
        self.helm("uninstall", "vigil")
        eventually("the pods to go", lambda: not self.plane.pods())


class FixedValuesTest(LifecycleTest):
    def test_an_upgrade_cannot_change_what_the_volumes_depend_on(self) -> None:
        for chart in self.previous_chart(), CHART:
            self.deploy(f"{GROUP},group.shards=1", chart=chart)
            for values, message in (
                ("mode=sentinel", "mode cannot change"),
                ("mode=cluster", "mode cannot change"),
                (GROUP, "cannot return to 0"),
                (f"{GROUP},group.shards=1,storageClass=fast", "storageClass cannot change"),
                (f"{GROUP},group.shards=1,server.storage=9Gi", "expand each PersistentVolumeClaim"),
            ):
                self.assertIn(message, self.deploy(values, status=1))
        self.deploy(f"{GROUP},group.shards=1,server.storage=8192Mi")
        self.assertEqual(self.sizes(), {"server": 3})

    def test_the_remedy_for_a_larger_volume_stops_no_pod(self) -> None:
        self.deploy(GROUP)
        eventually("three pods", lambda: len(self.plane.pods()) == 3)
        pods, larger = self.plane.pods(), f"{GROUP},server.storage=20Gi"
        self.plane.kubectl(*re.findall("`kubectl (.*?)`", self.deploy(larger, status=1))[0].split())
        self.deploy(larger)
        self.assertEqual(self.plane.pods(), pods)
        self.helm("rollback", "vigil", "1", status=1)
        self.assertIn("server.storage cannot change", self.hooks.log())

    def test_a_reinstallation_must_fit_the_volumes(self) -> None:
        """Flux can remediate a failed upgrade by uninstalling."""
        self.deploy(f"{GROUP},group.shards=2")
        eventually("six pods", lambda: len(self.plane.pods()) == 6)
        password = self.plane.objects("secrets")["vigil"]["data"]
        self.uninstall()
        self.assertIn("written with group.shards=2", self.deploy(f"{GROUP},group.shards=1", status=1))
        self.deploy(f"{GROUP},group.shards=2")
        self.assertEqual(self.plane.objects("secrets")["vigil"]["data"], password)
        self.uninstall()
        remedy = re.findall("`kubectl (.*?)`", self.deploy("mode=sentinel", status=1))[0]
        self.plane.kubectl(*remedy.split(), "--wait=false")
        self.deploy("mode=sentinel")

    def test_a_sync_is_checked_without_lookup(self) -> None:
        self.assertTrue(self.sync(f"{GROUP},group.shards=2"))
        self.assertTrue(self.sync(f"{GROUP},group.shards=3"))
        for values, message in ("image.tag=next", "mode"), (f"{GROUP},server.storage=9Gi", "server.storage"):
            self.assertFalse(self.sync(values))
            self.assertIn(f"{message} cannot change", self.hooks.log())
        self.assertEqual(self.sizes(), {"server": 3, "shard-1": 3, "shard-2": 3})

    def test_a_sync_recognizes_the_mode_of_the_previous_chart(self) -> None:
        self.hooks.sync(run("helm", "template", "vigil", self.previous_chart(), f"--set={GROUP}"))
        self.assertFalse(self.sync("mode=sentinel"))
        self.assertTrue(self.sync(GROUP))


class DefaultsTest(LifecycleTest):
    """What the chart chooses by looking at the cluster."""

    def mode(self) -> str:
        (container,) = self.plane.objects("statefulsets")["vigil-server"]["spec"]["template"]["spec"]["containers"]
        return str(container["args"][0].replace("server", "sentinel"))

    def preview(self, values: str, status: int = 0) -> str:
        return self.deploy(values, "--dry-run=server", status=status)

    def test_a_new_release_is_a_group_unless_its_values_fit_none(self) -> None:
        for values, mode in (
            ("image.tag=next", "group"),
            ("server.count=5", "group"),
            ("group.witness=true,server.count=2", "group"),
            ("server.count=2", "sentinel"),
            ("consistency=async", "sentinel"),
            ("consistency=strong", "sentinel"),
            ("sentinel.count=3", "sentinel"),
            ("sentinel.resources.limits.memory=1Gi", "sentinel"),
        ):
            self.assertIn(f'mode: "{mode}"', self.preview(values), values)

    def test_a_group_stays_one(self) -> None:
        self.deploy("image.tag=first")
        eventually("three pods", lambda: len(self.plane.pods()) == 3)
        self.deploy("sentinel.count=3")
        self.await_size_guard()
        rendered = run("helm", "template", "vigil", CHART, "--no-hooks")
        refusals = self.plane.kubectl("apply", "--dry-run=server", "-f-", input=rendered, status=1)
        for name in 'configmaps "vigil-layout"', 'configmaps "vigil-server"', 'statefulsets.apps "vigil-server"':
            self.assertRegex(refusals, f"{name} is forbidden.*Set mode=group")
        self.assertEqual((self.mode(), self.sizes()), ("group", {"server": 3}))
        self.uninstall()
        self.assertIn('mode: "group"', self.preview("sentinel.count=3"))
        self.plane.kubectl("delete", "configmap/vigil-layout")
        self.assertIn("no record of their mode", self.preview("image.tag=next", status=1))

    def test_the_sentinels_of_an_earlier_chart_stay(self) -> None:
        self.deploy("image.tag=first", chart=self.previous_chart())
        eventually("six pods", lambda: len(self.plane.pods()) == 6)
        for option in "--reuse-values", "--reset-then-reuse-values", "--reset-values":
            self.assertIn('mode: "sentinel"', self.deploy("image.tag=next", option, "--dry-run=server"))
        self.plane.kubectl(*re.findall("`kubectl (.*?)`", self.deploy("server.storage=9Gi", status=1))[0].split())
        self.deploy("server.storage=9Gi", "--no-hooks")
        self.assertEqual(self.mode(), "sentinel")
        self.uninstall()
        self.plane.kubectl("delete", "configmap/vigil-layout")
        self.assertIn('mode: "sentinel"', self.preview("image.tag=next"))

    def machines(self, pods: int) -> list[str]:
        """Of the data pods, once the scheduler has considered each. A pod without one has an empty name."""

        def considered() -> list[str]:
            found = self.plane.objects("pods", "app.kubernetes.io/component=server").values()
            names = [pod["spec"].get("nodeName", "") for pod in found if pod["status"].get("conditions")]
            return sorted(names) if len(names) == pods else []

        return list(eventually("the scheduler", considered))

    def start_scheduler(self, *machines: str) -> None:
        for name in machines:
            self.plane.add_machine(name)
        # No controller binds claims here, and the scheduler waits for that.
        for number in range(2):
            name, size = f"data-vigil-server-{number}", {"storage": "8Gi"}
            volume = {"accessModes": ["ReadWriteOnce"], "capacity": size, "hostPath": {"path": f"/{name}"}}
            claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": size}, "volumeName": name}
            metadata = {"name": name, "annotations": {"pv.kubernetes.io/bind-completed": "yes"}}
            for kind, spec in ("PersistentVolume", volume), ("PersistentVolumeClaim", claim):
                item = {"apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": spec}
                self.plane.kubectl("create", "-f-", input=json.dumps(item))
        self.plane.start_scheduler()

    def test_an_only_replica_waits_for_a_second_machine(self) -> None:
        self.start_scheduler("one")
        self.assertIn("a machine of its own", self.deploy(WITNESS))
        self.assertEqual(self.machines(2), ["", "one"])
        self.plane.add_machine("two")
        eventually("the second pod", lambda: self.machines(2) == ["one", "two"])

    def test_an_upgrade_refuses_copies_that_share_a_machine(self) -> None:
        self.start_scheduler("one")
        self.deploy(WITNESS, chart=self.previous_chart())
        self.assertEqual(self.machines(2), ["one", "one"])
        self.assertIn("share the machine one", self.deploy(WITNESS, status=1))
        self.deploy(f"{WITNESS},antiAffinity=soft")

    def test_gaining_a_witness_changes_no_pod(self) -> None:
        self.deploy(GROUP)
        before = self.plane.objects("statefulsets")["vigil-server"]["spec"]["template"]
        self.plane.kubectl("delete", "secret", "vigil-drained")
        self.deploy(f"{GROUP},{WITNESS}", "--no-hooks")
        self.assertEqual(self.plane.objects("statefulsets")["vigil-server"]["spec"]["template"], before)
        self.assertIn("a machine of its own", self.deploy(f"{GROUP},{WITNESS}"))

    def test_the_policy_for_the_bus_opens_nothing_that_another_has_closed(self) -> None:
        self.deploy("mode=cluster")
        name = "app.kubernetes.io/name"
        for selector, direction, needed in (
            ({}, "Ingress", False),
            ({}, "Egress", True),
            ({"matchLabels": {name: "vigil"}}, "Ingress", False),
            ({"matchLabels": {name: "shop"}}, "Ingress", True),
            ({"matchExpressions": [{"key": name, "operator": "NotIn", "values": ["shop"]}]}, "Ingress", False),
            ({"matchExpressions": [{"key": name, "operator": "DoesNotExist"}]}, "Ingress", True),
        ):
            head = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "own"}}
            policy = head | {"spec": {"podSelector": selector, "policyTypes": [direction]}}
            self.plane.kubectl("apply", "-f-", input=json.dumps(policy))
            self.deploy("mode=cluster")
            self.assertEqual("vigil" in self.plane.objects("networkpolicies"), needed, policy)


class SilentNodesTest(LifecycleTest):
    """No node runs, so nothing may be removed."""

    def test_a_drain_fails_closed_and_ends_with_its_upgrade(self) -> None:
        self.deploy(f"{GROUP},group.shards=2")
        self.deploy(f"{GROUP},group.shards=1", "--timeout=15s", status=1)
        self.assertEqual(self.sizes(), {"server": 3, "shard-1": 3})
        self.assertEqual(self.plane.objects("jobs"), {})
        self.hooks.run_until("the hook to end", lambda: not self.hooks.running)
        self.deploy(f"{GROUP},group.shards=2,image.tag=repaired")

    def test_nothing_is_removed_without_hooks(self) -> None:
        self.deploy(f"{GROUP},group.shards=1")
        self.deploy(f"{GROUP},group.shards=2,server.count=5", "--no-hooks")
        self.await_size_guard()
        for values in "group.shards=1,server.count=5", "group.shards=2":
            self.assertIn(UNDRAINED, self.deploy(f"{GROUP},{values}", "--no-hooks", status=1))
        self.assertIn(UNDRAINED, self.helm("rollback", "vigil", "1", "--no-hooks", status=1))
        # The refused attempts must not make the hook think that the pods are gone.
        self.deploy(f"{GROUP},group.shards=2", "--timeout=15s", status=1)
        self.assertEqual(self.sizes(), {"server": 5, "shard-1": 5})
        self.plane.kubectl("delete", "secret", "vigil-drained")
        self.deploy(f"{GROUP},group.shards=1", "--no-hooks")
        self.assertEqual(self.sizes(), {"server": 3})

    def test_the_previous_chart_is_upgraded_and_rolled_back(self) -> None:
        self.deploy(GROUP, chart=self.previous_chart())
        self.deploy(GROUP, "--reuse-values")
        self.helm("rollback", "vigil", "1")
        self.deploy(f"{GROUP},group.shards=2")
        # The previous chart's hook cannot drain the shard either.
        self.helm("rollback", "vigil", "1", "--timeout=15s", status=1)
        self.assertEqual(self.sizes(), {"server": 3, "shard-1": 3})

    def test_an_atomic_upgrade_that_removes_nothing_rolls_back(self) -> None:
        self.deploy(GROUP)
        self.deploy(f"{GROUP},image.tag=broken", "--atomic", "--timeout=20s", status=1)
        self.assertNotIn("broken", self.helm("get", "manifest", "vigil"))


class UpdateGuardTest(LifecycleTest):
    def update_after_an_uninstall(self) -> dict[str, str]:
        self.deploy(GROUP)
        self.await_policy("vigil-server.default", loaded=True)
        self.uninstall()
        self.await_policy("vigil-server.default", loaded=False)
        self.deploy(GROUP)
        self.await_size_guard()
        eventually("three pods", lambda: len(self.plane.pods()) == 3)
        return self.plane.pods()

    def await_policy(self, name: str, loaded: bool) -> None:
        """Policies load together, so one that was created later shows that this change has arrived."""
        self.assertEqual(name in self.plane.objects("validatingadmissionpolicybindings"), loaded)
        marker = f"marker-{loaded}".lower()
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}
        specs = {
            "ValidatingAdmissionPolicy": {
                "matchConstraints": {"resourceRules": [rule | {"resourceNames": [marker]}]},
                "validations": [{"expression": "false"}],
            },
            "ValidatingAdmissionPolicyBinding": {"policyName": marker, "validationActions": ["Deny"]},
        }
        head = {"apiVersion": "admissionregistration.k8s.io/v1", "metadata": {"name": marker}}
        for kind, spec in specs.items():
            self.plane.kubectl("create", "-f-", input=yaml.safe_dump(head | {"kind": kind, "spec": spec}))
        probe = ["kubectl", "create", "configmap", marker, "--dry-run=server"]
        eventually("the policies", lambda: subprocess.run(probe, env=self.plane.env, capture_output=True).returncode)

    def assert_update_waits(self, old: dict[str, str]) -> None:
        self.deploy(f"{GROUP},server.config=maxmemory 1gb")
        eventually("a refusal", lambda: "vigil-server-2" in self.plane.refused_deletions())
        self.assertEqual(self.plane.pods(), old)
        self.plane.report_ready("vigil-server-0", seconds=600)
        eventually("the update", lambda: self.plane.pods().get("vigil-server-2") != old["vigil-server-2"])

    def test_min_ready_seconds_hold_after_an_uninstall(self) -> None:
        old = self.update_after_an_uninstall()
        for name in old:
            self.plane.report_ready(name, seconds=0 if name == "vigil-server-0" else 600)
        self.assert_update_waits(old)


class DrainTest(LifecycleTest):
    """The hook against running nodes, under writes."""

    def manifests(self) -> list[dict]:
        return list(filter(None, yaml.safe_load_all(self.helm("get", "manifest", "vigil"))))

    def create_pods(self) -> None:
        self.release = Release(self, self.manifests(), {})
        self.hooks.resolver = self.release.resolver

    def start_pods(self) -> None:
        self.create_pods()
        self.release.start()

    def client(self, number: int = 0) -> redis.Redis:
        host = f"vigil-server-{number}.vigil-server.default.svc.cluster.local"
        return redis.Redis(host, password="x", socket_timeout=10, decode_responses=True)

    def deploy(self, values: str, *options: str, chart: Path = CHART, status: int = 0) -> str:
        return super().deploy(f"auth.password=x,minReadySeconds=1,{values}", *options, chart=chart, status=status)

    def await_shards(self, *parts: str) -> None:
        def has_all() -> bool:
            status = self.client().execute_command("SHARDS", "STATUS")
            return all(part in status for part in parts)

        eventually(f"{parts} in SHARDS STATUS", has_all)

    def kill_removed_pods(self) -> None:
        sizes = self.sizes()
        for pod in self.release.pods:
            if pod.ordinal >= sizes.get(pod.name.removeprefix("vigil-").rpartition("-")[0], 0):
                pod.delete(signal.SIGKILL)

    def make_primary(self, number: int) -> None:
        def is_primary() -> bool:
            info = self.client(number).info()
            if info.get("master_link_status") == "up":
                target = self.client(number).get_connection_kwargs()["host"]
                redis.Redis(info["master_host"], password="x").execute_command("FAILOVER", "TO", target, 6379)
            return info["role"] == "master"

        eventually("a failover", is_primary)

    def test_a_rollback_drains_the_shard_that_it_removes(self) -> None:
        for shards in 0, 1, 2:
            self.deploy(f"{GROUP},group.shards={shards}")
        self.start_pods()
        self.await_shards("state:balanced", "shards:2")
        workload = Workload(self, self.client)
        self.helm("rollback", "vigil", "1", status=1)
        self.assertIn("cannot return to 0", self.hooks.log())
        # Helm would compare the next rollback with the failed revision, which has no second shard.
        self.helm("rollback", "vigil", "3")
        self.helm("rollback", "vigil", "2")
        self.assertEqual(self.sizes(), {"server": 3})
        self.kill_removed_pods()
        workload.verify()

    def test_a_shard_that_waits_to_join_can_shrink_and_go(self) -> None:
        self.deploy(f"{GROUP},group.shards=1,server.count=4")
        (alone,) = (each for each in self.manifests() if "vigil.conf" in each.get("data", {}))
        self.deploy(f"{GROUP},group.shards=2,server.count=4")
        self.create_pods()
        # The first group started before the upgrade. With the new file, it would wait for the second.
        self.release.objects["ConfigMap", "vigil-server"] = alone
        first, second = self.release.pods[:4], self.release.pods[4:]
        for pod in first:
            pod.start()
        self.release.await_available(*first)
        self.client().sunion("a", "b")
        self.await_shards("sunion")
        for pod in second:
            pod.start()
        self.await_shards("SHARDS SPREAD")
        self.assertFalse(any(pod.is_ready() for pod in second))
        self.deploy(f"{GROUP},group.shards=2")
        self.deploy(f"{GROUP},group.shards=1")
        self.assertEqual(self.sizes(), {"server": 3})

    def test_a_rollback_cancels_the_drain_of_a_shard_that_is_down(self) -> None:
        self.deploy(f"{GROUP},group.shards=2")
        self.start_pods()
        self.await_shards("state:balanced", "shards:2")
        workload = Workload(self, self.client)
        second = self.release.pods[3:]
        for pod in second:
            pod.delete(signal.SIGKILL)
        self.await_shards("state=unreachable")
        self.deploy(f"{GROUP},group.shards=1", "--timeout=20s", status=1)
        self.await_shards("share=0")
        self.helm("rollback", "vigil", "1")
        for pod in second:
            pod.start()
        self.await_shards("state:balanced", "shards:2")
        self.release.await_available(*second)
        workload.verify()

    def test_a_group_moves_its_primary_and_votes_before_it_shrinks(self) -> None:
        self.deploy(f"{GROUP},server.count=5")
        self.start_pods()
        self.make_primary(4)
        workload = Workload(self, self.client)
        self.deploy(GROUP)
        self.kill_removed_pods()
        workload.verify()
        self.assertEqual(self.client().info()["vigil_voters"], 3)

    def switch_pods(self, added: str) -> None:
        """Ends the pod that the last upgrade has removed, and starts the one that it has added."""
        self.release.pods.pop().delete(signal.SIGKILL)
        manifests = filter(None, yaml.safe_load_all(self.helm("get", "manifest", "vigil")))
        self.release.objects = {(each["kind"], each["metadata"]["name"]): each for each in manifests}
        spec = self.release.objects["StatefulSet", added.rpartition("-")[0]]["spec"]
        self.release.pods.append(Pod(self.release, spec, added))
        self.release.pods[-1].start()
        self.release.await_available(*self.release.pods)

    def test_a_group_gains_a_witness_and_loses_it(self) -> None:
        self.deploy(GROUP)
        self.start_pods()
        self.make_primary(2)
        workload, removed = Workload(self, self.client), self.release.pods[2]
        self.assertIn("in another upgrade", self.deploy(f"{GROUP},{WITNESS},image.tag=next", status=1))
        self.deploy(f"{GROUP},{WITNESS}")
        self.switch_pods("vigil-witness-0")
        workload.verify()
        self.assertRegex(self.client().info()["vigil_group_witness"], "^vigil-witness-0")

        self.assertIn("or 2 with group.witness", self.deploy(f"{GROUP},server.count=2", status=1))
        self.plane.kubectl(*re.findall("`kubectl (.*?)`", self.deploy(GROUP, status=1))[0].split(), "--wait=false")
        # The controller that would release the claim does not run here.
        self.plane.kubectl("patch", f"pvc/data-{removed.name}", "-p", '{"metadata":{"finalizers":null}}')
        removed.lose_volume()
        self.deploy(GROUP)
        self.switch_pods(removed.name)
        eventually("the witness's vote to go", lambda: not self.client().info()["vigil_group_witness"])
        self.release.pods[1].delete(signal.SIGKILL)
        workload.verify()

    def test_sentinels_get_a_primary_that_stays(self) -> None:
        self.deploy("mode=sentinel,server.count=3")
        self.start_pods()
        self.make_primary(2)
        self.client(2).set("key", "kept")
        self.deploy("server.count=2")
        self.kill_removed_pods()
        addresses = [(pod.host, 26379) for pod in self.release.pods if "sentinel" in pod.name]
        sentinels = redis.Sentinel(addresses, sentinel_kwargs={"password": "x"}, password="x", socket_timeout=10)
        self.assertEqual(eventually("a primary", lambda: sentinels.master_for("mymaster").get("key")), b"kept")

    def test_a_cluster_shrinks_only_once_its_slots_have_moved(self) -> None:
        cluster = "mode=cluster,cluster.replicasPerShard=0,cluster.shards="
        self.deploy(cluster + "4")
        self.start_pods()
        self.deploy(cluster + "3", "--timeout=15s", status=1)
        self.assertIn("have 12288 of 16384 slots", self.hooks.log())
        last = self.client(3).execute_command("CLUSTER", "MYID")
        rebalance = f"--cluster rebalance {self.release.pods[0].host}:6379 --cluster-weight {last}=0"
        self.release.pods[0].container.execute("vigil-cli", *rebalance.split(), "--cluster-use-atomic-slot-migration")
        self.deploy(cluster + "3")
        self.assertEqual(self.sizes(), {"server": 3})
