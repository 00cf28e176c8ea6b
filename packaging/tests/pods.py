"""Plays the kubelet for rendered StatefulSets: each pod gets a network namespace, a new IP and a DNS name."""

import base64
import http.client
import itertools
import re
import shutil
import signal
import socket
import time
from contextlib import closing

from containers import from_image
from support import eventually, run

HOST_NUMBERS = itertools.count(2)
# What OpenShift assigns to a pod that names no ids.
OPENSHIFT_IDS = {"runAsUser": 1000650000, "runAsGroup": 0, "fsGroup": 1000650000}


class Release:
    def __init__(self, test, manifests, secrets):
        """`secrets` has a directory for each Secret that pods mount."""
        self.test, self.secrets = test, secrets
        self.objects = {(each["kind"], each["metadata"]["name"]): each for each in manifests}
        self.pods = [
            Pod(self, each["spec"], f"{name}-{ordinal}")
            for (kind, name), each in self.objects.items()
            if kind == "StatefulSet"
            for ordinal in range(each["spec"]["replicas"])
        ]
        run(
            "ip",
            "-batch",
            "-",
            input="link add pods address 02:00:00:00:00:01 up type bridge\naddr add 198.19.0.1/24 dev pods\n",
        )
        test.addCleanup(run, "ip", "link", "delete", "pods")
        # Names come from this file alone, for the pods and (in its private mount namespace) for the test.
        self.hosts = test.scratch / "hosts"
        self.hosts.touch()
        nsswitch = test.scratch / "nsswitch.conf"
        nsswitch.write_text("hosts: files\n")
        self.resolver = {"/etc/hosts": (self.hosts, False), "/etc/nsswitch.conf": (nsswitch, False)}
        for target, (source, _) in self.resolver.items():
            run("mount", "--bind", source, target)
            test.addCleanup(run, "umount", "--lazy", target)

    def publish(self):
        names = [(pod.ip, pod.host) for pod in self.pods]
        # The Service for clients: of a Sentinel deployment, it selects the Sentinels.
        entries = [pod for pod in self.pods if "sentinel" in pod.name] or self.pods
        names.append((next((pod.ip for pod in entries if pod.ip), None), "vigil.default.svc.cluster.local"))
        with self.hosts.open("r+") as hosts:  # fixed-width lines, overwritten in place
            hosts.write("".join(f"{ip or '#':16}{host}\n" for ip, host in names))

    def start(self):
        for pod in self.pods:
            pod.start()
        self.await_available(*self.pods)

    def stop(self, number):
        for pod in self.pods:
            pod.container.send(number)
        for pod in self.pods:
            pod.delete(number)

    def await_available(self, *pods):
        """All probes have passed for minReadySeconds."""
        since = time.monotonic()

        def available():
            nonlocal since
            if not all(pod.is_ready() for pod in pods):
                since = time.monotonic()
            return time.monotonic() - since > pods[0].spec["minReadySeconds"]

        eventually(f"{[pod.name for pod in pods]} to be available", available)
        for pod in pods:
            assert pod.probe("startupProbe") and pod.probe("livenessProbe"), pod.name

    def roll(self):
        """As `helm upgrade` does: all StatefulSets but those with OnDelete at once, each from its highest ordinal down."""
        for ordinal in sorted({pod.ordinal for pod in self.pods}, reverse=True):
            pods = [pod for pod in self.pods if pod.ordinal == ordinal and "updateStrategy" not in pod.spec]
            for pod in pods:
                pod.container.send(signal.SIGTERM)
            for pod in pods:
                assert pod.delete(signal.SIGTERM) == 0, pod.name
                pod.start()
            self.await_available(*pods)


