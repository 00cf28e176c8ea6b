package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of an elected primary: it gathers its voters, keeps the view current, and serves while
 * a majority is online. {@link Leadership} holds its commit offset and lease.
 */
final class Leader implements State {
  private static final long ANNOUNCE_MS = 250;
  private static final long NEVER = Long.MAX_VALUE;

  final Leadership leadership;
  private final Consensus node;
  private final Membership membership;
  private final long electedMs;
  private boolean serving;
  private boolean warnedOfSetting;

  /** Strong mode ends once this offset has committed, which proves that this node still leads. */
  private long dissolveOffset = NEVER;

  Leader(Consensus node, View marker, long leaseEndsMs) {
    this.node = node;
    this.leadership = new Leadership(node, marker, leaseEndsMs);
    this.electedMs = node.nowMs();
    this.membership = new Membership(node, leadership);
  }

  boolean isServing() {
    return serving;
  }

  void refresh() {
    serving = leadership.isEstablished() && node.view().hasMajority(leadership::isOnline);
  }

  /** See {@link Status#NEW}. */
  boolean isNew() {
    return node.nowMs() - electedMs < node.timing.newWinnerMs();
  }

  /** {@code vigil-consistency} has changed. Only on a serving primary is that the group's. */
  void configured(boolean strong) {
    dissolveOffset = !strong && serving ? leadership.confirmation(node.log.offset()) : NEVER;
  }

  void tick() {
    membership.tick();
    leadership.witness.tick();
  }

  @Override
  public void step() {
    node.rivals.step();
    if (!node.isIn(this)) {
      return;
    }
    leadership.flush();
    findMissingReplicas();
    if (!node.isIn(this) || !leadership.isViewCommitted() || node.isHandingOver()) {
      return;
    }
    View view = node.view();
    if (!view.isFormed()) {
      leadership.changeVoters(view.withVoters(view.voters()));
    } else if (leadership.hasUnrecordedLoss()) {
      leadership.recordLoss();
    } else if (serving && endsStrongMode() && node.manager.mayDissolve()) {
      node.dissolve();
    } else if (leadership.isEstablished()) {
      warnIfSetToAsync();
      membership.next().ifPresentOrElse(leadership::changeVoters, leadership::fitLease);
    }
  }

  private boolean endsStrongMode() {
    if (node.isStrong()) {
      return false;
    }
    List<Status> others = new ArrayList<>(node.peers.statuses());
    leadership.followers().stream()
        .filter(each -> each.link().isOpen())
        .forEach(each -> others.add(each.status()));
    boolean ordered = leadership.committedOffset() >= dissolveOffset;
    long ledMs = node.nowMs() - electedMs;
    return Tenure.ofAsyncLeader(node.view(), ordered, ledMs, others) == Tenure.DISSOLVED;
  }

  private void warnIfSetToAsync() {
    if (!node.isStrong() && dissolveOffset == NEVER && !warnedOfSetting) {
      warnedOfSetting = true;
      node.env
          .log()
          .warning(
              "This primary is set to vigil-consistency async, but its group stays strong while"
                  + " other nodes vote. To remove its vote, fail over. To end strong mode, set it"
                  + " to strong and then to async.");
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
    return node.view().contains(peer.id())
        || node.view().group().equals(peer.group())
        || node.status().replaces(peer);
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
  public boolean lacksMajority() {
    return !leadership.isTakingOffice()
        && !node.view().hasMajority(id -> leadership.isOnline(id) || node.replies(id));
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
