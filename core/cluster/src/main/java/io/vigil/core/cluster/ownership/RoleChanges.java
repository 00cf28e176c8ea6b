package io.vigil.core.cluster.ownership;

import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.failover.Roles;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.session.ClientPause.Purpose;
import java.util.BitSet;

/** Changes this node's role or slots, and tells each part what follows from that. */
public final class RoleChanges implements Roles {
  private final ClusterContext context;
  private final Membership membership;
  private final Failover failover;
  private final SlotMigrations migrations;
  private final OwnershipPolicy policy;
  private final ClusterMap map;

  public RoleChanges(
      ClusterContext context,
      Membership membership,
      Failover failover,
      SlotMigrations migrations,
      OwnershipPolicy policy) {
    this.context = context;
    this.membership = membership;
    this.failover = failover;
    this.migrations = migrations;
    this.policy = policy;
    this.map = context.map();
  }

  /** This node's shard is served by {@code node} now. */
  public void reconfigureAsReplicaOf(ClusterNode node) {
    context
        .log()
        .warning("Configuration change detected. Reconfiguring myself as a replica of " + node);
    follow(node);
  }

  /** Handles CLUSTER REPLICATE, which unlike gossip may move this node to any shard. */
  public void replicate(ClusterNode primary) {
    boolean wasEmptyPrimary = map.myself().isPrimary();
    if (primary != map.myself().primary() && !policy.mayFollow(primary)) {
      policy.leave();
    }
    follow(primary);
    if (wasEmptyPrimary && !policy.pinsShard()) {
      // After CLUSTER RESET it may still have the shard's id, but none of its data.
      disownData();
    }
  }

  /** The files still say that the old data are synced, so nodes.conf notes whose they are. */
  private void disownData() {
    context.server().disownData();
    migrations.openSlots().clear();
    map.formerGroup(context.server().position().group());
  }

  /** A replica that restarts between a move to another shard and its first sync is not synced. */
  public void start() {
    if (map.myself().isReplica() && hasFormerGroup()) {
      context.server().disownData();
    }
  }

  public void tick() {
    // Data with the same group id are wanted again. Others replace the files only later.
    if (hasFormerGroup() && (map.myself().isPrimary() || context.server().isLinked())) {
      map.formerGroup("");
      context.changed();
    }
  }

  private boolean hasFormerGroup() {
    return !map.formerGroup().isEmpty()
        && map.formerGroup().equals(context.server().position().group());
  }

  @Override
  public void follow(ClusterNode primary) {
    ClusterNode self = map.myself();
    boolean demoted = self.isPrimary();
    if (demoted) {
      migrations.failAll("This node has become a replica");
    }
    map.follow(self, primary);
    failover.cancelElection();
    failover.liftFences();
    if (demoted) {
      // Blocked clients get MOVED now; the role change would fail them with UNBLOCKED.
      context.server().reviewWaitingClients();
      context.server().closeBlockedClients();
    }

    boolean sameShard = policy.pinsShard() || self.shardId().equals(primary.shardId());
    self.shardId(sameShard || primary.shardId().isEmpty() ? self.shardId() : primary.shardId());
    failover.primaryChanged();
    migrations.marks().primaryChanged();
    if (demoted) {
      // A pause that prepared the failover would now hold up redirections and replication.
      context.server().resumeWrites(Purpose.CLIENT_COMMAND);
    }
    if (!sameShard) {
      policy.leave();
      disownData();
      map.unserved().clear();
    }
    failover.endHandover();
    // Nobody votes for a replica that it takes for a primary.
    membership.gossip().announce(map.nodes());
    context.changed();
  }

  @Override
  public void replacePrimary() {
    ClusterNode self = map.myself();
    ClusterNode old = self.primary();
    if (self.isReplica() && old != null) {
      lead((BitSet) old.slots().clone());
    }
  }

  /** This replica is the primary of these slots from now on, under the epoch that it has. */
  public void lead(BitSet slots) {
    ClusterNode self = map.myself();
    becomePrimary();
    slots.stream().forEach(slot -> map.reassign(slot, self));
    migrations.openSlots().promoted();
    policy.slotsChanged();
    membership.health().update();
    failover.endHandover();
    migrations.cleaner().resume();
    membership.gossip().saveAndAnnounce();
  }

  private void becomePrimary() {
    map.lead(map.myself());
    failover.liftFences();
    context.server().lead(map.myself().configEpoch());
  }

  @Override
  public void takeOver() {
    context.log().warning("Taking over the master (user request).");
    context.bumpEpoch();
    replacePrimary();
  }

  /** Forgets all other nodes and all slots; with {@code hard} also who this node was. */
  public void reset(boolean hard) {
    ClusterNode self = map.myself();
    policy.reset();
    if (self.isReplica()) {
      becomePrimary();
      context.server().deleteAllKeys();
    }
    migrations.openSlots().clear();
    migrations.failAll("This node has been reset");
    failover.endHandover();
    for (ClusterNode node : map.nodes()) {
      if (node != self) {
        membership.forgotten().remove(node);
      }
    }
    membership.cancelPending();
    map.releaseAll(self);
    if (hard) {
      map.resetEpochs();
      context.log().warning("configEpoch set to 0 via CLUSTER RESET HARD");
      map.rename(self, context.env().entropy().nextId());
      self.shardId(context.env().entropy().nextId());
      context.log().notice("Node hard reset, now I'm " + self);
    }
    policy.slotsChanged();
    context.changed();
  }

  /** Turns this replica into an empty primary of a new shard. It stays in the cluster. */
  public void leaveShard() {
    map.myself().shardId(context.env().entropy().nextId());
    policy.leave();
    becomePrimary();
    context.server().deleteAllKeys();
    migrations.openSlots().clear();
    failover.endHandover();
    policy.slotsChanged();
    context.changed();
  }

  /** Handles CLUSTER ADDSLOTS and DELSLOTS. */
  public void assign(BitSet slots, boolean owned) {
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      if (map.importingFrom(slot) != null) {
        migrations.marks().close(slot);
      }
      map.release(slot);
      if (owned) {
        map.assign(slot, map.myself());
      }
    }
    policy.slotsChanged();
  }

  /** Moved by hand: only a new epoch makes the others believe it. */
  public void finishImport(int slot) {
    if (map.importingFrom(slot) == null) {
      return;
    }
    if (context.bumpEpoch()) {
      context.log().warning("configEpoch updated after importing slot " + slot);
    }
    migrations.marks().finish(slot, map.myself());
    membership.gossip().saveAndAnnounce();
  }
}
