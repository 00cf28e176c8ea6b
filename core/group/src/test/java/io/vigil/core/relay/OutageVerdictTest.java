package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.relay.OutageVerdict.Policy;
import io.vigil.core.relay.OutageVerdict.Snapshot;
import io.vigil.core.relay.OutageVerdict.Work;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # policy, work,               leased, primary is known
          DISMISS, NOTHING,             false, false, GIVE_UP
          DISMISS, SENT_WRITE,          true,  false, WAIT
          MOVE_ON, NOTHING,             false, false, WAIT
          MOVE_ON, IDLE_IN_TRANSACTION, false, false, WAIT
          MOVE_ON, IDLE_WITH_STATE,     false, true,  GIVE_UP
          MOVE_ON, SENT_WRITE,          false, true,  GIVE_UP
          STAY,    IDLE_WITH_STATE,     false, false, WAIT
          STAY,    LISTENING,           false, true,  GIVE_UP
          STAY,    SENT_READ,           true,  true,  GIVE_UP
          STAY,    SENT_WRITE,          false, true,  GIVE_UP
          OUTLAST, IDLE_WITH_STATE,     false, false, WAIT
          OUTLAST, UNSENT,              true,  true,  GIVE_UP
          OUTLAST, SENT_READ,           false, true,  WAIT
          OUTLAST, SENT_READ,           false, false, GIVE_UP
          OUTLAST, LISTENING,           false, false, WAIT
          OUTLAST, SENT_WRITE,          false, false, WAIT
          """)
  void afterTheClientTimeout(
      Policy policy, Work work, boolean leased, boolean primaryIsKnown, OutageVerdict verdict) {
    assertThat(OutageVerdict.of(new Snapshot(policy, work, leased, primaryIsKnown)))
        .isEqualTo(verdict);
  }
}
