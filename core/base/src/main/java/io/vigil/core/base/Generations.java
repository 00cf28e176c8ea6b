package io.vigil.core.base;

import java.util.Map;
import java.util.TreeMap;

/**
 * The forced promotions that an observer has seen. Each starts a generation, which is the high bits
 * of its group's epoch. Whatever a primary of an earlier generation writes will be discarded.
 */
public final class Generations {
  public static final int LOW_BITS = 24;

  /** Lower epochs are all in generation 0, however many of them earlier releases have skipped. */
  public static final long FIRST = 1 << 16;

  private final Map<String, Long> latestByGroup = new TreeMap<>();

  public static long of(long epoch) {
    return epoch >> LOW_BITS < FIRST ? 0 : epoch >> LOW_BITS;
  }

  /** True if a forced promotion lies between the two epochs. */
  public static boolean separate(long earlier, long later) {
    return of(later) > of(earlier);
  }

  /** True if that generation is news. */
  public boolean observe(String group, long epoch) {
    boolean later = separate(latestByGroup.getOrDefault(group, 0L), epoch);
    if (later) {
      latestByGroup.put(group, epoch);
    }
    return later;
  }

  public boolean overrule(String group, long epoch) {
    return separate(epoch, latestByGroup.getOrDefault(group, 0L));
  }
}
