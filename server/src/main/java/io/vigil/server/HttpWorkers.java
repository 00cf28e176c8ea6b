package io.vigil.server;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs a bounded number of HTTP exchanges. The JDK's server holds a thread and buffers from the
 * first byte of a request, so at the limit the oldest exchange is interrupted, which closes its
 * connection. Clients that stall can then neither fill the heap nor keep a health check out.
 */
final class HttpWorkers implements Executor {
  private static final int MAX_EXCHANGES = 200;

  private final SequencedSet<Thread> running = new LinkedHashSet<>();
  private final Set<Thread> responding = new LinkedHashSet<>();

  /**
   * Called by the server's dispatcher thread, which waits until the buffers it displaces are free.
   */
  @Override
  public void execute(Runnable exchange) {
    Thread worker = Thread.ofVirtual().name("vigil-http").unstarted(() -> run(exchange));
    Thread oldest = admit(worker);
    if (oldest != null) {
      oldest.interrupt();
      try {
        oldest.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    worker.start();
  }

  private void run(Runnable exchange) {
    try {
      exchange.run();
    } finally {
      finished();
    }
  }

  /**
   * Computes the response to a complete request. Stalled exchanges are displaced before this one.
   */
  <T> T respond(Supplier<T> response) {
    synchronized (this) {
      responding.add(Thread.currentThread());
    }
    try {
      return response.get();
    } finally {
      synchronized (this) {
        responding.remove(Thread.currentThread());
        running.addLast(Thread.currentThread());
      }
    }
  }

  /** Returns the exchange that has to make way, or null. */
  private synchronized Thread admit(Thread worker) {
    Thread oldest = null;
    if (running.size() >= MAX_EXCHANGES) {
      oldest =
          running.stream()
              .filter(thread -> !responding.contains(thread))
              .findFirst()
              .orElse(running.getFirst());
      running.remove(oldest);
    }
    running.add(worker);
    return oldest;
  }

  private synchronized void finished() {
    running.remove(Thread.currentThread());
  }
}
