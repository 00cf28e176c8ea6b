package io.vigil.server;

import io.vigil.core.env.Env;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.service.Served;
import java.util.concurrent.CompletableFuture;

/** Shows {@link Served#hasStarted} and a postponed shutdown to systemd and to Docker. */
final class ReadinessWatch {

  /**
   * The image's health check looks for a thread of this name in /proc. Unlike a request or a file,
   * that needs no password, certificate, port or writable directory, and ends with the process.
   */
  private static final String MARKER = "vigil-not-ready";

  private static final long STARTING_MS = 50;
  private static final long RUNNING_MS = 500;

  /** Longer than a cold start waits. Docker shows no status, so the log has to say why. */
  private static final long LOG_AFTER_MS = 20_000;

  private final Env env;
  private final Served served;
  private final ShutdownSequence shutdown;
  private final Supervision supervision;

  /** Ends the marker thread; null while there is none. */
  private CompletableFuture<Void> marker;

  private long logDueMs;

  ReadinessWatch(Env env, Served served, ShutdownSequence shutdown, Supervision supervision) {
    this.env = env;
    this.served = served;
    this.shutdown = shutdown;
    this.supervision = supervision;
    logDueMs = env.clock().monotonicMs() + LOG_AFTER_MS;
  }

  /** Runs in the core, now and periodically. */
  void run() {
    supervision.sendPendingStop();
    boolean started = served.hasStarted();
    String problem = started ? served.health().problem() : served.startProblem();
    if (shutdown.postponedFor() != null) {
      supervision.status(
          "Waiting to shut down: " + shutdown.postponedFor() + ". SHUTDOWN FORCE does not wait");
    } else {
      supervision.status(problem == null ? "Ready to accept connections" : "Not ready: " + problem);
    }
    if (shutdown.postponedFor() != null || (!started && served.isCatchingUp())) {
      supervision.extendTimeout(env.clock().monotonicMs());
    }
    if (!started && !served.isCatchingUp() && env.clock().monotonicMs() >= logDueMs) {
      logDueMs = Long.MAX_VALUE;
      env.log()
          .notice("This node does not report ready to systemd or Docker yet: " + problem + ".");
    }
    logDueMs = started ? Long.MAX_VALUE : logDueMs;
    mark(!started);
    if (started) {
      supervision.ready();
    }
    env.timers().schedule(started ? RUNNING_MS : STARTING_MS, this::run);
  }

  private void mark(boolean wanted) {
    if (wanted && marker == null) {
      marker = new CompletableFuture<>();
      Thread.ofPlatform().daemon().name(MARKER).start(marker::join);
    } else if (!wanted && marker != null) {
      marker.complete(null);
      marker = null;
    }
  }
}
