package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vigil.core.config.ConfigLoader.SentinelLine;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConfigLoaderTest {
  private static final String FATAL = "\n*** FATAL CONFIG FILE ERROR (Redis 8.8.0) ***\n";

  private final TestWorld world = new TestWorld();
  private final Settings settings = new Settings(world);
  private final ConfigRegistry registry = new ConfigRegistry(settings);

  private ConfigLoader load(String file, String options, boolean sentinel) throws ConfigError {
    world.files.put("/c.conf", file);
    ConfigLoader loader = new ConfigLoader(registry, world, world, world, sentinel);
    loader.load("/c.conf", null, options);
    return loader;
  }

  private void load(String file) throws ConfigError {
    load(file, "", false);
  }

  @Test
  void hugeInputIsRefusedWithAShortError() {
    assertThatThrownBy(() -> load("a ".repeat(3_000_000))).hasMessageContaining("too large");
    assertThatThrownBy(() -> load("port " + "9".repeat(100_000))).message().hasSizeLessThan(2000);
    assertThatThrownBy(() -> load("logfile \"" + "\\\"".repeat(200_000)))
        .hasMessageContaining("Unbalanced quotes");
    for (int level = 0; level < 9; level++) {
      world.files.put("/" + level, ("include /" + (level + 1) + "\n").repeat(10));
    }
    world.files.put("/9", "");
    assertThatThrownBy(() -> load("include /0")).hasMessageContaining("more than 10000 files");
  }

  private void assertError(String file, int line, String text, String error) {
    assertThatThrownBy(() -> new ConfigLoaderTest().load(file))
        .isInstanceOfSatisfying(
            ConfigError.class,
            thrown -> assertThat(thrown.problem()).isEqualTo(text + ": " + error))
        .hasMessage(
            FATAL
                + "Reading the configuration file, at line "
                + line
                + "\n>>> '"
                + text
                + "'\n"
                + error
                + "\nIn the file /c.conf");
  }

  /** Texts as redis-server 7.0.15 prints them for the same files; the file is told besides. */
  @Test
  void errorsNameTheLine() {
    assertError("port abc\n", 1, "port abc", "argument couldn't be parsed into an integer");
    assertError(
        "\n\n foo bar\t\n", 3, "foo (redacted)", "Bad directive or wrong number of arguments");
    assertError("port 1 2\n", 1, "port 1 2", "wrong number of arguments");
    assertError("save 60\n", 1, "save 60", "Invalid save parameters");
    assertError("bind \"a\"b", 1, "bind \"a\"b", "Unbalanced quotes in configuration line");
    assertError(
        "loglevel x",
        1,
        "loglevel x",
        "argument(s) must be one of the following: debug, verbose, notice, warning, nothing");
    assertError(
        "sentinel monitor a b 1 1",
        1,
        "sentinel monitor a b 1 1",
        "sentinel directive while not in sentinel mode");
    assertError("a.b\n", 1, "(redacted)", "Module config specified without value");
    assertError("replicaof localhost\n", 1, "replicaof localhost", "wrong number of arguments");
    assertError("replicaof h 1 word\n", 1, "replicaof h 1 (redacted)", "wrong number of arguments");
    assertError("replicaof h 70000\n", 1, "replicaof h 70000", "Invalid master port");
    assertError("dir /nonexistent\n", 1, "dir /nonexistent", "No such file or directory");
    assertError("maxmemory 5x\n", 1, "maxmemory 5x", "argument must be a memory value");
    assertError(
        "unixsocketperm 1000\n",
        1,
        "unixsocketperm 1000",
        "argument must be between 0 and 777 inclusive");
    assertError("include\n", 1, "include", "Bad directive or wrong number of arguments");
    assertError(
        "list-max-ziplist-entries 5 6\n",
        1,
        "list-max-ziplist-entries 5 6",
        "Bad directive or wrong number of arguments");
  }

  @Test
  void missingFilesAreNamed() {
    assertThatThrownBy(() -> load("include /none.conf"))
        .hasMessage("Fatal error, can't open config file '/none.conf': No such file or directory");
    assertThatThrownBy(() -> load("logfile /nonexistent/x.log"))
        .hasMessage(FATAL + "Can't open the log file: No such file or directory");
  }

  /** What this version lacks is refused, unless a later line takes it back. */
  @Test
  void missingPartsAreRefused() throws ConfigError {
    List<String> lines =
        List.of(
            "mptcp yes",
            "rdma-port 1",
            "bio-cpulist 1",
            "notify-keyspace-events KEo",
            "loadmodule /m.so",
            "server_cpulist 0-1");
    for (String line : lines) {
      assertThatThrownBy(() -> new ConfigLoaderTest().load("# x\n" + line + "\n"))
          .as(line)
          .hasMessageStartingWith(FATAL + "Reading the configuration file, at line 2\n>>> '" + line)
          .hasMessageContaining("which vigil");
    }
    load("mptcp yes\nmptcp no\nmaxmemory 1gb");
    assertThat(settings.maxMemoryBytes.get()).isEqualTo(1L << 30);
  }

  @Test
  void userLinesAreKept() throws ConfigError {
    load("# x\nuser default on nopass ~* &* +@all\nuser alice (~a +get)\n");
    assertThat(settings.userLines)
        .extracting(ConfigLoader.UserLine::words)
        .containsExactly(
            List.of("default", "on", "nopass", "~*", "&*", "+@all"),
            List.of("alice", "(~a", "+get)"));
    assertThat(settings.userLines.getLast().place())
        .isEqualTo(new ConfigLoader.Place("/c.conf", 3, "user alice (~a +get)"));
  }

  @Test
  void valuesOfEveryForm() throws ConfigError {
    load(
        """
        # a comment
        bind 127.0.0.1 -::1
        port 6381
        slaveof 127.0.0.1 6380
        save 900 1
        save 300 10
        client-output-buffer-limit replica 1gb 512mb 10
        unixsocketperm 700
        notify-keyspace-events KEA
        latency-tracking-info-percentiles 50 99.95
        requirepass "a b\\x41"
        shutdown-on-sigterm "nosave force"
        REPL-TIMEOUT 5
        list-max-ziplist-value 64
        rename-command CONFIG ""
        """);
    assertThat(settings.bindAddresses.get()).containsExactly("127.0.0.1", "-::1");
    assertThat(settings.port.get()).isEqualTo(6381);
    assertThat(settings.replicaOf.host()).isEqualTo("127.0.0.1");
    assertThat(settings.replicaOf.port()).isEqualTo(6380);
    assertThat(settings.savePoints.text()).isEqualTo("900 1 300 10");
    assertThat(settings.outputLimits.replica())
        .isEqualTo(new OutputLimits.Limit(1L << 30, 512 << 20, 10));
    assertThat(settings.unixSocketPermissions.get()).isEqualTo(0700);
    assertThat(settings.notifyEvents.text()).isEqualTo("AKE");
    assertThat(settings.notifyEvents.includes('$')).isTrue();
    assertThat(settings.notifyEvents.includes('m')).isFalse();
    assertThat(settings.latencyPercentiles.get()).containsExactly(50.0, 99.95);
    assertThat(settings.requirePass.get()).isEqualTo("a bA");
    assertThat(settings.shutdownOnSigterm.includes("force")).isTrue();
    assertThat(settings.replTimeoutSeconds.get()).isEqualTo(5);
  }

  @Test
  void optionsFollowTheFile() throws ConfigError {
    load("port 1\nsave 60 1\n", "port \"6380\" \nsave \"\" \nsave \"900\" \"1\" ", false);
    assertThat(settings.port.get()).isEqualTo(6380);
    assertThat(settings.savePoints.text()).isEqualTo("900 1");
    assertThatThrownBy(() -> load("port 1\n", "port \"x\" ", false))
        .hasMessageContaining("at line 3\n>>> 'port \"x\"'")
        .hasMessageEndingWith("into an integer");
  }

  @Test
  void savePointsWithoutALineAreTheInitialOnes() throws ConfigError {
    load("port 1\n");
    assertThat(settings.savePoints.text()).isEqualTo("3600 1 300 100 60 10000");
    load("save \"\"\n");
    assertThat(settings.savePoints.get()).isEmpty();
  }

  @Test
  void aWrongLineOfAnIncludedFileIsToldWithThatFile() {
    world.files.put("/more.conf", "timeout 7\nport x\n");
    assertThatThrownBy(() -> load("port 1\n\ninclude /more.conf\n"))
        .hasMessageContaining("at line 2\n>>> 'port x'")
        .hasMessageEndingWith("\nIn the file /more.conf");
  }

  @Test
  void includesAndPatterns() throws ConfigError {
    world.files.put("/conf.d/b.conf", "port 2\n");
    world.files.put("/conf.d/a.conf", "port 1\ntimeout 7\n");
    world.files.put("/conf.d/.hidden.conf", "port 3\n");
    load("include /conf.d/*.conf\ninclude /empty.d/*\n");
    assertThat(settings.port.get()).isEqualTo(2);
    assertThat(settings.timeoutSeconds.get()).isEqualTo(7);
    assertThatThrownBy(() -> load("include /c.conf")).hasMessageContaining("included recursively");
  }

  @Test
  void standardInputStandsBetween() throws ConfigError {
    world.files.put("/c.conf", "port 1\ntimeout 1\n");
    new ConfigLoader(registry, world, world, world, false)
        .load("/c.conf", "port 2\nhz 20\n", "hz 30");
    assertThat(settings.port.get()).isEqualTo(2);
    assertThat(settings.hz.get()).isEqualTo(30);
    assertThat(settings.timeoutSeconds.get()).isEqualTo(1);
    assertThat(world.events).contains("log Reading config from stdin");
  }

  @Test
  void linesOfASentinelAreCollected() throws ConfigError {
    ConfigLoader loader =
        load("port 26379\nSENTINEL monitor mymaster 127.0.0.1 6379 2\n", "sentinel ", true);
    assertThat(loader.sentinelLines())
        .containsExactly(
            new SentinelLine(
                List.of("monitor", "mymaster", "127.0.0.1", "6379", "2"),
                new ConfigLoader.Place(
                    "/c.conf", 2, "SENTINEL monitor mymaster 127.0.0.1 6379 2")));
  }

  @Test
  void absolutePaths() {
    ConfigLoader loader = new ConfigLoader(registry, world, world, world, false);
    assertThat(loader.absolute("redis.conf")).isEqualTo("/work/redis.conf");
    assertThat(loader.absolute("../a/./b")).isEqualTo("/a/b");
    assertThat(loader.absolute("/x//y/../z")).isEqualTo("/x/z");
  }

  /** The file that Debian installs; skipped where the package is not. */
  @Test
  @Tag("extended")
  void filesOfDebianAreTaken() throws Exception {
    for (String name : List.of("redis.conf", "sentinel.conf")) {
      Path file = Path.of("/etc/redis", name);
      assumeTrue(Files.isReadable(file), "needs to read Debian's " + file);
      String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
      ConfigLoader loader = load(text, "", name.startsWith("sentinel"));
      assertThat(settings.daemonize.get()).isTrue();
      assertThat(loader.sentinelLines()).hasSize(name.startsWith("sentinel") ? 8 : 0);
    }
  }

  @Test
  void anUnknownDirectiveSuggestsTheNearest() {
    Map.of(
            "vigil_group a:1", "vigil-group",
            "vigil-groups a:1", "vigil-group",
            "VIGIL.GROUP a:1", "vigil-group",
            "vigil_group_client_timeout 1", "vigil-group-client-timeout",
            "prot 1", "port",
            "slave-of a 1", "slaveof",
            "inclde a", "include")
        .forEach(
            (line, name) ->
                assertError(
                    line,
                    1,
                    line,
                    "Bad directive or wrong number of arguments. Did you mean '" + name + "'?"));
  }

  @Test
  void aDurationNamesItsUnit() {
    String notInteger = "argument couldn't be parsed into an integer. ";
    String unit = "vigil-group-timeout is a number of milliseconds";
    Map.of(
            "vigil-group-timeout 5s", notInteger + unit + ": write 5000.",
            "vigil-group-timeout 1.5 s", "wrong number of arguments. " + unit + ": write 1500.",
            "vigil-group-timeout 5",
                "argument must be between 100 and 3600000 inclusive. " + unit + ".",
            "repl-timeout 2m", notInteger + "repl-timeout is a number of seconds: write 120.",
            "timeout 500ms", notInteger + "timeout is a number of seconds.")
        .forEach((line, error) -> assertError(line, 1, line, error));

    ConfigRegistry.SetContext context = new ConfigRegistry.SetContext(false, true);
    assertThat(registry.set(List.of("vigil-group-timeout", "5s"), context)).contains(unit);
    assertThat(registry.set(List.of("timeout", "5s"), context)).endsWith("into an integer");
  }

  @Test
  void everyDurationHasItsUnit() throws IllegalAccessException {
    Map<String, DurationUnit> bySuffix =
        Map.of(
            "Micros", DurationUnit.MICROSECONDS,
            "Ms", DurationUnit.MILLISECONDS,
            "Seconds", DurationUnit.SECONDS,
            "Minutes", DurationUnit.MINUTES);
    for (Field field : Settings.class.getFields()) {
      if (field.get(registry.settings()) instanceof NumberDirective directive) {
        assertThat(DurationUnit.of(directive.name()))
            .as("the DurationUnit of %s", directive.name())
            .isEqualTo(bySuffix.get(field.getName().replaceAll(".*(?=[A-Z])", "")));
      }
    }
  }
}
