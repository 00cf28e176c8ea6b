"""The chart against a real API server, and its pods through failures under writes."""

import json
import signal
import textwrap
from typing import Any

import redis
import yaml
from containers import entrypoint, image
from control_plane import ControlPlane
from pods import Pod, Release
from support import CLONE, InstallTest, blocks, certificate, commands, eventually, run
from workload import Workload

CHART = CLONE / "deploy/helm/vigil"
PASSWORD = 'a "quoted" $ecret'
TLS = "tls.enabled=true,tls.existingSecret=certificates,tls.authClients=true"
WITNESS = "mode=group,group.witness=true,server.count=2"
OPENSHIFT = "--api-versions=security.openshift.io/v1"

EXTRAS = {
    "backup": {
        "enabled": True,
        "bucket": "s3://archive/orders",
        "existingSecret": "aws",
        "env": {"AWS_REGION": "eu-west-1"},
        "serviceAccount": {"annotations": {"eks.amazonaws.com/role-arn": "arn:aws:iam::123456789012:role/backup"}},
        "recipients": ["age1" + "q" * 58],
        "uploadInterval": "1m",
    },
    "networkPolicy": {"enabled": True, "monitoring": []},
    "server": {"usersSecret": "users"},
    "priorityClassName": "stores",
    "topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"}],
    "extraEnv": [{"name": "VIGIL_HEAP", "value": "900"}],
    "extraVolumes": [{"name": "seed", "emptyDir": {}}],
    "extraVolumeMounts": [{"name": "seed", "mountPath": "/seed"}],
}


def render(*options, values=None):
    rendered = run("helm", "template", "vigil", CHART, "-f-", *options, input=json.dumps(values or {}))
    return {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(rendered) if item}


def sidecar_in_notes(release: str, values: str) -> dict[str, Any]:
    """The part of a pod's spec that the notes of a group offer for pasting."""
    output = run("helm", "install", release, CHART, "--dry-run=client", "--namespace=default", f"--set=mode=group,{values}")
    notes = output.split("\nNOTES:\n")[1]
    return yaml.safe_load(textwrap.dedent(next(part for part in notes.split("\n\n") if "initContainers:" in part)))


