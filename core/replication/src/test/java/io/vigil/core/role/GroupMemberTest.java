package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.Survival;
import io.vigil.core.consensus.View;
import io.vigil.core.propagation.Position;
import io.vigil.core.role.GroupMember.Kinship;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMemberTest {
  private static final View VIEW = new View("ours", 5, 1, List.of(new View.Voter("b", "b:1")), "");

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the replica's voter id, its group, facts, kinship
          ,  ,      empty leads,    EMPTY_FOUNDER
          ,  ,      empty,          STRANGER
          ,  ,      leads restored, STRANGER
          b, ours,  leads,          MEMBER
          c, ours,  leads,          STRANGER
          c, ours,  restored,       MEMBER_BEFORE_RESTORE
          c, other, restored,       STRANGER
          """)
  void aStrangersDataAreNotReplaced(String id, String group, String facts, Kinship expected) {
    Position theirs =
        new Position("", 1, "", 0, 0, "" + Position.PROTECTED)
            .with(Position.EMPTY, facts.contains("empty"));
    Status voter =
        id == null
            ? null
            : new Status(
                id,
                "",
                "",
                group,
                5,
                LogPosition.START,
                0,
                "",
                "",
                "",
                null,
                new Survival(0, LogPosition.START, LogPosition.START));
    assertThat(Kinship.of(theirs, voter, VIEW, facts.contains("leads"), facts.contains("restored")))
        .isEqualTo(expected);
  }
}
