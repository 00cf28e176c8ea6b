"""The steps from a tag to a published release. They run in the root of the clone."""

import hashlib
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import bundle
import publisher
from central import Central
from publisher import Refusal, require, variable

DIST = Path("target/dist")
OUT = Path("target/publish")
CHART = Path("deploy/helm/vigil")


def run(*command: object, secret: str = "", cwd: Path = Path()) -> None:
    subprocess.run([str(word) for word in command], input=secret, text=True, cwd=cwd, check=True)


def check_tag(tag: str, version: str) -> None:
    if tag != f"v{version}":
        raise Refusal(f"the tag is {tag}, but pom.xml has version {version}")
    for file, text in [
        ("core/base/src/main/java/io/vigil/core/base/Version.java", f'VIGIL = "{version}"'),
        (f"{CHART}/Chart.yaml", f"\nversion: {version}\n"),
        (f"{CHART}/Chart.yaml", f"\nappVersion: {version}\n"),
    ]:
        if text not in Path(file).read_text(encoding="utf-8"):
            raise Refusal(f"{file} lacks the line {text.strip()}; make releases with dev/cut-release")
    if not re.search(rf"(?m)^## {re.escape(version)} \(\d", Path("CHANGELOG.md").read_text(encoding="utf-8")):
        raise Refusal(f"CHANGELOG.md lacks a dated heading for {version}; make releases with dev/cut-release")
    if subprocess.run(["git", "diff", "--quiet", f"refs/tags/{tag}", "--"]).returncode:
        raise Refusal(f"the files are not those of the tag {tag}")


def check(tag: str, version: str) -> None:
    require(publisher.VARIABLES)
    check_tag(tag, version)
    with publisher.signer():
        print(f"{tag} can be published as {publisher.url()}")


def build() -> None:
    require(["VIGIL_DEVELOPERS"])
    name, email = publisher.developers()[0]
    run("env", f"DEBFULLNAME={name}", f"DEBEMAIL={email}", "dev/dist", "--arm")


def package_chart() -> None:
    """The published chart pulls the published image."""
    with tempfile.TemporaryDirectory() as work:
        values = shutil.copytree(CHART, Path(work, "vigil")) / "values.yaml"
        line = f"  repository: {variable('VIGIL_REGISTRY')}/vigil"
        values.write_text(re.sub(r"(?m)(^  #.*\n)*^  repository: localhost/vigil$", line, values.read_text()))
        run("helm", "package", values.parent, "--destination", OUT)


def sign(version: str) -> None:
    require(["VIGIL_URL", "VIGIL_DEVELOPERS", "VIGIL_REGISTRY", "VIGIL_SIGNING_KEY"])
    if not (DIST / "SHA256SUMS").exists():
        raise Refusal(f"{DIST} is missing or incomplete; run the step build")
    run("sha256sum", "--check", "--quiet", "SHA256SUMS", cwd=DIST)
    with publisher.signer() as sign_file:
        if OUT.exists():
            shutil.rmtree(OUT)
        OUT.mkdir()
        package_chart()
        bundle.write(DIST / "maven", version, sign_file, OUT / f"vigil-{version}-maven.zip")
        for line in (DIST / "SHA256SUMS").read_text().splitlines():
            shutil.copy(DIST / line.split()[1], OUT)
        sums = [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in sorted(OUT.iterdir())]
        (OUT / "SHA256SUMS").write_text("".join(sums))
        sign_file(OUT / "SHA256SUMS")


def upload(tag: str, version: str, central: Central) -> None:
    """Maven Central validates first and publishes last, because only its part cannot be repeated."""
    require(["VIGIL_URL", "VIGIL_REGISTRY", "VIGIL_REGISTRY_LOGIN", "VIGIL_CENTRAL_LOGIN"])
    check_tag(tag, version)
    if not (OUT / "SHA256SUMS.asc").exists():
        raise Refusal(f"{OUT} is missing or incomplete; run the step sign")
    registry = variable("VIGIL_REGISTRY")
    image = f"{registry}/vigil:{version}"
    user, _, password = variable("VIGIL_REGISTRY_LOGIN").partition(":")
    for tool in (["docker"], ["helm", "registry"]):
        run(*tool, "login", registry.partition("/")[0], "--username", user, "--password-stdin", secret=password)
    run("docker", "build", "--tag", image, "--label", f"org.opencontainers.image.source={publisher.url()}", ".")
    run("docker", "run", "--rm", image, "vigil-server", "--version")
    deployment = central.stage(OUT / f"vigil-{version}-maven.zip")

    release = [tag, "--repo", publisher.url()]
    view = subprocess.run(["gh", "release", "view", *release, "--json", "isDraft", "--jq", ".isDraft"], text=True, capture_output=True)
    if view.returncode:
        notes = f"Read the [changelog]({publisher.url()}/blob/{tag}/CHANGELOG.md) before you upgrade. The image is `{image}`."
        run("gh", "release", "create", *release, "--draft", "--verify-tag", "--title", f"Vigil {version}", "--notes", notes)
    if view.stdout.strip() != "false":  # a repetition replaces nothing that has been announced
        run("gh", "release", "upload", *release, "--clobber", *sorted(OUT.iterdir()))
        run("docker", "push", image)
        run("helm", "push", OUT / f"vigil-{version}.tgz", f"oci://{registry}/charts")
        run("gh", "release", "edit", *release, "--draft=false")
    central.publish(deployment)
