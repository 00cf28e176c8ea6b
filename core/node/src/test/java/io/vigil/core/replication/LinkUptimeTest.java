package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkUptimeTest extends PlayedPrimary {
  @Test
  void countsFromTheEndOfTheSync() {
    follow();
    handshake();
    tester.world().advanceMs(2000);
    assertThat(tester.text("INFO", "replication")).doesNotContain("master_link_up_since_seconds");
    synchronise("k", "v");
    tester.world().advanceMs(3500);
    assertThat(tester.text("INFO", "replication")).contains("master_link_up_since_seconds:3\r\n");
  }
}
