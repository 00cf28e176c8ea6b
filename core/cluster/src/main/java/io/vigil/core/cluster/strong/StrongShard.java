package io.vigil.core.cluster.strong;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMoves;
import io.vigil.core.cluster.ownership.OwnershipPolicy;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.ReplicatedLog;
import java.util.List;

/**
 * This node's shard under {@code vigil-consistency strong}: its membership and {@link SlotLedger}.
 * While the mode is off, this and the other policies here give the answers of Redis Cluster.
 */
public final class StrongShard implements OwnershipPolicy, LedgerKeeper {
  private final ClusterContext context;
  private final ClusterMap map;

  /** Both null until {@link ShardManager#bind}. */
  Consensus consensus;

  ReplicatedLog log;

  private String ledgerText = "";
  private SlotLedger ledger = SlotLedger.parse("");

  /** Another shard has claimed a slot of this one under a higher epoch. */
  boolean contested;

  StrongShard(ClusterContext context) {
    this.context = context;
    this.map = context.map();
  }

  /** True if this node holds the data of a strong shard, whether or not it may lead it. */
  @Override
  public boolean isActive() {
    return consensus != null && consensus.view().isActive();
  }

  boolean isMember() {
    return isActive() && consensus.isMember();
  }

  /** True if this node's shard is strong, or will be once this node has slots. */
  boolean applies() {
    return consensus != null && consensus.takesPart();
  }

  @Override
  public SlotLedger ledger() {
    String text = isActive() ? consensus.view().slots() : "";
    if (!text.equals(ledgerText)) {
      ledgerText = text;
      try {
        ledger = SlotLedger.parse(text);
      } catch (IllegalArgumentException damaged) {
        context
            .log()
            .warning(
                "The slots stored with the data are damaged, so those of nodes.conf are used: "
                    + damaged.getMessage());
        ledger = new SlotLedger(map.myself().shardId(), context.map().shardSlots(), List.of());
      }
    }
    return ledger;
  }

  @Override
  public Consensus consensus() {
    return consensus;
  }

  @Override
  public ReplicatedLog log() {
    return log;
  }

  @Override
  public boolean isPrimary() {
    return map.myself().isPrimary();
  }

  @Override
  public String groupId() {
    return consensus.view().group();
  }

  @Override
  public String[] request(List<String> words) {
    return SlotMoves.sentence(words);
  }

  @Override
  public Address whomToAsk(SlotLedger.Transfer transfer, int attempt) {
    ClusterNode node = nextNode(transfer, attempt);
    return node != null && node.hasAddress() ? endpoint(node) : null;
  }

  /** The recorded node may be gone, so every other attempt tries one of all primaries. */
  private ClusterNode nextNode(SlotLedger.Transfer transfer, int attempt) {
    ClusterNode known = context.map().find(transfer.node());
    if (attempt % 2 == 0 && known != null && !known.isDoubted()) {
      return known.shardPrimary();
    }
    List<ClusterNode> primaries =
        context.map().nodes().stream()
            .filter(node -> node.isPrimary() && node.isConnected() && !node.isDoubted())
            .toList();
    return primaries.isEmpty()
        ? null
        : primaries.get(Math.floorMod((attempt + 1) / 2, primaries.size()));
  }

  @Override
  public void record(SlotLedger next) {
    consensus.changeSlots(next.encode());
  }

  /** A node's first slots make it form a group before it serves them. */
  @Override
  public void slotsChanged() {
    if (applies()) {
      consensus.refresh();
      consensus.stepSoon();
    }
  }

  @Override
  public boolean withholds(int slot) {
    return isActive() && consensus.isServing() && !ledger().owned().get(slot);
  }

  @Override
  public boolean rejectsClaim(ClusterNode claimant, int slot) {
    boolean rejected = isMember() && ledger().owned().get(slot) && !isOfThisShard(claimant);
    contested |= rejected && consensus.isServing();
    return rejected;
  }

  /** A stock replica that took over has left the shard, since it cannot have been elected. */
  private boolean isOfThisShard(ClusterNode node) {
    return (hasOwnShardId(node) || (node.shardId().isEmpty() && isNamedVoter(node)))
        && BusMessage.mayBeVigil(node);
  }

  @Override
  public boolean adoptsKeys() {
    return !isActive();
  }

  @Override
  public boolean pinsShard() {
    return isMember();
  }

  /** A strong shard stays together without slots, since a transfer may depend on its majority. */
  @Override
  public boolean mayFollow(ClusterNode node) {
    return !isMember() || isOfThisShard(node);
  }

  @Override
  public boolean isSuccessor(ClusterNode sender) {
    ClusterNode primary = map.myself().shardPrimary();
    return applies()
        && sender.isPrimary()
        && sender.has(BusMessage.STRONG)
        && isOfThisShard(sender)
        && (primary == null || (sender != primary && sender.configEpoch() > primary.configEpoch()));
  }

  @Override
  public void reset() {
    boolean wasActive = isActive();
    leave(); // First, because a primary that steps down takes its ledger's id again.
    if (wasActive) {
      map.myself().shardId(context.env().entropy().nextId());
    }
  }

  @Override
  public void leave() {
    if (consensus != null) {
      consensus.leave();
    }
  }

  Address endpoint(ClusterNode node) {
    return node.lastKnownAddress().forReplication(context.settings());
  }

  /** Ids that nodes.conf lacks are empty until gossip brings them. */
  boolean hasOwnShardId(ClusterNode node) {
    return !node.shardId().isEmpty() && node.shardId().equals(map.myself().shardId());
  }

  boolean isNamedVoter(ClusterNode node) {
    return consensus.view().voters().stream().anyMatch(voter -> voter.name().equals(node.id()));
  }
}
