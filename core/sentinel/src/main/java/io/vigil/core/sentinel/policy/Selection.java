package io.vigil.core.sentinel.policy;

import io.vigil.core.base.Invariant;
import io.vigil.core.sentinel.monitor.InfoReport;
import java.util.Collections;
import java.util.List;

/** What the leader of an asynchronous failover does once it knows the replicas' final offsets. */
public enum Selection {
  KEEP_PRIMARY,
  /** A replica has taken the primary's address, or that node has restarted as one. */
  PROMOTE_IN_PLACE,
  PROMOTE_PREFERRED,
  CATCH_UP_FIRST,
  NO_REPLICA;

  /** It never counts as back if the operator wants another primary. */
  record Primary(boolean isBack, boolean takesOrders, boolean lostSuccessor) {}

  static Selection of(Copies copies, Primary primary, List<Contender> promotable) {
    List<InfoReport> current =
        copies.replicas().stream()
            .filter(each -> copies.judge(each) == Copies.Verdict.CURRENT)
            .toList();
    Invariant.check(
        promotable.stream().map(Contender::report).allMatch(current::contains),
        "an outdated replica may be promoted");
    // An earlier leader may have promoted a replica without the Sentinels learning of it.
    InfoReport old = copies.primary();
    if (primary.isBack && current.stream().noneMatch(each -> copies.supersedes(each, old))) {
      return KEEP_PRIMARY;
    }
    // The link to a silent successor stays up until repl-timeout.
    boolean unlinked = !old.linkUp() || primary.lostSuccessor;
    boolean orphan = old.knowsPositions() && !old.isPrimary() && unlinked && old.isSynced();
    boolean best =
        promotable.stream().min(Contender.NEWEST_PREFERRED).stream()
            .allMatch(rival -> copies.isAhead(old, rival.report()));
    if (primary.takesOrders && orphan && best && old.priority() != 0) {
      return PROMOTE_IN_PLACE;
    }
    if (promotable.isEmpty()) {
      return NO_REPLICA;
    }
    long offset = Collections.min(promotable, Contender.PREFERRED).report().dataOffset();
    boolean behind = current.stream().anyMatch(each -> each.dataOffset() > offset);
    return behind ? CATCH_UP_FIRST : PROMOTE_PREFERRED;
  }
}
