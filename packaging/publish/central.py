"""A client of Maven Central's Publisher API."""

import base64
import json
import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from publisher import Refusal, variable

PATIENCE_SECONDS = 1800


@dataclass
class Central:
    api: str
    poll_seconds: float = 10

    def post(self, path: str, body: bytes = b"", kind: str = "application/json") -> str:
        request = Request(f"{self.api}/{path}", body, {"Content-Type": kind})
        request.add_unredirected_header("Authorization", "Bearer " + base64.b64encode(variable("VIGIL_CENTRAL_LOGIN").encode()).decode())
        try:
            with urlopen(request, timeout=PATIENCE_SECONDS) as reply:
                return reply.read().decode().strip()
        except HTTPError as error:
            raise Refusal(f"Maven Central replied {error.code} to {path}: {error.read().decode(errors='replace')}") from error

    def stage(self, bundle: Path) -> str:
        """Returns the id of a deployment that is valid, but not yet public."""
        boundary = uuid.uuid4().hex
        head = f'--{boundary}\r\nContent-Disposition: form-data; name="bundle"; filename="{bundle.name}"\r\n'
        body = f"{head}Content-Type: application/octet-stream\r\n\r\n".encode() + bundle.read_bytes() + f"\r\n--{boundary}--\r\n".encode()
        deployment = self.post("upload?publishingType=USER_MANAGED", body, f"multipart/form-data; boundary={boundary}")
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            status = json.loads(self.post(f"status?id={deployment}"))
            state = status["deploymentState"]
            if state == "VALIDATED":
                return deployment
            if state not in ("PENDING", "VALIDATING") or time.monotonic() > deadline:
                raise Refusal(f"deployment {deployment} at Maven Central is {state}: {status.get('errors', '')}")
            time.sleep(self.poll_seconds)

    def publish(self, deployment: str) -> None:
        self.post(f"deployment/{deployment}")
