package io.vigil.core.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.group.GroupEvent;
import io.vigil.core.group.GroupEvent.Kind;
import io.vigil.core.group.Member;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailoverRecorderTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 1);
  private static final Address C = new Address("c", 1);

  private final ManualEnv clock = new CommandTester().world();
  private final List<Map<String, Object>> finished = new ArrayList<>();
  private final FailoverRecorder recorder =
      new FailoverRecorder(
          () ->
              List.of(
                  new Member(A, "a", "a", false, true, false, false, 1000, 70, 100, 0, true),
                  new Member(B, "b", "b", true, true, false, true, 0, 70, 100, 0, true),
                  new Member(C, "c", "c", false, true, false, true, 5, 60, 200, 0, true)),
          () -> null,
          clock,
          clock,
          () -> null,
          (startMs, fields) -> finished.add(fields));

  private void report(Kind kind, Address node) {
    clock.passMs(10);
    recorder.happened(new GroupEvent(kind, node, 2, ""));
  }

  private String timelines() {
    return recorder.history.toJson().toString();
  }

  @Test
  void formationIsNoFailover() {
    report(Kind.ELECTION_STARTED, A);
    report(Kind.PRIMARY_ELECTED, A);
    report(Kind.PRIMARY_SERVING, A);
    report(Kind.MEMBER_DOWN, C);
    assertThat(timelines()).isEqualTo("[]");
  }

  @Test
  void aFailoverRunsFromTheLastReplyUntilTheSuccessorServes() {
    report(Kind.PRIMARY_ELECTED, A);
    report(Kind.PRIMARY_LOST, A);
    report(Kind.ELECTION_STARTED, B);
    assertThat(timelines()).contains("running");
    report(Kind.PRIMARY_ELECTED, B);
    report(Kind.PRIMARY_SERVING, B);
    assertThat(timelines())
        .containsOnlyOnce("\"from\":\"a:1\",\"to\":\"b:1\",\"outcome\":\"completed\"")
        .contains("c:1 had priority 200 and offset 60")
        .containsSubsequence("Last reply", "Primary lost", "Election", "Promoted", "Serving");
    assertThat(finished).hasSize(1);
    assertThat(finished.getFirst()).containsEntry("outageMs", 1030L);
  }

  @Test
  void aPrimaryThatReturnsIsRecordedOnlyAfterAnElection() {
    report(Kind.PRIMARY_ELECTED, A);
    report(Kind.PRIMARY_LOST, A);
    report(Kind.PRIMARY_ELECTED, A);
    assertThat(timelines()).isEqualTo("[]");
    report(Kind.PRIMARY_LOST, A);
    report(Kind.ELECTION_STARTED, B);
    report(Kind.PRIMARY_ELECTED, A);
    assertThat(timelines()).contains("abandoned", "Recovered");
  }
}
