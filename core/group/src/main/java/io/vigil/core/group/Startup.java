package io.vigil.core.group;

import io.vigil.core.consensus.Contact;
import java.util.List;

/**
 * Tells whether a node that is not ready can get there among the nodes that run. If it cannot, a
 * supervisor that starts one node at a time has to go on, or it would wait for ever.
 */
public final class Startup {

  /** Enough for an election, if the missing nodes refuse connections. */
  private static final long REFUSED_MS = 2_000;

  /** A silent node may be serving behind a network that is still coming up. */
  private static final long SILENT_MS = 15_000;

  private final Group group;
  private long progressMs;

  public Startup(Group group) {
    this.group = group;
    progressMs = group.nowMs();
  }

  /** True once the group has had no primary in sight for a while. Call it periodically. */
  public boolean awaitsOthers() {
    if (group.isLoading()
        || group.primary() != null
        || group.consensus().isCatchingUp()
        || group.replication.service.isCatchingUp()
        || group.roster.any(Startup::mayLeadToPrimary)) {
      progressMs = group.nowMs();
      return false;
    }
    List<Contact> missing =
        group.roster.peers().stream().filter(peer -> !peer.replies()).map(Peer::contact).toList();
    boolean refused = !missing.isEmpty() && missing.stream().allMatch(Contact::isGone);
    return group.nowMs() - progressMs >= (refused ? REFUSED_MS : SILENT_MS);
  }

  /** A wrong password must stop a rolling restart at its first node. */
  private static boolean mayLeadToPrimary(Peer peer) {
    return (peer.replies() && peer.heartbeat().primary() != null)
        || peer.contact().failure().matches(".*(LOADING|WRONGPASS|NOAUTH|NOPERM).*");
  }
}
