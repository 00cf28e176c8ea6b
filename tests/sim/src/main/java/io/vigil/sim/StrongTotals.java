package io.vigil.sim;

import io.vigil.sim.FaultStep.Fault;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/** What happened in runs of {@link StrongWorld}. */
final class StrongTotals implements Totals<StrongTotals> {
  enum Counter {
    GROUPS_OF_3,
    GROUPS_OF_5,
    CLUSTERS,
    SIMULATED_SECONDS,
    COMPLETED_REQUESTS,
    REFUSED_REQUESTS,
    UNKNOWN_OUTCOMES,
    ELECTIONS,
    MOVED_SLOTS,
    MODE_SWITCHES,
    MAJORITY_CHECKS,
    SHARED_CHANGES;

    boolean appliesTo(boolean group) {
      return group ? this != CLUSTERS && this != MOVED_SLOTS : this != SHARED_CHANGES;
    }
  }

  private final Map<Counter, Long> counters = new EnumMap<>(Counter.class);
  private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);

  final RelayTotals relay = new RelayTotals();

  private final boolean group;

  /** {@code group} if the runs are those of self-managed groups. */
  StrongTotals(boolean group) {
    this.group = group;
  }

  void count(Counter counter, long amount) {
    counters.merge(counter, amount, Long::sum);
  }

  void count(Fault fault, long amount) {
    faults.merge(fault, amount, Long::sum);
  }

  @Override
  public void add(StrongTotals other) {
    other.counters.forEach(this::count);
    other.faults.forEach(this::count);
  }

  @Override
  public String missing() {
    return Totals.zeros(
        Stream.concat(
                Stream.of(Counter.values())
                    .filter(each -> each.appliesTo(group))
                    .map(each -> new Count(each.name(), counters.getOrDefault(each, 0L))),
                Fault.of(group).stream()
                    .map(each -> new Count(each.name(), faults.getOrDefault(each, 0L))))
            .toArray(Count[]::new));
  }

  @Override
  public String toString() {
    return counters + "\nFaults: " + faults;
  }
}
