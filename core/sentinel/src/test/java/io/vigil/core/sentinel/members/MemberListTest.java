package io.vigil.core.sentinel.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberListTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # dismissed, replaced, inSync, expected
          -, -, abc,
          -, -, de,  abcd
          -, -, e,   abce
          a, -, d,   bc
          -, b, d,   ac
          a, b, d,   bc
          """)
  void oneVoterChangesAtATime(String dismissed, String replaced, String inSync, String expected) {
    var list = new MemberList("origin", 1, List.of("a", "b", "c"), List.of("c"));
    MemberList next =
        list.next(
            Set.of(dismissed),
            (spare, voter) -> voter.equals(replaced),
            List.of("b", "c", "d", "e"),
            inSync::contains);
    assertThat(next == null ? null : String.join("", next.voters())).isEqualTo(expected);
  }
}
