package io.vigil.core.cluster.migration;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The slots that this node's shard migrates or imports key by key. The marks belong to the shard:
 * replicas have them too ({@link OpenSlotReplication}), and they follow the other side's failovers.
 *
 * <p>A replica learns who owns a slot only by gossip, which is not ordered with the replication
 * stream. So it keeps a mark past the final SETSLOT NODE, until gossip confirms the new owner.
 */
public final class OpenSlots {
  /** For how long after an import an election in the source shard may still claim the slot. */
  private static final int CONTESTED_TIMEOUTS = 10;

  /** An open slot, and the id of the node at the other end. */
  record Mark(int slot, boolean importing, String peer) {
    /** Parses {@code slot<id} or {@code slot>id}; null if the text is neither. */
    static Mark parse(String text) {
      int at = text.length() - ClusterNode.ID_LENGTH - 1;
      if (at < 1 || "<>".indexOf(text.charAt(at)) < 0) {
        return null;
      }
      long slot = Numbers.parseLong(text.substring(0, at)).orElse(-1);
      String peer = text.substring(at + 1);
      return slot < 0 || slot >= KeySlot.COUNT || !ClusterNode.isId(peer)
          ? null
          : new Mark((int) slot, text.charAt(at) == '<', peer);
    }

    String encode() {
      return slot + (importing ? "<" : ">") + peer;
    }
  }

  private record Import(ClusterNode source, long finishedMs) {}

  private final ClusterContext context;
  private final ClusterMap map;

  /** Marks that name a node that gossip has yet to introduce. */
  private final Map<Integer, Mark> unresolved = new TreeMap<>();

  /** Imports that this replica's primary has finished, and gossip has not confirmed. */
  private final BitSet finished = new BitSet();

  private final Map<Integer, Import> recentImports = new TreeMap<>();

  OpenSlots(ClusterContext context) {
    this.context = context;
    this.map = context.map();
  }

  List<Mark> marks() {
    List<Mark> marks = new ArrayList<>(unresolved.values());
    map.openSlots().stream().forEach(slot -> marks.add(markOf(slot)));
    return marks;
  }

  private Mark markOf(int slot) {
    ClusterNode target = map.migratingTo(slot);
    return new Mark(slot, target == null, (target == null ? map.importingFrom(slot) : target).id());
  }

  void open(Mark mark) {
    int slot = mark.slot();
    close(slot);
    recentImports.remove(slot);
    ClusterNode peer = map.find(mark.peer());
    if (peer == null) {
      unresolved.put(slot, mark);
    } else if (mark.importing()) {
      map.importingFrom(slot, peer);
      map.unserved().clear(slot);
    } else {
      map.migratingTo(slot, peer);
    }
  }

  void close(int slot) {
    unresolved.remove(slot);
    finished.clear(slot);
    map.migratingTo(slot, null);
    map.importingFrom(slot, null);
    context.changed();
  }

  void replaceAll(List<Mark> marks) {
    if (!marks.isEmpty() || !marks().isEmpty()) {
      marks().forEach(mark -> close(mark.slot()));
      marks.forEach(this::open);
    }
  }

  /** This node leaves its shard. */
  public void clear() {
    replaceAll(List.of());
    recentImports.clear();
  }

  /** This replica's primary has run SETSLOT NODE. */
  void assigned(int slot, String ownerId) {
    ClusterNode primary = map.myself().primary();
    // A replayed command may name an earlier primary of this shard.
    ClusterNode named = map.find(ownerId);
    boolean gained = named != null && named.shardPrimary() == primary;
    if (gained) {
      noteImport(slot);
    }
    if (gained == (map.owner(slot) == primary)) {
      close(slot);
    } else if (gained && map.importingFrom(slot) != null) {
      finished.set(slot);
    }
  }

  /** This node's shard has got the slot, which ends its import. */
  public void gained(int slot) {
    if (map.importingFrom(slot) != null) {
      noteImport(slot);
      close(slot);
    }
  }

  private void noteImport(int slot) {
    if (map.importingFrom(slot) != null) {
      recentImports.put(slot, new Import(map.importingFrom(slot), context.nowMs()));
    }
  }

  /** These slots are leaving on purpose. */
  void exporting(BitSet slots) {
    recentImports.keySet().removeIf(slots::get);
  }

  /**
   * True if {@code claimant} is of the shard that the slot has just come from, and so claims it
   * only because it took a new epoch before it heard of that.
   */
  public boolean undoesImport(ClusterNode claimant, int slot) {
    Import recent = recentImports.get(slot);
    ClusterNode self = map.myself();
    // A source that gave its last slot has joined this shard, and may be elected here.
    return recent != null
        && claimant.formerPrimary() != self
        && (claimant == recent.source().shardPrimary()
            || claimant.formerPrimary() == recent.source()
            || (!claimant.shardId().isEmpty()
                && claimant.shardId().equals(recent.source().shardId())))
        && !claimant.shardId().equals(self.shardId());
  }

  /** This node has become its shard's primary: it takes the slots that the last one imported. */
  public void promoted() {
    ClusterNode self = map.myself();
    finished.stream().forEach(slot -> map.reassign(slot, self));
    finished.clear();
    for (Mark mark : marks()) {
      if (mark.importing() == (map.owner(mark.slot()) == self)) {
        close(mark.slot());
      }
    }
  }

  void tick() {
    long oldestMs = context.nowMs() - CONTESTED_TIMEOUTS * context.exchangeTimeoutMs();
    recentImports.values().removeIf(recent -> recent.finishedMs() < oldestMs);
    review();
  }

  /** Points each mark at the current primary of the other shard. */
  void review() {
    for (Mark mark : List.copyOf(unresolved.values())) {
      if (map.find(mark.peer()) != null) {
        open(mark);
      }
    }
    for (int slot : map.openSlots().stream().toArray()) {
      Mark mark = markOf(slot);
      ClusterNode successor = successorOf(map.find(mark.peer()));
      if (successor == null || successor == map.myself().shardPrimary()) {
        continue;
      }
      if (mark.importing()) {
        map.importingFrom(slot, successor);
      } else {
        map.migratingTo(slot, successor);
      }
      context.log().notice("The migration of slot " + slot + " continues with " + successor);
      context.changed();
    }
  }

  /** The primary that has replaced {@code node}, or null. */
  private ClusterNode successorOf(ClusterNode node) {
    if (node.isReplica()) {
      return node.primary() != null && node.primary().isPrimary() ? node.primary() : null;
    }
    // A node that can be reached says itself whom it follows.
    if (node.slotCount() > 0 || (node.isConnected() && !node.isDoubted())) {
      return null;
    }
    ClusterNode best = node;
    for (ClusterNode other : map.nodes()) {
      if (other.formerPrimary() == node && other.configEpoch() > best.configEpoch()) {
        best = other;
      }
    }
    return best == node ? null : best;
  }
}
