package io.vigil.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Decides when a collection is worth its pause, by what the heap has beyond what the node holds in
 * data and buffers: garbage that has grown old, and regions that were used and are free now.
 *
 * <pre>
 *   committed heap  |------ held: pages, buffers ------|-- base --|-- slack --| collect
 * </pre>
 *
 * <p>The collector by itself would start a marking cycle for almost every page that is added to a
 * heap which is as large as its data, and none for memory that a mass delete leaves behind. The
 * base is what the last collection left, since not all of it can go. While what is held does not
 * change much, less slack is tolerated. A collection in the middle of a bustle leaves what was in
 * use just then; so in quiet the excess is measured by the least ever seen, and what stays above it
 * is tried again, after twice as many looks each time. Called by one thread at a time; collections
 * run beside it.
 *
 * <p>The first collection of a process is slow, whatever it finds, as it touches the collector's
 * own code and tables for the first time: the program stands still for 16 ms, later for 2. So the
 * first look asks for one, before much depends on the process.
 */
final class HeapWatch {
  private static final long MIB = 1L << 20;

  /** A change of what is held, from one look to the next, up to which the node is calm. */
  private static final long CALM_BYTES = 4 * MIB;

  private final long maxBytes;
  private final LongSupplier committedBytes;
  private final Runnable collect;
  private final Executor beside;
  private boolean first;
  private long baseBytes = Long.MAX_VALUE;
  private long lastHeldBytes;
  private long leastBytes = Long.MAX_VALUE;
  private long lastCommittedBytes;
  private int quietLooks;
  private int patienceLooks = 1;
  private boolean collected;
  private volatile boolean collecting;

  /** The heap of this process, if its collector can collect beside the program. */
  static HeapWatch ofThisProcess() {
    Runtime runtime = Runtime.getRuntime();
    return new HeapWatch(
        runtime.maxMemory(), runtime::totalMemory, System::gc, HeapWatch::startBeside, true);
  }

  private static void startBeside(Runnable job) {
    try {
      Daemons.start("vigil-collect", job);
    } catch (OutOfMemoryError e) { // of threads, the JDK means
      throw new RejectedExecutionException(e);
    }
  }

  /**
   * @param maxBytes limit of the heap
   * @param committedBytes what it has of that now
   * @param collect runs a collection that gives memory back, and returns when it has ended
   * @param beside runs it without waiting for it
   * @param first collect at the first look in any case
   */
  HeapWatch(
      long maxBytes,
      LongSupplier committedBytes,
      Runnable collect,
      Executor beside,
      boolean first) {
    this.maxBytes = maxBytes;
    this.committedBytes = committedBytes;
    this.collect = collect;
    this.beside = beside;
    this.first = first;
  }

  /** A regular look, when the node holds {@code heldBytes}. */
  void look(long heldBytes) {
    boolean calm = Math.abs(heldBytes - lastHeldBytes) < CALM_BYTES;
    lastHeldBytes = heldBytes;
    if (collecting) {
      return;
    }
    long committed = committedBytes.getAsLong();
    boolean quiet = calm && committed - lastCommittedBytes < 2 * CALM_BYTES;
    lastCommittedBytes = committed;
    long excessBytes = committed - heldBytes;
    leastBytes = Math.min(leastBytes, excessBytes);
    long slackBytes = slackBytes(calm, heldBytes);
    if (collected || excessBytes < baseBytes) {
      baseBytes = excessBytes;
      collected = false;
    }
    quietLooks = quiet ? quietLooks + 1 : 0;
    if (!quiet) {
      patienceLooks = 1;
    }
    boolean bustleIsOver = quietLooks >= patienceLooks;
    if (first) {
      first = false;
      startCollection();
    } else if (excessBytes - (bustleIsOver ? leastBytes : baseBytes) > slackBytes) {
      patienceLooks = quiet ? 2 * patienceLooks : 1;
      quietLooks = 0;
      startCollection();
    }
  }

  private void startCollection() {
    collecting = true;
    try {
      beside.execute(this::collect);
    } catch (RejectedExecutionException ignored) {
      collecting = false; // A later look tries again.
    }
  }

  private long slackBytes(boolean calm, long heldBytes) {
    long fixed = Math.min(calm ? 8 * MIB : 64 * MIB, maxBytes / 16);
    return fixed + heldBytes / (calm ? 32 : 8);
  }

  private void collect() {
    collect.run();
    collected = true;
    collecting = false; // Published last: the next look sees what stands above it.
  }
}
