package io.vigil.it.consistency;

import java.util.Collections;
import java.util.List;

/** What a process can leak, and the rule for whether it levels off. */
enum Resource {
  HEAP("heap KiB", 1_024),
  /** Compiled code and the heap's touched pages grow for a long time, by a few MiB. */
  RESIDENT("resident KiB", 8_192),
  DESCRIPTORS("descriptors", 3),
  THREADS("threads", 2),
  /** The AOF and the two files of the backlog swing by up to 2 MiB together. */
  DISK("disk KiB", 2_048),
  LOG("log KiB/round", 16);

  static final int SAMPLES_PER_ROUND = 3;

  /** One for the warm-up, and one for each part. */
  static final int MIN_ROUNDS = 4;

  final String label;
  final long tolerance;

  Resource(String label, long tolerance) {
    this.label = label;
    this.tolerance = tolerance;
  }

  /** The minima of a run's last three parts. */
  record Trend(List<Long> minima, boolean grows) {}

  /**
   * The first quarter or more is warm-up. The parts have whole rounds, and so the same faults.
   * Their minima ignore bursts and the sawtooth of an AOF or archive. A pool that grows once raises
   * one minimum over the last, but a leak raises both, unless it begins late.
   */
  Trend trend(List<Long> samples) {
    int length = samples.size() / SAMPLES_PER_ROUND / MIN_ROUNDS * SAMPLES_PER_ROUND;
    int end = samples.size();
    long first = Collections.min(samples.subList(end - 3 * length, end - 2 * length));
    long second = Collections.min(samples.subList(end - 2 * length, end - length));
    long third = Collections.min(samples.subList(end - length, end));
    boolean steadily = second - first > tolerance && third - second > tolerance;
    boolean lately = third > 2 * Collections.max(samples.subList(0, end - 2 * length)) + tolerance;
    return new Trend(List.of(first, second, third), steadily || lately);
  }
}
