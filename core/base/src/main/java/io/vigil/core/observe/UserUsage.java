package io.vigil.core.observe;

/** What one ACL user has cost this node since the start or the last CONFIG RESETSTAT. */
public final class UserUsage {
  public long commands;
  public long nanos;
  public long inputBytes;
  public long outputBytes;

  // The value of nanos at the starts of the previous and the current period.
  private long previousStartNanos;
  private long currentStartNanos;

  /** The time of its commands in the previous and the current period. */
  public long recentNanos() {
    return nanos - previousStartNanos;
  }

  public void beginPeriod() {
    previousStartNanos = currentStartNanos;
    currentStartNanos = nanos;
  }

  public void reset() {
    commands = 0;
    nanos = 0;
    inputBytes = 0;
    outputBytes = 0;
    previousStartNanos = 0;
    currentStartNanos = 0;
  }
}
