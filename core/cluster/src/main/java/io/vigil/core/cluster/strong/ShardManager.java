package io.vigil.core.cluster.strong;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.ownership.RoleChanges;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Refusal;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The cluster as the manager of a strong shard's consensus group. The cluster's election only
 * nominates a primary, and the slot map is made to follow the shard's {@link SlotLedger}.
 */
public final class ShardManager implements Manager {
  private final ClusterContext context;
  private final StrongShard shard;
  private final SlotTransfers transfers;
  private final Membership membership;
  private final Failover failover;
  private final RoleChanges roles;
  private final SlotMigrations migrations;
  private final ClusterMap map;

  /** The ledger for which left-over keys were last looked for; null after a change of primary. */
  private SlotLedger swept;

  private long claimedMs = ClusterNode.NEVER;

  private long surplusSinceMs = Long.MAX_VALUE;

  private boolean wasLeading;

  ShardManager(
      ClusterContext context,
      StrongShard shard,
      SlotTransfers transfers,
      Membership membership,
      Failover failover,
      RoleChanges roles,
      SlotMigrations migrations) {
    this.context = context;
    this.shard = shard;
    this.transfers = transfers;
    this.membership = membership;
    this.failover = failover;
    this.roles = roles;
    this.migrations = migrations;
    this.map = context.map();
  }

  public void bind(Consensus consensus, ReplicatedLog log) {
    shard.consensus = consensus;
    shard.log = log;
  }

  @Override
  public List<Address> peers() {
    return map.nodes().stream()
        .filter(
            node ->
                node != map.myself()
                    && (mayBelong(node) || shard.isNamedVoter(node))
                    && !node.lastKnownAddress().host().isEmpty())
        .map(shard::endpoint)
        .toList();
  }

  private boolean mayBelong(ClusterNode node) {
    ClusterNode self = map.myself();
    return shard.hasOwnShardId(node)
        || (self.shardPrimary() != null && node.shardPrimary() == self.shardPrimary());
  }

  @Override
  public boolean knowsAllPeers() {
    return true;
  }

  @Override
  public String ownName() {
    return nodeId();
  }

  @Override
  public Address addressOf(String name) {
    return null;
  }

  @Override
  public boolean needsAnnouncements() {
    return false; // Gossip tells the replicas whom to follow.
  }

  @Override
  public Refusal refusal(String reason) {
    return Refusal.elsewhere("CLUSTERDOWN " + reason);
  }

  @Override
  public Consumer<Invocation> requestHandler(Consensus node) {
    return in -> {
      throw new CommandError("ERR REPLCONF " + in.text(1) + " not allowed in cluster mode.");
    };
  }

  @Override
  public String nodeId() {
    return map.myself().id();
  }

  @Override
  public String origin() {
    return map.myself().shardId();
  }

  @Override
  public Address ownAddress() {
    return shard.endpoint(map.myself());
  }

  @Override
  public boolean needsGroup() {
    return map.myself().slotCount() > 0 || migrations.isImporting();
  }

  @Override
  public Optional<Objection> objectionToForming(boolean requested) {
    boolean open =
        !shard.isActive()
            && (!migrations.handoffs().stream().allMatch(LedgerHandoff.class::isInstance)
                || IntStream.range(0, KeySlot.COUNT).anyMatch(map::isInTransit));
    return open
        ? Optional.of(() -> "a slot migration is under way; finish it first")
        : Optional.empty();
  }

  @Override
  public boolean mayDissolve() {
    return shard.ledger().transfers().isEmpty() && migrations.isIdle();
  }

  @Override
  public boolean namesThisNode() {
    return map.myself().isPrimary() && membership.health().hasMajority();
  }

  @Override
  public boolean hasLeft(String name) {
    ClusterNode node = map.find(name);
    return node == null || (node.isConnected() && !node.shardId().isEmpty() && !mayBelong(node));
  }

  @Override
  public String initialSlots() {
    return new SlotLedger(origin(), context.map().shardSlots(), shard.ledger().transfers())
        .withOwned(shard.ledger().moving(false), false)
        .encode();
  }

  @Override
  public void takeOver() {
    if (map.myself().isReplica()) {
      context.takeNewEpoch();
      roles.lead(context.map().shardSlots());
    }
  }

  @Override
  public void review() {
    boolean leading = shard.consensus.leadership() != null;
    if (wasLeading && !leading) {
      swept = null;
      migrations.failAll("This node is no longer the elected primary");
    }
    wasLeading = leading;
    if (!context.isRunning() || !shard.isActive()) {
      return;
    }
    if (shard.isMember()
        && ClusterNode.isId(shard.ledger().shardId())
        && !shard.ledger().shardId().equals(origin())) {
      map.myself().shardId(shard.ledger().shardId());
      context.changed();
      membership.gossip().announce(map.nodes());
    }
    transfers.resolve(migrations::isRunning);
    if (map.myself().isReplica()) {
      failover.advanceElection(); // The voters may just have replied.
    }
    if (shard.consensus.isViewFinal() && map.myself().isPrimary() && context.isFree()) {
      transfers.committed(migrations);
      alignMap();
    }
  }

  private void alignMap() {
    ClusterNode self = map.myself();
    BitSet missing = (BitSet) shard.ledger().owned().clone();
    missing.andNot(self.slots());
    BitSet surplus = (BitSet) self.slots().clone();
    surplus.andNot(shard.ledger().owned());
    surplus.andNot(shard.ledger().moving(false));
    // The new owner's claim normally arrives first; until then the slot must not look unassigned.
    surplusSinceMs = surplus.isEmpty() ? Long.MAX_VALUE : Math.min(surplusSinceMs, context.nowMs());
    if (!surplus.isEmpty() && context.nowMs() - surplusSinceMs > context.exchangeTimeoutMs()) {
      surplus.stream().forEach(map::release);
      context.changed();
    }
    if (!missing.isEmpty()
        || (shard.contested && context.nowMs() - claimedMs > context.exchangeTimeoutMs() / 4)) {
      shard.contested = false;
      claimedMs = context.nowMs();
      missing.stream().forEach(slot -> map.reassign(slot, self));
      context.takeNewEpoch();
      membership.health().update();
      membership.gossip().saveAndAnnounce();
    }
    if (!shard.ledger().equals(swept)) {
      swept = shard.ledger();
      map.unserved().andNot(shard.ledger().owned());
      IntStream.range(0, KeySlot.COUNT)
          .filter(slot -> !shard.ledger().owned().get(slot) && context.server().keysIn(slot) > 0)
          .forEach(migrations.cleaner()::add);
    }
  }
}
