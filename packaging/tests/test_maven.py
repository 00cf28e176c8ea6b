"""The Maven artifacts: complete, compatible with every release, and usable on Java 17."""

import functools
import hashlib
import os
import re
import shutil
import subprocess
import tempfile
import zipfile
from contextlib import closing
from pathlib import Path
from xml.etree import ElementTree

from real_group import RealGroup
from support import CACHE, CLONE, DIST, JAVA_17, JAVA_25, InstallTest, artifact, blocks, eventually, releases, run

PUBLIC = ["lua", "embed", "junit"]
RELEASED = ["core", "transport", *PUBLIC]
MODULES = [*RELEASED, *(f"core-{pom.parent.name}" for pom in CLONE.glob("core/*/pom.xml") if pom.parent.name != "node")]
EXAMPLE = CLONE / "examples/spring-boot"
MAVEN = [os.environ["MVN"], "-B", "-ntp"]
PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0"
# Maven never fetches a version twice, so an earlier build has to leave its cache.
PURGE = [f"{PLUGIN}:purge-local-repository", "-DmanualInclude=io.vigil"]
POM = """<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>app</groupId> <artifactId>app</artifactId> <version>1</version>
  <repositories>{}</repositories>
  <dependencies>{}</dependencies>
</project>
"""
PUBLISHER = {
    "VIGIL_URL": "https://example.com/team/vigil",
    "VIGIL_DEVELOPERS": "Test & Trial <test@example.com>; Zweite Prüfung <second@example.com>",
    "VIGIL_REGISTRY": "registry.example.com/team",
}
MODULAR_APP = """
package app;

public class App {
  public static void main(String[] arguments) throws Exception {
    try (var group = io.vigil.embed.VigilGroup.builder().selfManaged().start()) {
      System.out.println("started with " + io.vigil.core.base.Version.class.getSimpleName());
    }
  }
}
"""


def jar(module, classifier=""):
    return artifact(f"maven/io/vigil/{module}/*/*[0-9]{classifier}.jar")


def version_of(library: str) -> str:
    return re.findall(f"<{library}.version>(.+?)<", (CLONE / "pom.xml").read_text())[0]


@functools.cache
def fetch(coordinates):
    directory = CACHE / "jars" / coordinates.replace(":", "-")
    directory.mkdir(parents=True, exist_ok=True)
    run(*MAVEN, f"{PLUGIN}:copy", f"-Dartifact={coordinates}", f"-DoutputDirectory={directory}", cwd=directory)
    return next(directory.glob("*.jar"))


