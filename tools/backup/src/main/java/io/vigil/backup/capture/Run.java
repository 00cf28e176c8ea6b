package io.vigil.backup.capture;

import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Branch;
import io.vigil.backup.store.Store;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** What the threads of one run share. */
final class Run {
  private static final long FIRST_RETRY_MS = 100;
  private static final long LONGEST_RETRY_MS = 5000;

  /** Part of every object's name, so that two instances never overwrite each other. */
  final String id = String.format(Locale.ROOT, "%08x", ThreadLocalRandom.current().nextInt());

  final Store store;
  final Connector connector;
  final RunLog log;
  final AtomicLong uploadedBytes = new AtomicLong();
  final AtomicLong uploadErrors = new AtomicLong();
  final AtomicLong gaps = new AtomicLong();

  /** Completes with the failure that ends the run. */
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  private final LongSupplier clock;
  private final Map<String, Timeline> timelines = new ConcurrentHashMap<>();

  interface Task {
    void run() throws IOException;
  }

  Run(Store store, Connector connector, RunLog log, LongSupplier clock) {
    this.clock = clock;
    this.store = store;
    this.connector = connector;
    this.log = log;
  }

  /** Never goes back. */
  long nowMs() {
    return clock.getAsLong();
  }

  /**
   * Starts a thread, whose end completes the result. If it fails the run ends, rather than go on
   * without it.
   */
  CompletableFuture<Void> start(String name, Task task) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("vigil-backup-" + name)
        .start(
            () -> {
              try {
                task.run();
              } catch (IOException | RuntimeException | Error e) {
                failure.complete(e);
              }
              ended.complete(null);
            });
    return ended;
  }

  Timeline timeline(String history) {
    return timelines.computeIfAbsent(history, any -> new Timeline());
  }

  /** Notes how far each primary had written by {@code answeredMs}. */
  void polled(List<Primary> primaries, long answeredMs) {
    for (Primary primary : primaries) {
      if (primary.sample() != null) {
        timeline(primary.sample().history()).add(Timeline.Poll.of(primary, answeredMs));
      }
    }
    timelines.values().removeIf(each -> each.expire(answeredMs));
  }

  /** Returns the branch as of the time from which the child's link supplies the writes. */
  Branch branchOff(Branch branch) {
    Timeline child = timeline(branch.child());
    if (branch.failover()) {
      child.inherit(timeline(branch.parent()), branch.offset());
    }
    return new Branch(
        branch.parent(),
        branch.child(),
        branch.offset(),
        child.dateOfNext(branch.ms()),
        branch.failover());
  }

  void requireNoFailure() throws IOException {
    if (failure.isDone()) {
      throw new IOException(failure.join().toString(), failure.join());
    }
  }

  /** Stores an object, trying again until that works or it is no longer {@code wanted}. */
  boolean upload(String name, byte[] content, BooleanSupplier wanted) throws IOException {
    for (long waitMs = FIRST_RETRY_MS; wanted.getAsBoolean(); ) {
      try {
        // An attempt that failed may have stored it, and a locked bucket refuses a second copy.
        if (waitMs == FIRST_RETRY_MS) {
          store.put(name, content);
        } else if (!store.putIfAbsent(name, content)) {
          throw new IOException("another object is named " + name);
        }
        uploadedBytes.addAndGet(content.length);
        log.recovered("upload", "Writing to " + store + " works again");
        return true;
      } catch (IOException e) {
        uploadErrors.incrementAndGet();
        log.problem("upload", "Cannot write to " + store + ": " + e.getMessage());
      }
      Pause.forMs(waitMs);
      waitMs = Math.min(2 * waitMs, LONGEST_RETRY_MS);
    }
    return false;
  }
}
