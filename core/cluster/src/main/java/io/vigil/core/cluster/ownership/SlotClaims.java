package io.vigil.core.cluster.ownership;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Outbox;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Who serves a slot, where two nodes say different things: the claim under the greater epoch holds.
 * Each election, and each slot that has been moved by hand, makes a new epoch, so the last change
 * wins wherever the news of it arrives.
 *
 * <p>A primary that loses its last slot this way has been replaced and follows the winner; so do
 * its replicas.
 */
public final class SlotClaims {
  private final ClusterContext context;
  private final Bus bus;
  private final Outbox outbox;
  private final RoleChanges roles;
  private final Failover failover;
  private final SlotMigrations migrations;
  private final OwnershipPolicy policy;
  private final ClusterMap map;

  public SlotClaims(
      ClusterContext context,
      Bus bus,
      Outbox outbox,
      RoleChanges roles,
      Failover failover,
      SlotMigrations migrations,
      OwnershipPolicy policy) {
    this.context = context;
    this.bus = bus;
    this.outbox = outbox;
    this.roles = roles;
    this.failover = failover;
    this.migrations = migrations;
    this.policy = policy;
    this.map = context.map();
  }

  /** {@code claimant} is a primary and claims {@code slots} under {@code epoch}. */
  public void claim(ClusterNode claimant, long epoch, BitSet slots) {
    ClusterNode self = map.myself();
    ClusterNode shard = self.shardPrimary();
    boolean promoted = claimant.formerPrimary() == shard && claimant.slotCount() == 0;
    BitSet lost = new BitSet();
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      SlotClaim claim = SlotClaim.of(map, shard, claimant, epoch, slot);
      if (claim == SlotClaim.KNOWN) {
        map.claimed(slot, true);
        continue;
      }
      if (claim == SlotClaim.OUTDATED || policy.rejectsClaim(claimant, slot)) {
        continue;
      }
      map.reassign(slot, claimant);
      context.changed();
      if (claim == SlotClaim.GAINED) {
        migrations.openSlots().gained(slot);
      } else if (claim == SlotClaim.LOST && !reopenImport(claimant, slot)) {
        lost.set(slot);
      } else if (self.isPrimary() && map.migratingTo(slot) != null) {
        migrations.marks().close(slot);
      }
    }
    forsake(claimant, slots);
    int taken = lost.cardinality();
    if (taken > 0) {
      migrations.review();
    }

