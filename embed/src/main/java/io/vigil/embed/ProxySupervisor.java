package io.vigil.embed;

import io.vigil.transport.Daemons;
import io.vigil.transport.Transport;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Restarts a failed proxy on the same port, as a service manager restarts {@code vigil proxy}. */
final class ProxySupervisor {
  private static final long FIRST_DELAY_MS = 50;
  private static final long MAX_DELAY_MS = 2_000;
  private static final long STABLE_NANOS = 10_000_000_000L;

  private final System.Logger log = System.getLogger(GuestLog.PROXY_LOGGER);
  private final Blueprint blueprint;
  private final Thread thread;
  private volatile Life life;
  private volatile boolean stopped;

  /** Returns once the proxy listens. */
  ProxySupervisor(Blueprint blueprint) {
    this.blueprint = blueprint;
    Waiting.pause(0); // Links the code that must work when the heap is full.
    life = Life.begin(blueprint, new Faults());
    life.awaitReady();
    thread = Daemons.start("vigil-supervisor-" + blueprint.port(), this::supervise);
  }

  Life life() {
    return life;
  }

  boolean isStopped() {
    return stopped;
  }

  private void supervise() {
    long delayMs = FIRST_DELAY_MS;
    Throwable failedRestart = null;
    while (!stopped) {
      try {
        long startNanos = System.nanoTime();
        life.awaitEnd();
        boolean wasStable = System.nanoTime() - startNanos > STABLE_NANOS;
        delayMs = wasStable ? FIRST_DELAY_MS : Math.min(2 * delayMs, MAX_DELAY_MS);
        Thread.interrupted(); // A stray interrupt would cancel every delay.
        Waiting.pause(stopped ? 0 : delayMs);
        restart(failedRestart == null ? life.failure() : failedRestart);
        failedRestart = null;
      } catch (RuntimeException | Error e) {
        failedRestart = e; // The next attempt logs it, since the heap may be full now.
      }
    }
  }

  private synchronized void restart(Throwable cause) {
    if (!stopped) {
      life = Life.begin(blueprint, life.faults());
      log.log(
          System.Logger.Level.ERROR, "Restarting the failed proxy " + blueprint.address(), cause);
      life.awaitReady();
    }
  }

  /** Ends the proxy for good with {@code end}, and waits for its threads. Idempotent. */
  void stop(Consumer<Life> end) {
    life.checkCaller();
    synchronized (this) {
      if (!stopped) {
        stopped = true;
        end.accept(life);
        Ports.letGo(blueprint.port());
      }
    }
    LockSupport.unpark(thread);
    Transport.awaitEnd(thread);
  }
}
