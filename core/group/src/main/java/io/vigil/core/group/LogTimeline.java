package io.vigil.core.group;

import io.vigil.core.base.Sequences;
import io.vigil.core.consensus.LogPosition;
import java.util.ArrayList;
import java.util.List;

/** Where the primary's log ended at which time, which turns a node's position into an age. */
final class LogTimeline {
  private static final int MAX_SAMPLES = 512;
  private static final long MIN_GAP_MS = 20;

  /** Every write that was acknowledged before this monotonic time lies within the position. */
  record Sample(LogPosition position, long atMs) {}

  private final List<Sample> samples = new ArrayList<>();

  void add(LogPosition position, long atMs) {
    if (!samples.isEmpty() && atMs - Sequences.last(samples).atMs < MIN_GAP_MS) {
      return;
    }
    samples.add(new Sample(position, atMs));
    if (samples.size() > MAX_SAMPLES) {
      thin(atMs);
    }
  }

  /** Keeps the gaps within about a tenth of their age, so that years fit. */
  private void thin(long nowMs) {
    for (int i = samples.size() - 2; i > 0; i--) {
      long laterMs = samples.get(i + 1).atMs;
      if (laterMs - samples.get(i - 1).atMs <= (nowMs - laterMs) / 10) {
        samples.remove(i);
      }
    }
  }

  /** The latest sample that a log of this length includes; null if there is none. */
  Sample latestWithin(LogPosition position) {
    int index = indexWithin(position);
    return index < 0 ? null : samples.get(index);
  }

  /**
   * About when the primary's log grew beyond that position; {@code unknownMs} if before all
   * samples.
   */
  long passedMs(LogPosition position, long unknownMs) {
    int index = indexWithin(position);
    if (index < 0) {
      return unknownMs;
    }
    Sample before = samples.get(index);
    Sample after = index + 1 < samples.size() ? samples.get(index + 1) : null;
    if (after == null || after.position.epoch() != before.position.epoch()) {
      return before.atMs;
    }
    double share =
        (double) (position.offset() - before.position.offset())
            / (after.position.offset() - before.position.offset());
    return before.atMs + (long) (share * (after.atMs - before.atMs));
  }

  private int indexWithin(LogPosition position) {
    int index = samples.size() - 1;
    while (index >= 0 && samples.get(index).position.isAfter(position)) {
      index--;
    }
    return index;
  }
}
