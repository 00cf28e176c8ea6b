package io.vigil.core.cluster.topology;

import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * Who is in the cluster and who serves which slot, as far as this node knows, and the epochs that
 * order what is said about it.
 *
 * <pre>
 *   owners[slot] ──> node ──> slots          the same fact from both sides
 *   replica ──> primary ──> replicas         so is this
 *   migratingTo[slot], importingFrom[slot]   slots whose keys are on their way
 * </pre>
 *
 * <p>Every change of these ties goes through here. What follows from a change is for others.
 */
public final class ClusterMap {
  private final Map<String, ClusterNode> nodes = new LinkedHashMap<>();
  private final ClusterNode[] owners = new ClusterNode[KeySlot.COUNT];
  private final ClusterNode[] migratingTo = new ClusterNode[KeySlot.COUNT];
  private final ClusterNode[] importingFrom = new ClusterNode[KeySlot.COUNT];

  /** The slots that have an entry in either array. */
  private final BitSet open = new BitSet();

  /** Slots that their owner no longer claims, while nobody else does yet. */
  private final BitSet unclaimed = new BitSet(KeySlot.COUNT);

  /**
   * Slots of other shards whose keys are here: on their way in, or left over. They are deleted
   * unless this node's shard gets the slot.
   */
  final BitSet unserved = new BitSet(KeySlot.COUNT);

  /** The ids of the candidates that have fenced this replica, and its primary's epoch then. */
  final Map<String, Long> fences = new LinkedHashMap<>();

  /** The group whose data this replica had when it moved to another shard; empty if none. */
  String formerGroup = "";

  private IntConsumer releasing = slot -> {};
  private ClusterNode myself;

  /** The greatest epoch that this node has heard of. */
  long currentEpoch;

  /** The epoch in which this node last voted. */
  long lastVoteEpoch;

  public long currentEpoch() {
    return currentEpoch;
  }

  public long lastVoteEpoch() {
    return lastVoteEpoch;
  }

  /** Raises the current epoch to at least {@code epoch}. */
  public void observeEpoch(long epoch) {
    currentEpoch = Math.max(currentEpoch, epoch);
  }

  /** Starts a new epoch and returns it. */
  public long nextEpoch() {
    return ++currentEpoch;
  }

  /** Records a vote in the current epoch and returns that epoch. */
  public long recordVote() {
    lastVoteEpoch = currentEpoch;
    return lastVoteEpoch;
  }

  /** For CLUSTER RESET HARD, the only case in which these epochs go back. */
  public void resetEpochs() {
    currentEpoch = 0;
    lastVoteEpoch = 0;
    myself.configEpoch = 0;
  }

  public Map<String, Long> fences() {
    return fences;
  }

  public String formerGroup() {
    return formerGroup;
  }

  public void formerGroup(String value) {
    formerGroup = value;
  }

  /** Says who is told of a slot right before its owner loses it. */
  public void onRelease(IntConsumer listener) {
    releasing = listener;
  }

  // ---- nodes

  public ClusterNode myself() {
    return myself;
  }

  public void myself(ClusterNode node) {
    myself = node;
    node.set(NodeFlag.MYSELF, true);
  }

  /** All nodes, this one included; a copy, as they may come and go meanwhile. */
  public List<ClusterNode> nodes() {
    return new ArrayList<>(nodes.values());
  }

  /** The primaries that decide: those with slots. */
  public List<ClusterNode> primaries() {
    List<ClusterNode> primaries = nodes();
    primaries.removeIf(node -> !node.isPrimary() || node.slotCount == 0);
    return primaries;
  }

  /** True if this node's shard owns every slot, and no key can have migrated to another. */
  public boolean isOnlyShard() {
    ClusterNode primary = myself.isPrimary() ? myself : myself.primary;
    if (primary == null || primary.slotCount < KeySlot.COUNT) {
      return false;
    }
    if (nodes.values().stream().noneMatch(node -> node != primary && node.isPrimary())) {
      return true;
    }
    // Not every primary tells its replicas which slots it is migrating.
    return primary == myself && Arrays.stream(migratingTo).allMatch(Objects::isNull);
  }

  public int count() {
    return nodes.size();
  }

  /** The node with this id, or null. */
  public ClusterNode find(String id) {
    return nodes.get(id);
  }

  public void add(ClusterNode node) {
    nodes.put(node.id, node);
  }

  /** The node has told its real id. */
  public void rename(ClusterNode node, String id) {
    nodes.remove(node.id);
    node.id = id;
    nodes.put(id, node);
  }

