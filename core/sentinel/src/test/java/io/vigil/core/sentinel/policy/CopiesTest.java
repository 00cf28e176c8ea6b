package io.vigil.core.sentinel.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.sentinel.monitor.InfoReport;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopiesTest {
  // A node is its replication id, its epoch and its state.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # primary, replica, other replica, verdict
          x 1 ok,     x 1 ok,       x 1 ok,       CURRENT
          x 1 ok,     x 1 unsynced, x 1 ok,       NEVER_SYNCED
          x 1 ok,     x 1 behind,   x 1 ok,       STALE
          y 1 behind, y 1 ok,       x 1 ok,       STALE
          y 1 behind, x 1 ok,       y 2 ok,       CURRENT
          x 1 ok,     x 1 ok,       y 2 ok,       SUPERSEDED
          x 1 ok,     y 1 ok,       y 2 ok,       CURRENT
          x 1 ok,     x 1 ok,       y 2 unsynced, CURRENT
          """)
  void onlyACopyOfTheLatestHistoryIsPromoted(
      String primary, String replica, String other, Copies.Verdict expected) {
    var copies = new Copies(report(primary), true, List.of(report(replica), report(other)));
    assertThat(copies.judge(report(replica))).isEqualTo(expected);
  }

  private static InfoReport report(String node) {
    String[] words = node.split(" ", -1);
    return InfoReport.parse(
        String.join(
            "\r\n",
            "role:slave",
            "master_replid:" + words[0],
            "vigil_epoch:" + words[1],
            "vigil_restart_check:" + words[2],
            "vigil_synced:" + (words[2].equals("unsynced") ? 0 : 1),
            ""));
  }
}
