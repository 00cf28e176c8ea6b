package io.vigil.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Certificates;
import io.vigil.it.DataNode;
import io.vigil.it.Diagnosis;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.RunningUp;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metrics, alert rules and dashboard, against promtool and a real Prometheus. */
@Tag("slow")
@Tag("peer")
@Tag("alone") // `vigil up` uses short timeouts, which a busy neighbour can trip
class PrometheusIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Path MONITORING = Programs.root().resolve("deploy/monitoring");

  /** promtool dislikes these names, which redis_exporter or an earlier release has fixed. */
  private static final String FIXED_NAMES =
      "(redis_(rdb|aof)_\\w+_duration_sec|redis_last_key_groups_scrape_duration_milliseconds|vigil_writers_slowed_ms)"
          + " .* unit.*";

  @TempDir Path folder;

  private static String get(int port, String path) throws IOException {
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void awaitData(int port, String query) {
    String path = "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8);
    Await.until(
        "a result for " + query,
        PATIENCE,
        () -> new JSONObject(get(port, path)).optQuery("/data/result/0") != null);
  }

  @Test
  void alertRulesPassTheirTests() throws IOException {
    Tool.run(folder, "promtool", "test", "rules", MONITORING.resolve("alerts.test.yml")).expect(0);
  }

  /**
   * Plays each rule's test twice in a row, under labels that differ and overlap for some minutes.
   * Then all targets vanish.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"job=\"j\", instance=\"new-", "job=\"j\", instance=\"", "job=\"k\", instance=\""})
  void everyRuleFollowsATargetThatIsRenamedAndThenVanishes(String renamed) throws IOException {
    Path rules = MONITORING.resolve("alerts.yml");
    Set<String> tested = new HashSet<>(Set.of("VigilDeploymentGone", "VigilBackupMissing"));
    String absence = "alertname=~'" + String.join("|", tested) + "'";
    JSONArray tests = new JSONArray();
    for (String test :
        Files.readString(MONITORING.resolve("alerts.test.yml")).split("- interval", -1)) {
      if (!test.contains("instance=\"bad\"")) {
        continue;
      }
      JSONArray series = new JSONArray();
      String input = test + "series: 'redis_up{instance=\"node\"}', values: 1x30}";
      for (MatchResult each : matches("series: '(\\w+\\{)instance=\"(.*)', values: (.*)}", input)) {
        String before = each.group(1) + "job=\"j\", instance=\"" + each.group(2);
        String after = each.group(1) + "age=\"new\", " + renamed + each.group(2);
        series.put(Map.of("series", before, "values", each.group(3)));
        series.put(Map.of("series", after, "values", "_x30 " + each.group(3)));
      }
      JSONArray checks = new JSONArray();
      for (MatchResult each : matches("alertname: (\\w+)\\s+eval_time: (\\d+)m\\s+exp", test)) {
        tested.add(each.group(1));
        int minute = 30 + Integer.parseInt(each.group(2));
        checks.put(fires("age='new', alertname='" + each.group(1) + "'", minute, true));
      }
      // Under a new job name, a node that has died leaves its old job without any.
      checks.put(fires(absence, 55, renamed.contains("\"k\"") && test.contains("stale")));
      checks.put(fires("alertname='VigilDeploymentGone'", 150, true));
      checks.put(fires(absence.replace("=~", "!~"), 150, false));
      tests.put(Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks));
    }
    assertThat(matches("- alert: (\\w+)", Files.readString(rules)))
        .map(each -> each.group(1))
        .containsExactlyInAnyOrderElementsOf(tested);
    JSONObject file = new JSONObject(Map.of("rule_files", List.of("" + rules), "tests", tests));
    Files.writeString(folder.resolve("renamed.yml"), file.toString());
    Tool.run(folder, "promtool", "test", "rules", "renamed.yml").expect(0);
  }

  private static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private static Map<String, Object> fires(String labels, int minute, boolean expected) {
    return Map.of(
        "expr", "group(ALERTS{alertstate='firing', " + labels + "})",
        "eval_time", minute + "m",
        "exp_samples", expected ? List.of(Map.of("labels", "{}", "value", 1)) : List.of());
  }

  @Test
  void everyQueryFindsDataAfterAFailover() throws IOException {
    int first = Ports.block(9);
    int proxyMetrics = first + 8;
    int web = first + 4;
    int backupMetrics = first + 5;
    GroupProcesses group = new GroupProcesses(folder, 2);
    int member = group.ports.getFirst();
    group.with("--vigil-shards", "127.0.0.1:" + member);
    List<Integer> targets =
        List.of(
            GroupProcesses.httpPort(member),
            first + 3100,
            first + 3101,
            first + 3102,
            first + 3200,
            backupMetrics,
            proxyMetrics,
            first + 3);
    try (group;
        RunningUp up =
            RunningUp.start(
                folder,
                "up.txt",
                "--port",
                "" + first,
                "--dir",
                folder + "/group",
                "--sentinels",
                "1",
                "--consistency",
                "strong");
        DataNode _ = clusterNodeWithTls(targets.getLast(), first + 6);
        ServerProcess _ =
            group.startProxy(
                first + 7, "--bind", "127.0.0.1", "--vigil-http-port", "" + proxyMetrics);
        BackupTool backup = new BackupTool(folder)) {
      group.with("--vigil-group-site", "east").start(member);
      group.with("--vigil-group-site", "west").start(group.otherThan(member));
      up.awaitTable(4);
      backup.start(first, "--metrics", backupMetrics);
      Process prometheus = startPrometheus(web, targets);
      try {
        awaitData(web, "vigil_voters_online == 3 and on () vigil_sentinel_failover_possible == 1");
        Diagnosis.ok(first, "SET key value");
        assertThat(Resp.ask(first, "INCR", "key").isError("ERR")).isTrue();
        Diagnosis.ok(first + Ports.SENTINEL_DISTANCE, "SENTINEL FAILOVER mymaster");
        awaitData(web, "ALERTS{alertname='VigilFailover', alertstate='firing'}");
        checkQueries(web);
        for (int target : targets) {
          Files.writeString(folder.resolve("metrics"), get(target, "/metrics"));
          assertThat(
                  Tool.run(folder, "sh", "-c", "promtool check metrics < metrics").output().lines())
              .allMatch(line -> line.matches(FIXED_NAMES));
        }
      } finally {
        prometheus.destroyForcibly().onExit().join();
      }
    }
  }

  private DataNode clusterNodeWithTls(int httpPort, int tlsPort) throws IOException {
    Certificates.selfSigned(folder, "a");
    String options =
        "--cluster-enabled yes --vigil-http-port %d --tls-port %d --tls-auth-clients no"
            + " --tls-cert-file %3$s/a.crt --tls-key-file %3$s/a.key";
    return DataNode.ours(folder, options.formatted(httpPort, tlsPort, folder).split(" "));
  }

  private static void checkQueries(int web) throws IOException {
    JSONObject dashboard = new JSONObject(Files.readString(MONITORING.resolve("dashboard.json")));
    assertThat(dashboard.getJSONArray("panels")).isNotEmpty();
    for (Object panel : dashboard.getJSONArray("panels")) {
      for (Object target : ((JSONObject) panel).optJSONArray("targets", new JSONArray())) {
        awaitData(
            web,
            ((JSONObject) target)
                .getString("expr")
                .replace("$__rate_interval", "1m")
                .replaceAll("\\$(job|instance|proxy)", ".+"));
      }
    }
    // The rules' own tests invent their series, so they would miss a misspelled metric.
    Pattern metric = Pattern.compile("(redis|vigil)_\\w+");
    Files.readAllLines(MONITORING.resolve("alerts.yml")).stream()
        .filter(line -> !line.contains("summary:"))
        .flatMap(line -> metric.matcher(line).results())
        .forEach(name -> awaitData(web, name.group()));
    assertThat(get(web, "/api/v1/rules")).doesNotContain("\"health\":\"err\"");
  }

  private Process startPrometheus(int port, List<Integer> targets) throws IOException {
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: ['%s']
        scrape_configs: [{job_name: vigil, static_configs: [{targets: %s}]}]
        """
            .formatted(
                MONITORING.resolve("alerts.yml"),
                targets.stream().map(each -> "'127.0.0.1:" + each + "'").toList()));
    return new ProcessBuilder(
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            "--web.listen-address=127.0.0.1:" + port)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("prometheus.txt").toFile())
        .start();
  }
}
