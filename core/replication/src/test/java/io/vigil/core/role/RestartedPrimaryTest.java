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

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          # case, file's group, file's flags, replica's group, its id, offset and flags, stranger, ahead
          has this run's history,           g,  s,  g,  new,   10, spc,   false, false
          is empty beside loaded keys,      g,  s,  g,  old,   10, spcz,  false, true
          has a copy that the file lacks,   g,  '', g,  old,   5,  spc,   false, true
          is in another established group,  g,  s,  h,  other, 5,  spce,  false, true
          has only a provisional group,     g,  s,  h,  other, 5,  spc,   false, false
          is behind in the same group,      g,  s,  g,  old,   5,  spce,  false, false
          continues a Redis file,           '', s,  '', old,   10, spc,   false, true
          is level with a Redis file,       '', s,  g,  old,   9,  spc,   false, false
          has a group after a Redis file,   '', s,  g,  other, 5,  spc,   false, true
          is unrelated to a Redis file,     '', s,  '', other, 10, spc,   false, false
          returns to a verified node,       g,  s,  h,  other, 5,  spcvr, true,  true
          is new to a verified node,        g,  s,  h,  other, 10, spcv,  true,  false
          returns to an unverified node,    g,  s,  h,  other, 10, spcr,  true,  false
          """)
  void offsetsAreComparedOnlyWithinOneHistory(
      String replica,
      String fileGroup,
      String fileFlags,
      String group,
      String id,
      long offset,
      String flags,
      boolean stranger,
      boolean ahead) {
    Position loaded = new Position(fileGroup, 1, "old", 9, 0, fileFlags);
    var primary =
        new RestartedPrimary(State.WAITING, loaded, "new", false, false, true, 0, stranger);
    assertThat(primary.judge(new Position(group, 1, id, offset, 0, flags)))
        .as("a replica that " + replica)
        .isEqualTo(
            ahead ? RestartedPrimary.Verdict.GIVE_WAY : RestartedPrimary.Verdict.NOTHING_TO_KEEP);
  }
}
