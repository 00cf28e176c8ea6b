package io.vigil.core.role;

import io.vigil.core.role.StallCheck.Verdict;
import java.util.Collections;
import java.util.List;

/** Whether a primary serves again after a stall, and why. */
enum StallOutcome {
  WAIT(""),
  CONFIRMED("The Sentinels confirm this primary"),
  NO_WINNER("The Sentinels' election has named no other primary"),
  NO_REPLY("No majority of the Sentinels has replied"),
  NOT_DEMOTED("No Sentinel has demoted this primary");

  /** A Sentinel has reconnected and sent its periodic hello by then. */
  private static final long NO_REPLY_MS = 2_500;

  /** A leader that goes on with its failover has detached a replica by then. */
  private static final long DETACH_MS = 1_000;

  private static final long ELECTION_MS = 10_000;

  /** A replaced primary that no Sentinel demotes or contacts for this long serves again. */
  private static final long REPLACED_MS = 30_000;

  final String reason;

  StallOutcome(String reason) {
    this.reason = reason;
  }

  /** {@code attached} is true if the primary has as many replicas as before the stall. */
  static StallOutcome of(List<Verdict> said, boolean attached, long waitedMs, long replacedForMs) {
    boolean hasMajority = 2 * Collections.frequency(said, Verdict.NONE) < said.size();
    if (said.contains(Verdict.REPLACED)) {
      return replacedForMs >= REPLACED_MS ? NOT_DEMOTED : WAIT;
    }
    if (said.contains(Verdict.ELECTION)) {
      return waitedMs >= (attached && hasMajority ? DETACH_MS : ELECTION_MS) ? NO_WINNER : WAIT;
    }
    if (hasMajority) {
      return CONFIRMED;
    }
    return waitedMs >= NO_REPLY_MS ? NO_REPLY : WAIT;
  }
}
