"""The checks and the order of packaging/publish, with stand-ins for Maven Central, docker, helm and gh."""

import email
import json
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

from test_release import VERSION, CloneTest

sys.path.append(os.path.abspath("packaging/publish"))
import bundle
import publisher
import steps
from central import Central
from publisher import Refusal

TAG = f"v{VERSION}"
VARIABLES = {
    "VIGIL_URL": "https://example.invalid/team/vigil",
    "VIGIL_REGISTRY": "example.invalid/team",
    "VIGIL_REGISTRY_LOGIN": "user:secret",
    "VIGIL_CENTRAL_LOGIN": "a:b",
    "no_proxy": "*",
}


class Portal(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if body:
            (part,) = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode() + body).get_payload()
            Path("received").write_bytes(part.get_payload(decode=True))
        self.send_response(200 if self.headers["Authorization"] == "Bearer YTpi" else 401)
        self.end_headers()
        reply = json.dumps({"deploymentState": self.server.states.pop(0), "errors": "namespace"}) if self.path == "/status?id=7" else "7"
        self.wfile.write(reply.encode())

    def log_message(self, *_: object) -> None:
        with open("calls", "a") as calls:
            print(self.path, file=calls)


class PublishTest(CloneTest):
    def setUp(self) -> None:
        super().setUp()
        self.shell("dev/cut-release && mkdir -p target/publish && touch target/publish/SHA256SUMS.asc")
        self.shell(f"echo jars > target/publish/vigil-{VERSION}-maven.zip")
        for tool in ("docker", "helm", "gh"):
            self.script(f"tools/{tool}", f'echo {tool} "$@" >> calls; [ "$2" != view ] || cat is-draft')
        environment = mock.patch.dict(os.environ, VARIABLES | {"PATH": f"{self.clone}/tools:{os.environ['PATH']}"}, clear=True)
        environment.start()
        self.addCleanup(environment.stop)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.clone)

    def upload(self, *states: str) -> str:
        with HTTPServer(("127.0.0.1", 0), Portal) as portal:
            portal.states = list(states)
            threading.Thread(target=portal.serve_forever, args=[0.01]).start()
            try:
                steps.upload(TAG, VERSION, Central(f"http://127.0.0.1:{portal.server_port}", poll_seconds=0))
            finally:
                portal.shutdown()
        return self.shell("cat calls && rm calls")

    def test_central_validates_first_and_publishes_last(self) -> None:
        calls = self.upload("PENDING", "VALIDATING", "VALIDATED")
        self.assertRegex(calls, r"(?s)docker build.*USER_MANAGED.*release create.*release upload.*docker push.*helm push.*draft=false\n/deployment/7$")
        self.assertNotIn("secret", calls)
        self.assertEqual(Path("received").read_text(), "jars\n")

    def test_a_repetition_finishes_a_draft_and_keeps_a_public_release(self) -> None:
        Path("is-draft").write_text("true")
        self.assertRegex(self.upload("VALIDATED"), "isDraft\ngh release upload")
        Path("is-draft").write_text("false")
        self.assertRegex(self.upload("VALIDATED"), "isDraft\n/deployment/7$")

    def test_nothing_is_published_if_central_refuses(self) -> None:
        self.assertRaisesRegex(Refusal, "FAILED: namespace", self.upload, "FAILED")
        os.environ["VIGIL_CENTRAL_LOGIN"] = "a:wrong"
        self.assertRaisesRegex(Refusal, "401", self.upload)
        self.assertNotRegex(self.shell("cat calls"), "push|gh release|/deployment")

    def test_the_tag_must_match_the_files(self) -> None:
        self.assertRaisesRegex(Refusal, "pom.xml has", steps.check_tag, "v0.0.1", VERSION)
        self.shell("echo >> page.md")
        self.assertRaisesRegex(Refusal, "not those of the tag", steps.check_tag, TAG, VERSION)
        self.shell(f"git reset --hard HEAD~ && git tag -f {TAG}")
        self.assertRaisesRegex(Refusal, "CHANGELOG.md lacks", steps.check_tag, TAG, VERSION)

    def test_every_wrong_variable_is_named(self) -> None:
        for value in ("", "hunter2"):
            os.environ.update(dict.fromkeys(publisher.VARIABLES, value))
            with self.assertRaises(Refusal) as raised:
                steps.check(TAG, VERSION)
            self.assertEqual([line.split()[1] for line in str(raised.exception).splitlines()], list(publisher.VARIABLES))
            self.assertNotIn("hunter2", str(raised.exception))

    def test_an_incomplete_module_is_refused(self) -> None:
        self.assertRaisesRegex(Refusal, "javadoc.jar, its dependency embed$", bundle.check, Path("junit/pom.xml"), {"vigil"})