    boolean mayMove = context.settings().clusterAllowReplicaMigration.get();
    if (policy.mayFollow(claimant)
        && isReplaced(shard, promoted, mayMove, taken, slots.cardinality())) {
      Invariant.check(claimant != shard, "a shard is replaced by its own primary");
      roles.reconfigureAsReplicaOf(claimant);
    } else {
      lost.stream().forEach(slot -> giveUp(slot, claimant));
      leaveReplica();
    }
    if (taken > 0) {
      context.server().reviewWaitingClients();
    }
  }

  /** The keys stay if the slot's source takes it back by accident: it still redirects here. */
  private boolean reopenImport(ClusterNode claimant, int slot) {
    if (!map.myself().isPrimary() || !migrations.openSlots().undoesImport(claimant, slot)) {
      return false;
    }
    context
        .log()
        .warning(
            "Slot "
                + slot
                + " was claimed again by its source "
                + claimant
                + ". Setting it to importing state.");
    migrations.marks().open(slot, true, claimant);
    return true;
  }

  private void giveUp(int slot, ClusterNode owner) {
    if (map.migratingTo(slot) != null) {
      // On a replica this only closes the slot: it appends nothing to the stream.
      migrations.marks().finish(slot, owner);
    }
    if (map.importingFrom(slot) == null && context.server().keysIn(slot) > 0) {
      migrations.cleaner().add(slot);
    }
  }

  /** What a node had and does not claim any more stays with it until somebody else claims it. */
  private void forsake(ClusterNode node, BitSet claimed) {
    BitSet left = (BitSet) node.slots().clone();
    left.andNot(claimed);
    left.stream().forEach(slot -> map.claimed(slot, false));
  }

  /**
   * True when the last slots of this node's shard have gone to one that has claimed nothing else;
   * to its own replica, which may know of an import more; or to anybody, where replicas may move.
   */
  static boolean isReplaced(
      ClusterNode shard, boolean promoted, boolean mayMove, int taken, int claimed) {
    return taken > 0 && shard.slotCount() == 0 && (mayMove || promoted || taken == claimed);
  }

  /**
   * A replica whose primary has become one itself follows the primary of that. Where it has heard
   * of that only after a start, nobody claims anything new: so it looks now and then.
   */
  public void leaveReplica() {
    ClusterNode self = map.myself();
    ClusterNode grand = self.primary() == null ? null : self.primary().primary();
    if (grand != null && grand != self && policy.mayFollow(grand)) {
      context
          .log()
          .warning("I'm a sub-replica! Reconfiguring myself as a replica of grandmaster " + grand);
      roles.follow(grand);
    }
  }

  /** Tells {@code sender}, who claims {@code slots} under an old epoch, who has them now. */
  private void correct(ClusterNode sender, long epoch, BitSet slots) {
    Set<ClusterNode> owners = new LinkedHashSet<>();
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      ClusterNode owner = map.owner(slot);
      if (!map.isFree(slot) && owner != sender && owner.configEpoch() > epoch) {
        owners.add(owner);
      }
    }
    for (ClusterNode owner : owners) {
      context
          .log()
          .verbose(
              "Node "
                  + sender
                  + " has old slots configuration, sending an UPDATE message about "
                  + owner);
      BusMessage.Claim claim =
          new BusMessage.Claim(owner.id(), owner.configEpoch(), map.claimedSlots(owner));
      bus.send(bus.outbound(sender), outbox.message(BusMessage.Type.UPDATE, 0, claim));
    }
  }

  /**
   * A primary that now follows its own replica under a higher epoch has been replaced by it. That
   * news can overtake the winner's claim, and the slots must not look unserved in between.
   */
  private void learnSuccessor(ClusterNode sender, Header header) {
    if (!sender.isPrimary()
        || header.primary() == null
        || header.configEpoch() <= sender.configEpoch()) {
      return;
    }
    ClusterNode successor = map.find(header.primary());
    if (successor != null && successor != map.myself() && successor.primary() == sender) {
      corrected(new BusMessage.Claim(successor.id(), header.configEpoch(), header.slots()));
    }
  }

  /** Somebody tells this node who serves some slots now. */
  public void corrected(BusMessage.Claim claim) {
    ClusterNode node = map.find(claim.id());
    if (node == null || node.configEpoch() >= claim.configEpoch()) {
      return;
    }
    if (node == map.myself()) {
      context.log().warning("Discarding UPDATE message about myself.");
      return;
    }
    if (node.isReplica()) {
      map.lead(node);
      node.promotedMs(context.nowMs());
    }
    node.configEpoch(claim.configEpoch());
    context.changed();
    claim(node, claim.configEpoch(), claim.slots());
  }

  /** Takes up again what this node served before it forgot, as its replica tells it. */
  private void recall(Header replica) {
    ClusterNode self = map.myself();
    long epoch = replica.configEpoch();
    BitSet slots = new BitSet();
    replica.slots().stream()
        .filter(slot -> map.isFree(slot) || map.owner(slot).configEpoch() < epoch)
        .forEach(slots::set);
    self.configEpoch(Math.max(self.configEpoch(), epoch));
    context
        .log()
        .warning(
            "My master is my replica: I'm the master, under configEpoch " + self.configEpoch());
    context.server().resumeAsPrimary();
    roles.lead(slots);
    failover.checkRestart();
  }

  /**
   * Two primaries with one epoch, both made without a vote: that with the smaller id takes a new
   * one, so that in the end no two are alike.
   */
  private void resolveCollision(ClusterNode other) {
    ClusterNode self = map.myself();
    boolean collides =
        self.isPrimary() && other.isPrimary() && other.configEpoch() == self.configEpoch();
    if (!collides || other.id().compareTo(self.id()) <= 0) {
      return;
    }
    self.configEpoch(map.nextEpoch());
    context.changed();
    context
        .log()
        .verbose(
            "WARNING: configEpoch collision with node "
                + other
                + ". configEpoch set to "
                + self.configEpoch());
  }

  /** Takes over whom a node follows, or that it follows nobody. */
  public void learnRole(ClusterNode sender, Header header) {
    if (sender == map.myself().primary()) {
      migrations.marks().primaryFlags(header.flags());
    }
    RoleClaim role = roleOf(sender, header);
    if (role == RoleClaim.PRIMARY) {
      if (!sender.isPrimary()) {
        map.lead(sender);
        sender.promotedMs(context.nowMs());
        context.changed();
      }
      return;
    }
    if (role == RoleClaim.OUTDATED) {
      return;
    }
    if (sender.isPrimary()) {
      ClusterNode successor = map.find(header.primary());
      if (successor != null && successor.slotCount() == 0 && sender.slotCount() > 0) {
        successor.inherit(sender);
      }
      map.releaseAll(sender);
      map.becomeReplica(sender);
      context.changed();
    }
    if (role == RoleClaim.FORGOTTEN_PROMOTION) {
      recall(header);
    }
    ClusterNode primary = map.find(header.primary());
    if (primary != null && sender.primary() != primary && primary != sender) {
      map.follow(sender, primary);
      context.changed();
    }
  }

  private RoleClaim roleOf(ClusterNode sender, Header header) {
    return RoleClaim.of(map, sender, header, context.nowMs() - context.timeoutMs());
  }

  public void compareSlots(ClusterNode sender, Header header) {
    ClusterNode shard = sender.shardPrimary();
    if (shard != null && !shard.slots().equals(header.slots())) {
      if (sender.isPrimary()) {
        claim(sender, header.configEpoch(), header.slots());
      }
      correct(sender, header.configEpoch(), header.slots());
    } else if (shard != null && shard.isDoubted() && shard.configEpoch() > header.configEpoch()) {
      // A replica that has missed its primary's last epoch would be refused every vote.
      correct(sender, header.configEpoch(), header.slots());
    }
    resolveCollision(sender);
  }

  /**
   * Keys that were loaded must belong somewhere: their slot is this node's if nobody has it, or is
   * flagged as on its way, so that tools see what has to be mended.
   */
  public void adoptKeys() {
    if (map.myself().isReplica() || !policy.adoptsKeys()) {
      return;
    }
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      ClusterNode owner = map.owner(slot);
      boolean known =
          owner == map.myself()
              || map.importingFrom(slot) != null
              || owner != null && map.unserved().get(slot);
      if (known || context.server().keysIn(slot) == 0) {
        continue;
      }
      if (owner == null) {
        context
            .log()
            .warning("I have keys for unassigned slot " + slot + ". Taking responsibility for it.");
        map.assign(slot, map.myself());
      } else {
        context
            .log()
            .warning(
                "I have keys for slot "
                    + slot
                    + ", but the slot is assigned to another node. Setting it to importing state.");
        map.importingFrom(slot, owner);
      }
      context.changed();
    }
  }

  /** Follows {@code sender} if it has replaced this shard's primary without claiming its slots. */
  public void followIfSuccessor(ClusterNode sender) {
    if (policy.isSuccessor(sender)) {
      ClusterNode primary = map.myself().shardPrimary();
      if (primary != null) {
        map.releaseAll(primary);
      }
      roles.reconfigureAsReplicaOf(sender);
    }
  }

  /** A replica that was cut off may find that its primary now leads another known shard. */
  public void followIntoShard(ClusterNode sender, String shardId) {
    ClusterNode self = map.myself();
    if (sender != self.primary() || !sender.isPrimary() || policy.pinsShard()) {
      return;
    }
    boolean hasLeft = sender.shardId().equals(self.shardId()) && !self.shardId().equals(shardId);
    if (hasLeft && map.nodes().stream().anyMatch(node -> node.shardId().equals(shardId))) {
      sender.shardId(shardId);
      roles.reconfigureAsReplicaOf(sender);
    }
  }

  /** Takes over the epochs in the header of a peer's message. */
  public void learnEpochs(ClusterNode sender, Header header) {
    map.observeEpoch(header.currentEpoch());
    if (!context.server().isOccupied()) {
      learnSuccessor(sender, header);
    }
    // The epoch under which this node is followed is not the sender's.
    if (header.configEpoch() > sender.configEpoch()
        && roleOf(sender, header) != RoleClaim.FORGOTTEN_PROMOTION) {
      sender.configEpoch(header.configEpoch());
      context.changed();
    }
  }
}
