"""The chart's shards."""

import signal

import redis
import yaml
from pods import Release
from support import InstallTest, eventually, run
from test_helm import CHART, OPENSHIFT, TLS, render
from workload import Workload


def shards(count, *options):
    return render("--namespace=default", f"--set=mode=group,group.shards={count},auth.password=x", *options)


def address(name):
    return f"vigil-{name}-0.vigil-{name}.default.svc.cluster.local:6379"


class ShardsTest(InstallTest):
    def test_each_shard_is_a_group_that_names_the_first(self):
        items = shards(3, f"--set={TLS}")
        first = items["ConfigMap", "vigil-server"]["data"]["server-addresses"].replace(",", " ")
        for name in "server", "shard-1", "shard-2":
            data = items["ConfigMap", f"vigil-{name}"]["data"]
            self.assertIn(f"\nvigil-shards {first}\n", data["vigil.conf"])
            self.assertTrue(data["server-addresses"].startswith(address(name)))
            self.assertEqual(items["StatefulSet", f"vigil-{name}"]["spec"]["replicas"], 3)
            self.assertIn(("PodDisruptionBudget", f"vigil-{name}"), items)
        last = items["ConfigMap", "vigil-server"]["data"]["vigil.conf"].splitlines()[-1]
        self.assertEqual(last, f"vigil-shards {first} {address('shard-1')} {address('shard-2')}")
        self.assertNotIn("app.kubernetes.io/component", items["Service", "vigil"]["spec"]["selector"])
        self.assertIn("--tls", items["Job", "vigil-drain"]["spec"]["template"]["spec"]["containers"][0]["args"])

    def test_pods_with_openshift_ids_form_two_shards_and_survive_a_killed_primary(self):
        values = "--set=mode=group,group.shards=2,auth.password=x"
        rendered = run("helm", "template", "vigil", CHART, "--namespace=default", values, OPENSHIFT)
        release = Release(self, filter(None, yaml.safe_load_all(rendered)), {})
        release.start()
        first, second = ([pod for pod in release.pods if name in pod.name] for name in ("server", "shard-1"))

        def client(pod):
            return redis.Redis(pod.ip, password="x", socket_timeout=10, decode_responses=True)

        def is_balanced():
            status = client(first[0]).execute_command("SHARDS", "STATUS").split()
            return "state:balanced" in status and "shards:2" in status

        eventually("two shards", is_balanced)
        release.await_available(*release.pods)
        workload = Workload(self, lambda: client(first[0]))
        (primary,) = (pod for pod in second if client(pod).info().get("vigil_consensus_state") == "serving")
        primary.delete(signal.SIGKILL)
        workload.verify()
        primary.start()
        release.await_available(primary)
        workload.verify()

    def test_scaling_changes_no_pod(self):
        before, after = shards(2), shards(3, "--set=server.count=5")
        for key in ("StatefulSet", "vigil-server"), ("StatefulSet", "vigil-shard-1"):
            self.assertEqual(before[key]["spec"]["template"], after[key]["spec"]["template"])

    def test_shards_need_a_group(self):
        self.assertIn("needs mode=group", run("helm", "template", CHART, "--set=group.shards=2", status=1))