class ManifestTest(InstallTest):
    def test_the_sidecar_can_be_pasted_into_a_pod(self) -> None:
        plain = sidecar_in_notes("store", "image.repository=REGISTRY/vigil")
        (shown,) = blocks("docs/operate/containers.md#connect-the-application")
        self.assertEqual(yaml.safe_load(shown), plain)
        (proxy,) = plain["initContainers"]
        self.assertEqual({value["httpGet"]["path"] for key, value in proxy.items() if key.endswith("Probe")}, {"/live"})
        trusting = sidecar_in_notes("store", "tls.enabled=true,tls.existingSecret=certificates")
        self.assertEqual([item["key"] for item in trusting["volumes"][0]["secret"]["items"]], ["ca.crt"])

        plane = ControlPlane(self)  # It warns of a pod that is not "restricted".
        application = {"name": "app", "image": "app", "securityContext": proxy["securityContext"]}
        for spec in plain, trusting, sidecar_in_notes("store", f"{TLS},group.shards=2,image.pullSecrets[0].name=pull"):
            pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "app"}, "spec": spec | {"containers": [application]}}
            options = "--dry-run=server --validate=strict --warnings-as-errors -f-".split()
            run("kubectl", "create", *options, input=json.dumps(pod), env=plane.env)

    def test_install_and_upgrade(self):
        plane = ControlPlane(self)
        plane.define_service_monitor()
        self.install_as_in_the_manual(plane)
        env = plane.env
        for name, values in (
            ("group", "mode=sentinel"),
            ("three", f"mode=group,group.readPort=6380,{TLS}"),
            ("pair", f"{WITNESS},group.readPort=6380,antiAffinity=hard,{TLS}"),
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

        options = ["--set=mode=group,serviceMonitor.enabled=true", "-f-"]
        run("helm", "install", "extras", CHART, *options, input=json.dumps(EXTRAS), env=env)

    def install_as_in_the_manual(self, plane: ControlPlane) -> None:
        (install,) = commands("docs/operate/containers.md#kubernetes")
        run("sh", "-c", install, cwd=CLONE, env=plane.env)
        (pods,) = (each["spec"] for each in plane.objects("statefulsets").values())
        (container,) = pods["template"]["spec"]["containers"]
        self.assertEqual((pods["replicas"], container["args"][0]), (3, "group"))
        self.assertEqual(container["image"], "REGISTRY/" + image()[2])
        self.assertEqual(plane.objects("services")["store-vigil"]["spec"]["ports"][0]["port"], 6379)
        self.assertIn("password", plane.objects("secrets")["store-vigil"]["data"])

    def test_extras_reach_every_pod(self):
        items = render(values=EXTRAS)
        for key in ("StatefulSet", "vigil-server"), ("StatefulSet", "vigil-sentinel"), ("Deployment", "vigil-backup"):
            pod = items[key]["spec"]["template"]["spec"]
            self.assertEqual(pod["priorityClassName"], "stores")
            self.assertIn(EXTRAS["extraVolumes"][0], pod["volumes"])
            self.assertIn(EXTRAS["extraVolumeMounts"][0], pod["containers"][0]["volumeMounts"])
            self.assertIn(EXTRAS["extraEnv"][0], pod["containers"][0]["env"])
        for name in "vigil-server", "vigil-sentinel":
            pods = items["StatefulSet", name]["spec"]
            (spread,) = pods["template"]["spec"]["topologySpreadConstraints"]
            self.assertEqual(spread["labelSelector"], pods["selector"])
        own, clients = items["NetworkPolicy", "vigil"]["spec"]["ingress"]
        self.assertEqual(own["from"], [{"podSelector": items["NetworkPolicy", "vigil"]["spec"]["podSelector"]}])
        self.assertEqual(clients, {"from": [{"podSelector": {}}], "ports": [{"port": "redis"}]})

    def test_without_the_cluster_the_default_stays_sentinel(self) -> None:
        for options in (), ("--is-upgrade",):
            self.assertEqual(*(render("--set=auth.password=x", *options, *mode) for mode in ((), ("--set=mode=sentinel",))))

    def test_no_machine_holds_every_copy(self) -> None:
        for values, apart in (
            ("mode=cluster", True),
            ("mode=cluster,topologyKey=zone", True),
            ("mode=sentinel,server.count=2", True),
            (WITNESS, True),
            ("mode=cluster,antiAffinity=soft", False),
            ("mode=cluster,cluster.replicasPerShard=0", False),
            ("mode=group", False),
        ):
            for (kind, name), item in render(f"--set={values}").items():
                if kind == "StatefulSet":
                    rules = item["spec"]["template"]["spec"]["affinity"]["podAntiAffinity"]
                    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": item["spec"]["selector"]}
                    expected = [term] if apart and name == "vigil-server" else None
                    self.assertEqual(rules.get("requiredDuringSchedulingIgnoredDuringExecution"), expected, values)

    def test_only_the_releases_pods_reach_the_cluster_bus(self) -> None:
        items = render("--set=mode=cluster")
        policy = items["NetworkPolicy", "vigil"]["spec"]
        self.assertEqual(policy["podSelector"], items["StatefulSet", "vigil-server"]["spec"]["selector"])
        own, others = policy["ingress"]
        release = {"app.kubernetes.io/name": "vigil", "app.kubernetes.io/instance": "vigil"}
        self.assertEqual(own, {"from": [{"podSelector": {"matchLabels": release}}]})
        self.assertNotIn("from", others)
        admitted = {port for each in others["ports"] for port in range(each["port"], each.get("endPort", each["port"]) + 1)}
        self.assertEqual(set(range(1, 65536)) - admitted, {16379})
        for values in "mode=cluster,networkPolicy.enabled=false", "mode=group", "mode=sentinel":
            self.assertNotIn(("NetworkPolicy", "vigil"), render(f"--set={values}"))

    def test_the_backup_pod_has_a_role_keys_and_probes(self):
        items = render(values=EXTRAS)
        annotations = items["ServiceAccount", "vigil-backup"]["metadata"]["annotations"]
        self.assertEqual(annotations, EXTRAS["backup"]["serviceAccount"]["annotations"])
        pod = items["Deployment", "vigil-backup"]["spec"]["template"]["spec"]
        self.assertEqual(pod["serviceAccountName"], "vigil-backup")
        (container,) = pod["containers"]
        self.assertIn({"name": "AWS_REGION", "value": "eu-west-1"}, container["env"])
        self.assertRegex(" ".join(container["args"]), "--recipient age1q+ .*--upload-interval 1m")
        self.assertEqual(container["readinessProbe"]["httpGet"]["path"], "/health")
        for name in "", "existing":
            items = render(f"--set=backup.enabled=true,backup.bucket=s3://b,backup.serviceAccount.name={name}")
            self.assertNotIn("ServiceAccount", [kind for kind, _ in items])
            pod = items["Deployment", "vigil-backup"]["spec"]["template"]["spec"]
            self.assertEqual(pod.get("serviceAccountName", ""), name)

    def test_the_tools_accept_a_certificate_for_the_service_or_the_pods(self) -> None:
        service, pod = "vigil.default.svc.cluster.local", "vigil-server-0.vigil-server.default.svc.cluster.local"
        for name in "", "store.example.com":
            values = f"{TLS},tls.serverName={name}"
            items = render("--namespace=default", f"--set=mode=group,{values}", values=EXTRAS)
            for key, other in (("Deployment", "vigil-backup"), pod), (("Job", "vigil-drain"), service):
                args = items[key]["spec"]["template"]["spec"]["containers"][0]["args"]
                self.assertEqual(args[args.index("--sni") + 1], name or other)
            args = sidecar_in_notes("vigil", values)["initContainers"][0]["args"]
            self.assertEqual(args[args.index("--tls-expected-peer-name") + 1], name or service)

    def test_the_read_service_reaches_every_shard(self) -> None:
        self.assertNotIn(("Service", "vigil-read"), render("--set=mode=group"))
        items = render("--set=mode=group,group.shards=2,group.readPort=6380,networkPolicy.enabled=true")
        service = items["Service", "vigil-read"]["spec"]
        target = service["ports"][0]["targetPort"]
        self.assertIn({"port": target}, items["NetworkPolicy", "vigil"]["spec"]["ingress"][1]["ports"])
        for name in "vigil-server", "vigil-shard-1":
            pod = items["StatefulSet", name]["spec"]["template"]
            self.assertLessEqual(service["selector"].items(), pod["metadata"]["labels"].items())
            self.assertIn({"name": target, "containerPort": 6380}, pod["spec"]["containers"][0]["ports"])
            self.assertIn("vigil-group-read-port 6380", items["ConfigMap", name]["data"]["vigil.conf"].splitlines())

    def test_an_existing_secret_makes_rendering_repeatable(self):
        self.assertEqual(*(render("--set=auth.existingSecret=login", values=EXTRAS) for _ in range(2)))

    def test_scaling_changes_no_pod(self):
        for mode, larger in (
            ("sentinel", "server.count=5,sentinel.count=5"),
            ("group", "server.count=5"),
            ("cluster", "cluster.shards=4"),
        ):
            before, after = render(f"--set=mode={mode}"), render(f"--set=mode={mode},{larger}")
            for key in (key for key in before if key[0] == "StatefulSet"):
                self.assertLess(before[key]["spec"]["replicas"], after[key]["spec"]["replicas"])
                self.assertEqual(before[key]["spec"]["template"], after[key]["spec"]["template"])

    def test_an_update_waits_for_every_pod(self):
        plane = ControlPlane(self)
        plane.start_controller()
        upgrade = ["helm", "upgrade", "--install", "vigil", CHART, "--set=mode=group"]
        run(*upgrade, env=plane.env)
        eventually("three pods", lambda: len(plane.pods()) == 3)
        old = plane.pods()
        down, middle, last = sorted(old)
        for name in middle, last:
            plane.report_ready(name, seconds=600)

        def await_refusal(name):
            eventually(f"a refusal to stop {name}", lambda: name in plane.refused_deletions())
            self.assertEqual(plane.pods()[name], old[name])

        def await_replacement(name):
            eventually(f"a new {name}", lambda: plane.pods().get(name, old[name]) != old[name])

        run(*upgrade, "--set=server.config=maxmemory 1gb", env=plane.env)
        await_refusal(last)
        plane.report_ready(down, seconds=600)
        await_replacement(last)
        # The pod that was up fails while the first one restarts.
        plane.report_down(down)
        plane.report_ready(last, seconds=600)
        await_refusal(middle)
        # An operator is not held back.
        run("kubectl", "delete", "pod", middle, env=plane.env)
        await_replacement(middle)
        # Nor is the replacement of a pod that is down anyway.
        plane.report_ready(middle, seconds=600)
        await_replacement(down)

    def test_a_witness_is_small_and_leaves_the_data_pods_as_they_are(self) -> None:
        options = "--set=group.readPort=6380,antiAffinity=soft"
        plain, items = (render(options, f"--set={each}", values=EXTRAS) for each in ("mode=group", WITNESS))
        servers, witness = (items["StatefulSet", f"vigil-{name}"]["spec"] for name in ("server", "witness"))
        self.assertEqual(servers["template"], plain["StatefulSet", "vigil-server"]["spec"]["template"])
        pod = witness["template"]["spec"]
        (container,) = pod["containers"]
        self.assertEqual(container["resources"]["limits"], {"memory": "256Mi"})
        self.assertNotIn("VIGIL_HEAP", str(container["env"]))
        self.assertNotIn("redis-read", str(container["ports"]))
        self.assertEqual(items["Service", "vigil"]["spec"]["selector"], servers["selector"]["matchLabels"])
        (budget,) = (item["spec"] for (kind, _), item in items.items() if kind == "PodDisruptionBudget")
        self.assertEqual(budget["minAvailable"], 2)
        self.assertEqual(budget["selector"]["matchExpressions"][0]["values"], ["server", "witness"])
        apart = pod["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
        self.assertEqual([each["podAffinityTerm"]["labelSelector"] for each in apart], [budget["selector"]] * 2)

    def test_an_update_waits_for_the_witness_and_never_stops_it(self) -> None:
        plane = ControlPlane(self)
        plane.start_controller()
        upgrade = ["helm", "upgrade", "--install", "vigil", CHART, f"--set={WITNESS}"]
        run(*upgrade, env=plane.env)
        eventually("three pods", lambda: len(plane.pods()) == 3)
        old = plane.pods()
        first, second, witness = sorted(old)
        for name in first, second:
            plane.report_ready(name, seconds=600)
        run(*upgrade, "--set=server.config=maxmemory 1gb", env=plane.env)
        eventually("a refusal for the witness's sake", lambda: "'vigil-witness.default" in self.log("controller"))
        self.assertEqual(plane.pods(), old)
        plane.report_ready(witness, seconds=600)

        def await_replacement(name: str) -> None:
            eventually(f"a new {name}", lambda: plane.pods().get(name, old[name]) != old[name])
            plane.report_ready(name, seconds=600)

        await_replacement(second)
        await_replacement(first)
        self.assertEqual(plane.pods()[witness], old[witness])
        (restart,) = commands("docs/operate/containers.md#two-copies-and-a-witness")
        run("sh", "-c", restart.replace("store-vigil", "vigil"), env=plane.env)
        await_replacement(witness)

    def test_an_upgrade_does_not_add_cluster_wide_objects(self):
        env = ControlPlane(self).env
        upgrade = ["helm", "upgrade", "--install", "vigil", CHART, "--set=mode=group"]
        for choice, guarded in ("false", False), ("auto", False), ("true", True), ("auto", True):
            run(*upgrade, f"--set=updateGuard={choice}", env=env)
            policies = json.loads(run("kubectl", "get", "validatingadmissionpolicies", "-ojson", env=env))
            self.assertEqual(bool(policies["items"]), guarded, choice)

    def test_strong_consistency_reaches_only_the_servers(self):
        self.assertNotIn("vigil-consistency", run("helm", "template", CHART, "--no-hooks"))
        for values in "mode=sentinel", "mode=cluster,cluster.replicasPerShard=2":
            rendered = run("helm", "template", CHART, "--set", "consistency=strong," + values)
            for item in filter(None, yaml.safe_load_all(rendered)):
                if "vigil.conf" in item.get("data", {}):
                    strong = "vigil-consistency strong\nappendfsync always\n" in item["data"]["vigil.conf"]
                    self.assertEqual(strong, item["metadata"]["name"].endswith("server"))

    def test_a_group_has_only_servers_that_start_together(self) -> None:
        values = f"mode=group,group.name=orders,group.timeoutMilliseconds=2000,auth.existingSecret=login,{TLS}"
        rendered = run("helm", "template", "vigil", CHART, "--namespace=apps", "--set", values)
        items = {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(rendered) if item}
        self.assertNotIn("sentinel", str([item for (kind, _), item in items.items() if kind != "Job"]))
        pods = items["StatefulSet", "vigil-server"]["spec"]
        (container,) = pods["template"]["spec"]["containers"]
        hosts = ",".join(f"vigil-server-{n}.vigil-server.apps.svc.cluster.local:6379" for n in range(3))
        self.assertEqual(container["args"][:3], ["group", "--name=orders", "--servers=$(SERVER_ADDRESSES)"])
        self.assertEqual(items["ConfigMap", "vigil-server"]["data"]["server-addresses"], hosts)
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
        self.assertIn("tls-auto-reload-interval 60", config)

    def test_openshift_assigns_the_ids(self) -> None:
        def ids(*options: str) -> set[tuple[int | None, ...]]:
            specs = [item.get("spec", {}) for item in render(*options, values=EXTRAS).values()]
            contexts = [spec["template"]["spec"]["securityContext"] for spec in specs if "template" in spec]
            self.assertTrue(all(context["runAsNonRoot"] for context in contexts))
            return {tuple(map(context.get, ("runAsUser", "runAsGroup", "fsGroup"))) for context in contexts}

        self.assertEqual(ids(), {(999, 999, 999)})
        self.assertEqual(ids(OPENSHIFT), {(None, None, None)})
        self.assertEqual(ids("--set=openShift=true"), {(None, None, None)})
        self.assertEqual(ids(OPENSHIFT, "--set=openShift=false"), {(999, 999, 999)})
        self.assertEqual(ids(OPENSHIFT, "--set=podSecurityContext.runAsUser=5000"), {(5000, None, None)})

    def test_a_group_at_the_level_memory_has_no_aof(self):
        config = run("helm", "template", CHART, "--set", "mode=group,group.durability=memory").splitlines()
        self.assertIn("    vigil-group-durability memory", config)
        self.assertNotIn("    appendonly yes", config)

    def test_a_guarded_http_port_is_probed_and_scraped(self):
        values = f"{TLS},http.tls=true,http.existingSecret=scrape,serviceMonitor.enabled=true"
        items = {kind: item for (kind, name), item in render("--set", values).items() if name != "vigil-layout"}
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
            ("group.witness=true,server.count=2", "needs mode=group"),
            (f"{WITNESS},server.count=3", "2 or 4, not 3"),
            (f"{WITNESS},group.shards=1", "combined with group.shards"),
            (f"{WITNESS},server.config=vigil-group-site east", "combined with vigil-group-site"),
            ("sentinel.count=2", "count"),
            ("tls.enabled=true", "existingSecret"),
            ("http.tls=true", "tls.enabled"),
            ("consistancy=strong", "consistancy"),
            ("tls.enable=true", "enable"),
            ("server.resources.limit.memory=4Gi", "limit"),
            ("networkPolicy.clients[0].podSelecter.a=b", "podSelecter"),
            ("backup.enabled=true", "backup.bucket"),
        ):
            self.assertIn(message, run("helm", "template", CHART, "--set", values, status=1))


class PodTest(InstallTest):
    def install(self, mode, tls=False, witness=False):
        values = f"mode={mode},minReadySeconds=10,auth.password={PASSWORD},server.usersSecret=users"
        if witness:
            values += f",{WITNESS},server.config=maxmemory 1gb"
        values += ",backup.enabled=true,backup.existingClaim=archive"
        secrets = {"users": self.directory("users")}
        (secrets["users"] / "users.acl").write_text("user reader on >letmein ~* +@read +ping\n")
        self.options = {"password": PASSWORD, "socket_timeout": 10, "socket_connect_timeout": 1}
        if tls:
            values += f",{TLS},tls.serverName=vigil"
            secret = secrets["certificates"] = certificate(self.directory("tls"))
            self.options.update(
                ssl=True,
                ssl_ca_certs=secret / "ca.crt",
                ssl_certfile=secret / "tls.crt",
                ssl_keyfile=secret / "tls.key",
            )
        rendered = run("helm", "template", "vigil", CHART, "--namespace=default", "--set", values)
        self.release = Release(self, filter(None, yaml.safe_load_all(rendered)), secrets)
        self.servers = [pod for pod in self.release.pods if "sentinel" not in pod.name]
        self.release.start()
        replicas = 3 if mode == "cluster" else 2
        eventually("all replicas", lambda: sum(map(self.is_replicating, self.servers)) == replicas)
        reader = self.options | {"username": "reader", "password": "letmein"}
        self.assertTrue(all(redis.Redis(pod.ip, **reader).ping() for pod in self.servers))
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

    def back_up_through(self, fault):
        """Runs the backup pod during `fault`, and restores what was acknowledged afterwards."""
        backup = Pod(self.release, self.release.objects["Deployment", "vigil-backup"]["spec"], "vigil-backup-0")
        backup.start()
        eventually("a restorable archive", backup.is_ready)
        self.assertTrue(backup.probe("livenessProbe"))
        fault()
        self.sentinel_client().set("marker", "after the fault")
        dump = self.scratch / backup.name / "spool/dump.rdb"

        def restored():
            dump.unlink(missing_ok=True)
            options = "--from /archive --at latest --spool /spool --rdb /spool/dump.rdb"
            backup.container.execute("vigil", "backup", "restore", *options.split())
            return b"after the fault" in dump.read_bytes()

        eventually("the last write in the archive", restored)
        self.assertEqual(backup.delete(signal.SIGTERM), 0)

    def test_sentinel_restarts(self):
        self.install("sentinel")
        self.survive_restarts()

    def test_a_primary_that_stops_last_and_starts_last_keeps_its_writes(self):
        self.install("sentinel")
        primary = self.primary()
        others = [pod for pod in self.release.pods if pod is not primary]
        sentinels = [pod for pod in others if "sentinel" in pod.name]
        for pod in others:
            if pod not in sentinels:
                pod.delete(signal.SIGTERM)
        # Only with its Sentinels may the primary go on without its replicas.
        redis.Redis(primary.ip, **self.options).set("unreplicated", 1)
        for pod in sentinels:
            pod.delete(signal.SIGTERM)
        primary.delete(signal.SIGKILL)
        for pod in others:
            pod.start()
        eventually("a failover attempt", lambda: any("+elected-leader" in self.log(pod.name) for pod in others))
        primary.start()
        self.settle()
        self.assertEqual(self.sentinel_client().get("unreplicated"), b"1")

    def test_the_sidecar_starts_without_the_group_and_outlives_it(self) -> None:
        self.release = Release(self, render("--namespace=default", "--set=mode=group,auth.enabled=false").values(), {})
        (proxy,) = sidecar_in_notes("vigil", "auth.enabled=false")["initContainers"]
        container = proxy | {"command": entrypoint(*proxy["args"]), "args": [], "env": [], "volumeMounts": []}
        spec = {"containers": [container], "securityContext": proxy["securityContext"]}
        pod = Pod(self.release, {"template": {"spec": spec}}, "app-0")
        pod.start()
        eventually("the startup probe", lambda: pod.probe("startupProbe"))
        self.assertRaises(redis.ConnectionError, redis.Redis(pod.ip).ping)
        self.release.start()
        self.assertEqual(pod.container.execute("vigil-cli", "incr", "visits"), "1\n")
        self.release.stop(signal.SIGKILL)
        self.assertTrue(pod.probe("livenessProbe"))
        self.assertEqual(pod.delete(signal.SIGTERM), 0)

    def test_group_restarts(self) -> None:
        self.install("group")
        self.survive_restarts()

    def test_group_with_tls_and_a_lost_volume(self) -> None:
        self.install("group", tls=True)
        self.survive_a_lost_volume()
        self.back_up_through(lambda: self.replace_primary(signal.SIGTERM))

    def test_a_group_with_a_witness_and_tls(self) -> None:
        self.install("group", tls=True, witness=True)
        self.release.roll()
        witness = self.servers[-1]
        self.assertEqual(witness.delete(signal.SIGTERM), 0)
        witness.lose_volume()
        witness.start()
        self.settle()
        self.assertEqual(redis.Redis(witness.ip, **self.options).info()["vigil_group_is_witness"], 1)
        self.replace_primary(signal.SIGKILL)

    def test_cluster_restarts(self):
        self.install("cluster")
        self.survive_restarts()

    def test_sentinel_with_tls_and_a_lost_volume(self):
        self.install("sentinel", tls=True)
        self.survive_a_lost_volume()
        self.back_up_through(lambda: self.replace_primary(signal.SIGTERM))

    def test_cluster_with_a_lost_volume(self):
        self.install("cluster")
        self.survive_a_lost_volume()
        eventually("the old node to be forgotten", lambda: len(self.cluster_client().cluster_nodes()) == 6)

    def test_cluster_with_tls(self):
        self.install("cluster", tls=True)
        self.replace_primary(signal.SIGTERM)
