package io.vigil.it.consistency;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** Judges what one process keeps, at rest, against the requests and failovers that it has seen. */
final class Growth {
  static final int MIN_SAMPLES = 4;

  private static final long BYTES_PER_REQUEST = 1;
  private static final long BYTES_PER_FAILOVER = 32 * 1024;
  private static final Pattern OWN_CLASS = Pattern.compile(": +(\\d+) +\\d+ +(io\\.vigil\\.\\S+)");

  /** {@code counts} has the objects of each class, and whatever else can be counted. */
  record Sample(long requests, long failovers, long heapBytes, Map<String, Long> counts) {}

  private final List<Sample> samples = new ArrayList<>();

  static Map<String, Long> objectsIn(String histogram) {
    Map<String, Long> counts = new TreeMap<>();
    OWN_CLASS
        .matcher(histogram)
        .results()
        .forEach(row -> counts.put(row.group(2), Long.parseLong(row.group(1))));
    return counts;
  }

  void add(Sample sample) {
    samples.add(sample);
  }

  /** Empty with fewer than {@link #MIN_SAMPLES}. */
  List<String> leaks() {
    List<String> leaks = new ArrayList<>();
    if (samples.size() < MIN_SAMPLES) {
      return leaks;
    }
    if (keepsRising(
        s -> s.heapBytes - BYTES_PER_REQUEST * s.requests - BYTES_PER_FAILOVER * s.failovers)) {
      leaks.add(heapRates());
    }
    for (String name : samples.getLast().counts.keySet()) {
      ToLongFunction<Sample> count = s -> s.counts.getOrDefault(name, 0L);
      if (keepsRising(s -> 2 * count.applyAsLong(s) - s.failovers)) {
        leaks.add("%s: %+.1f per failover".formatted(name, rate(count, Sample::failovers)));
      }
    }
    return leaks;
  }

  String heapRates() {
    return "heap: %+.2f bytes per request, or %+.0f per failover"
        .formatted(
            rate(Sample::heapBytes, Sample::requests), rate(Sample::heapBytes, Sample::failovers));
  }

  /** A pool that grows once raises one sample over the last, but a leak raises nearly all. */
  private boolean keepsRising(ToLongFunction<Sample> excess) {
    int rises = 0;
    for (int i = 1; i < samples.size(); i++) {
      rises += excess.applyAsLong(samples.get(i)) > excess.applyAsLong(samples.get(i - 1)) ? 1 : 0;
    }
    return change(excess) > 0 && 4 * rises >= 3 * (samples.size() - 1);
  }

  private double rate(ToLongFunction<Sample> of, ToLongFunction<Sample> per) {
    return (double) change(of) / Math.max(1, change(per));
  }

  private long change(ToLongFunction<Sample> of) {
    return of.applyAsLong(samples.getLast()) - of.applyAsLong(samples.getFirst());
  }
}
