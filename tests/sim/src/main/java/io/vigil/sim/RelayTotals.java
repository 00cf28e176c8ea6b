package io.vigil.sim;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/** What the clients of a {@link SteadyWorkload} saw. */
final class RelayTotals implements Totals<RelayTotals> {
  enum Counter {
    ANSWERED,
    ANSWERED_ACROSS_FAILOVER,
    ANSWERED_ACROSS_FAILOVER_BY_PROXY,
    REFUSED,
    CLOSED_WITH_OWN_NODE,
    CLOSED_BY_DRAIN,
    CLOSED_AS_IDLE,
    CLOSED_AT_TIME_LIMIT,
    // Requests left in doubt while the client's own node lives. The last three
    // are rare.
    UNKNOWN_AT_TIME_LIMIT,
    UNKNOWN_AFTER_THREE_PRIMARIES,
    UNKNOWN_AFTER_TORN_AOF,
    UNKNOWN_AFTER_OVERSIZED_REPLY,
    /** The next primary had loaded its data, and so lacked the latest messages. */
    SUBSCRIBER_CLOSED_AFTER_LOAD
  }

  private final Map<Counter, Long> counters = new EnumMap<>(Counter.class);

  void count(Counter counter) {
    counters.merge(counter, 1L, Long::sum);
  }

  @Override
  public void add(RelayTotals other) {
    other.counters.forEach((counter, count) -> counters.merge(counter, count, Long::sum));
  }

  @Override
  public String missing() {
    return Totals.zeros(
        Stream.of(Counter.values())
            .filter(each -> each.compareTo(Counter.UNKNOWN_AT_TIME_LIMIT) <= 0)
            .map(each -> new Count(each.name(), counters.getOrDefault(each, 0L)))
            .toArray(Count[]::new));
  }

  @Override
  public String toString() {
    return counters.toString();
  }
}
