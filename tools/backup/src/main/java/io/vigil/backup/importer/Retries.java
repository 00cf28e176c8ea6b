package io.vigil.backup.importer;

import java.io.IOException;
import java.util.Set;

/**
 * Decides whether a failed import reads its source again. That costs a fork of each primary, so a
 * failure that no failover, restart or slot move explains gets one more attempt only.
 */
final class Retries {
  private static final int MOST_FAILURES = 10;
  private static final int MOST_READS_OF_ONE_LAYOUT = 2;
  private static final long DELAY_MS = 500;

  private int failures;
  private int reads;
  private Set<String> layout = Set.of();
  private String lastReason;

  /** Counts a failure, and returns whether another attempt may begin. */
  boolean allowsAnother(IOException failure) {
    lastReason = failure.getMessage();
    return !(failure instanceof Refused) && ++failures < MOST_FAILURES;
  }

  long delayMs() {
    return DELAY_MS * failures;
  }

  /** Throws unless the source may be read. {@code now} identifies the primaries of both sides. */
  void beforeReading(Set<String> now) throws Refused {
    reads = now.equals(layout) ? reads + 1 : 1;
    layout = now;
    if (reads > MOST_READS_OF_ONE_LAYOUT) {
      throw new Refused(
          lastReason
              + "\n"
              + "Two copies in a row have failed, so the source is not read again. Remove the"
              + " cause, which the nodes' logs may name");
    }
  }

  /** A verified copy has been followed for a while, so earlier failures no longer count. */
  void reset() {
    failures = 0;
    reads = 1;
  }
}
