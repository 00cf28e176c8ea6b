package io.vigil.backup.capture;

import io.vigil.backup.archive.Interval;
import java.util.List;

/** Records the times at which the archive was keeping up, and the gaps between them. */
final class Coverage {
  private final Journal journal;
  private long toMs;
  private int shardCount;

  Coverage(Journal journal) {
    this.journal = journal;
  }

  /** 0 until the archive has been current. */
  long toMs() {
    return toMs;
  }

  /** Takes the progress of every shard, each of which is current beyond {@link #toMs}. */
  void advance(List<Timeline.Progress> shards, long nowMs, String reasonIfGap) {
    long currentMs = shards.stream().mapToLong(Timeline.Progress::currentMs).min().orElseThrow();
    // A shard that has gone may be the one that was behind.
    long sinceMs =
        shards.stream()
            .mapToLong(Timeline.Progress::sinceMs)
            .reduce(shards.size() < shardCount ? currentMs : 0, Math::max);
    shardCount = shards.size();
    if (sinceMs - toMs <= Archiver.GAP_MS) {
      journal.cover(new Interval(toMs, currentMs));
      toMs = currentMs;
      return;
    }
    if (toMs > 0) {
      journal.gap(reasonIfGap);
    }
    // The writes of the gap are dated at its end, so currentMs may lack very old ones.
    toMs = nowMs + 1;
  }
}
