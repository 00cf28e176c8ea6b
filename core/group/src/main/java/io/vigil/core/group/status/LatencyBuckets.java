package io.vigil.core.group.status;

import io.vigil.core.propagation.Position;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A sparse histogram that is small enough to send, with eight buckets for each doubling. */
final class LatencyBuckets {
  private static final double PER_NEPER = 8 / StrictMath.log(2);

  private final Map<Long, Long> counts = new TreeMap<>();

  void record(long micros, long count) {
    counts.merge(
        Math.round(PER_NEPER * StrictMath.log((double) Math.max(1, micros))), count, Long::sum);
  }

  /** Adds what {@link #encode} has returned. */
  void add(String encoded) {
    for (String bucket : encoded.split(" ", -1)) {
      String[] parts = bucket.split(":", -1);
      if (parts.length == 2 && Position.number(parts[1]) > 0) {
        counts.merge(Position.number(parts[0]), Position.number(parts[1]), Long::sum);
      }
    }
  }

  String encode() {
    return counts.entrySet().stream()
        .map(each -> each.getKey() + ":" + each.getValue())
        .collect(Collectors.joining(" "));
  }

  /** In microseconds; null if nothing was recorded. */
  Long percentile(double percent) {
    double left = percent / 100 * counts.values().stream().mapToLong(Long::longValue).sum();
    for (Map.Entry<Long, Long> each : counts.entrySet()) {
      left -= each.getValue();
      if (left <= 0) {
        return Math.round(StrictMath.exp(each.getKey() / PER_NEPER));
      }
    }
    return null;
  }
}
