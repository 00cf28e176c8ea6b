package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupEventsTest {
  private final GroupEvents events = new GroupEvents();

  private String said(String logged) {
    return events.describe("12:M 24 Dec 2026 07:54:44.133 * " + logged);
  }

  @Test
  void aFailureThatAllNodesSeeIsReportedOnce() {
    String down = "The node 127.0.0.1:7000 is down: its process has ended.";
    assertThat(said(down)).isEqualTo("node 7000 is unreachable: its process has ended");
    assertThat(said(down)).isNull();
    assertThat(said("Requesting the votes of the data nodes for epoch 2."))
        .isEqualTo("requests votes in epoch 2");
    String up = "The node 127.0.0.1:7000 replies again.";
    assertThat(said(up)).isEqualTo("node 7000 is reachable again");
    assertThat(said(up)).isNull();
    assertThat(said("Ready to accept connections")).isNull();
  }
}
