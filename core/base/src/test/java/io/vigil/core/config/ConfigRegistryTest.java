package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.config.ConfigRegistry.SetContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigRegistryTest {
  private static final SetContext LOCAL = new SetContext(false, true);

  private final TestWorld world = new TestWorld();
  private final Settings settings = new Settings(world);
  private final ConfigRegistry registry = new ConfigRegistry(settings);

  private String set(String... words) {
    return registry.set(List.of(words), LOCAL);
  }

  private static String failed(String name, String why) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
  }

  private static List<String[]> rows(String resource) throws IOException {
    try (InputStream in = ConfigRegistryTest.class.getResourceAsStream(resource)) {
      String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      return text.lines().map(line -> line.split("\t", -1)).toList();
    }
  }

  /**
   * CONFIG GET * of redis-server 7.0.15 without a file, plus additions of Redis 8.8 and Valkey 9.1.
   */
  @Test
  void namesAndInitialValuesAreThoseOfRedis() throws IOException {
    Map<String, String> all = registry.get(List.of("*"));
    List<String[]> expected = new ArrayList<>(rows("/config/initial.tsv"));
    expected.addAll(rows("/config/initial-newer.tsv"));
    // Those of COMMANDLOG and of imports are Valkey's, of producers and backups Redis 8's, that of
    // slots both
    // have.
    long others =
        all.keySet().stream()
            .filter(
                name ->
                    name.matches(
                        "(vigil|commandlog|stream-idmp|array|ts|search|cluster-slot-stats)-.*"
                            + "|.*slot-migration-.*|backup.*|import-mode|[bc]f-.*"))
            .count();
    assertThat(all.size() - others).isEqualTo(expected.size());
    for (String[] row : expected) {
      assertThat(all.get(row[0])).as(row[0]).isEqualTo(row[1]);
    }
  }

  /** Directive, value, reply of CONFIG SET and CONFIG GET after it, of redis-server 7.0.15. */
  @Test
  void setAnswersAsRedis() throws IOException {
    int cases = 0;
    for (String[] row : rows("/config/set.tsv")) {
      String before = registry.get(List.of(row[0])).get(row[0]);
      String error = set(row[0], row[1]);
      String after = registry.get(List.of(row[0])).get(row[0]);
      String what = row[0] + " '" + row[1] + "'";
      assertThat(error == null ? "+OK" : "-" + error).as(what).isEqualTo(row[2]);
      assertThat(after).as(what).isEqualTo(error == null ? row[3] : before);
      if (error == null) {
        set(row[0], before);
      }
      cases++;
    }
    assertThat(cases).isGreaterThan(900);
  }

  @Test
  void getTakesPatternsAndAliases() {
    assertThat(registry.get(List.of("maxmemory", "MAXMEMORY", "*replica-prio*", "nosuch")))
        .containsOnly(Map.entry("maxmemory", "0"), Map.entry("replica-priority", "100"));
    assertThat(registry.get(List.of("s*-priority"))).containsOnlyKeys("slave-priority");
    assertThat(registry.get(List.of("HZ"))).containsOnlyKeys("HZ");
    assertThat(registry.get(List.of("watchdog*"))).isEmpty();
    assertThat(registry.get(List.of("watchdog-period"))).containsOnlyKeys("watchdog-period");
  }

  @Test
  void severalAreSetAllOrNone() {
    assertThat(set("timeout", "5", "hz", "x"))
        .isEqualTo(failed("hz", "argument couldn't be parsed into an integer"));
    assertThat(settings.timeoutSeconds.get()).isZero();
    assertThat(set("timeout", "5", "hz", "20", "save", "10 2")).isNull();
    assertThat(settings.timeoutSeconds.get()).isEqualTo(5);
    assertThat(settings.savePoints.text()).isEqualTo("10 2");
    assertThat(set("hz", "1", "HZ", "2")).isEqualTo(failed("HZ", "duplicate parameter"));
    assertThat(set("hz", "1", "nosuch", "2"))
        .isEqualTo("ERR Unknown option or number of arguments for CONFIG SET - 'nosuch'");
    assertThat(set("daemonize", "yes", "nosuch", "2"))
        .isEqualTo(failed("daemonize", "can't set immutable config"));
    assertThat(set("slave-priority", "x"))
        .startsWith("ERR CONFIG SET failed (possibly related to argument 'slave-priority')");
  }

  @Test
  void guardedDirectives() {
    assertThat(set("dir", "/tmp")).isEqualTo(failed("dir", "can't set protected config"));
    settings.enableProtectedConfigs.assign(List.of("local"));
    assertThat(registry.set(List.of("dir", "/x"), new SetContext(false, false)))
        .isEqualTo(failed("dir", "can't set protected config"));
    assertThat(set("dir", "/nonexistent")).isEqualTo(failed("dir", "No such file or directory"));
    assertThat(set("dir", "/x")).isNull();
    assertThat(world.directory).isEqualTo("/x");
    assertThat(registry.set(List.of("dir", "/y"), new SetContext(true, true)))
        .isEqualTo("LOADING Redis is loading the dataset in memory");
  }

  @Test
  void hooksRunOnChangesAndCanRefuse() {
    List<String> calls = new ArrayList<>();
    registry.onChange(
        "port",
        () -> {
          calls.add("port " + settings.port.get());
          return settings.port.get() == 1
              ? "Unable to listen on this port. Check server logs."
              : null;
        });
    registry.onChange(
        "hz",
        () -> {
          calls.add("hz " + settings.hz.get());
          return null;
        });
    assertThat(set("port", "6379", "hz", "11")).isNull();
    assertThat(calls).containsExactly("hz 11");
    calls.clear();
    assertThat(set("hz", "12", "port", "1"))
        .isEqualTo(failed("port", "Unable to listen on this port. Check server logs."));
    assertThat(calls).containsExactly("hz 12", "port 1", "hz 11", "port 6379");
    assertThatThrownBy(() -> registry.onChange("hz", () -> null))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void secretsAreKnown() {
    assertThat(registry.isSensitive("RequirePass")).isTrue();
    assertThat(registry.isSensitive("port")).isFalse();
  }

  private ConfigRewriter rewriter(String text) {
    world.files.put("/etc/c.conf", text);
    return new ConfigRewriter(registry, world, world, "/etc/c.conf", false);
  }

  @Test
  void rewriteKeepsWhatItCan() throws Exception {
    ConfigRewriter rewriter =
        rewriter(
            "# head\nport 6379\n\n\n\nslaveof a 1\nsave 60 1\nsave 30 2\ninclude /x.conf\nbogus 1\n"
                + "rename-command a b\ntimeout 0\n");
    settings.replicaOf.adjust("h", 7);
    set("timeout", "9", "save", "1 2", "maxmemory", "2mb", "requirepass", "p\"w");
    rewriter.rewrite();
    assertThat(world.files.get("/etc/c.conf"))
        .isEqualTo(
            """
            # head
            port 6379

            replicaof h 7
            save 1 2

            include /x.conf
            # ??? bogus 1
            rename-command a b
            timeout 9

            # Generated by CONFIG REWRITE
            requirepass "p\\"w"
            maxmemory 2mb
            latency-tracking-info-percentiles 50 99 99.9
            dir "/work"
            """);
    assertThat(world.events)
        .containsSubsequence(
            "create /etc/c.conf.abcdef",
            "sync /etc/c.conf.abcdef",
            "rename /etc/c.conf",
            "sync /etc");
    settings.replicaOf.adjust(null, 0);
    rewriter.rewrite();
    assertThat(world.files.get("/etc/c.conf"))
        .doesNotContain("replicaof")
        .containsOnlyOnce("# Generated");
  }

  @Test
  void rewriteKeepsADefaultWhoseAssignmentHasAnEffect() throws Exception {
    ConfigRewriter rewriter = rewriter("");
    assertThat(rewriter.content()).doesNotContain("stale-data", "client-timeout");
    set("replica-serve-stale-data", "yes", "vigil-group-client-timeout", "5000", "timeout", "0");
    assertThat(rewriter.content())
        .contains("\nreplica-serve-stale-data yes\n", "\nvigil-group-client-timeout 5000\n")
        .doesNotContain("\ntimeout");
  }

  @Test
  void aRefusedOrTentativeAssignmentDoesNotCount() {
    assertThat(set("replica-serve-stale-data", "yes", "timeout", "x")).startsWith("ERR");
    assertThat(registry.wouldChange(settings.vigilGroupClientTimeoutMs, "7000")).isTrue();
    assertThat(settings.replicaServeStaleData.isAssigned()).isFalse();
    assertThat(settings.vigilGroupClientTimeoutMs.isAssigned()).isFalse();
  }

  /** Whom it follows stands in the file of the cluster. */
  @Test
  void rewriteNamesNoPrimaryOfANodeOfACluster() throws Exception {
    ConfigRewriter rewriter = rewriter("cluster-enabled yes\n");
    settings.clusterEnabled.assign(List.of("yes"));
    settings.replicaOf.adjust("10.0.0.1", 7000);
    rewriter.rewrite();
    assertThat(world.files.get("/etc/c.conf")).doesNotContain("replicaof");
  }

  @Test
  void rewriteKeepsTheLargestSizesUnsigned() throws Exception {
    ConfigRewriter rewriter = rewriter("");
    for (String size :
        List.of("8589934592gb", "8796093022209mb", "9007199254740993kb", "18446744073709551615")) {
      set("maxmemory", size);
      rewriter.rewrite();
      assertThat(world.files.get("/etc/c.conf")).contains("maxmemory " + size + "\n");
    }
  }

  @Test
  void aSizeMayBeNegativeWhereItsRangeIs() throws Exception {
    ConfigRewriter rewriter = rewriter("");
    NumberDirective limit = settings.slotMigrationMaxFailoverReplBytes;
    assertThat(limit.assign(List.of("-2"))).startsWith("argument must be between -1 and ");
    assertThat(limit.assign(List.of("-1"))).isNull();
    assertThat(limit.text()).isEqualTo("-1");
    rewriter.rewrite();
    assertThat(world.files.get("/etc/c.conf")).contains(limit.name() + " -1\n");
    assertThat(settings.maxMemoryBytes.assign(List.of("-1"))).endsWith("must be a memory value");
  }

  @Test
  void failedRewriteLeavesTheFile() {
    ConfigRewriter rewriter = rewriter("port 1\n");
    world.failRename = true;
    assertThatThrownBy(rewriter::rewrite)
        .isInstanceOf(IOException.class)
        .hasMessage("No space left on device");
    assertThat(world.files).containsOnlyKeys("/etc/c.conf");
    assertThat(world.files.get("/etc/c.conf")).isEqualTo("port 1\n");
  }

  /** Tools pass all of CONFIG GET * to CONFIG SET, and know only Redis's immutable names. */
  @Test
  void aPatternFindsNoImmutableDirectiveOfVigil() {
    assertThat(registry.get(List.of("vigil-*")).keySet())
        .isNotEmpty()
        .noneMatch(name -> registry.directive(name).has(Directive.Rule.IMMUTABLE));
    assertThat(registry.get(List.of("vigil-group-site"))).hasSize(1);
  }
}
