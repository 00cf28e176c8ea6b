package io.vigil.backup.capture;

import io.vigil.backup.archive.Interval;

/** Records the times at which the archive was keeping up, and the gaps between them. */
final class Coverage {
  private final Journal journal;
  private long toMs;

  Coverage(Journal journal) {
    this.journal = journal;
  }

  /** 0 until the archive has been current. */
  long toMs() {
    return toMs;
  }

  /** Every write up to {@code currentMs}, which is after {@link #toMs}, has arrived by now. */
  void advance(long currentMs, long nowMs, String reasonIfGap) {
    if (currentMs - toMs <= Archiver.GAP_MS) {
      journal.cover(new Interval(toMs, currentMs));
      toMs = currentMs;
      return;
    }
    if (toMs > 0) {
      journal.gap(reasonIfGap);
    }
    // Writes from a backlog are dated by their arrival, so currentMs may lack very old ones.
    toMs = nowMs + 1;
  }
}
