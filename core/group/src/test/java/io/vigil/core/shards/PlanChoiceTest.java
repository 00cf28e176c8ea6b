package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.shards.Planner.Holder;
import io.vigil.core.shards.Planner.Plan;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which slots the {@link Planner} picks, among shards of 1,000 bytes. */
class PlanChoiceTest {
  private final long[] sizes = new long[1000];

  private static Holder staying(String id, String slots, long roomBytes, int share) {
    return new Holder(id, SlotRanges.parse(slots), 1000, roomBytes, false, share, false);
  }

  private static Holder leaving(String slots) {
    return new Holder("leaving", SlotRanges.parse(slots), 1000, 0, true, 0, true);
  }

  private Planner planner(Holder... shards) {
    return new Planner(List.of(shards), sizes, new BitSet());
  }

  private static String describe(Plan plan) {
    return plan == null ? "nothing" : SlotRanges.text(plan.slots()) + " to " + plan.target();
  }

  private String drain(Holder... shards) {
    return describe(planner(shards).drain());
  }

  @Test
  void aDrainFillsTheLargestDeficitFirstAndStaysWithinTheRoom() {
    Arrays.fill(sizes, 10);
    assertThat(drain(leaving("0-9"), staying("x", "", 900, 3), staying("y", "", 900, 7)))
        .isEqualTo("3-9 to y");
    assertThat(drain(leaving("0-9"), staying("x", "", 80, 0), staying("y", "", 9, 7)))
        .isEqualTo("2-9 to x");
    assertThat(planner(leaving("0-9"), staying("x", "", 80, 0)).lackingBytes()).isEqualTo(20);
  }

  @Test
  void aLargeSlotGoesFirstToTheEmptiestShardWithRoom() {
    sizes[0] = 200;
    sizes[1] = 201;
    sizes[10] = 100;
    assertThat(
            drain(
                leaving("0-9"),
                staying("x", "", 199, 9),
                staying("y", "10-10", 200, 9),
                staying("z", "", 200, 0)))
        .isEqualTo("0-0 to z");
    assertThat(drain(leaving("0-1"), leaving("2-3"), staying("x", "", 199, 9)))
        .isEqualTo("2-3 to x");
  }

  @Test
  void aFullCacheTakesAnySlotThatFitsItsLimit() {
    Arrays.fill(sizes, 100);
    sizes[0] = 901;
    Holder cache = new Holder("cache", new BitSet(), 1000, 0, true, 99, false);
    assertThat(planner(leaving("0-19"), cache).lackingBytes()).isZero();
    assertThat(drain(leaving("0-19"), cache)).isEqualTo("1-19 to cache");
  }

  @ParameterizedTest
  @CsvSource({"60, 5-9 to y", "120, 4-8 to y"})
  void aMoveByNumberSkipsALargeSlotOnlyIfMoreSlotsThenFit(long topBytes, String plan) {
    Arrays.fill(sizes, 5);
    sizes[9] = topBytes;
    assertThat(describe(planner(staying("x", "0-9", 0, 5), staying("y", "", 900, 5)).byNumber()))
        .isEqualTo(plan);
  }

  @ParameterizedTest
  @CsvSource({"0-63, 0-0 to y", "0-64, nothing"})
  void aPlanSkipsFewerThan64Slots(String owned, String plan) {
    Arrays.fill(sizes, 1, 99, 1);
    assertThat(describe(planner(staying("x", owned, 0, 0), staying("y", "", 0, 99)).byNumber()))
        .isEqualTo(plan);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # case, bytes of slots 0 and 1, the target's room, plan
          within the tolerance,        100, 100, 900, nothing
          beyond it,                   100, 101, 900, 1-1 to y
          halves the difference,       300, 100, 900, 0-0 to y
          would overshoot further,     301, 99,  900, 1-1 to y
          has no room,                 300, 100, 299, 1-1 to y
          frees two percent,           500, 20,  900, nothing
          frees more,                  500, 21,  900, 1-1 to y
          target has two percent free, 500, 20,  20,  nothing
          """)
  void aMoveByBytesMustBeWorthwhile(String name, long one, long other, long room, String plan) {
    sizes[0] = one;
    sizes[1] = other;
    assertThat(describe(planner(staying("x", "0-9", 0, 0), staying("y", "", room, 0)).byBytes()))
        .as(name)
        .isEqualTo(plan);
  }

  @Test
  void smallSlotsMoveAsOneRangeWithoutEmptyEnds() {
    Arrays.fill(sizes, 100, 702, 1);
    sizes[600] = 0;
    Planner planner = planner(staying("x", "0-649,651-999", 0, 0), staying("y", "", 900, 0));
    assertThat(describe(planner.byBytes())).isEqualTo("400-649,651-701 to y");
    assertThat(planner.unbalanced()).as("no single slot is to blame").isNull();
  }

  @Test
  void aShardKeepsItsOnlySlot() {
    sizes[0] = 500;
    Holder full = staying("x", "0-0", 0, 0);
    Planner planner = planner(full, new Holder("y", new BitSet(), 99_000, 9000, false, 0, false));
    assertThat(planner.byBytes()).isNull();
    assertThat(planner.unbalanced()).isEqualTo(full);
  }

  // A tenth of the average share of two shards is 819 slots.
  @ParameterizedTest
  @CsvSource({"8192, 9011, true", "8192, 9012, false", "0, 0, true", "1, 0, false", "0, 1, false"})
  void sharesStayWithinATenthUnlessAShardLeavesOrReturns(int stored, int ideal, boolean stay) {
    Map<String, Integer> before = Map.of("x", stored, "y", KeySlot.COUNT - stored);
    Map<String, Integer> wanted = Map.of("x", ideal, "y", KeySlot.COUNT - ideal);
    assertThat(Shares.choose(before, wanted)).isSameAs(stay ? before : wanted);
  }
}
