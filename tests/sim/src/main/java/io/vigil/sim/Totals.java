package io.vigil.sim;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What happened how often in a world, over one seed or many. */
interface Totals<T> {
  void add(T other);

  /** The names of counts that must not be zero over a whole run, of those that are. */
  String missing();

  /** A count that must not be zero over a whole run. */
  record Count(String name, long value) {}

  static String zeros(Count... counts) {
    return Stream.of(counts)
        .filter(count -> count.value() == 0)
        .map(Count::name)
        .collect(Collectors.joining(", "));
  }
}
