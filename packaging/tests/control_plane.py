"""A Kubernetes API server and its controllers on loopback. The test reports for the kubelet."""

import http.client
import json
import os
import re
import ssl
import time
from contextlib import closing
from typing import Any

from support import certificate, eventually, run

SERVER = "127.0.0.1:6443"
# Where the kinds outside the core API are listed.
PATHS = {
    "statefulsets": "apis/apps/v1/namespaces/default",
    "networkpolicies": "apis/networking.k8s.io/v1/namespaces/default",
    "jobs": "apis/batch/v1/namespaces/default",
    "validatingadmissionpolicybindings": "apis/admissionregistration.k8s.io/v1",
}
NAMESPACE = "api/v1/namespaces/default"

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


class ControlPlane:
    def __init__(self, test):
        self.test, scratch = test, test.scratch
        certificate(scratch)
        (scratch / "tokens").write_text("test,admin,1,system:masters\n")
        test.spawn("etcd", "etcd", "--unsafe-no-fsync", cwd=scratch)
        options = """--etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=198.18.0.1
            --cert-dir=. --service-cluster-ip-range=198.18.1.0/24 --token-auth-file=tokens
            --service-account-issuer=https://localhost --service-account-key-file=tls.key
            --service-account-signing-key-file=tls.key --disable-admission-plugins=ServiceAccount"""
        test.spawn("apiserver", "kube-apiserver", *options.split(), cwd=scratch)
        server = {"server": f"https://{SERVER}", "certificate-authority": "apiserver.crt"}
        config = {
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": "test"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (scratch / "kubeconfig").write_text(json.dumps(config))
        self.env = os.environ | {"KUBECONFIG": str(scratch / "kubeconfig"), "HOME": str(scratch)}
        eventually("the API server", lambda: self._get("readyz") and self._get(NAMESPACE))
        self.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted")

    def define_service_monitor(self) -> None:
        self.kubectl("apply", "-f-", input=SERVICE_MONITOR)
        self.kubectl("wait", "--for=condition=established", "crd", "--all")

    def start_controller(self):
        options = "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0"
        options += " --controllers=statefulset,job,garbagecollector"
        self.test.spawn("controller", "kube-controller-manager", *options.split(), cwd=self.test.scratch)

    def start_scheduler(self) -> None:
        options = "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0"
        self.test.spawn("scheduler", "kube-scheduler", *options.split(), cwd=self.test.scratch)

    def add_machine(self, name: str) -> None:
        metadata = {"name": name, "labels": {"kubernetes.io/hostname": name}}
        status = {"allocatable": {"cpu": "64", "memory": "256Gi", "pods": "110"}}
        self.kubectl("create", "-f-", input=json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": metadata, "status": status}))
        self.kubectl("taint", "node", name, "node.kubernetes.io/not-ready-")

    def kubectl(self, *arguments: str, **options: Any) -> str:
        return run("kubectl", *arguments, env=self.env, **options)

    def _get(self, path: str) -> bytes:
        """Tests poll with this, and each start of kubectl would cost over 0.1 s of CPU."""
        context = ssl.create_default_context(cafile=self.test.scratch / "apiserver.crt")
        with closing(http.client.HTTPSConnection(SERVER, context=context, timeout=60)) as connection:
            connection.request("GET", f"/{path}", headers={"Authorization": "Bearer test"})
            response = connection.getresponse()
            if response.status != 200:
                raise OSError(f"{path}: {response.status} {response.read()!r}")
            return response.read()

    def objects(self, kind: str, selector: str = "") -> dict[str, Any]:
        found = json.loads(self._get(f"{PATHS.get(kind, NAMESPACE)}/{kind}?labelSelector={selector}"))["items"]
        return {each["metadata"]["name"]: each for each in found}

    def pods(self):
        """Each pod's UID by its name."""
        return {name: pod["metadata"]["uid"] for name, pod in self.objects("pods").items()}

    def refused_deletions(self):
        return set(re.findall(r'pods \W*([\w-]+)\W* is forbidden: Validating', self.test.log("controller")))

    def report_ready(self, name, seconds):
        self._report(name, "True", time.time() - seconds)

    def report_down(self, name):
        self._report(name, "False", time.time())

    def _report(self, name, ready, since):
        when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(since))
        condition = {"type": "Ready", "status": ready, "lastTransitionTime": when}
        patch = json.dumps({"status": {"phase": "Running", "conditions": [condition]}})
        run("kubectl", "patch", "pod", name, "--subresource=status", "--type=merge", "-p", patch, env=self.env)
