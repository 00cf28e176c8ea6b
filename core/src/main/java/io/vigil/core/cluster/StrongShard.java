package io.vigil.core.cluster;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.ConsensusState;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.ReplicatedLog;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Refusal;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The cluster's part in a shard with {@code vigil-consistency strong}. The cluster's election only
 * nominates a primary, and the slot map is made to follow the shard's {@link SlotLedger}.
 */
public final class StrongShard implements Manager {
  private final Cluster cluster;
  private final ClusterMap map;
  final SlotTransfers transfers;

  /** Both null until {@link #bind}. */
  Consensus consensus;

  ReplicatedLog log;

  private String ledgerText = "";
  private SlotLedger ledger = SlotLedger.parse("");

  /** The ledger for which left-over keys were last looked for; null after a change of primary. */
  private SlotLedger swept;

  /** Another shard has claimed a slot of this one under a higher epoch. */
  private boolean contested;

  private long claimedMs = ClusterNode.NEVER;
  private long surplusSinceMs = Long.MAX_VALUE;
  private boolean wasLeading;

  StrongShard(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
    this.transfers = new SlotTransfers(cluster, this);
  }

  public void bind(Consensus boundConsensus, ReplicatedLog boundLog) {
    consensus = boundConsensus;
    log = boundLog;
  }

  /** True if this node holds the data of a strong shard, whether or not it may lead it. */
  boolean isActive() {
    return consensus != null && consensus.view().isActive();
  }

  boolean isMember() {
    return isActive() && consensus.isMember();
  }

  /** True if this node's shard is strong, or will be once this node has slots. */
  boolean applies() {
    return consensus != null && consensus.takesPart();
  }

  SlotLedger ledger() {
    String text = isActive() ? consensus.view().slots() : "";
    if (!text.equals(ledgerText)) {
      ledgerText = text;
      try {
        ledger = SlotLedger.parse(text);
      } catch (IllegalArgumentException damaged) {
        cluster.log.warning(
            "The slots stored with the data are damaged, so those of nodes.conf are used: "
                + damaged.getMessage());
        ledger = new SlotLedger(origin(), cluster.slots(), List.of());
      }
    }
    return ledger;
  }

  void record(SlotLedger next) {
    consensus.changeSlots(next.encode());
  }

  /** ADDSLOTS and DELSLOTS change the ledger of a shard that has formed. */
  void assign(BitSet slots, boolean owned) {
    if (!isActive() || (!owned && !ledger().owned().intersects(slots))) {
      return;
    }
    if (consensus.leadership() == null) {
      throw new CommandError(
          "ERR Only the elected primary of a strongly consistent shard can change its slots");
    }
    if (slots.intersects(ledger().moving(true)) || slots.intersects(ledger().moving(false))) {
      throw new CommandError("ERR A migration of these slots has yet to finish");
    }
    record(ledger().withOwned(slots, owned));
  }

  /** A node's first slots make it form a group before it serves them. */
  void slotsChanged() {
    if (applies()) {
      consensus.refresh();
      consensus.stepSoon();
    }
  }

  /** True if the map gives this primary a slot that it may not serve. */
  boolean withholds(int slot) {
    return isActive()
        && consensus.isServing()
        && !ledger().owned().get(slot)
        && !consensus.hasBug(PlantedBug.STRONG_SLOTS_NOT_CHECKED);
  }

  /** True unless the log has settled that this shard needs no key of {@code slot}. */
  boolean needsKeysOf(int slot) {
    return isActive() && (ledger().owned().get(slot) || ledger().moving(true).get(slot));
  }

  /** True if {@code claimant} cannot have the slot, whatever its epoch. */
  boolean rejectsClaim(ClusterNode claimant, int slot) {
    boolean rejected = isMember() && ledger().owned().get(slot) && !isOfThisShard(claimant);
    contested |= rejected && consensus.isServing();
    return rejected;
  }

  /** A stock replica that took over has left the shard, since it cannot have been elected. */
  boolean isOfThisShard(ClusterNode node) {
    return (hasOwnShardId(node) || (node.shardId.isEmpty() && isNamedVoter(node)))
        && (node.dataReceivedMs == ClusterNode.NEVER || node.has(BusMessage.READS_POSITION));
  }

  /** A successor may claim no slot, or other slots than this node's map has for the shard. */
  void heard(ClusterNode sender) {
    ClusterNode primary = map.myself().shardPrimary();
    boolean succeeds =
        applies()
            && sender.isPrimary()
            && sender.has(BusMessage.STRONG)
            && isOfThisShard(sender)
            && (primary == null || (sender != primary && sender.configEpoch > primary.configEpoch));
    if (succeeds) {
      if (primary != null) {
        map.releaseAll(primary);
      }
      cluster.reconfigureAsReplicaOf(sender);
    }
  }

  /** True if a replica would do better than this primary. */
  boolean wantsReplacement() {
    if (!applies() || map.myself().workingReplicas() == 0) {
      return false;
    }
    ConsensusState state = consensus.state();
    boolean othersSuffice = 2 * map.myself().workingReplicas() > consensus.view().voters().size();
    return state == ConsensusState.BEHIND
        || (state == ConsensusState.NO_QUORUM
            && othersSuffice
            && consensus.unavailableMs() > cluster.exchangeTimeoutMs());
  }

