package io.vigil.core.sentinel.monitor;

/**
 * A node that does not follow its group's primary. Whichever of the two is told to follow the other
 * loses its data.
 *
 * @param settled the primary looks sane, and no failover runs
 * @param fenced a leader has fenced a replica, and has named no primary yet
 */
record StrayNode(
    InfoReport report,
    InfoReport primary,
    boolean sameProcess,
    boolean member,
    boolean settled,
    boolean fenced) {
  enum Verdict {
    LEAVE,
    FOLLOWS_PRIMARY,
    REPLACES_PRIMARY
  }

  Verdict verdict() {
    if (sameProcess || !settled) {
      return Verdict.LEAVE;
    }
    if (report.isPrimary && report.holdsNewRestore) {
      return member && !primary.takesPartInElections() ? Verdict.REPLACES_PRIMARY : Verdict.LEAVE;
    }
    return fenced || report.isElected() ? Verdict.LEAVE : Verdict.FOLLOWS_PRIMARY;
  }
}
