package io.vigil.it.search;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The test suites that AI frameworks publish for their stores. Each runs in its own process, since
 * they need different versions of Jedis. VIGIL_SUITES chooses some.
 */
@Tag("slow")
@Tag("peer")
class FrameworkSuitesIT {
  static final List<String> SUITES =
      List.of(
          System.getenv()
              .getOrDefault("VIGIL_SUITES", "langchain4j spring-ai langgraph")
              .split(" "));

  private static final Path SOURCES = Programs.root().resolve("tests/it/src/test/suites");
  private static final Path PACKAGES = Programs.root().resolve(".build/packages");
  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

  @TempDir Path folder;

  @ParameterizedTest
  @FieldSource("SUITES")
  void passesOnOneServer(String suite) throws IOException {
    int port = Ports.block(1);
    try (ServerProcess server =
        ServerProcess.start(folder, "--bind", "127.0.0.1", "--port", Integer.toString(port))) {
      server.awaitReady();
      run(suite, port);
    }
  }

  @ParameterizedTest
  @FieldSource("SUITES")
  void passesThroughAReplica(String suite) throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder, 2).withoutPassword()) {
      int replica = group.with("--vigil-group-timeout", "60000").neverElectLast();
      group.start();
      run(suite, replica);
    }
  }

  private void run(String suite, int port) throws IOException {
    List<Object> command = new ArrayList<>(List.of("env", "SUITE_PORT=" + port));
    // Without these, the tokenizer of LangChain4j's model may contact outside hosts.
    command.addAll(List.of("DJL_OFFLINE=true", "OPT_OUT_TRACKING=true", "RUST_FLAVOR=cpu"));
    command.addAll(suite.equals("langgraph") ? vitest(suite + ".test.mjs") : junit(suite));
    System.out.println(suite + ": " + Tool.run(folder, command.toArray()).expect(0));
  }

  private List<Object> vitest(String file) throws IOException {
    // ES modules ignore NODE_PATH.
    Files.createSymbolicLink(folder.resolve("node_modules"), PACKAGES.resolve("node_modules"));
    Files.copy(SOURCES.resolve(file), folder.resolve(file));
    long timeout = Await.PATIENCE.toMillis();
    return List.of(
        "node_modules/.bin/vitest",
        "run",
        "--globals",
        "--no-cache",
        "--no-color",
        "--testTimeout=" + timeout,
        "--hookTimeout=" + timeout);
  }

  private List<Object> junit(String suite) throws IOException {
    String path = "classes:" + PACKAGES.resolve(suite) + "/*";
    Path source = SOURCES.resolve(suite + "/Suite.java");
    Tool.run(folder, JDK.resolve("javac"), "-cp", path, "-d", "classes", source).expect(0);
    return List.of(
        JDK.resolve("java"),
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        path,
        "org.junit.platform.console.ConsoleLauncher",
        "execute",
        "--scan-classpath=classes",
        "--include-classname=Suite.*",
        "--fail-if-no-tests",
        "--details=summary",
        "--disable-banner");
  }
}
