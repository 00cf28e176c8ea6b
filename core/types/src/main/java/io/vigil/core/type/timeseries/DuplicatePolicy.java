package io.vigil.core.type.timeseries;

import io.vigil.core.base.Arguments;

/** What a sample does to an existing one with its timestamp. Ordinals are stored in RDB files. */
enum DuplicatePolicy {
  /** Follows {@code ts-duplicate-policy}. */
  NONE,
  BLOCK,
  LAST,
  FIRST,
  MIN,
  MAX,
  SUM;

  private static final DuplicatePolicy[] ALL = values();

  /** The policy that an argument names, or null. */
  static DuplicatePolicy named(Arguments arguments, int index) {
    return arguments.constant(index, ALL);
  }

  boolean accepts(double old, double fresh) {
    return this == LAST
        || this == FIRST
        || (this != BLOCK && Double.isNaN(old) == Double.isNaN(fresh));
  }

  /** The value to keep. A number always wins over NaN. */
  double merge(double old, double fresh) {
    if (Double.isNaN(old) || Double.isNaN(fresh)) {
      return Double.isNaN(old) ? fresh : old;
    }
    return switch (this) {
      case LAST -> fresh;
      case MIN -> fresh < old ? fresh : old;
      case MAX -> fresh > old ? fresh : old;
      case SUM -> old + fresh;
      case NONE, BLOCK, FIRST -> old;
    };
  }
}
