package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.propagation.Position;
import io.vigil.core.role.RestartCheck.State;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartedPrimaryTest {
  // The flags: synced, protected, a candidate, and z for empty.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # state, loaded offset, written, uptime s, replica's offset, its flags, verdict
          WAITING,   9, false, 1,   9,  spc,  NOTHING_TO_KEEP
          WAITING,   9, false, 1,   10, spc,  GIVE_WAY
          WAITING,   9, false, 1,   10, sc,   OVERWRITE
          WAITING,   9, false, 1,   10, c,    NOTHING_TO_KEEP
          WAITING,   9, false, 1,   10, sp,   REFUSE
          SERVING,   9, false, 10,  10, sp,   OVERWRITE
          BEHIND,    9, false, 10,  10, sp,   REFUSE
          RESTORED,  9, false, 1,   10, spc,  OVERWRITE_WITH_BACKUP
          SERVING,   9, false, 999, 10, spc,  GIVE_WAY
          SERVING,   9, true,  3,   10, spc,  OVERWRITE
          UNCHECKED, 9, true,  3,   10, spc,  GIVE_WAY
          SERVING,   ,  true,  300, 10, spc,  GIVE_WAY
          SERVING,   ,  true,  301, 10, spc,  OVERWRITE
          UNCHECKED, ,  false, 1,   10, spcz, NOTHING_TO_KEEP
          """)
  void aReplicaKeepsWhatItsPrimaryHasLost(
      State state,
      Long offset,
      boolean written,
      long uptime,
      long theirs,
      String flags,
      RestartedPrimary.Verdict expected) {
    boolean empty = offset == null;
    Position loaded = empty ? null : new Position("group", 1, "old", offset, 0, "s");
    var primary =
        new RestartedPrimary(
            state, loaded, "new", empty, empty && !written, written, uptime * 1000, false);
    assertThat(primary.judge(new Position("group", 1, "old", theirs, 0, flags)))
        .isEqualTo(expected);
  }
}
