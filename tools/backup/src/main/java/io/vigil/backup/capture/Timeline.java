package io.vigil.backup.capture;

import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Checkpoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The polls of one history whose offsets have not arrived yet. They date the writes that arrive
 * late, so a stream that is behind leaves no gap. Thread-safe.
 */
final class Timeline {
  /** A stream that is further behind has a gap. */
  static final long KEPT_MS = 30_000;

  /**
   * The stream up to {@code offset} has every write before {@code askedMs}, and none after {@code
   * answeredMs}. {@code checkpoint} may be null.
   */
  record Poll(long askedMs, long answeredMs, long offset, Checkpoint checkpoint) {
    static Poll of(Primary primary, long answeredMs) {
      Sample sample = primary.sample();
      return new Poll(
          sample.ms(),
          answeredMs,
          sample.offset(),
          new Checkpoint(
              sample.ms(), sample.offset(), primary.epoch(), primary.slots(), primary.open()));
    }
  }

  /**
   * All writes before {@code currentMs} have arrived, and have their times since {@code sinceMs}.
   */
  record Progress(long sinceMs, long currentMs) {
    static final Progress NONE = new Progress(0, 0);

    Progress through(long ms) {
      return new Progress(ms - currentMs > Archiver.GAP_MS ? ms : sinceMs, Math.max(ms, currentMs));
    }
  }

  private final Deque<Poll> awaited = new ArrayDeque<>();
  private Progress progress = Progress.NONE;
  private long lastAskedMs;

  synchronized void add(Poll poll) {
    if (poll.askedMs > lastAskedMs) {
      lastAskedMs = poll.askedMs;
      awaited.add(poll);
    }
  }

  /** Adds what the replicas say, unless the shard has been out of sight before. */
  synchronized void extend(Poll poll) {
    if (poll.askedMs - lastAskedMs <= Archiver.GAP_MS) {
      add(poll);
    }
  }

  /** The oldest awaited poll, or null. */
  synchronized Poll next() {
    return awaited.peek();
  }

  /** The latest time at which the next byte to arrive can have been written. */
  synchronized long dateOfNext(long nowMs) {
    return awaited.isEmpty() ? nowMs : Math.min(nowMs, awaited.getFirst().answeredMs);
  }

  /** The stream has arrived up to {@code offset}. Collects the checkpoints that it has passed. */
  synchronized Progress reach(long offset, List<Checkpoint> passed) {
    while (!awaited.isEmpty() && awaited.getFirst().offset <= offset) {
      Poll poll = awaited.removeFirst();
      progress = progress.through(poll.askedMs);
      if (poll.checkpoint != null) {
        passed.add(poll.checkpoint);
      }
    }
    return progress;
  }

  /** The shard takes no writes, and nothing more will arrive before it does. */
  synchronized void standStill(long nowMs) {
    awaited.removeIf(each -> each.answeredMs <= nowMs);
    lastAskedMs = Math.max(lastAskedMs, nowMs);
    progress = progress.through(nowMs);
  }

  /** Continues {@code parent}, whose bytes up to {@code sharedOffset} this history has too. */
  void inherit(Timeline parent, long sharedOffset) {
    List<Poll> earlier;
    Progress reached;
    synchronized (parent) {
      earlier = List.copyOf(parent.awaited);
      reached = parent.progress;
    }
    synchronized (this) {
      progress = reached;
      for (Poll each : earlier.reversed()) {
        lastAskedMs = Math.max(lastAskedMs, each.askedMs);
        if (each.answeredMs <= dateOfNext(Long.MAX_VALUE)) {
          awaited.addFirst(
              each.offset <= sharedOffset
                  ? each
                  : new Poll(each.askedMs, each.answeredMs, sharedOffset, null));
        }
      }
    }
  }

  /** The stream goes on after a hole, so the awaited writes will never arrive. */
  synchronized void restart() {
    awaited.clear();
    progress = Progress.NONE;
  }

  /** Drops old polls; true if it knows nothing recent. */
  synchronized boolean expire(long nowMs) {
    awaited.removeIf(each -> nowMs - each.askedMs > KEPT_MS);
    return nowMs - lastAskedMs > KEPT_MS;
  }
}
