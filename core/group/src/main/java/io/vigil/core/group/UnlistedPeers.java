package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Nodes to dial that neither the list nor the view may name. A member that dials this node while it
 * has no primary may hold the best copy, or have been promoted by the operator. The voters that
 * such a promotion has replaced must hear of it.
 */
final class UnlistedPeers {
  private static final int MAX_CALLERS = 16;

  private final Group group;

  /** By voter id. */
  private final Map<String, Address> callers = new LinkedHashMap<>();

  private final Set<Address> replaced = new LinkedHashSet<>();
  private View seen = View.NONE;

  UnlistedPeers(Group group) {
    this.group = group;
  }

  /** {@code sender} has been admitted as a member. */
  void askedBy(Status sender) {
    Address address = group.primary() == null ? Address.parse(sender.nodeId()) : null;
    if (address != null
        && sender.has(Status.COMPLETE)
        && sender.group().equals(seen.group())
        && seen.isActive()
        && !group.roster.any(peer -> peer.id().equals(sender.id()))
        && !sender.id().equals(group.controls().id())
        && callers.size() < MAX_CALLERS) {
      callers.put(sender.id(), address);
    }
  }

  void step() {
    View view = group.view();
    if (!view.group().equals(seen.group())) {
      replaced.clear();
      callers.clear();
    } else if (view.overrules(seen)) {
      seen.voters().forEach(voter -> replaced.add(Address.parse(voter.name())));
      replaced.remove(null);
      replaced.remove(group.self());
    }
    seen = view;
    if (group.primary() != null) {
      callers.clear();
    }
    replaced.removeIf(
        address ->
            group.roster.any(peer -> peer.address().equals(address) && needsNoNews(peer, view)));
  }

  private static boolean needsNoNews(Peer peer, View view) {
    return peer.replies()
        && (!peer.status().group().equals(view.group())
            || peer.status().position().epoch() >= view.epoch());
  }

  void addTo(Set<Address> addresses) {
    if (!group.provenance.isApart()) {
      addresses.addAll(callers.values());
      addresses.addAll(replaced);
    }
  }
}
