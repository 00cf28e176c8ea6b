package io.vigil.core.replication.primary;

import io.vigil.core.env.Timers;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Batches the stream while several clients wait in strong mode. Only the voters that a majority
 * needs are sent each batch at once. The others get it after {@link #MAX_CHECKS} checks, or at the
 * first that finds one of those voters stalled, whose place they then take. This only delays bytes,
 * so no guarantee depends on it.
 */
final class GroupCommit {
  private static final long CHECK_MS = 2;
  private static final int MAX_CHECKS = 5;

  /** With fewer waiting clients, latency matters more than system calls. */
  private static final int MIN_WAITING = 3;

  /** So much is worth a write. Waiting with more would limit the rate that a replica can follow. */
  static final int FULL_BATCH_BYTES = 64 * 1024;

  private final Timers timers;
  private final ToLongFunction<Replica> unsentBytes;
  private final Consumer<Replica> feed;
  private final Runnable feedAll;
  private boolean scheduled;

  GroupCommit(
      Timers timers,
      ToLongFunction<Replica> unsentBytes,
      Consumer<Replica> feed,
      Runnable feedAll) {
    this.timers = timers;
    this.unsentBytes = unsentBytes;
    this.feed = feed;
    this.feedAll = feedAll;
  }

  /** {@code quorum} is null outside strong mode; {@code waiting} counts held replies. */
  void send(Predicate<Replica> quorum, int waiting, Collection<Replica> replicas) {
    if (quorum == null || waiting < MIN_WAITING && !scheduled) {
      feedAll.run();
      return;
    }
    if (!scheduled) {
      scheduled = true;
      checkLater(quorum, replicas, slowestOffset(quorum, replicas), MAX_CHECKS);
    }
    for (Replica replica : List.copyOf(replicas)) {
      if (quorum.test(replica) || unsentBytes.applyAsLong(replica) >= FULL_BATCH_BYTES) {
        feed.accept(replica);
      }
    }
  }

  private void checkLater(
      Predicate<Replica> quorum, Collection<Replica> replicas, long before, int checksLeft) {
    timers.schedule(
        CHECK_MS,
        () -> {
          long reached = slowestOffset(quorum, replicas);
          scheduled = reached > before && checksLeft > 1;
          if (scheduled) {
            checkLater(quorum, replicas, reached, checksLeft - 1);
          } else {
            feedAll.run();
          }
        });
  }

  private static long slowestOffset(Predicate<Replica> quorum, Collection<Replica> replicas) {
    long slowest = Long.MAX_VALUE;
    for (Replica replica : replicas) {
      slowest = quorum.test(replica) ? Math.min(slowest, replica.acknowledgedOffset) : slowest;
    }
    return slowest == Long.MAX_VALUE ? 0 : slowest;
  }
}
