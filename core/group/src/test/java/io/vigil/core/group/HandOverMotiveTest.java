package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.View;
import io.vigil.core.role.HandOver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandOverMotiveTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voters, sites, removed, final view, priority of a, failback, motive
          abc,   east,      b, true,  100, false, NONE
          abc,   east,      b, true,  100, true,  FAILBACK
          abc,   east,      b, true,  0,   true,  PRIORITY_ZERO
          abc,   east,      a, true,  0,   true,  REMOVED
          acxyz, east>west, b, true,  0,   true,  SITE_CHANGING
          ax,    east>west, b, true,  100, false, SITE_CHANGING
          axyz,  east>west, b, false, 100, false, SITE_CHANGING
          axyz,  east>west, b, true,  100, false, SITE_CHANGED
          """)
  void aPrimaryGivesWayForTheStrongestReason(
      String voters,
      String sites,
      String removed,
      boolean isFinal,
      int priority,
      boolean failback,
      HandOverMotive expected) {
    View view = Nodes.view(voters, sites, 1, 5, removed);
    assertThat(HandOverMotive.of(view, isFinal, "a", priority, failback)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # seconds at which the better node is in sync (negative: is not), those of the hand-overs
          0 9 10,         10
          0 -5 6 15 16,   16
          0 10 11 30 31,  10 31
          0 10 4000 4010, 10 4010
          """)
  void failbackWaitsLongerAfterEachAttempt(String seconds, String expected) {
    Failback failback = new Failback();
    var better = List.of(new HandOver.Successor(Nodes.address("b"), 1));
    List<String> due = new ArrayList<>();
    for (String word : seconds.split(" ", -1)) {
      long second = Long.parseLong(word);
      failback
          .due(second < 0 ? List.of() : better, Math.abs(second) * 1000)
          .ifPresent(node -> due.add(word));
    }
    assertThat(String.join(" ", due)).isEqualTo(expected);
  }
}
