package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.FailoverTimeline;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FailoverStepsTest {
  private FailoverSteps steps = new FailoverSteps(false);

  private String said(int port, String label, String detail) {
    return steps.describe(
        new Member(Member.Kind.NODE, port, Path.of("")),
        FailoverTimeline.REPORT + "127.0.0.1:7000\t" + label + "\t" + detail);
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
    steps = new FailoverSteps(true);
    assertThat(said(7002, "Vote", "127.0.0.1:7002 for 127.0.0.1:7001"))
        .isEqualTo("votes for node 7001");
    assertThat(said(7001, "Promoted", "127.0.0.1:7001 is the primary"))
        .isEqualTo("is a primary now");
    assertThat(said(7002, "Promoted", "127.0.0.1:7001 is the primary")).isNull();
  }
}
