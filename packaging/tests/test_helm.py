"""The chart against a real API server, and its pods through failures under writes."""

import json
import os
import signal
import subprocess

import redis
import yaml
from pods import Release
from support import CLONE, InstallTest, certificate, eventually, run
from workload import Workload

CHART = CLONE / "deploy/helm/vigil"
PASSWORD = 'a "quoted" $ecret'
TLS = "tls.enabled=true,tls.existingSecret=certificates,tls.authClients=true"

# Stands in for the Prometheus Operator's definition, without its schema.
SERVICE_MONITOR = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: servicemonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: ServiceMonitor, plural: servicemonitors}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
"""


class ManifestTest(InstallTest):
    def start_api_server(self):
        certificate(self.scratch)
        (self.scratch / "tokens").write_text("test,admin,1,system:masters\n")
        self.spawn("etcd", "etcd", cwd=self.scratch)
        options = """--etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=198.18.0.1 --cert-dir=.
            --service-cluster-ip-range=198.18.1.0/24 --token-auth-file=tokens --service-account-issuer=https://localhost
            --service-account-key-file=tls.key --service-account-signing-key-file=tls.key"""
        self.spawn("apiserver", "kube-apiserver", *options.split(), cwd=self.scratch)
        config = {
            "clusters": [
                {
                    "name": "test",
                    "cluster": {"server": "https://127.0.0.1:6443", "certificate-authority": "apiserver.crt"},
                }
            ],
            "users": [{"name": "test", "user": {"token": "test"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (self.scratch / "kubeconfig").write_text(json.dumps(config))
        env = os.environ | {"KUBECONFIG": str(self.scratch / "kubeconfig"), "HOME": str(self.scratch)}
        label = "kubectl label namespace default pod-security.kubernetes.io/warn=restricted".split()
        eventually("the API server", lambda: subprocess.run(label, env=env, capture_output=True).returncode == 0)
        run("kubectl", "apply", "-f-", input=SERVICE_MONITOR, env=env)
        run("kubectl", "wait", "--for=condition=established", "crd", "--all", env=env)
        return env

    def test_install_and_upgrade(self):
        env = self.start_api_server()
        for name, values in (
            ("group", "mode=sentinel"),
            ("three", f"mode=group,{TLS}"),
            ("shards", f"mode=cluster,antiAffinity=hard,serviceMonitor.enabled=true,{TLS}"),
        ):
            run("helm", "lint", "--strict", CHART, "--set", values)
            rendered = run("helm", "template", name, CHART, "--set", values)
            run(
                "kubectl",
                "create",
                "--dry-run=server",
                "--validate=strict",
                "--warnings-as-errors",
                "-f-",
                input=rendered,
                env=env,
            )
            run("helm", "install", name, CHART, "--set", values, env=env)
            get_password = ["kubectl", "get", "secret", f"{name}-vigil", "-o=jsonpath={.data.password}"]
            password = run(*get_password, env=env)
            run("helm", "upgrade", name, CHART, "--set", values + ",server.config=maxmemory 1gb", env=env)
            self.assertEqual(run(*get_password, env=env), password)

    def test_strong_consistency_reaches_only_the_servers(self):
        self.assertNotIn("vigil-consistency", run("helm", "template", CHART))
        for values in "mode=sentinel", "mode=cluster,cluster.replicasPerShard=2":
            rendered = run("helm", "template", CHART, "--set", "consistency=strong," + values)
            for item in filter(None, yaml.safe_load_all(rendered)):
                if item["kind"] == "ConfigMap":
                    strong = "vigil-consistency strong\nappendfsync always\n" in item["data"]["vigil.conf"]
                    self.assertEqual(strong, item["metadata"]["name"].endswith("server"))

    def test_a_group_has_only_servers_that_start_together(self) -> None:
        values = f"mode=group,group.name=orders,group.timeoutMilliseconds=2000,auth.existingSecret=login,{TLS}"
        rendered = run("helm", "template", "vigil", CHART, "--namespace=apps", "--set", values)
        self.assertNotIn("sentinel", rendered)
        items = {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(rendered) if item}
        pods = items["StatefulSet", "vigil-server"]["spec"]
        (container,) = pods["template"]["spec"]["containers"]
        hosts = ",".join(f"vigil-server-{n}.vigil-server.apps.svc.cluster.local:6379" for n in range(3))
        self.assertEqual(container["args"][:3], ["group", "--name=orders", f"--servers={hosts}"])
        secret = {"secretKeyRef": {"name": "login", "key": "password"}}
        self.assertIn({"name": "VIGIL_PASSWORD", "valueFrom": secret}, container["env"])
        # No pod is ready before the group forms, so neither the start nor the DNS name of a pod may wait for that.
        self.assertEqual(pods["podManagementPolicy"], "Parallel")
        self.assertTrue(items["Service", "vigil-server"]["spec"]["publishNotReadyAddresses"])
        self.assertIn("tcpSocket", container["startupProbe"])
        self.assertEqual(container["livenessProbe"]["httpGet"]["path"], "/metrics")
        self.assertEqual(items["Service", "vigil"]["spec"]["ports"], [{"name": "redis", "port": 6379}])
        self.assertEqual(items["PodDisruptionBudget", "vigil-server"]["spec"]["maxUnavailable"], 1)
        config = items["ConfigMap", "vigil-server"]["data"]["vigil.conf"].splitlines()
        self.assertLessEqual({"vigil-group-timeout 2000", "tls-replication yes", "port 0"}, set(config))

    def test_a_guarded_http_port_is_probed_and_scraped(self):
        values = f"{TLS},http.tls=true,http.existingSecret=scrape,serviceMonitor.enabled=true"
        items = {
            item["kind"]: item for item in yaml.safe_load_all(run("helm", "template", CHART, "--set", values)) if item
        }
        secret = {"name": "scrape", "key": "password"}
        (container,) = items["StatefulSet"]["spec"]["template"]["spec"]["containers"]
        self.assertIn({"name": "VIGIL_HTTP_PASSWORD", "valueFrom": {"secretKeyRef": secret}}, container["env"])
        self.assertEqual(container["livenessProbe"]["httpGet"], {"path": "/live", "port": "http", "scheme": "HTTPS"})
        self.assertIn("vigil-http-tls yes\n", items["ConfigMap"]["data"]["vigil.conf"])
        (endpoint,) = items["ServiceMonitor"]["spec"]["endpoints"]
        self.assertEqual((endpoint["scheme"], endpoint["authorization"]["credentials"]), ("https", secret))

    def test_bad_values_are_refused(self):
        for values, message in (
            ("mode=ring", "mode"),
            ("consistency=eventual", "consistency"),
            ("consistency=strong,server.count=2", "server.count >= 3"),
            ("consistency=strong,mode=cluster", "replicasPerShard >= 2"),
            ("mode=group,server.count=2", "server.count >= 3"),
            ("mode=group,group.name=a b", "name"),
            ("sentinel.count=2", "count"),
            ("tls.enabled=true", "existingSecret"),
            ("http.tls=true", "tls.enabled"),
        ):
            self.assertIn(message, run("helm", "template", CHART, "--set", values, status=1))


class PodTest(InstallTest):
    def install(self, mode, tls=False):
        values = f"mode={mode},minReadySeconds=10,auth.password={PASSWORD}"
        self.options = {"password": PASSWORD, "socket_timeout": 10, "socket_connect_timeout": 1}
        secret = None
        if tls:
            values += "," + TLS
            secret = certificate(self.directory("tls"))
            self.options.update(
                ssl=True,
                ssl_ca_certs=secret / "ca.crt",
                ssl_certfile=secret / "tls.crt",
                ssl_keyfile=secret / "tls.key",
            )
        rendered = run("helm", "template", "vigil", CHART, "--namespace=default", "--set", values)
        self.release = Release(self, filter(None, yaml.safe_load_all(rendered)), secret)
        self.servers = [pod for pod in self.release.pods if "server" in pod.name]
        self.release.start()
        replicas = 3 if mode == "cluster" else 2
        eventually("all replicas", lambda: sum(map(self.is_replicating, self.servers)) == replicas)
        self.workload = Workload(self, self.cluster_client if mode == "cluster" else self.sentinel_client)

    def sentinel_client(self):
        addresses = [(pod.host, 26379) for pod in self.release.pods if pod not in self.servers]
        addresses = addresses or [(pod.host, 6379) for pod in self.servers]
        return redis.Sentinel(addresses, sentinel_kwargs=self.options, **self.options).master_for("mymaster")

    def cluster_client(self):
        seed = max(reversed(self.servers), key=lambda pod: pod.ip is not None)
        return redis.RedisCluster(seed.host, 6379, **self.options)

    def primary(self):
        return next(pod for pod in self.servers if redis.Redis(pod.ip, **self.options).info()["role"] == "master")

    def is_replicating(self, pod):
        return redis.Redis(pod.ip, **self.options).info().get("master_link_status") == "up"

    def settle(self):
        self.release.await_available(*self.release.pods)
        self.workload.verify()

    def replace_primary(self, number):
        primary = self.primary()
        primary.delete(number)
        self.workload.verify()
        primary.start()
        self.settle()
        self.assertIsNot(self.primary(), primary)

    def survive_restarts(self):
        self.replace_primary(signal.SIGKILL)
        self.release.roll()
        self.workload.verify()
        for number in signal.SIGTERM, signal.SIGKILL:
            self.release.stop(number)
            self.release.start()
            self.workload.verify()

    def survive_a_lost_volume(self):
        primary = self.primary()
        primary.delete(signal.SIGKILL)
        primary.lose_volume()
        primary.start()
        self.settle()
        eventually("a new replica", lambda: self.is_replicating(primary))

    def test_sentinel_restarts(self):
        self.install("sentinel")
        self.survive_restarts()

    def test_a_primary_that_stops_last_and_starts_last_keeps_its_writes(self):
        self.install("sentinel")
        primary = self.primary()
        others = [pod for pod in self.release.pods if pod is not primary]
        for pod in others:
            pod.delete(signal.SIGTERM)
        redis.Redis(primary.ip, **self.options).set("unreplicated", 1)
        primary.delete(signal.SIGKILL)
        for pod in others:
            pod.start()
        eventually("a failover attempt", lambda: any("+elected-leader" in self.log(pod.name) for pod in others))
        primary.start()
        self.settle()
        self.assertEqual(self.sentinel_client().get("unreplicated"), b"1")

    def test_group_restarts(self) -> None:
        self.install("group")
        self.survive_restarts()

    def test_group_with_tls_and_a_lost_volume(self) -> None:
        self.install("group", tls=True)
        self.survive_a_lost_volume()
        self.replace_primary(signal.SIGTERM)

    def test_cluster_restarts(self):
        self.install("cluster")
        self.survive_restarts()

    def test_sentinel_with_tls_and_a_lost_volume(self):
        self.install("sentinel", tls=True)
        self.survive_a_lost_volume()
        self.replace_primary(signal.SIGTERM)

    def test_cluster_with_a_lost_volume(self):
        self.install("cluster")
        self.survive_a_lost_volume()
        eventually("the old node to be forgotten", lambda: len(self.cluster_client().cluster_nodes()) == 6)

    def test_cluster_with_tls(self):
        self.install("cluster", tls=True)
        self.replace_primary(signal.SIGTERM)
