package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.View;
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
    Evidence evidence =
        progresses
            ? Evidence.NONE
            : evidence(
                group.roster.peers().stream().map(Presence::of).toList(), unreachableMayServe());
    if (evidence == Evidence.NONE) {
      progressMs = group.nowMs();
    }
    return group.nowMs() - progressMs >= evidence.waitMs;
  }

  static Evidence evidence(List<Presence> others, boolean unreachableMayServe) {
    if (others.contains(Presence.WITH_PRIMARY) || others.contains(Presence.UNUSABLE)) {
      return Evidence.NONE;
    }
    if (others.contains(Presence.UNREACHABLE)) {
      return unreachableMayServe ? Evidence.NONE : Evidence.UNREACHABLE;
    }
    return others.contains(Presence.STOPPED) ? Evidence.STOPPED : Evidence.NONE;
  }

  /** False at a node's first start, when the other machines may not exist yet. */
  private boolean unreachableMayServe() {
    View view = group.consensus().view();
    if (!view.isActive()) {
      return !group.controls().rememberedGroup().isEmpty();
    }
    return group
        .controls()
        .hasMajority(id -> !id.equals(group.controls().id()) && isUnreachable(view.addressOf(id)));
  }

  private boolean isUnreachable(Address address) {
    Peer peer = group.roster.at(address);
    return peer == null || Presence.of(peer) == Presence.UNREACHABLE;
  }
}
