package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.View;
import io.vigil.core.env.IoError;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Recognizes a cold start, in which a supervisor that starts one node at a time has to go on,
 * although this node is not ready. That takes evidence: in a rolling restart, going on would stop
 * the nodes that still serve.
 */
public final class Startup {
  /** What shows a cold start, and how long it must hold. */
  enum Evidence {
    NONE(Long.MAX_VALUE),
    /** The missing nodes look stopped, but one may have the only copy behind a firewall. */
    HOLDER_MAY_RUN(Long.MAX_VALUE),
    /** The unreachable nodes are enough to serve. */
    MAJORITY_MAY_RUN(Long.MAX_VALUE),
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
  private Evidence evidence = Evidence.NONE;
  private long progressMs;

  public Startup(Group group) {
    this.group = group;
    progressMs = group.nowMs();
  }

  /** True if only the start of other nodes can make this one ready. Call it periodically. */
  public boolean awaitsOthers() {
    boolean progresses =
        group.isLoading()
            || group.primary() != null
            || group.consensus().isCatchingUp()
            || group.replication.service.isCatchingUp();
    evidence =
        progresses || group.formerAddresses.objection() != null
            ? Evidence.NONE
            : evidence(
                group.roster.peers().stream().map(Presence::of).toList(),
                unreachableMayServe(),
                group.lastShutdown.leftOneCopy());
    if (evidence.waitMs == Long.MAX_VALUE) {
      progressMs = group.nowMs();
    }
    return group.nowMs() - Math.max(progressMs, group.callers.primaryMs()) >= evidence.waitMs;
  }

  /** What the node waited for at the last {@link #awaitsOthers}; empty if it has a primary. */
  public String waitingFor() {
    String advice = ". If the group is stopped, start another node without waiting for this one";
    return switch (evidence) {
      case HOLDER_MAY_RUN ->
          "no other node replies, and one may have the only copy of the data" + advice;
      case MAJORITY_MAY_RUN ->
          "the group may be serving on nodes that this one cannot reach" + failures() + advice;
      default ->
          group.isLoading() || group.primary() != null
              ? ""
              : group.waitingFor() + (group.view().isActive() ? failures() : "");
    };
  }

  private String failures() {
    String failures =
        group.roster.peers().stream()
            .filter(peer -> !peer.replies() && !peer.contact().failure().isEmpty())
            .map(peer -> peer.address() + ": " + peer.contact().failure())
            .collect(Collectors.joining("; "));
    return failures.isEmpty() ? "" : " (" + failures + ")";
  }

  static Evidence evidence(
      List<Presence> others, boolean unreachableMayServe, boolean leftOneCopy) {
    if (others.contains(Presence.WITH_PRIMARY) || others.contains(Presence.UNUSABLE)) {
      return Evidence.NONE;
    }
    if (leftOneCopy && !others.contains(Presence.WITHOUT_PRIMARY)) {
      return Evidence.HOLDER_MAY_RUN;
    }
    if (others.contains(Presence.UNREACHABLE)) {
      return unreachableMayServe ? Evidence.MAJORITY_MAY_RUN : Evidence.UNREACHABLE;
    }
    return others.contains(Presence.STOPPED) ? Evidence.STOPPED : Evidence.NONE;
  }

  /**
   * A node that has never been a member cannot tell a first start from the replacement of a
   * machine. It goes on, and {@link LastCopy} guards the data.
   */
  private boolean unreachableMayServe() {
    if (group.lastShutdown.endedService()) {
      return false;
    }
    View view = group.view();
    if (!view.isActive()) {
      return !group.controls().rememberedGroup().isEmpty();
    }
    return view.hasMajority(
        id -> !id.equals(group.controls().id()) && mayRunUnseen(view.addressOf(id)));
  }

  /**
   * A container's name exists only while it runs. That is not proof enough at the level memory,
   * since Docker would kill the last holder after its grace period.
   */
  private boolean mayRunUnseen(Address address) {
    Peer peer = group.roster.at(address);
    return peer == null
        || (Presence.of(peer) == Presence.UNREACHABLE
            && (group.settings.isMemoryOnly()
                || peer.contact().dialError() != IoError.UNKNOWN_HOST));
  }
}
