"""Plays the kubelet for the pods of the chart's hooks, while Helm or a sync waits for them."""

import base64
import json
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml
from containers import Container, from_image
from control_plane import ControlPlane
from support import InstallTest, eventually


def data_of(objects: dict[str, Any], reference: dict[str, Any]) -> dict[str, str]:
    assert reference["name"] in objects or reference.get("optional"), f"a hook cannot start without {reference}"
    return objects.get(reference["name"], {}).get("data", {})


class Hooks:
    def __init__(self, test: InstallTest, plane: ControlPlane) -> None:
        self.test, self.plane = test, plane
        self.running: dict[str, Container] = {}
        self.started: list[str] = []
        # Without the files of a Release, a pod resolves no name.
        self.resolver: dict[str, tuple[Path, bool]] = {}

    def helm(self, *arguments: str | Path, status: int = 0) -> str:
        (self.test.scratch / "helm.log").write_text("")
        helm = self.test.spawn("helm", "helm", *arguments, env=self.plane.env)
        self.run_until("Helm", lambda: helm.poll() is not None)
        self.test.assertEqual(helm.returncode, status, self.test.log("helm") + self.log())
        return self.test.log("helm")

    def sync(self, rendered: str) -> bool:
        """As Argo CD does: the pre-upgrade hooks in order, and then, if they succeed, the other objects."""
        items = [item for item in yaml.safe_load_all(rendered) if item]
        hooks = [item for item in items if "helm.sh/hook" in item["metadata"].get("annotations", {})]
        for hook in sorted(hooks, key=lambda item: item["metadata"]["annotations"]["helm.sh/hook-weight"]):
            if "pre-upgrade" in hook["metadata"]["annotations"]["helm.sh/hook"] and not self._run_job(hook):
                return False
        self.plane.kubectl("apply", "-f-", input=yaml.safe_dump_all(item for item in items if item not in hooks))
        return True

    def _run_job(self, job: dict[str, Any]) -> bool:
        def outcome() -> set[str]:
            conditions = self.plane.objects("jobs")[job["metadata"]["name"]]["status"].get("conditions", [])
            return {each["type"] for each in conditions} & {"Complete", "Failed"}

        self.plane.kubectl("replace", "--force", "-f-", input=json.dumps(job))
        self.run_until("a hook", outcome)
        return outcome() == {"Complete"}

    def log(self) -> str:
        """Of the last hook."""
        return self.test.log(self.started[-1]) if self.started else ""

    def run_until(self, what: str, condition: Callable[[], object]) -> None:
        def step() -> object:
            self._reconcile()
            return condition()

        eventually(what, step)

    def _reconcile(self) -> None:
        pods = self.plane.objects("pods", selector="job-name")
        for name in pods.keys() - self.started:
            self.started.append(name)
            self.running[name] = self._start(name, pods[name]["spec"])
        for name, container in list(self.running.items()):
            if name not in pods:
                self.running.pop(name).stop(signal.SIGKILL)
            elif container.process.poll() is not None:
                phase = "Failed" if self.running.pop(name).process.returncode else "Succeeded"
                patch = ["patch", "pod", name, "--subresource=status", "-p", json.dumps({"status": {"phase": phase}})]
                # Helm may have given up and deleted the pod meanwhile.
                subprocess.run(["kubectl", *patch], env=self.plane.env, capture_output=True)

    def _start(self, name: str, spec: dict[str, Any]) -> Container:
        (main,) = spec["containers"]
        secrets, maps = self.plane.objects("secrets"), self.plane.objects("configmaps")
        env = {each["name"]: each["value"] for each in main["env"] if "value" in each}
        for variable, source in ((each["name"], each["valueFrom"]) for each in main["env"] if "valueFrom" in each):
            if value := data_of(secrets, source["secretKeyRef"]).get(source["secretKeyRef"]["key"]):
                env[variable] = base64.b64decode(value).decode()
        (mount,), (volume,) = main["volumeMounts"], spec["volumes"]
        directory = self.test.directory(name)
        for source in (each["configMap"] for each in volume["projected"]["sources"]):
            data = data_of(maps, source)
            for item in source.get("items") or [{"key": key, "path": key} for key in data]:
                if item["key"] in data:
                    (directory / item["path"]).write_text(data[item["key"]])
        container = from_image({mount["mountPath"]: (directory, False)} | self.resolver, env, "999:999")
        return container.start(self.test, name, *main["command"], *main.get("args", []))
