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
          # policy, work,           worker,     circumstances
          DISMISS, NOTHING,         NONE,       proxy silent,        GIVE_UP
          DISMISS, SENT_WRITE,      NONE,       leased,              WAIT
          DISMISS, SENT_WRITE,      WAITS,      silent,              GIVE_UP
          EXPIRE,  NOTHING,         NONE,       node,                WAIT
          EXPIRE,  IDLE_WITH_STATE, NONE,       proxy,               WAIT
          EXPIRE,  READING,         NONE,       proxy silent leased, GIVE_UP
          EXPIRE,  SENT_WRITE,      NONE,       proxy silent,        GIVE_UP
          EXPIRE,  READING,         LISTENS,    proxy silent,        GIVE_UP
          EXPIRE,  UNSENT,          WAITS,      proxy,               GIVE_UP
          OUTLAST, IDLE_WITH_STATE, NONE,       node silent,         GIVE_UP
          OUTLAST, IDLE_WITH_STATE, NONE,       proxy,               WAIT
          OUTLAST, IDLE_WITH_STATE, WAITS,      node,                WAIT
          OUTLAST, UNSENT,          NONE,       proxy silent leased, GIVE_UP
          OUTLAST, UNSENT,          RECONNECTS, proxy silent,        WAIT
          OUTLAST, UNSENT,          RECONNECTS, proxy,               GIVE_UP
          OUTLAST, UNSENT,          RECONNECTS, node silent,         GIVE_UP
          OUTLAST, UNSENT,          WAITS,      node,                WAIT
          OUTLAST, READING,         NONE,       proxy silent,        WAIT
          OUTLAST, READING,         NONE,       proxy,               GIVE_UP
          OUTLAST, READING,         NONE,       node silent,         GIVE_UP
          OUTLAST, READING,         LISTENS,    proxy,               WAIT
          OUTLAST, SENT_WRITE,      NONE,       proxy silent,        WAIT
          OUTLAST, SENT_WRITE,      NONE,       proxy,               GIVE_UP
          OUTLAST, SENT_WRITE,      NONE,       node silent,         GIVE_UP
          OUTLAST, SENT_WRITE,      RECONNECTS, node silent,         WAIT
          OUTLAST, SENT_WRITE,      RECONNECTS, node,                GIVE_UP
          """)
  void afterTheClientTimeout(
      Policy policy, Work work, Worker worker, String circumstances, OutageVerdict verdict) {
    Snapshot client =
        new Snapshot(
            policy,
            work,
            worker,
            circumstances.contains("proxy"),
            circumstances.contains("silent"),
            circumstances.contains("leased"));
    assertThat(OutageVerdict.of(client)).isEqualTo(verdict);
  }
}
