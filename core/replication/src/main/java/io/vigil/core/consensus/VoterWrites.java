package io.vigil.core.consensus;

import io.vigil.core.env.Offload;
import io.vigil.core.env.Offload.FileJob;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Runs a voter's disk operations one at a time. In a group they are jobs, because every node has
 * clients. Elsewhere, and at a shutdown, they block, and each callback runs before its call
 * returns.
 */
final class VoterWrites {
  private static final String LANE = "vote";

  private final Offload offload;
  private final Storage storage;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean background;
  private boolean busy;

  VoterWrites(Offload offload, Storage storage, boolean background) {
    this.offload = offload;
    this.storage = storage;
    this.background = background;
  }

  boolean isBusy() {
    return busy;
  }

  /** Runs {@code action}, which may begin an operation, after all that were asked for earlier. */
  void whenIdle(Runnable action) {
    if (busy) {
      waiting.add(action);
    } else {
      action.run();
    }
  }

  /** Only while idle. {@code then} receives the failure, or null. */
  void write(FileJob job, Consumer<Exception> then) {
    if (background) {
      busy = true;
      offload.run(LANE, job, failure -> ended(() -> then.accept(failure)));
    } else {
      then.accept(job.attempt());
    }
  }

  /**
   * Fsyncs the AOF; only while idle. {@code then} runs if that succeeds. False if it has failed
   * already.
   */
  boolean force(Runnable then) {
    if (background) {
      busy = storage.forceLater(forced -> ended(forced ? then : () -> {}));
      return busy;
    }
    boolean forced = storage.force();
    if (forced) {
      then.run();
    }
    return forced;
  }

  private void ended(Runnable then) {
    busy = false;
    then.run();
    while (!busy && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  /** Waits for the write in progress, and makes all later operations block. */
  void block() {
    background = false;
    offload.await(LANE);
  }
}
