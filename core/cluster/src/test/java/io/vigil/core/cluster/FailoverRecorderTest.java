package io.vigil.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailoverRecorderTest {
  private final TestNet net = new TestNet();

  private String timelines(int member) {
    return net.members.get(member).cluster.failover.history().toJson().toString().replace("\"", "");
  }

  @Test
  void everyNodeRecordsAFailoverOnce() {
    net.form(3, 4);
    net.members.get(6).offset = 70;
    net.passMs(2000);
    assertThat(timelines(1)).isEqualTo("[]");
    net.members.getFirst().stop();
    net.passMs(6000);
    for (int member = 1; member <= 6; member++) {
      assertThat(timelines(member))
          .containsOnlyOnce("outcome:")
          .contains("to:10.0.0.7:7000", "10.0.0.7:7000 at 70")
          .containsSubsequence("Last reply", "label:FAIL", "Promoted", "10.0.0.4:7000 follows");
    }
    assertThat(timelines(6)).contains("10.0.0.2:7000 for 10.0.0.7", "10.0.0.3:7000 for 10.0.0.7");
  }

  @Test
  void aPrimaryThatReturnsEndsItsTimeline() {
    net.form(3, 0);
    net.isolate(net.members.getFirst());
    net.passMs(4000);
    assertThat(timelines(1)).contains("outcome:running");
    net.heal();
    net.passMs(8000);
    assertThat(timelines(1)).containsOnlyOnce("outcome:").contains("abandoned");
    assertThat(timelines(0)).isEqualTo("[]");
  }

  @Test
  void aManualFailoverIsRecordedButAResetIsNot() {
    net.form(3, 2);
    net.members.get(4).cluster.roles.reset(false);
    net.members.get(3).cluster.failover.beginHandover(false);
    net.passMs(6000);
    assertThat(timelines(4)).isEqualTo("[]");
    assertThat(timelines(0)).containsOnlyOnce("outcome:").contains("completed", "CLUSTER FAILOVER");
  }
}
