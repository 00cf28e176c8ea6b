package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;

/** The seeds of a world that every full test run repeats. */
final class FixedSeeds {
  private static final int SEARCH_FACTOR = 10;

  private FixedSeeds() {}

  /** The first seeds must hold, and so must as many more as it takes to see every kind of event. */
  static <T extends Totals<T>> void assertHold(int seeds, LongFunction<SimMain.Summary<T>> world) {
    long seed = 1;
    T totals = totalsOf(world.apply(seed));
    while (seed < seeds || (!totals.missing().isEmpty() && seed < SEARCH_FACTOR * seeds)) {
      totals.add(totalsOf(world.apply(++seed)));
    }
    System.out.println(seed + " seeds: " + totals);
    assertThat(totals.missing()).as("kinds of event that never occurred").isEmpty();
  }

  private static <T extends Totals<T>> T totalsOf(SimMain.Summary<T> summary) {
    assertThat(summary.failures()).as("%s", summary).isEmpty();
    return summary.totals();
  }
}
