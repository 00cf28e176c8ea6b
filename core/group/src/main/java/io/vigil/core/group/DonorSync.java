package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Status;
import io.vigil.core.group.health.SpareVerdict;
import io.vigil.core.replication.replica.ReplicaSide;
import java.util.Comparator;
import java.util.List;

/**
 * Spares the primary full syncs. A node that needs one takes it from a replica, the donor, and
 * follows that as a chained replica, whose acknowledgements count for nothing. Once it has caught
 * up, it continues from the primary.
 */
final class DonorSync {
  /** A full sync may saturate the link between two sites, so that heartbeats are late. */
  private static final long CONGESTED_MS = 10_000;

  private final Group group;

  /** The donor's offset at the last step, which a node under load can reach. */
  private long goal = Long.MAX_VALUE;

  DonorSync(Group group) {
    this.group = group;
    group.replication.replica.donors().bind(this::choose);
  }

  /** The furthest replica that follows this node's primary, if that serves without this node. */
  private Address choose() {
    if (!group.roster.any(this::isServingPrimary)) {
      return null;
    }
    List<Peer> fit = group.roster.peers().stream().filter(this::isFit).toList();
    return fit.stream()
        .filter(peer -> isInOwnSite(peer) && (!isStandby() || isCurrent(peer)))
        .max(Comparator.comparingLong(peer -> peer.heartbeat().offset()))
        // All standbys choose the same voter, so that the others commit undisturbed.
        .or(
            () ->
                fit.stream()
                    .filter(peer -> isStandby() && !isInOwnSite(peer))
                    .min(Comparator.comparing(Peer::id)))
        .map(Peer::address)
        .orElse(null);
  }

  private boolean isInOwnSite(Peer peer) {
    return peer.heartbeat().site().equals(group.sites.own());
  }

  /** By the heartbeats, since a new node has no view yet. */
  private boolean isStandby() {
    return group.roster.any(peer -> isServingPrimary(peer) && !isInOwnSite(peer));
  }

  /** After an outage of the link, the other standbys need a full sync too. */
  private boolean isCurrent(Peer peer) {
    return group.sites.lagMs(peer.id()) <= SpareVerdict.MAX_LAG_MS;
  }

  private boolean copiesOtherSite(ReplicaSide replica) {
    return replica.state() == ReplicaSide.LinkState.TRANSFER
        && !group.controls().isElecting()
        && group.roster.any(
            peer ->
                peer.address().equals(replica.donor())
                    && peer.heartbeat() != null
                    && !isInOwnSite(peer)
                    && !group.consensus().isVoter()
                    && peer.silentMs() < CONGESTED_MS);
  }

  private boolean isServingPrimary(Peer peer) {
    return peer.isMember()
        && peer.status().has(Status.SERVING)
        && peer.address().equals(group.replication.role.primary());
  }

  private boolean isFit(Peer peer) {
    return peer.isMember()
        && !peer.id().equals(group.controls().id())
        && mayDonate(
            peer.status(), peer.heartbeat().primary(), group.primary(), group.watch.epoch())
        && !group.controls().isElecting();
  }

  /** Only a complete copy of the present primary's log may replace this node's data. */
  static boolean mayDonate(Status donor, Address followed, Address primary, long epoch) {
    return !donor.has(Status.LEADING)
        && donor.has(Status.COMPLETE)
        && donor.position().epoch() == epoch
        && primary != null
        && primary.equals(followed);
  }

  /** True while this node replicates from a donor, and so must not be attached to the primary. */
  boolean step() {
    boolean missing = group.consensus().leadership() != null && group.roster.any(this::isAbsent);
    boolean copying = missing && group.roster.anyMember(this::isAbsent);
    group.replication.primary.absentMembers().update(missing, copying);
    ReplicaSide replica = group.replication.replica;
    if (copiesOtherSite(replica)) {
      replica.donors().reset(); // If the link is too slow, the primary could do no better.
      return true;
    }
    Address address = replica.donor();
    Peer donor =
        group.roster.peers().stream()
            .filter(peer -> peer.address().equals(address) && isFit(peer))
            .findFirst()
            .orElse(null);
    if (donor != null && group.roster.any(this::isServingPrimary)) {
      boolean linked = replica.isConnected();
      if (!linked || group.offset() < Math.min(goal, donor.heartbeat().offset())) {
        goal = linked ? donor.heartbeat().offset() : Long.MAX_VALUE;
        return true;
      }
      group.log.notice("Caught up with " + address + ": continuing from the primary.");
    } else if (address != null) {
      group.log.notice("The copy from " + address + " ends: it or the primary is unfit.");
    }
    goal = Long.MAX_VALUE;
    if (address != null) {
      replica.reconnect();
    }
    return false;
  }

  private boolean isAbsent(Peer peer) {
    return !group.witness.is(peer) && group.controls().replicating(peer.id()) == null;
  }
}
