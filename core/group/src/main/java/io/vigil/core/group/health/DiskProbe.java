package io.vigil.core.group.health;

import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import java.io.IOException;

/**
 * Creates, fsyncs and deletes a small file in the background, as saving a vote would. An idle
 * group, or one without an AOF, would otherwise find a broken disk only in its next election.
 */
public final class DiskProbe {
  private static final long PERIOD_MS = 5_000;
  private static final long RETRY_MS = 1_000;

  private final Env env;
  private boolean running;
  private boolean fails;
  private long startedMs;
  private long lastMs;

  public DiskProbe(Env env) {
    this.env = env;
    this.startedMs = nowMs();
  }

  /** {@code slowestMs} is the fsync time of this node or its primary, which needs a comparison. */
  public void step(String file, long slowestMs) {
    boolean suspects = fails || slowestMs >= SpareVerdict.NOTABLE_FSYNC_MS;
    if (!running && nowMs() - startedMs >= (suspects ? RETRY_MS : PERIOD_MS)) {
      running = true;
      startedMs = nowMs();
      env.offload().submit("disk-probe", () -> write(env.disk(), file), this::ended);
    }
  }

  private static Void write(Disk disk, String file) throws IOException {
    try (Disk.DiskFile out = disk.create(file)) {
      out.write(new byte[1], 0, 1);
      out.sync();
    } finally {
      disk.delete(file);
    }
    return null;
  }

  private void ended(Void result, Exception failure) {
    if (failure != null && !fails) {
      env.log().warning("This node's disk has failed a test write: " + failure.getMessage());
    }
    running = false;
    fails = failure != null;
    lastMs = nowMs() - startedMs;
  }

  public boolean isDue() {
    return nowMs() - startedMs >= PERIOD_MS;
  }

  public boolean fails() {
    return fails;
  }

  /** How long the last test took, or the running one if that is longer. */
  public long ms() {
    return Math.max(lastMs, running ? nowMs() - startedMs : 0);
  }

  private long nowMs() {
    return env.clock().monotonicMs();
  }
}
