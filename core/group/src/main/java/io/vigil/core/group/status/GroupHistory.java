package io.vigil.core.group.status;

import io.vigil.core.group.status.Observation.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The newest observations of all nodes. What it keeps does not depend on the order of their
 * arrival, so nodes that have exchanged theirs have the same history.
 */
final class GroupHistory {
  private final Map<Kind, NavigableMap<Observation, Long>> byKind = new EnumMap<>(Kind.class);
  private final NavigableMap<Long, Observation> byArrival = new TreeMap<>();
  private long arrivals;

  GroupHistory() {
    for (Kind kind : Kind.values()) {
      byKind.put(kind, new TreeMap<>(Observation.BY_TIME));
    }
  }

  void add(Observation observation) {
    NavigableMap<Observation, Long> kept = byKind.get(observation.kind());
    if (kept.putIfAbsent(observation, arrivals + 1) == null) {
      byArrival.put(++arrivals, observation);
    }
    if (kept.size() > observation.kind().capacity) {
      byArrival.remove(kept.pollFirstEntry().getValue());
    }
  }

  void dropBefore(Kind kind, long timeMs) {
    NavigableMap<Observation, Long> kept = byKind.get(kind);
    while (!kept.isEmpty() && kept.firstKey().timeMs() < timeMs) {
      byArrival.remove(kept.pollFirstEntry().getValue());
    }
  }

  /** Oldest first; {@code toMs} is exclusive. */
  List<Observation> between(Kind kind, long fromMs, long toMs) {
    Observation from = new Observation(kind, fromMs, "", "");
    return List.copyOf(byKind.get(kind).subMap(from, new Observation(kind, toMs, "", "")).keySet());
  }

  /** Oldest first. */
  List<Observation> all(Kind kind) {
    return List.copyOf(byKind.get(kind).keySet());
  }

  /** What has arrived after the given number, by its number. */
  SortedMap<Long, Observation> after(long arrival) {
    return byArrival.tailMap(arrival, false);
  }
}
