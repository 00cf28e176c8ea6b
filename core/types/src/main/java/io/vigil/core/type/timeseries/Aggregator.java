package io.vigil.core.type.timeseries;

import java.util.Locale;

/** The aggregation functions. RDB files store the ordinal plus one. */
enum Aggregator {
  MIN,
  MAX,
  SUM,
  AVG,
  COUNT,
  FIRST,
  LAST,
  RANGE,
  STD_P,
  STD_S,
  VAR_P,
  VAR_S,
  TWA,
  COUNTNAN,
  COUNTALL;

  /** As TS.INFO shows it. */
  final String upperCase = name().replace('_', '.');

  final String lowerCase = upperCase.toLowerCase(Locale.ROOT);

  /** The aggregator with a name in any case, or null. */
  static Aggregator named(String name) {
    for (Aggregator aggregator : values()) {
      if (aggregator.upperCase.equalsIgnoreCase(name)) {
        return aggregator;
      }
    }
    return null;
  }

  boolean counts() {
    return this == COUNT || this == COUNTNAN || this == COUNTALL;
  }

  /** False for a value that this function skips. */
  boolean accepts(double value) {
    return this == COUNTALL || Double.isNaN(value) == (this == COUNTNAN);
  }

  /** False if the result depends on the order of the values, so that it cannot reduce a group. */
  boolean reduces() {
    return this != FIRST && this != LAST && this != TWA;
  }
}
