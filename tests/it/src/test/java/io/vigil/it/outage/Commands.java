package io.vigil.it.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Programs;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How to run each program of {@code tests/it/src/test/clients} with {@code dev/packages}. */
final class Commands {
  private static final Path SOURCES = Programs.root().resolve("tests/it/src/test/clients");
  private static final Path PACKAGES = Programs.root().resolve(".build/packages");

  private Commands() {}

  /** The command for a library or job queue. A program that needs a build is built in folder. */
  static List<String> of(String library, Path folder) throws IOException {
    return switch (library) {
      case "lettuce", "jedis", "redisson" -> spring();
      case "ioredis", "node-redis" -> List.of("node", source("outage.js"));
      case "redis-py" -> python("redis-py", "outage.py");
      case "go-redis" -> go(folder);
      case "redis-rb" -> ruby("outage.rb");
      case "phpredis" -> List.of("php", source("outage.php"));
      case "celery" -> python("celery", "outage_celery.py");
      case "rq" -> python("celery", "outage_rq.py");
      case "sidekiq" -> ruby("outage_sidekiq.rb");
      case "bullmq" -> List.of("node", source("outage_bullmq.js"));
      case "brpop" -> python("redis-py", "outage_brpop.py");
      default -> throw new IllegalArgumentException(library);
    };
  }

  private static String source(String name) {
    return SOURCES.resolve(name).toString();
  }

  private static List<String> spring() throws IOException {
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        Files.readString(Programs.root().resolve("tests/boot4/target/test.classpath")).strip(),
        source("Outage.java"));
  }

  private static List<String> python(String environment, String script) {
    return List.of(PACKAGES.resolve(environment) + "/bin/python", "-B", source(script));
  }

  private static List<String> ruby(String script) {
    String libraries =
        Stream.of("connection-pool", "redis-client", "redis", "sidekiq")
            .map(name -> PACKAGES + "/ruby-" + name + "/lib")
            .collect(Collectors.joining(":"));
    return List.of("ruby", "-I", libraries, source(script));
  }

  /** Builds without modules, so that Go downloads nothing. */
  private static List<String> go(Path folder) throws IOException {
    String script =
        """
        mkdir -p go/src/github.com/redis/go-redis go/src/github.com/dgryski &&
        ln -s "$PACKAGES/golang-github-redis-go-redis" go/src/github.com/redis/go-redis/v9 &&
        ln -s "$PACKAGES/golang-github-dgryski-go-rendezvous" go/src/github.com/dgryski/go-rendezvous &&
        GO111MODULE=off CGO_ENABLED=0 GOPATH="$PWD/go:/usr/share/gocode" \
          GOCACHE="$PACKAGES/go-cache" "$PACKAGES/go-nocgo/bin/go" build -trimpath -o go/outage "$SOURCE" &&
        rm -r go/src
        """;
    Map<String, String> variables =
        Map.of("PACKAGES", PACKAGES.toString(), "SOURCE", source("outage.go"));
    assertThat(Script.run(folder, variables, script)).isEqualTo(new Script.Result(0, ""));
    return List.of(folder.resolve("go/outage").toString());
  }
}
