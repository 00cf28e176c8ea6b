"""The guest's Docker engine, and the image that it builds from the Dockerfile."""

import hashlib
import re

from support import CLONE, artifact, run

IMAGE = "vigil:" + re.match(r"vigil-(.*)-linux", artifact("*.tar.gz").name)[1]


def docker(*arguments, **options):
    return run("docker", *arguments, **options).strip()


def build_image():
    """Builds once for each content of the context, since a guest may serve several runs."""
    digest = hashlib.sha256()
    for path in CLONE / "Dockerfile", CLONE / "target/dist/SHA256SUMS", *sorted(CLONE.glob("packaging/image/*")):
        digest.update(path.read_bytes())
    label = f"context={digest.hexdigest()}"
    if not docker("images", "--quiet", "debian:bookworm-slim"):
        docker("import", "/srv/base-image.tar", "debian:bookworm-slim")
    if not docker("images", "--quiet", f"--filter=label={label}", IMAGE):
        docker("build", "--label", label, "--tag", IMAGE, CLONE)
