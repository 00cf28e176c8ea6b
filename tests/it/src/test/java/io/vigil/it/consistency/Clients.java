package io.vigil.it.consistency;

import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Paced client threads. Each library has a writer that gives up on a node quickly, and a writer and
 * a reader that stay with a deposed primary until it turns them away.
 */
final class Clients implements AutoCloseable {
  private static final int SHORT_TIMEOUT_MS = 500;
  private static final int LONG_TIMEOUT_MS = 10_000;
  private static final int RECONNECT_MS = 100;
  private static final int PROGRESS_REQUESTS = 3;

  private record Pace(int maxGapMs, double writeShare) {
    static final Pace USUAL = new Pace(20, 0.75);

    /** A near cache refuses keys that change after every few reads. */
    static final Pace MOSTLY_READS = new Pace(6, 0.05);
  }

  private final Pace pace;
  private final History history;
  private final List<Driver> drivers;
  private final List<Worker> workers = new ArrayList<>();
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean stopped;

  Clients(Deployment deployment, History history) {
    this.history = history;
    pace = deployment.options.nearCache() ? Pace.MOSTLY_READS : Pace.USUAL;
    drivers = List.of(new JedisDriver(deployment), new LettuceDriver(deployment));
    for (Driver driver : drivers) {
      workers.add(new Worker(driver, SHORT_TIMEOUT_MS, true));
      workers.add(new Worker(driver, LONG_TIMEOUT_MS, true));
      workers.add(new Worker(driver, LONG_TIMEOUT_MS, false));
    }
    workers.forEach(
        worker ->
            threads.add(
                CompletableFuture.runAsync(worker::run, Thread.ofPlatform().daemon()::start)));
  }

  private final class Worker {
    final Driver driver;
    final int timeoutMs;
    final boolean writes;

    /** A writer counts only its writes. */
    final AtomicLong successes = new AtomicLong();

    volatile String lastError = "none";

    Worker(Driver driver, int timeoutMs, boolean writes) {
      this.driver = driver;
      this.timeoutMs = timeoutMs;
      this.writes = writes;
    }

    void run() {
      ThreadLocalRandom random = ThreadLocalRandom.current();
      while (!stopped) {
        try (Driver.Link link = driver.connect(timeoutMs)) {
          while (!stopped) {
            boolean write = writes && random.nextDouble() < pace.writeShare();
            execute(link, history.invoke(link.toString(), write));
            successes.addAndGet(write == writes ? 1 : 0);
            pause(random.nextInt(pace.maxGapMs()));
          }
        } catch (IOException e) {
          lastError = e.getMessage();
          pause(RECONNECT_MS);
        }
      }
    }
  }

  static void pause(long durationMs) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(durationMs));
  }

  private void execute(Driver.Link link, Request request) throws IOException {
    List<String> replies = link.call(request.commands());
    if (!history.complete(request, replies)) {
      throw new IOException(link + " got " + replies);
    }
  }

  /** Waits for more acknowledged writes, of any client. */
  void awaitWrites() throws IOException {
    long wanted = writeCount() + 3 * PROGRESS_REQUESTS;
    Poll.until("acknowledged writes", () -> writeCount() >= wanted);
  }

  private long writeCount() {
    return workers.stream()
        .filter(worker -> worker.writes)
        .mapToLong(worker -> worker.successes.get())
        .sum();
  }

  /** Waits until every client has made progress. */
  void awaitAll() throws IOException {
    long[] before = workers.stream().mapToLong(worker -> worker.successes.get()).toArray();
    Poll.until(
        "all clients",
        () -> {
          for (int i = 0; i < before.length; i++) {
            threads.get(i).getNow(null); // Throws what ended a thread.
            if (workers.get(i).successes.get() < before[i] + PROGRESS_REQUESTS) {
              throw new IOException(
                  "a client is stuck; its last error: " + workers.get(i).lastError);
            }
          }
          return true;
        });
  }

  /** Stops the threads and reads every object once more. */
  void finish() throws IOException {
    stopped = true;
    threads.forEach(CompletableFuture::join);
    Deque<String> unread = new ArrayDeque<>(history.objects());
    Poll.until(
        "the final reads",
        () -> {
          try (Driver.Link link = drivers.getFirst().connect(LONG_TIMEOUT_MS)) {
            for (; !unread.isEmpty(); unread.pop()) {
              execute(link, history.invokeRead("final " + link, unread.peek()));
            }
          }
          return true;
        });
  }

  @Override
  public void close() {
    stopped = true;
    drivers.forEach(Driver::close);
  }
}
