package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import java.util.List;

/**
 * The state of an elected primary: it gathers its voters, keeps the view current, and serves while
 * a majority is online. {@link Leadership} holds its commit offset and lease.
 */
final class Leader implements State {
  private static final long ANNOUNCE_MS = 250;

  final Leadership leadership;
  private final Consensus node;
  private final Membership membership;
  private boolean serving;

  Leader(Consensus node, View marker, long leaseEndsMs) {
    this.node = node;
    this.leadership = new Leadership(node, marker, leaseEndsMs);
    this.membership = new Membership(node, leadership);
  }

  boolean isServing() {
    return serving;
  }

  void refresh() {
    serving = leadership.isEstablished() && node.view().hasMajority(leadership::isOnline);
  }

  void tick() {
    membership.tick();
  }

  @Override
  public void step() {
    leadership.flush();
    findMissingReplicas();
    if (!node.isIn(this) || !leadership.isViewCommitted() || node.isHandingOver()) {
      return;
    }
    View view = node.view();
    if (!view.isFormed()) {
      leadership.changeVoters(view.withVoters(view.voters()));
    } else if (serving && !node.isStrong() && node.manager.mayDissolve()) {
      node.dissolve();
    } else if (leadership.isEstablished()) {
      membership.next().ifPresent(leadership::changeVoters);
    }
  }

  /** Asks them to follow, and steps down if one of them is in a later epoch. */
  private void findMissingReplicas() {
    long online =
        leadership.followers().stream()
            .filter(each -> leadership.isOnline(each.voter().id()))
            .count();
    if (node.view().count(leadership::isOnline) < node.view().voters().size()
        || node.manager.peers().size() > Math.max(online, node.log.replicas().size())) {
      node.peers.poll(ANNOUNCE_MS, this::announcement);
      node.peers.members().stream()
          .filter(peer -> belongsHere(peer.status))
          .forEach(peer -> node.heardFrom(peer.status));
    }
  }

  private boolean belongsHere(Status peer) {
    return node.view().contains(peer.id()) || node.view().group().equals(peer.group());
  }

  private List<String> announcement(Status peer) {
    Manager manager = node.manager;
    if (!manager.needsAnnouncements() || leadership.isOnline(peer.id())) {
      return List.of();
    }
    boolean joins =
        peer.has(Status.STRONG)
            && !peer.origin().isEmpty()
            && peer.origin().equals(manager.origin());
    Address address = belongsHere(peer) || joins ? manager.ownAddress() : null;
    return address == null ? List.of() : List.of("FOLLOW", peer.id(), "AT", address.toString());
  }

  @Override
  public ConsensusState reported() {
    if (serving) {
      return ConsensusState.SERVING;
    }
    return leadership.isTakingOffice() || node.view().hasMajority(leadership::isOnItsWay)
        ? ConsensusState.SYNCING
        : ConsensusState.NO_QUORUM;
  }

  @Override
  public String problem() {
    if (serving) {
      return "";
    }
    return node.view().hasMajority(leadership::isOnline)
        ? "the new epoch has not begun yet"
        : node.view().describeMissing(leadership::isOnline);
  }

  @Override
  public boolean actsAsPrimary() {
    return true;
  }
}
