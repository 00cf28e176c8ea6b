package io.vigil.core.relay;

/**
 * Counts the primaries that have had a client's unanswered command. One that brings down its
 * primary must not bring down one after the other.
 */
public final class Attempts {
  private static final int MAX_PRIMARIES = 3;

  private int primaries;
  private long lastEpoch;

  /** The primary of {@code epoch} has the command. */
  public void add(long epoch) {
    if (primaries == 0 || epoch != lastEpoch) {
      primaries++;
      lastEpoch = epoch;
    }
  }

  /** The command comes from another session of its client. */
  public void continueFrom(Attempts earlier) {
    primaries = earlier.primaries;
    lastEpoch = earlier.lastEpoch;
  }

  /** The command has been answered, or waits harmlessly. */
  public void clear() {
    primaries = 0;
  }

  /** Why the primary of {@code epoch} must not get the command; null if it may. */
  public String objectionTo(long epoch) {
    return primaries >= MAX_PRIMARIES && epoch != lastEpoch
        ? MAX_PRIMARIES + " primaries were lost while they had its command"
        : null;
  }
}
