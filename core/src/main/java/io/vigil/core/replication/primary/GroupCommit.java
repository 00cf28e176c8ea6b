package io.vigil.core.replication.primary;

import io.vigil.core.env.Timers;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Batches the stream while many clients wait in strong mode. Only the voters that a majority needs
 * are sent each batch at once. The others get it within {@link #DELAY_MS}, and take the place of a
 * voter that has fallen behind. This only delays bytes, so no guarantee depends on it.
 */
final class GroupCommit {
  private static final long DELAY_MS = 2;

  /** With fewer waiting clients, latency matters more than system calls. */
  private static final int MIN_WAITING = 8;

  private final Timers timers;
  private final Consumer<Replica> feed;
  private final Runnable feedAll;
  private boolean scheduled;

  GroupCommit(Timers timers, Consumer<Replica> feed, Runnable feedAll) {
    this.timers = timers;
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
      timers.schedule(
          DELAY_MS,
          () -> {
            scheduled = false;
            feedAll.run();
          });
    }

    for (Replica replica : List.copyOf(replicas)) {
      if (quorum.test(replica)) {
        feed.accept(replica);
      }
    }
  }
}
