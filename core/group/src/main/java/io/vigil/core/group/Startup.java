package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.View;
import io.vigil.core.env.IoError;
import java.util.List;

/**
 * Recognizes a cold start, in which a supervisor that starts one node at a time has to go on,
 * although this node is not ready. That takes evidence: in a rolling restart, going on would stop
 * the nodes that still serve.
 */
public final class Startup {
  /** What shows a cold start, and how long it must hold. */
  enum Evidence {
    NONE(Long.MAX_VALUE),
    /** The missing nodes refuse connections. The wait is enough for an election among the rest. */
    STOPPED(2_000),
    /**
     * Some are unreachable, but are not known to be enough to serve. The network may be coming up.
     */
    UNREACHABLE(15_000);

    private final long waitMs;

    Evidence(long waitMs) {
      this.waitMs = waitMs;
    }
  }

  private final Group group;
  private final LastHolderMark mark;
  private long progressMs;

  public Startup(Group group) {
    this.group = group;
    progressMs = group.nowMs();
    mark = new LastHolderMark(group.env, group.settings);
    group.onPrimaryChange((before, now) -> mark.set(false));
    if (mark.isSet()) {
      group.log.notice(
          "When this node stopped, another may have had the only copy of the data. This one"
              + " tells its supervisor that it has started only once another node replies. If"
              + " all are stopped, start the next without waiting for this one.");
    }
  }

  /**
   * Records that a shutdown, which began at that time, leaves one node with the data. If another
   * node had only just stopped by then, no supervisor has waited for its return, so this is not a
   * rolling restart.
   */
  void leavesOneCopy(long beganMs) {
    long justNowMs = beganMs - Evidence.STOPPED.waitMs / 2;
    if (group.settings.isMemoryOnly()
        && !group.roster.any(peer -> !peer.isMember() && peer.contact().heardMs() > justNowMs)) {
      mark.set(true);
    }
  }

  /** Records a shutdown without contact, if a firewall may be hiding nodes that have the data. */
  void endsAlone() {
    if (group.settings.isMemoryOnly() && group.callers.anyMayHoldData()) {
      mark.set(true);
    }
  }

  /** True if only the start of other nodes can make this one ready. Call it periodically. */
  public boolean awaitsOthers() {
    boolean progresses =
        group.isLoading()
            || group.primary() != null
            || group.consensus().isCatchingUp()
            || group.replication.service.isCatchingUp();
    Evidence evidence =
        progresses
            ? Evidence.NONE
            : evidence(
                group.roster.peers().stream().map(Presence::of).toList(),
                unreachableMayServe(),
                mark.isSet());
    if (evidence == Evidence.NONE) {
      progressMs = group.nowMs();
    }
    return group.nowMs() - Math.max(progressMs, group.callers.primaryMs()) >= evidence.waitMs;
  }

  static Evidence evidence(
      List<Presence> others, boolean unreachableMayServe, boolean leftOneCopy) {
    if (leftOneCopy && !others.contains(Presence.WITHOUT_PRIMARY)) {
      return Evidence.NONE;
    }
    if (others.contains(Presence.WITH_PRIMARY) || others.contains(Presence.UNUSABLE)) {
      return Evidence.NONE;
    }
    if (others.contains(Presence.UNREACHABLE)) {
      return unreachableMayServe ? Evidence.NONE : Evidence.UNREACHABLE;
    }
    return others.contains(Presence.STOPPED) ? Evidence.STOPPED : Evidence.NONE;
  }

  private boolean unreachableMayServe() {
    View view = group.view();
    if (!view.isActive()) {
      return !group.controls().rememberedGroup().isEmpty() || isMajoritySilent();
    }
    return view.hasMajority(
        id -> !id.equals(group.controls().id()) && isUnreachable(view.addressOf(id)));
  }

  /**
   * A node without files may replace a machine in a group that serves. Names that do not resolve
   * are left out, since a new group's containers get theirs only when they start.
   */
  private boolean isMajoritySilent() {
    long silent =
        group.roster.peers().stream()
            .filter(peer -> Presence.of(peer) == Presence.UNREACHABLE)
            .filter(peer -> peer.contact().dialError() != IoError.UNKNOWN_HOST)
            .count();
    return 2 * silent > group.settings.vigilGroup.get().size();
  }

  private boolean isUnreachable(Address address) {
    Peer peer = group.roster.at(address);
    return peer == null || Presence.of(peer) == Presence.UNREACHABLE;
  }
}
