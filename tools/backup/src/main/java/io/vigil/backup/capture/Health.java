package io.vigil.backup.capture;

import io.vigil.backup.archive.Units;
import io.vigil.core.observe.Metrics;
import java.util.concurrent.TimeUnit;

/** Whether a run does its job, for probes and alerts. Any thread may ask. */
public final class Health {
  /** Beyond the upload interval. It covers a failover and a few retries of an upload. */
  private static final long TOLERATED_LAG_MS = 30_000;

  /** The archive of an instance that still runs ends at most this much before its next upload. */
  private static final long RESTART_MS = 10_000;

  private static final long STUCK_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Run run;
  private final long uploadIntervalMs;
  private final long startedMs;

  /** 0 for a new archive, and once this run has been compared with it. */
  private long previousEndMs;

  private volatile Long observedNanos;
  private volatile long storedMs;

  Health(Run run, long uploadIntervalMs, long previousEndMs) {
    this.run = run;
    this.uploadIntervalMs = uploadIntervalMs;
    this.previousEndMs = previousEndMs;
    startedMs = run.nowMs();
  }

  /** Takes how far this run has received every write, and has made it restorable; 0 for not yet. */
  void observe(long receivedMs, long restorableMs) {
    observedNanos = System.nanoTime();
    storedMs = Math.max(storedMs, restorableMs);
    if (previousEndMs == 0 || receivedMs == 0) {
      return;
    }
    if (receivedMs - previousEndMs > uploadIntervalMs + RESTART_MS && run.gaps.get() == 0) {
      run.gaps.incrementAndGet();
      run.log.warning("The archive has a gap: it ended at " + Units.time(previousEndMs));
    }
    previousEndMs = 0;
  }

  /** False if the main loop is stuck, which only a restart would repair. */
  public boolean isLive() {
    Long nanos = observedNanos;
    return nanos == null || System.nanoTime() - nanos < STUCK_NANOS;
  }

  /** Why the present is not being made restorable; null if it is. */
  public String problem() {
    long ms = storedMs;
    if (ms > 0 && run.nowMs() - ms <= uploadIntervalMs + TOLERATED_LAG_MS) {
      return null;
    }
    return (ms == 0
            ? "this run has nothing restorable yet"
            : "the archive ends at " + Units.time(ms))
        + ": "
        + run.log.lastWarning();
  }

  void addTo(Metrics metrics) {
    metrics.gauge(
        "vigil_backup_upload_interval_seconds",
        "The time between uploads of the stream.",
        uploadIntervalMs / 1000.0);
    metrics.gauge(
        "vigil_backup_uptime_seconds",
        "Time since this process began to archive.",
        (run.nowMs() - startedMs) / 1000.0);
  }
}