  /** The operator moves this node out of its shard. */
  void leave() {
    if (consensus != null) {
      consensus.leave();
    }
  }

  static Address endpoint(ClusterNode node) {
    return node.lastKnownAddress().client();
  }

  // ---- what the consensus protocol asks

  @Override
  public List<Address> peers() {
    return map.nodes().stream()
        .filter(
            node ->
                node != map.myself()
                    && (mayBelong(node) || isNamedVoter(node))
                    && !node.lastKnownAddress().host().isEmpty())
        .map(StrongShard::endpoint)
        .toList();
  }

  /** Ids that nodes.conf lacks are empty until gossip brings them. */
  private boolean hasOwnShardId(ClusterNode node) {
    return !node.shardId.isEmpty() && node.shardId.equals(origin());
  }

  private boolean isNamedVoter(ClusterNode node) {
    return consensus.view().voters().stream().anyMatch(voter -> voter.name().equals(node.id));
  }

  private boolean mayBelong(ClusterNode node) {
    ClusterNode self = map.myself();
    return hasOwnShardId(node)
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
    return map.myself().id;
  }

  @Override
  public String origin() {
    return map.myself().shardId;
  }

  @Override
  public Address ownAddress() {
    return endpoint(map.myself());
  }

  @Override
  public boolean needsGroup() {
    return map.myself().slotCount > 0 || cluster.migrations.isImporting();
  }

  @Override
  public String objectionToForming(boolean requested) {
    boolean open =
        !isActive()
            && (cluster.migrations.hasAsynchronous()
                || IntStream.range(0, KeySlot.COUNT)
                    .anyMatch(
                        slot -> map.migratingTo(slot) != null || map.importingFrom(slot) != null));
    return open ? "a slot migration is under way; finish it first" : null;
  }

  @Override
  public boolean mayDissolve() {
    return ledger().transfers().isEmpty() && cluster.migrations.isIdle();
  }

  @Override
  public boolean namesThisNode() {
    return map.myself().isPrimary() && cluster.health.hasMajority();
  }

  @Override
  public boolean hasLeft(String name) {
    ClusterNode node = map.find(name);
    return node == null || (node.isConnected() && !node.shardId.isEmpty() && !mayBelong(node));
  }

  @Override
  public String initialSlots() {
    return new SlotLedger(origin(), cluster.slots(), ledger().transfers())
        .withOwned(ledger().moving(false), false)
        .encode();
  }

  @Override
  public void takeOver() {
    if (map.myself().isReplica()) {
      cluster.claims.takeNewEpoch();
      cluster.lead(cluster.slots());
    }
  }

  @Override
  public void review() {
    boolean leading = consensus.leadership() != null;
    if (wasLeading && !leading) {
      swept = null;
      cluster.migrations.endAll(
          SlotMigration.State.FAILED, "This node is no longer the elected primary");
    }
    wasLeading = leading;
    if (!cluster.isRunning() || !isActive()) {
      return;
    }
    if (isMember() && ClusterNode.isId(ledger().shardId()) && !ledger.shardId().equals(origin())) {
      map.myself().shardId = ledger.shardId();
      cluster.changed();
      cluster.gossip.announce(map.nodes());
    }
    transfers.resolve();
    if (map.myself().isReplica()) {
      cluster.candidacy.step(); // The voters may just have replied.
    }
    if (consensus.isViewFinal() && map.myself().isPrimary() && cluster.isFree()) {
      cluster.migrations.ledgerCommitted();
      alignMap();
    }
  }

  private void alignMap() {
    ClusterNode self = map.myself();
    BitSet missing = (BitSet) ledger().owned().clone();
    missing.andNot(self.slots);
    BitSet surplus = (BitSet) self.slots.clone();
    surplus.andNot(ledger.owned());
    surplus.andNot(ledger.moving(false));
    // The new owner's claim normally arrives first; until then the slot must not look unassigned.
    surplusSinceMs = surplus.isEmpty() ? Long.MAX_VALUE : Math.min(surplusSinceMs, cluster.nowMs());
    if (!surplus.isEmpty() && cluster.nowMs() - surplusSinceMs > cluster.exchangeTimeoutMs()) {
      surplus.stream().forEach(map::release);
      cluster.changed();
    }
    if (!missing.isEmpty()
        || (contested && cluster.nowMs() - claimedMs > cluster.exchangeTimeoutMs() / 4)) {
      contested = false;
      claimedMs = cluster.nowMs();
      missing.stream()
          .forEach(
              slot -> {
                map.release(slot);
                map.assign(slot, self);
              });
      cluster.claims.takeNewEpoch();
      cluster.health.update();
      cluster.file.save(error -> cluster.gossip.announce(map.nodes()));
    }
    if (!ledger.equals(swept)) {
      swept = ledger;
      map.unserved.andNot(ledger.owned());
      IntStream.range(0, KeySlot.COUNT)
          .filter(slot -> !ledger.owned().get(slot) && cluster.server.keysIn(slot) > 0)
          .forEach(cluster.cleaner::add);
    }
  }
}
