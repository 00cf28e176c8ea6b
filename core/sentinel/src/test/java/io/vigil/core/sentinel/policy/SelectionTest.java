package io.vigil.core.sentinel.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.sentinel.monitor.InfoReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionTest {
  private static final long NOW_MS = 20_000;

  // A node is its run id, followed by how it differs from a voter at offset 9 of epoch 1.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replicas, preferred, newest, newest by priority, nominee
          b a,                             a, a, a, b
          a b/offset=10,                   b, b, b, b
          a b/priority=1,                  b, a, b, b
          a/offset=10 b/priority=1,        b, a, a, b
          a b/epoch=2/offset=1,            a, a, a, b
          a/priority=1/voter=0 b,          a, a, a, b
          a/priority=1/mode=async b,       a, a, a, b
          a b/state=syncing/voter=0,       a, a, a, b
          a/state=syncing b/state=serving, a, a, a, b
          a/lost=10001 b,                  a, a, a, b
          a/lost=10000 b,                  a, a, a, a
          a b/lost=19000/state=serving,    a, a, a, b
          """)
  void replicasAreRanked(
      String replicas, String preferred, String newest, String both, String nominee) {
    assertThat(
            Stream.of(
                    Contender.PREFERRED,
                    Contender.NEWEST,
                    Contender.NEWEST_PREFERRED,
                    Contender.nominees(NOW_MS))
                .map(order -> Collections.min(all(replicas), order).runId()))
        .containsExactly(preferred, newest, both, nominee);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # primary, facts, replicas, selection
          p/role=master,          -,     a b,                      PROMOTE_PREFERRED
          p/role=master,          back,  a b,                      KEEP_PRIMARY
          p/role=master,          back,  a/epoch=2,                PROMOTE_PREFERRED
          p/role=master,          -,     a b/offset=10/priority=0, CATCH_UP_FIRST
          p/role=master,          obeys, a/priority=0,             NO_REPLICA
          p/offset=10,            obeys, a,                        PROMOTE_IN_PLACE
          p/offset=10,            -,     a,                        PROMOTE_PREFERRED
          p/offset=10,            obeys, a/epoch=2,                PROMOTE_PREFERRED
          p/offset=10/priority=0, obeys, a,                        PROMOTE_PREFERRED
          p,                      obeys, a,                        PROMOTE_PREFERRED
          p,                      obeys, a/priority=0,             PROMOTE_IN_PLACE
          """)
  void theLeaderKeepsTheMostData(
      String primary, String facts, String replicas, Selection expected) {
    List<Contender> all = all(replicas);
    var copies =
        new Copies(one(primary).report(), true, all.stream().map(Contender::report).toList());
    var promotable = all.stream().filter(each -> each.priority() != 0).toList();
    assertThat(
            Selection.of(
                copies,
                new Selection.Primary(facts.contains("back"), facts.contains("obeys"), false),
                promotable))
        .isEqualTo(expected);
  }

  private static List<Contender> all(String nodes) {
    return Stream.of(nodes.split(" ")).map(SelectionTest::one).toList();
  }

  private static Contender one(String node) {
    Map<String, String> given =
        Stream.of(node.split("/"))
            .skip(1)
            .map(pair -> pair.split("="))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    InfoReport report =
        InfoReport.parse(
            String.join(
                "\r\n",
                "vigil_restart_check:done",
                "vigil_synced:1",
                "role:" + given.getOrDefault("role", "slave"),
                "master_replid:" + given.getOrDefault("epoch", "1"),
                "vigil_epoch:" + given.getOrDefault("epoch", "1"),
                "master_repl_offset:" + given.getOrDefault("offset", "9"),
                "slave_priority:" + given.getOrDefault("priority", "100"),
                "vigil_is_voter:" + given.getOrDefault("voter", "1"),
                "vigil_consistency:" + given.getOrDefault("mode", "strong"),
                "vigil_consensus_state:" + given.getOrDefault("state", "following")));
    long lostMs = Long.parseLong(given.getOrDefault("lost", "0"));
    return new Contender(report, report.priority(), node.substring(0, 1), lostMs, NOW_MS);
  }
}
