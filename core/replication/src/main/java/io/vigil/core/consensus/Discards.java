package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import io.vigil.core.base.Invariant;
import java.util.List;

/**
 * Decides whether a member may give up its data. It does so only for a copy that is known to
 * include all acknowledged writes, or after an operator has said so. The exception is a relaxed
 * durability level that has gone on without them. Writes that are lost are saved and reported.
 *
 * <p>{@link #review} judges each replication handshake. Whatever then drops, replaces or truncates
 * the data calls {@link #check} first. A node that the operator takes out of its group stops being
 * a member before its data go.
 */
public final class Discards {
  /** Why the data may go. */
  enum Reason {
    /** The source has them, except for writes that never committed. */
    INCLUDED(""),
    OPERATOR("CONSISTENCY ACCEPT-LOSS"),
    RECOVERY("a recovery");

    final String cause;

    Reason(String cause) {
      this.cause = cause;
    }
  }

  /** The node that should go first may be unable to synchronize. */
  private static final long TURN_MS = 60_000;

  private final Consensus node;

  /** The data for which {@link #mayDropEarly} was last asked, and when it first was. */
  private LogPosition waitsAt = LogPosition.START;

  private long waitsSinceMs;

  /** The node whose data may replace this one's; null if there is none. */
  private Status source;

  private Reason reason = Reason.INCLUDED;

  Discards(Consensus node) {
    this.node = node;
  }

  /**
   * Whether the data of {@code offered} may replace this node's.
   *
   * @param extendsOwn whether its replication history contains all of this node's
   */
  SyncVerdict review(Status offered, boolean extendsOwn) {
    SyncVerdict verdict = SyncVerdict.of(node.status(), offered);
    source = verdict == SyncVerdict.ALLOWED ? offered : null;
    reason = source == null || extendsOwn ? Reason.INCLUDED : reasonFor(node.view(), source);
    return verdict;
  }

  /** A later log has all that has committed, unless an election since then has recorded a loss. */
  static Reason reasonFor(View view, Status later) {
    if (Generations.separate(view.epoch(), later.position().epoch())) {
      return Reason.OPERATOR;
    }
    long lossEpoch = later.survival().lossEpoch();
    return lossEpoch == 0 || lossEpoch == view.loss().epoch() ? Reason.INCLUDED : Reason.RECOVERY;
  }

  /** True if the source may lack acknowledged writes, so that the data must be saved first. */
  public boolean losesAcknowledged() {
    return holdsData() && reason != Reason.INCLUDED;
  }

  /**
   * Whether the data may go before their replacement has arrived. The best copy beside the
   * primary's goes last, so that a crash of the primary meanwhile loses nothing.
   */
  public boolean mayDropEarly() {
    if (node.view().isStandby(node.id())) {
      if (sitePeers().isEmpty()) {
        node.env
            .log()
            .warning(
                "This standby has no memory for two copies, so its site has none until this full"
                    + " sync ends.");
      }
      return !keepsLastCopyOfSite();
    }
    if (source == null || !source.has(Status.LEADING)) {
      return true;
    }
    Status own = node.status();
    if (!own.position().equals(waitsAt)) {
      waitsAt = own.position();
      waitsSinceMs = node.nowMs();
    }
    List<Status> others =
        sitePeers().stream().filter(each -> !each.id().equals(source.id())).toList();
    return !goesLast(own, others) || node.nowMs() - waitsSinceMs >= TURN_MS;
  }

  /** True on the standby with its site's best copy, until another one there has synchronized. */
  public boolean keepsLastCopyOfSite() {
    if (!node.view().isStandby(node.id()) || node.isCatchingUp()) {
      return false;
    }
    return goesLast(node.status(), sitePeers());
  }

  static boolean goesLast(Status own, List<Status> others) {
    return !others.isEmpty() && others.stream().noneMatch(each -> outlasts(each, own));
  }

  private List<Status> sitePeers() {
    return node.recovery.others().stream()
        .filter(each -> !node.handshakes().remoteness(each).getAsBoolean())
        .toList();
  }

  private static boolean outlasts(Status peer, Status own) {
    return peer.has(Status.COMPLETE)
        && (peer.position().equals(own.position())
            ? peer.id().compareTo(own.id()) > 0
            : peer.position().isAfter(own.position()));
  }

  /** Call right before data are dropped, replaced or truncated. */
  public void check() {
    if (!holdsData()) {
      return;
    }
    LogPosition held = node.position();
    Invariant.check(
        source != null
            && node.leadership() == null
            && source.has(Status.COMPLETE)
            && (source.group().equals(node.view().group()) || source.replaces(node.status()))
            && !held.isAfter(source.position()),
        "a member gives up its data without a later copy");
    if (reason != Reason.INCLUDED) {
      node.env
          .log()
          .warning(
              "Discarding writes that may have been acknowledged, up to offset "
                  + held.offset()
                  + " of epoch "
                  + held.epoch()
                  + ": the group has gone on without them after "
                  + reason.cause
                  + ".");
      reason = Reason.INCLUDED;
    }
  }

  private boolean holdsData() {
    return node.isMember() && node.view().isFormed() && node.log.isIntact();
  }
}
