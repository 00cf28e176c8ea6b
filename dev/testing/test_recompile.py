"""dev/Recompile.java on a project of two modules."""

import os
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path

TOOL = Path(__file__).resolve().parent.parent / "Recompile.java"
CLASS_PATH = f"tool:{TOOL.parent.parent}/target/frgaal.jar"


class RecompileTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.write("pom.xml", "<module>low</module>\n<module>high</module>\n")
        for module in ("low", "high"):
            self.write(f"{module}/pom.xml", "")
            self.write(f"{module}/target/test.classpath", "low/target/low.jar")
            zipfile.ZipFile(self.root / module / "target" / f"{module}.jar", "w").close()
        self.write("target/started", "")
        self.assertEqual(self.jdk("javac", "-J-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH, "-d", "tool", TOOL).returncode, 0)
        self.recompile("record")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def jdk(self, program, *arguments):
        command = [f"{os.environ['JAVA_HOME']}/bin/{program}", *arguments]
        return subprocess.run(command, cwd=self.root, capture_output=True, text=True)

    def recompile(self, scope="main"):
        return self.jdk("java", "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH, "Recompile", scope)

    def edit(self, constant, result):
        """Returns whether the other module was compiled too, and what its program prints."""
        self.write("low/src/main/java/Low.java", f"class Low {{ static final int N = {constant}; static int f() {{ return {result}; }} }}")
        compiled = self.recompile().stderr
        return "high/" in compiled, self.jdk("java", "-cp", "low/target/low.jar:high/target/high.jar", "High").stdout

    def test_a_library_gets_the_syntax_of_java_21_and_the_api_of_17(self) -> None:
        self.write("low/src/main/java17.profile", "")
        self.write("low/src/main/java/Low.java", "class Low { int f(Object o) { return switch (o) { case Integer i -> i; default -> 0; }; } }")
        self.assertEqual(self.recompile().returncode, 0)
        self.assertEqual((self.root / "low/target/classes/Low.class").read_bytes()[7], 61)
        self.write("low/src/main/java/Low.java", "class Low { int n = java.util.List.of(1).getFirst(); }")
        self.assertIn("cannot find symbol", self.recompile().stderr)

    def test_only_a_changed_declaration_reaches_its_users(self):
        self.write("high/src/main/java/High.java", "class High { public static void main(String[] a) { System.out.print(Low.N + Low.f()); } }")
        self.assertEqual(self.edit(10, 1), (True, "11"))
        self.assertEqual(self.edit(10, 2), (False, "12"))
        self.assertEqual(self.edit(20, 2), (True, "22"))

        (self.root / "low/src/main/java/Low.java").unlink()
        self.assertEqual([self.recompile().returncode for _ in range(2)], [1, 1])

        self.write("low/pom.xml", "changed")
        self.assertEqual(self.recompile().returncode, 3)
