package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.FailoverTimeline;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverStepsTest {
  private final List<String> lines = new ArrayList<>();
  private FailoverSteps steps = steps(1);

  private FailoverSteps steps(int primaries) {
    return new FailoverSteps(
        new GroupLayout(Path.of(""), 7000, primaries, 2, 0, 0, false),
        (node, text) -> lines.add(node + " " + text));
  }

  private String said(int port, String label, String detail) {
    Member node = new Member(Member.Kind.NODE, port, Path.of(""));
    lines.clear();
    steps.report(node, FailoverTimeline.REPORT + "127.0.0.1:7000\t" + label + "\t" + detail);
    return lines.isEmpty() ? null : lines.getFirst().replaceFirst("^" + node + " ", "");
  }

  @Test
  void aResynchronisationIsTheReplicas() {
    assertThat(said(7001, "Full sync", "9 bytes, 0.250 s"))
        .isEqualTo("full resynchronisation from 7000: 9 bytes, 0.250 s");
    assertThat(said(7002, "Partial sync", "127.0.0.1:7001: 9 bytes"))
        .isEqualTo("node 7001 partial resynchronisation from 7002: 9 bytes");
    assertThat(said(7002, "Partial sync", "127.0.0.1:<unknown-replica-port>: 9 bytes")).isNull();
  }

  @Test
  void whatAllNodesFindOutIsSaidOnce() {
    String down = "127.0.0.1:7000: its process has ended";
    assertThat(said(7001, "Node down", down))
        .isEqualTo("node 7000 is unreachable: its process has ended");
    assertThat(said(7002, "Node down", down)).isNull();
    assertThat(said(7001, "Node up", "127.0.0.1:7000")).isEqualTo("node 7000 is reachable again");
    assertThat(said(7002, "Node up", "127.0.0.1:7000")).isNull();
    assertThat(said(7001, "FAIL", "The cluster marks it as failed"))
        .isEqualTo("node 7000 is marked as failed by a majority of primaries");
    assertThat(said(7002, "FAIL", "")).isNull();
    assertThat(said(7001, "Cluster up", "")).isNull();
    assertThat(said(7001, "Cluster down", "")).isEqualTo("the cluster has uncovered slots");
    assertThat(said(7002, "Cluster up", "")).isEqualTo("the cluster serves all slots again");
  }

  @Test
  void aNodeSpeaksOnlyOfItsOwnSteps() {
    String election = "127.0.0.1:7001 requests votes in epoch 2";
    assertThat(said(7001, "Election", election)).isEqualTo("requests votes in epoch 2");
    assertThat(said(7002, "Election", election)).isNull();
    assertThat(said(7001, "Promoted", "127.0.0.1:7001 is the primary"))
        .isEqualTo("is the primary now");
    steps = steps(3);
    assertThat(said(7002, "Vote", "127.0.0.1:7002 for 127.0.0.1:7001"))
        .isEqualTo("votes for node 7001");
    assertThat(said(7001, "Promoted", "127.0.0.1:7001 is the primary"))
        .isEqualTo("is a primary now");
    assertThat(said(7002, "Promoted", "127.0.0.1:7001 is the primary")).isNull();
  }
}
