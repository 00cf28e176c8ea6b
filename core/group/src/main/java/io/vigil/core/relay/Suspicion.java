package io.vigil.core.relay;

/**
 * Judges from {@link Frame#RUNNING} whether a client's command has stopped a primary. It counts
 * reports rather than time, so that a pause of either process or of the network accuses nobody.
 */
public final class Suspicion {
  public static final String OBJECTION =
      "its command has stopped a primary, and is not sent to the next";

  /** About a second. */
  public static final int STOPPED_REPORTS = 16;

  /** So many suffice from each of two primaries. */
  private static final int SLOW_REPORTS = 3;

  private long commandEnd;
  private long epoch;
  private int reports;
  private boolean wasSlowBefore;

  /** {@code certain} if the primary refuses other clients because of the command, or is ending. */
  void report(long reportedEnd, long reportedEpoch, boolean certain) {
    if (reportedEnd != commandEnd || reportedEpoch != epoch) {
      wasSlowBefore = reportedEnd == commandEnd && reports >= SLOW_REPORTS;
      commandEnd = reportedEnd;
      epoch = reportedEpoch;
      reports = 0;
    }
    reports += certain ? STOPPED_REPORTS : 1;
  }

  /** True if the primary of {@code nextEpoch} must not get the input after {@code done}. */
  boolean forbids(long done, long nextEpoch) {
    return commandEnd > done
        && nextEpoch != epoch
        && reports >= (wasSlowBefore ? SLOW_REPORTS : STOPPED_REPORTS);
  }
}
