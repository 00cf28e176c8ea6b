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

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # node (c is removed), voter, priority, sites, a serves, may lead
          b, true,  1, east,      true,  true
          b, false, 1, east,      true,  false
          b, true,  0, east,      true,  false
          c, true,  1, east,      true,  false
          x, true,  1, east,      true,  false
          x, true,  1, east,      false, true
          x, true,  1, east>west, true,  true
          b, true,  1, east>west, true,  true
          """)
  void theRoleGoesToAVoterAndStaysInTheWantedSite(
      String id, boolean voter, int priority, String sites, boolean serving, boolean expected) {
    var heir =
        new Member(Nodes.address(id), id, id, false, voter, false, true, 0, 0, priority, 0, true);
    View view = Nodes.view("abcx", sites, 1, 5, "c");
    assertThat(HandOverMotive.mayLead(heir, view, serving ? "a" : null)).isEqualTo(expected);
  }
}