class Pod:
    def __init__(self, release, spec, name):
        self.release, self.test, self.spec, self.name, self.ip = release, release.test, spec, name, None
        self.ordinal = int(name.rsplit("-", 1)[1])
        self.template = spec["template"]["spec"]
        self.ids = OPENSHIFT_IDS | self.template["securityContext"]
        (self.main,) = self.template["containers"]
        self.ports = {port["name"]: port["containerPort"] for port in self.main["ports"]}
        if "serviceName" in spec:  # A Deployment's pod has no name in DNS.
            assert release.objects["Service", spec["serviceName"]]["spec"]["publishNotReadyAddresses"]
            self.host = f"{name}.{spec['serviceName']}.default.svc.cluster.local"

    def start(self):
        self._attach()
        env = {each["name"]: each.get("value") or self._value(each["valueFrom"]) for each in self.main["env"]}
        command = [
            re.sub(r"\$\((\w+)\)", lambda name: env[name[1]], text) for text in self.main["command"] + self.main["args"]
        ]
        mounts = {
            mount["mountPath"]: (self._volume(mount["name"]), not mount.get("readOnly"))
            for mount in self.main["volumeMounts"]
        }
        user = "{runAsUser}:{runAsGroup}".format(**self.ids)
        self.container = from_image(mounts | self.release.resolver, env, user, self.network).start(
            self.test, self.name, *command
        )

    def _attach(self):
        number = next(HOST_NUMBERS)
        self.ip, self.link = f"198.19.0.{number}", f"pod{number}"
        self.network = self.test.directory("networks") / self.link
        self.network.touch()
        setup = f"link add eth0 up type veth peer {self.link} netns 1\naddr add {self.ip}/24 dev eth0\nlink set lo up\n"
        run("unshare", f"--net={self.network}", "ip", "-batch", "-", input=setup)
        run("ip", "link", "set", self.link, "master", "pods", "up")
        self.release.publish()

    def _value(self, source):
        if secret := source.get("secretKeyRef"):
            return base64.b64decode(self.release.objects["Secret", secret["name"]]["data"][secret["key"]]).decode()
        if entry := source.get("configMapKeyRef"):
            return self.release.objects["ConfigMap", entry["name"]]["data"][entry["key"]]
        return {"metadata.name": self.name}[source["fieldRef"]["fieldPath"]]

    def _volume(self, name):
        directory = self.test.directory(f"{self.name}/{name}", self.ids["fsGroup"])
        if any(claim["metadata"]["name"] == name for claim in self.spec.get("volumeClaimTemplates", ())):
            return directory
        (volume,) = (each for each in self.template["volumes"] if each["name"] == name)
        if "emptyDir" in volume or "persistentVolumeClaim" in volume:
            return directory
        if "secret" in volume:
            if rendered := self.release.objects.get(("Secret", volume["secret"]["secretName"])):
                for file, data in rendered["data"].items():
                    (directory / file).write_bytes(base64.b64decode(data))
                return directory
            return self.release.secrets[volume["secret"]["secretName"]]
        for file, text in self.release.objects["ConfigMap", volume["configMap"]["name"]]["data"].items():
            (directory / file).write_text(text)
        return directory

    def delete(self, number):
        status = self.container.stop(number)
        run("ip", "link", "delete", self.link)
        self.ip = None
        self.release.publish()
        return status

    def lose_volume(self):
        shutil.rmtree(self.test.scratch / self.name)

    def is_ready(self):
        assert self.container.process.poll() is None, self.test.log(self.name)[-3000:]
        return self.probe("readinessProbe")

    def probe(self, kind):
        probe = self.main[kind]
        timeout = probe.get("timeoutSeconds", 1)
        try:
            if "tcpSocket" in probe:
                with socket.create_connection((self.ip, self.ports[probe["tcpSocket"]["port"]]), timeout):
                    return True
            with closing(
                http.client.HTTPConnection(self.ip, self.ports[probe["httpGet"]["port"]], timeout)
            ) as connection:
                connection.request("GET", probe["httpGet"]["path"])
                return connection.getresponse().status == 200
        except OSError:
            return False
