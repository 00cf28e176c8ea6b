package io.vigil.core.cluster;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Who serves a slot, where two nodes say different things: the claim under the greater epoch holds.
 * Each election, and each slot that has been moved by hand, makes a new epoch, so the last change
 * wins wherever the news of it arrives.
 *
 * <p>A primary that loses its last slot this way has been replaced and follows the winner; so do
 * its replicas.
 */
final class SlotClaims {
  private final Cluster cluster;
  private final ClusterMap map;

  SlotClaims(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
  }

  /** {@code claimant} is a primary and claims {@code slots} under {@code epoch}. */
  void claim(ClusterNode claimant, long epoch, BitSet slots) {
    ClusterNode self = map.myself();
    ClusterNode shard = self.shardPrimary();
    List<Integer> lostWithKeys = new ArrayList<>();
    int taken = 0;
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      ClusterNode owner = map.owner(slot);
      if (owner == claimant) {
        map.claimed(slot, true);
        continue;
      }
      // A slot that keys come into is closed by hand, whatever its source says meanwhile.
      boolean newer = map.isFree(slot) || owner.configEpoch < epoch;
      if (!newer
          || map.importingFrom(slot) != null
          || cluster.strong.rejectsClaim(claimant, slot)) {
        continue;
      }
      if (owner != null && owner == shard && cluster.server.keysIn(slot) > 0) {
        lostWithKeys.add(slot);
      }
      taken += owner != null && owner == shard ? 1 : 0;
      map.migratingTo(slot, null);
      map.release(slot);
      map.assign(slot, claimant);
      cluster.changed();
    }
    forsake(claimant, slots);
    if (taken > 0) {
      cluster.migrations.review();
    }
    // A strong shard stays together without slots, since a transfer may depend on its majority.
    boolean mayFollow = !cluster.strong.isMember() || cluster.strong.isOfThisShard(claimant);
    if (mayFollow && isReplaced(shard, taken, slots.cardinality())) {
      cluster.reconfigureAsReplicaOf(claimant);
    } else {
      lostWithKeys.forEach(cluster.cleaner::add);
      leaveReplica();
    }
    if (taken > 0) {
      cluster.server.reviewWaitingClients();
    }
  }

  /** What a node had and does not claim any more stays with it until somebody else claims it. */
  private void forsake(ClusterNode node, BitSet claimed) {
    BitSet left = (BitSet) node.slots.clone();
    left.andNot(claimed);
    left.stream().forEach(slot -> map.claimed(slot, false));
  }

  /**
   * True when the last slots of this node's shard have gone to one that has claimed nothing else;
   * or to anybody, where replicas may move.
   */
  private boolean isReplaced(ClusterNode shard, int taken, int claimed) {
    boolean mayMove = cluster.settings.clusterAllowReplicaMigration.get();
    return taken > 0 && shard.slotCount == 0 && (mayMove || taken == claimed);
  }

  /**
   * A replica whose primary has become one itself follows the primary of that. Where it has heard
   * of that only after a start, nobody claims anything new: so it looks now and then.
   */
  void leaveReplica() {
    ClusterNode self = map.myself();
    ClusterNode grand = self.primary == null ? null : self.primary.primary;
    if (grand != null
        && grand != self
        && (!cluster.strong.isMember() || cluster.strong.isOfThisShard(grand))) {
      cluster.log.warning(
          "I'm a sub-replica! Reconfiguring myself as a replica of grandmaster " + grand);
      cluster.follow(grand);
    }
  }

  /** Tells {@code sender}, who claims {@code slots} under an old epoch, who has them now. */
  void correct(ClusterNode sender, long epoch, BitSet slots) {
    Set<ClusterNode> owners = new LinkedHashSet<>();
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      ClusterNode owner = map.owner(slot);
      if (!map.isFree(slot) && owner != sender && owner.configEpoch > epoch) {
        owners.add(owner);
      }
    }
    for (ClusterNode owner : owners) {
      cluster.log.verbose(
          "Node "
              + sender
              + " has old slots configuration, sending an UPDATE message about "
              + owner);
      BusMessage.Claim claim =
          new BusMessage.Claim(owner.id, owner.configEpoch, map.claimedSlots(owner));
      cluster.bus.send(sender.link, cluster.message(BusMessage.Type.UPDATE, 0, claim));
    }
  }

  /**
   * A primary that now follows its own replica under a higher epoch has been replaced by it. That
   * news can overtake the winner's claim, and the slots must not look unserved in between.
   */
  void learnSuccessor(ClusterNode sender, BusMessage.Header header) {
    if (!sender.isPrimary()
        || header.primary() == null
        || header.configEpoch() <= sender.configEpoch) {
      return;
    }
    ClusterNode successor = map.find(header.primary());
    if (successor != null && successor != map.myself() && successor.primary == sender) {
      corrected(new BusMessage.Claim(successor.id, header.configEpoch(), header.slots()));
    }
  }

  /** Somebody tells this node who serves some slots now. */
  void corrected(BusMessage.Claim claim) {
    ClusterNode node = map.find(claim.id());
    if (node == null || node.configEpoch >= claim.configEpoch()) {
      return;
    }
    if (node == map.myself()) {
      cluster.log.warning("Discarding UPDATE message about myself.");
      return;
    }
    if (node.isReplica()) {
      map.lead(node);
    }
    node.configEpoch = claim.configEpoch();
    cluster.changed();
    claim(node, claim.configEpoch(), claim.slots());
  }

  /**
   * True when this node's primary follows this node, under an epoch that is news here: this node
   * has taken its place and does not know, as it could not write its file before it died. Only one
   * of both can find that, since the other knows the epoch.
   */
  boolean hasForgotten(ClusterNode sender, BusMessage.Header header) {
    ClusterNode self = map.myself();
    return self.primary == sender
        && self.id.equals(header.primary())
        && header.configEpoch() > sender.configEpoch;
  }

  /** Takes up again what this node served before it forgot, as its replica tells it. */
  void recall(BusMessage.Header replica) {
    ClusterNode self = map.myself();
    long epoch = replica.configEpoch();
    BitSet slots = new BitSet();
    replica.slots().stream()
        .filter(slot -> map.isFree(slot) || map.owner(slot).configEpoch < epoch)
        .forEach(slots::set);
    self.configEpoch = Math.max(self.configEpoch, epoch);
    cluster.log.warning(
        "My master is my replica: I'm the master, under configEpoch " + self.configEpoch);
    cluster.server.resumeAsPrimary();
    cluster.lead(slots);
    cluster.recovery.tick();
  }

  /**
   * Two primaries with one epoch, both made without a vote: that with the smaller id takes a new
   * one, so that in the end no two are alike.
   */
  void resolveCollision(ClusterNode other) {
    ClusterNode self = map.myself();
    boolean collides =
        self.isPrimary() && other.isPrimary() && other.configEpoch == self.configEpoch;
    if (!collides || other.id.compareTo(self.id) <= 0) {
      return;
    }
    map.currentEpoch++;
    self.configEpoch = map.currentEpoch;
    cluster.changed();
    cluster.log.verbose(
        "WARNING: configEpoch collision with node "
            + other
            + ". configEpoch set to "
            + self.configEpoch);
  }

  /** Takes a new epoch without asking anybody; false when this node has the greatest already. */
  boolean bumpEpoch() {
    ClusterNode self = map.myself();
    if (self.configEpoch != 0 && self.configEpoch == map.greatestEpoch()) {
      return false;
    }
    takeNewEpoch();
    return true;
  }

  /** Takes an epoch above all that this node has heard of. */
  void takeNewEpoch() {
    ClusterNode self = map.myself();
    map.currentEpoch++;
    self.configEpoch = map.currentEpoch;
    cluster.changed();
    cluster.log.warning("New configEpoch set to " + self.configEpoch);
  }
}