class MavenTest(InstallTest):
    def test_every_module_has_sources_javadoc_and_java_17_classes(self):
        for module in [*MODULES, "vigil-spring-boot-starter"]:
            classes = zipfile.ZipFile(jar(module))
            self.assertEqual(classes.read("META-INF/NOTICE"), (CLONE / "NOTICE").read_bytes())
            names = [name for name in classes.namelist() if name.endswith(".class")]
            self.assertLessEqual(max(classes.read(name)[7] for name in names), 61)
            sources = {name.replace(".class", ".java") for name in names if "$" not in name}
            self.assertEqual(sources - set(zipfile.ZipFile(jar(module, "-sources")).namelist()), set())
            self.assertIn("index.html", zipfile.ZipFile(jar(module, "-javadoc")).namelist())
            self.assertNotIn(".woff", " ".join(zipfile.ZipFile(jar(module, "-javadoc")).namelist()))

    def test_an_embedded_group_runs_on_the_module_path(self):
        self.run_embedded_group(DIST / "maven")

    def run_embedded_group(self, source: Path) -> None:
        (self.scratch / "module-info.java").write_text("module app { requires embed; requires core; }")
        (self.scratch / "App.java").write_text(MODULAR_APP)
        (repository,), (dependency,) = blocks("docs/start/install.md#maven"), blocks("docs/clients/embedding.md#add-the-dependency")
        (self.scratch / "pom.xml").write_text(POM.format(repository.replace("file:///path/to/target/dist/maven", source.as_uri()), dependency))
        run(*MAVEN, *PURGE, f"{PLUGIN}:build-classpath", "-Dmdep.outputFile=path", cwd=self.scratch)
        path = (self.scratch / "path").read_text()
        run(JAVA_25 / "bin/javac", "--release=17", "-p", path, "-d", "app", "module-info.java", "App.java", cwd=self.scratch)
        self.assertIn("started with Version", run(JAVA_17 / "bin/java", "-p", path + ":app", "-m", "app/app.App", cwd=self.scratch))

    def sign_with_a_throwaway_key(self) -> list[str]:
        """Returns the command that verifies a signature."""
        home = self.enterContext(tempfile.TemporaryDirectory())
        self.addCleanup(run, "gpgconf", "--homedir", home, "--kill", "gpg-agent")
        gpg = ["gpg", "--homedir", home, "--batch", "--quiet", "--pinentry-mode=loopback", "--passphrase=example"]
        run(*gpg, "--quick-generate-key", "test@example.com", "ed25519", "sign", "1d")
        env = os.environ | PUBLISHER | {"VIGIL_SIGNING_KEY": run(*gpg, "--armor", "--export-secret-keys")}
        sign = [CLONE / "packaging/publish/run", "sign"]
        self.assertIn("cannot sign", run(*sign, env=env | {"VIGIL_SIGNING_PASSPHRASE": "wrong"}, status=1))
        run(*sign, env=env | {"VIGIL_SIGNING_PASSPHRASE": "example"})
        return [*gpg, "--verify"]

    def test_the_signed_release_meets_the_rules_of_maven_central(self) -> None:
        out, repository = CLONE / "target/publish", self.scratch / "bundle"
        self.addCleanup(shutil.rmtree, out, ignore_errors=True)
        verify = self.sign_with_a_throwaway_key()
        run(*verify, out / "SHA256SUMS.asc", out / "SHA256SUMS")
        checked = run("sha256sum", "--check", "SHA256SUMS", cwd=out)
        for kind in (".tar.gz", ".jar", ".deb", ".tgz", "-maven.zip"):
            self.assertIn(f"{kind}: OK", checked)
        self.assertIn("repository: registry.example.com/team/vigil\n", run("helm", "show", "values", *out.glob("*.tgz")))

        shutil.unpack_archive(*out.glob("*-maven.zip"), repository)
        poms, jars = list(repository.rglob("*.pom")), list(repository.rglob("*.jar"))
        self.assertCountEqual([file.name for file in jars], [file.name for file in (DIST / "maven").rglob("*.jar")])
        self.assertEqual(sum(file.is_file() for file in repository.rglob("*")), 4 * len(poms + jars))
        for file in poms + jars:
            run(*verify, f"{file}.asc", file)
            for algorithm in ("md5", "sha1"):
                self.assertEqual(Path(f"{file}.{algorithm}").read_text(), hashlib.new(algorithm, file.read_bytes()).hexdigest())
        for pom in map(ElementTree.parse, poms):
            for path in ("name", "description", "licenses/*/{*}url", "developers/*/{*}email", "scm/{*}connection", "scm/{*}url"):
                self.assertRegex(pom.findtext("{*}" + path), r"^[^$]+$")
            self.assertEqual(pom.findtext("{*}url"), PUBLISHER["VIGIL_URL"])
            self.assertEqual([name.text for name in pom.findall("{*}developers/*/{*}name")], ["Test & Trial", "Zweite Prüfung"])

        self.run_embedded_group(repository)
        modules = [pom.parent.parts[-2:] for pom in poms if pom.with_suffix(".jar").exists()]
        dependency = "<dependency><groupId>io.vigil</groupId><artifactId>{}</artifactId><version>{}</version></dependency>"
        source = f"<repository><id>vigil</id><url>{repository.as_uri()}</url></repository>"
        (self.scratch / "pom.xml").write_text(POM.format(source, "".join(dependency.format(*module) for module in modules)))
        output = run(*MAVEN, "--strict-checksums", f"{PLUGIN}:list", cwd=self.scratch)
        self.assertNotIn("The POM for", output)
        self.assertIn("spring-boot-starter-data-redis", output)

    def test_the_manual_shows_the_spring_boot_example(self) -> None:
        dependency, nodes = blocks("docs/clients/spring-boot.md#connect-to-a-group")
        self.assertIn("".join(dependency.split()), "".join((EXAMPLE / "pom.xml").read_text().split()))
        self.assertIn(nodes.partition("=")[0] + "=", (EXAMPLE / "src/main/resources/application.properties").read_text())
        (test,) = blocks("docs/clients/spring-boot.md#tests")
        self.assertIn(test.removesuffix("}\n"), next(EXAMPLE.rglob("CartsTest.java")).read_text())

    def test_quarkus_reaches_a_group_through_the_proxy(self) -> None:
        self.check_framework("quarkus", 0, "-jar", "target/quarkus-app/quarkus-run.jar")

    def test_micronaut_reaches_a_group_through_the_proxy(self) -> None:
        self.check_framework("micronaut", 1, "-cp", "target/classes:target/dependency/*", "app.Main")

    def check_framework(self, name: str, block: int, *arguments: str) -> None:
        """Adds the manual's main class to an application that increments a key and exits."""
        copy = shutil.copytree(CLONE / "packaging/tests/frameworks" / name, self.scratch / name)
        main = copy / "src/main/java/app/Main.java"
        imports = ["io.vigil.embed.VigilProxy", "java.util.Map", f"io.{name}.runtime.*"]
        imports += ["io.quarkus.runtime.annotations.QuarkusMain"] if name == "quarkus" else []
        source = blocks("docs/clients/embedding.md#quarkus-and-micronaut")[block]
        main.write_text("package app;" + "".join(f"import {each};" for each in imports) + source)
        run(CLONE / "vigil", "install")
        run(*MAVEN, "package", f"{PLUGIN}:copy-dependencies", f"-Dvigil.version={jar('embed').parent.name}", cwd=copy)
        with closing(RealGroup(self.scratch)) as group:
            group.await_whole()
            run(JAVA_17 / "bin/java", *arguments, cwd=copy, env=os.environ | {"VIGIL_NODES": ",".join(group.addresses)})
            self.assertEqual(group.number("visits"), 1)

    def test_the_example_counts_exactly_on_boot_3(self) -> None:
        self.check_example("spring-boot3")

    def test_the_example_counts_exactly_on_boot_4(self) -> None:
        self.check_example("spring-boot4", f"-Dredisson.version={version_of('redisson')}")

    def check_example(self, boot: str, *options: str) -> None:
        """Builds it outside the clone with each client, and runs it on Java 17."""
        env = os.environ | {"MAVEN_OPTS": "-XX:TieredStopAtLevel=1"}
        options += (f"-Djvm={JAVA_17}/bin/java", "-DargLine=-XX:TieredStopAtLevel=1")
        run(*MAVEN, *PURGE, cwd=EXAMPLE)
        run(CLONE / "vigil", "install")
        with closing(RealGroup(self.scratch)) as group:
            for client, profile in {"Lettuce": [], "Jedis": ["-Pjedis"], "Redisson": ["-Predisson"]}.items():
                copy = shutil.copytree(EXAMPLE, self.scratch / client, ignore=shutil.ignore_patterns("target"))
                pom = copy / "pom.xml"
                pom.write_text(re.sub("<version>.*?<", f"<version>{version_of(boot)}<", pom.read_text(), count=1))
                output = run(*MAVEN, "package", *options, *profile, cwd=copy, env=env)
                self.assertIn("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0", output)
                output = self.count_through_kills(copy, group)
                for expected in ["using Java 17", f"(v{version_of(boot)})", f"Counting with {client}"]:
                    self.assertIn(expected, output)
                self.assertNotIn("Exception", output)
                self.assertRegex(output, r"Sent (\d+), stored \1\n")

    def count_through_kills(self, example: Path, group: RealGroup) -> str:
        def await_increments() -> None:
            before = group.number("carts:visits")
            eventually("increments", lambda: application.poll() is not None or group.number("carts:visits") > before + 500)

        group.await_whole()
        group.client(0).delete("carts:visits")
        command = [JAVA_17 / "bin/java", "-XX:TieredStopAtLevel=1", "-jar", "target/carts-1.0.jar", "--count", "--vigil.nodes=" + ",".join(group.addresses)]
        with (example / "log").open("w") as log, subprocess.Popen(command, cwd=example, stdin=subprocess.PIPE, stdout=log, stderr=log) as application:
            await_increments()
            for node in range(3):
                group.kill_and_restart(node)
                await_increments()
        return (example / "log").read_text()

    def test_the_public_api_is_compatible_with_the_latest_release(self):
        """That release has passed this test against the one before it."""
        commit = list(releases().values())[-1]
        run(
            "git",
            "archive",
            "-o",
            self.scratch / "old.tar",
            commit,
            *(f":(glob){module}/**/src/main/java/**" for module in RELEASED),
            cwd=CLONE,
        )
        run("tar", "-xf", "old.tar", cwd=self.scratch)
        junit = fetch("org.junit.jupiter:junit-jupiter-api:6.1.3")
        run(
            JAVA_25 / "bin/javac",
            "-J-XX:TieredStopAtLevel=1",
            "-cp",
            f"{junit}:{fetch('org.junit.platform:junit-platform-commons:6.1.3')}",
            "-d",
            "old",
            *self.scratch.rglob("*.java"),
            cwd=self.scratch,
        )
        old = shutil.make_archive(self.scratch / "old", "zip", self.scratch / "old")
        new = ";".join(str(jar(module)) for module in MODULES)
        japicmp = [
            *[
                JAVA_25 / "bin/java",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                fetch("com.github.siom79.japicmp:japicmp:0.23.1:jar:jar-with-dependencies"),
            ],
            *["--include", ";".join(f"io.vigil.{module}" for module in PUBLIC), "--ignore-missing-classes"],
            *["--only-incompatible", "--error-on-binary-incompatibility", "--error-on-source-incompatibility"],
        ]
        removed = "io.vigil.lua.ByteBuilder#cut(int);io.vigil.lua.ByteBuilder#set(int,int)"  # The changelog names them.
        run(*japicmp, "--exclude", removed, "--old", old, "--new", new)
        # Without the new classes, everything has disappeared: the check can fail.
        self.assertIn("VigilServer", run(*japicmp, "--old", old, "--new", junit, status=1))