  /** Forgets a node and everything that hangs on it. */
  public void remove(ClusterNode node) {
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      importingFrom(slot, importingFrom[slot] == node ? null : importingFrom[slot]);
      migratingTo(slot, migratingTo[slot] == node ? null : migratingTo[slot]);
    }
    releaseAll(node);
    for (ClusterNode other : nodes.values()) {
      other.withdrawn(node);
      other.formerPrimary = other.formerPrimary == node ? null : other.formerPrimary;
    }
    for (ClusterNode replica : node.replicas) {
      replica.primary = null;
    }
    node.replicas.clear();
    leavePrimary(node);
    nodes.remove(node.id);
  }

  /** The greatest epoch of all that any node claims slots under. */
  public long greatestEpoch() {
    long greatest = currentEpoch;
    for (ClusterNode node : nodes.values()) {
      greatest = Math.max(greatest, node.configEpoch);
    }
    return greatest;
  }

  // ---- roles

  /** {@code node} follows {@code primary}, which may not be known to be one yet. */
  public void follow(ClusterNode node, ClusterNode primary) {
    leavePrimary(node);
    becomeReplica(node);
    node.primary = primary;
    if (!primary.replicas.contains(node)) {
      primary.replicas.add(node);
      primary.set(NodeFlag.WANTS_REPLICAS, true);
    }
  }

  /** {@code node} says that it is a replica, of somebody unknown here. */
  public void becomeReplica(ClusterNode node) {
    node.votedMs = ClusterNode.NEVER;
    node.formerPrimary = null;
    node.set(NodeFlag.PRIMARY, false);
    node.set(NodeFlag.WANTS_REPLICAS, false);
    node.set(NodeFlag.REPLICA, true);
  }

  /** {@code node} is a primary from now on. */
  public void lead(ClusterNode node) {
    if (node.primary != null) {
      node.formerPrimary = node.primary;
      leavePrimary(node);
      node.set(NodeFlag.WANTS_REPLICAS, node != myself || node.is(NodeFlag.WANTS_REPLICAS));
    }
    node.set(NodeFlag.REPLICA, false);
    node.set(NodeFlag.PRIMARY, true);
  }

  private static void leavePrimary(ClusterNode node) {
    if (node.primary != null) {
      node.primary.replicas.remove(node);
      if (node.primary.replicas.isEmpty()) {
        node.primary.set(NodeFlag.WANTS_REPLICAS, false);
      }
      node.primary = null;
    }
  }

  // ---- slots

  /** Who serves a slot; null for nobody. */
  public ClusterNode owner(int slot) {
    return owners[slot];
  }

  /** Gives a slot, which nobody may have, to {@code node}. */
  public void assign(int slot, ClusterNode node) {
    owners[slot] = node;
    node.slots.set(slot);
    node.slotCount++;
    unclaimed.clear(slot);
    if (myself != null && node == myself.shardPrimary()) {
      unserved.clear(slot);
    }
    if (node.slotCount == 1 && anyHasReplicas()) {
      node.set(NodeFlag.WANTS_REPLICAS, true);
    }
  }

  /** Gives a slot to {@code node}, taking it from its owner if it has one. */
  public void reassign(int slot, ClusterNode node) {
    if (node.slotCount == 0 && owners[slot] != null) {
      node.inherit(owners[slot]);
    }
    release(slot);
    assign(slot, node);
  }

  /** The slots of this node's shard; a copy. */
  public BitSet shardSlots() {
    ClusterNode primary = myself.shardPrimary();
    return primary == null ? new BitSet() : (BitSet) primary.slots.clone();
  }

  public BitSet unserved() {
    return unserved;
  }

  private boolean anyHasReplicas() {
    for (ClusterNode node : nodes.values()) {
      if (!node.isReplica() && !node.replicas.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Takes a slot from its owner, if it has one. */
  public void release(int slot) {
    ClusterNode owner = owners[slot];
    if (owner != null) {
      releasing.accept(slot);
      owner.slots.clear(slot);
      owner.slotCount--;
      owners[slot] = null;
      unclaimed.clear(slot);
    }
  }

  public void releaseAll(ClusterNode node) {
    BitSet had = (BitSet) node.slots.clone();
    had.stream().forEach(this::release);
  }

  /** True when nobody has a slot, or its owner no longer claims it. */
  public boolean isFree(int slot) {
    return owners[slot] == null || unclaimed.get(slot);
  }

  /** Notes whether the owner of a slot still claims it. */
  public void claimed(int slot, boolean value) {
    unclaimed.set(slot, !value);
  }

  /** The slots of a node without those that it no longer claims. */
  public BitSet claimedSlots(ClusterNode node) {
    BitSet claimed = (BitSet) node.slots.clone();
    claimed.andNot(unclaimed);
    return claimed;
  }

  // ---- slots whose keys are on their way

  /** Where the keys of a slot of this node go; null when they stay. */
  public ClusterNode migratingTo(int slot) {
    return migratingTo[slot];
  }

  public void migratingTo(int slot, ClusterNode target) {
    migratingTo[slot] = target;
    open.set(slot, isInTransit(slot));
  }

  /** Where keys of a slot come from that this node is to have; null for nowhere. */
  public ClusterNode importingFrom(int slot) {
    return importingFrom[slot];
  }

  public void importingFrom(int slot, ClusterNode source) {
    importingFrom[slot] = source;
    open.set(slot, isInTransit(slot));
  }

  public boolean isInTransit(int slot) {
    return migratingTo[slot] != null || importingFrom[slot] != null;
  }

  /** The slots that are in transit; a copy. */
  public BitSet openSlots() {
    return (BitSet) open.clone();
  }
}
