package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderGuardTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # facts, gives, takes, accepts a grant
          idle,       true,  true,  true
          unlisted,   false, false, false
          stranger,   false, false, false
          unsettled,  false, false, true
          moving,     false, false, false
          transfer,   false, false, true
          granting,   true,  true,  false
          outdated,   true,  true,  false
          leaving,    true,  false, true
          leaderless, false, true,  true
          """)
  void slotsChangeOnlyInAShardAtRest(String fact, boolean gives, boolean takes, boolean grant) {
    OrderGuard guard = guard(fact);
    String sender = fact.equals("stranger") ? "x" : "first";
    assertThat(guard.mayGive(sender, slots("0-4"), !fact.equals("leaderless"))).isEqualTo(gives);
    assertThat(guard.mayTake(sender, "own", slots("10-14"))).isEqualTo(takes);
    assertThat(guard.takesGrantFrom(sender)).isEqualTo(grant || fact.equals("outdated"));
    assertThat(guard.takesGrantFrom(sender) && guard.isStillAt(7)).isEqualTo(grant);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # slots, gives, takes
          0-9,   true,  false
          9-10,  false, false
          10-19, false, true
          '',    false, true
          """)
  void aShardGivesOnlyItsOwnSlotsAndTakesOnlyOthers(String range, boolean gives, boolean takes) {
    assertThat(guard("idle").mayGive("first", slots(range), true)).isEqualTo(gives);
    assertThat(guard("idle").mayTake("first", "own", slots(range))).isEqualTo(takes);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # fact after the keys were saved, valid
          granting, true
          moving,   false
          outdated, false
          """)
  void aPostponedGrantIsCheckedAgain(String fact, boolean valid) {
    assertThat(guard(fact).isStillAt(7)).isEqualTo(valid);
  }

  private static BitSet slots(String range) {
    return SlotLedger.parse(range.replace('-', ',')).owned();
  }

  private static OrderGuard guard(String fact) {
    String map = "1;0;1;first/0/a:1;own/" + (fact.equals("leaving") ? 1 : 0) + "/b:1";
    return new OrderGuard(
        fact.equals("unlisted") ? null : ShardMap.parse(map),
        SlotLedger.parse(fact.equals("transfer") ? "0,9/m:out:first:a:20,29" : "0,9"),
        fact.equals("outdated") ? 8 : 7,
        !fact.equals("unsettled"),
        fact.equals("moving"),
        fact.equals("granting"));
  }
}
