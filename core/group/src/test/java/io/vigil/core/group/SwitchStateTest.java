package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.consensus.View;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchStateTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # order for the west, voters, sites, switches, primary, replying, late, progress
          check,    xyz,  west,      1, x, abxy, false, NEEDLESS
          check,    xyz,  west,      1, x, axyz, false, UNCONFIRMED
          check,    abc,  east>west, 1, a, ab,   false, DONE
          check,    abc,  east,      0, a, ab,   false, WAITS
          check,    abc,  east,      0, ,  ab,   false, TIMED_OUT
          planned,  abc,  east,      0, a, ab,   false, WAITS
          planned,  axyz, east>west, 1, x, xy,   true,  TIMED_OUT
          planned,  xyz,  west,      1, x, xy,   true,  DONE
          planned,  abc,  east,      2, a, ab,   false, SUPERSEDED
          promote,  abc,  east,      0, ,  xy,   false, WAITS
          promote,  abc,  east,      0, a, xy,   false, SUPERSEDED
          promote,  xyz,  west,      1, y, xy,   false, SUPERSEDED
          promote,  xyz,  west,      1, x, xy,   false, DONE
          overrule, xyz,  west,      1, x, xy,   false, WAITS
          overrule, xyz,  west,      2, y, xy,   false, DONE
          overrule, abc,  east,      2, a, xy,   false, SUPERSEDED
          """)
  void anOrderOnNodeXEndsOnlyWithEvidence(
      String order,
      String voters,
      String sites,
      long switches,
      String primary,
      String replying,
      boolean late,
      SwitchState.Progress expected) {
    long epoch = switches == 2 ? Generations.FIRST << Generations.LOW_BITS : 5;
    View view = Nodes.view(voters, sites, switches, epoch);
    Address address = primary == null ? null : Nodes.address(primary);
    var state =
        new SwitchState(
            view,
            address,
            primary != null,
            view.sites().otherThan(view.sites().active()),
            replying::contains);
    var progress =
        switch (order) {
          case "check" -> state.ofCheck("west", false, false, late);
          case "planned" -> state.ofPlanned("west", 1, late);
          case "promote" -> state.ofPromotion("west", 1, "x".equals(primary), late);
          default -> state.ofOverruling("west", Nodes.VIEW, late);
        };
    assertThat(progress).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # site, replying, may overrule
          east, abxy,  true
          east, abxyz, false
          east, a,     false
          west, xy,    false
          """)
  void onlyAServingSiteOverrulesASilentOne(String site, String replying, boolean expected) {
    var state =
        new SwitchState(
            Nodes.view("abc", "east", 0, 5), Nodes.address("a"), true, "west", replying::contains);
    assertThat(state.mayOverrule(site)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # running ms, impossible ms, FORCE asked for ms, may begin, step
          24999, 2999, 0,    false, NONE
          3000,  3000, 0,    true,  TAKE_BACK
          25000, 0,    0,    true,  GIVE_UP
          0,     0,    1999, true,  BEGIN
          0,     0,    2000, true,  OVERRULE
          """)
  void thePrimaryTakesBackASwitchThatCannotFinish(
      long runsMs, long impossibleMs, long forcedMs, boolean mayBegin, SwitchDriver.Step expected) {
    assertThat(SwitchDriver.Step.of(runsMs, impossibleMs, forcedMs, mayBegin)).isEqualTo(expected);
  }

  @Test
  void anOrderToOverruleIsNotSupersededInAGroupWithoutSites() {
    View view = new View("group", 5, 1, Nodes.VIEW.voters(), "");
    var state = new SwitchState(view, null, false, "", id -> true);
    assertThat(state.ofOverruling("west", view, false)).isEqualTo(SwitchState.Progress.WAITS);
  }
}
