package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.KeySlot;
import io.vigil.core.shards.Planner.Holder;
import io.vigil.core.shards.Planner.Plan;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plans end, overfill no shard and leave none far fuller than another without naming why. */
class PlannerTest {
  private static final int SEEDS = 40;
  private static final int MOST_PLANS = 60;
  private static final long MIB = 1 << 20;

  private long[] sizes;
  private long[] capacities;
  private BitSet[] slots;
  private int[] shares;
  private int leaving = -1;

  /** The first shard has all slots, and a few of them are large. */
  private void draw(Random random) {
    int count = 2 + random.nextInt(4);
    capacities =
        IntStream.range(0, count).mapToLong(i -> (100 + random.nextInt(400)) * MIB).toArray();
    slots = IntStream.range(0, count).mapToObj(i -> new BitSet()).toArray(BitSet[]::new);
    slots[0].set(0, KeySlot.COUNT);
    sizes = new long[KeySlot.COUNT];
    Arrays.fill(sizes, random.nextInt(3) * capacities[0] / 5 / KeySlot.COUNT);
    int large = 1 + random.nextInt(20);
    for (int i = 0; i < large; i++) {
      sizes[random.nextInt(KeySlot.COUNT / (1 + random.nextInt(3)))] += capacities[0] / 2 / large;
    }
    long total = Arrays.stream(capacities).sum();
    shares = Arrays.stream(capacities).mapToInt(c -> (int) (c * KeySlot.COUNT / total)).toArray();
    shares[0] += KeySlot.COUNT - Arrays.stream(shares).sum();
    leaving = -1;
  }

  private long used(int shard) {
    return slots[shard].stream().mapToLong(slot -> sizes[slot]).sum();
  }

  private long room(int shard) {
    return Math.max(0, capacities[shard] - capacities[shard] / Rebalancer.HEADROOM - used(shard));
  }

  private Planner planner(BitSet excluded) {
    List<Holder> holders =
        IntStream.range(0, slots.length)
            .mapToObj(
                i ->
                    new Holder(
                        "" + i,
                        slots[i],
                        capacities[i],
                        room(i),
                        false,
                        i == leaving ? 0 : shares[i],
                        i == leaving))
            .toList();
    return new Planner(holders, sizes, excluded);
  }

  private void carryOut(Plan plan) {
    int target = Integer.parseInt(plan.target());
    assertThat(planner(new BitSet()).bytes(plan.slots())).isLessThanOrEqualTo(room(target));
    slots[Integer.parseInt(plan.source())].andNot(plan.slots());
    slots[target].or(plan.slots());
  }

  private void balance(BitSet excluded) {
    for (int plans = 0; ; plans++) {
      assertThat(plans).isLessThan(MOST_PLANS);
      Plan byNumber = planner(excluded).byNumber();
      Plan plan = byNumber == null ? planner(excluded).byBytes() : byNumber;
      if (plan == null) {
        return;
      }
      carryOut(plan);
      if (byNumber == null) {
        Arrays.setAll(shares, i -> slots[i].cardinality());
      }
    }
  }

  @Test
  void balancingEndsWithEvenShardsOrNamesTheSlotThatPreventsIt() {
    for (int seed = 0; seed < SEEDS; seed++) {
      draw(new Random(seed));
      balance(new BitSet());

      double[] fills =
          IntStream.range(0, slots.length)
              .mapToDouble(i -> (double) used(i) / capacities[i])
              .sorted()
              .toArray();
      double most = fills[fills.length - 1];
      if (planner(new BitSet()).unbalanced() == null) {
        assertThat(most - fills[0]).as("seed " + seed).isLessThanOrEqualTo(Planner.tolerance(most));
      }
    }
  }

  @Test
  void aDrainThatFitsEnds() {
    for (int seed = 0; seed < SEEDS; seed++) {
      draw(new Random(seed));
      balance(new BitSet());
      leaving = slots.length - 1;
      for (int plans = 0; !slots[leaving].isEmpty(); plans++) {
        assertThat(plans).as("seed " + seed).isLessThan(MOST_PLANS);
        carryOut(planner(new BitSet()).drain());
      }
    }
  }

  @Test
  void aSlotThatIsSetAsideStaysAndTheOthersMove() {
    draw(new Random(1));
    Arrays.fill(sizes, 1_000);
    Backoff backoff = new Backoff();
    backoff.failed(slots[0], KeySlot.COUNT - 1, "the key 'big' is too large", 0);

    balance(backoff.excluded(1));

    assertThat(slots[0].get(KeySlot.COUNT - 1)).isTrue();
    assertThat(slots[0].cardinality()).isEqualTo(shares[0]);
    assertThat(backoff.describe(1)).isEqualTo("slot 16383: the key 'big' is too large");
    assertThat(backoff.isDue(1)).isFalse();
    assertThat(backoff.excluded(60_000).isEmpty()).isTrue();
  }
}
