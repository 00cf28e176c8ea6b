"""Turns the Maven repository of ./vigil dist into a bundle for Maven Central."""

import hashlib
import shutil
import tempfile
import zipfile
from pathlib import Path
from xml.etree import ElementTree as xml

import publisher
from publisher import Refusal, Signer

NAMESPACE = "http://maven.apache.org/POM/4.0.0"


def add(parent: xml.Element, tag: str, /, **children: str) -> xml.Element:
    element = xml.SubElement(parent, f"{{{NAMESPACE}}}{tag}")
    for name, text in children.items():
        add(element, name).text = text
    return element


def complete(pom: Path, root: Path, version: str) -> None:
    """Each POM gets its own values, because Maven appends a module's name to an inherited URL."""
    tree = xml.parse(pom)
    project, url = tree.getroot(), publisher.url()
    if project.find("{*}licenses") is None:
        project.extend(xml.parse(root).findall("{*}licenses"))
    add(project, "url").text = url
    add(project, "scm", connection=f"scm:git:{url}.git", developerConnection=f"scm:git:{url}.git", url=url, tag=f"v{version}")
    developers = add(project, "developers")
    for name, email in publisher.developers():
        add(developers, "developer", name=name, email=email)
    xml.indent(tree)
    xml.register_namespace("", NAMESPACE)
    tree.write(pom, encoding="UTF-8", xml_declaration=True)


def check(pom: Path, modules: set[str]) -> None:
    project = xml.parse(pom)
    missing = [f"a {tag}" for tag in ("name", "description") if not project.findtext("{*}" + tag)]
    if project.findtext("{*}packaging") != "pom":
        jars = [pom.with_name(f"{pom.stem}{kind}.jar") for kind in ("", "-sources", "-javadoc")]
        missing += [jar.name for jar in jars if not jar.exists()]
    for needed in project.findall("{*}parent") + project.findall("{*}dependencies/*"):
        module = needed.findtext("{*}artifactId")
        if needed.findtext("{*}groupId") == "io.vigil" and module not in modules:
            missing.append(f"its dependency {module}")
    if missing:
        raise Refusal(f"{pom.stem} lacks {', '.join(missing)}")


def write(repository: Path, version: str, sign: Signer, target: Path) -> None:
    poms = sorted(repository.glob(f"io/vigil/*/{version}/*.pom"))
    root = repository / f"io/vigil/vigil/{version}/vigil-{version}.pom"
    if root not in poms:
        raise Refusal(f"{repository} lacks version {version}; run ./vigil dist")
    for pom in poms:
        check(pom, {each.parents[1].name for each in poms})
    with tempfile.TemporaryDirectory() as work, zipfile.ZipFile(target, "w") as archive:
        for source in poms + sorted(repository.glob(f"io/vigil/*/{version}/*.jar")):
            file, name = Path(shutil.copy(source, work)), source.relative_to(repository)
            if source in poms:
                complete(file, root, version)
            sign(file)
            archive.write(file, name)
            archive.write(f"{file}.asc", f"{name}.asc")
            for algorithm in ("md5", "sha1"):
                archive.writestr(f"{name}.{algorithm}", hashlib.new(algorithm, file.read_bytes()).hexdigest())
