package io.vigil.sim;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.ClusterView;
import io.vigil.core.node.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * What clients of a cluster were promised. Each write makes a key of its own, so it is there or it
 * is lost.
 *
 * <p>Writes are acknowledged before replicas have them, so a failover may lose the last ones. But a
 * write is <em>settled</em>, and must be there in the end, once at one moment
 *
 * <ul>
 *   <li>the primary that claims its slot under the greatest epoch of all times has it,
 *   <li>and so has every living node that follows this primary, and there is one.
 * </ul>
 *
 * <p>For only those can be elected in its place; a node that is dead then and comes back with older
 * data has not heard of its primary for longer than allowed. Every node writes each command to its
 * append-only file before it answers, so that killing it takes nothing away. Keys of a slot that is
 * being moved must settle anew at the target, as the source has deleted them.
 *
 * <p>Once an operator has let a node take over without a vote there may be two majorities, each
 * with a part of the cluster: then all living nodes must also agree on who serves the slot.
 *
 * <p>And a primary that has lost its cluster, but not its clients, takes no write that is sent
 * after the node timeout and half of it, in which it asks: plus some ticks.
 */
final class ClusterLedger {
  private final ClusterTotals totals;
  private final LongSupplier nowMs;
  private final long partedLimitMs;
  private final Map<String, Long> partedAtMs = new LinkedHashMap<>();
  private final Set<Integer> moving = new LinkedHashSet<>();
  private final List<Write> all = new ArrayList<>();
  private List<Write> pending = new ArrayList<>();
  private boolean takenOver;

  /** Of each slot; who has claimed it may be dead now, and come back. */
  private final long[] greatestEpochs = new long[KeySlot.COUNT];

  /** An acknowledged write. */
  private static final class Write {
    final String key;
    final int slot;
    final String machine;
    final long atMs;
    boolean settled;

    Write(String key, int slot, String machine, long atMs) {
      this.key = key;
      this.slot = slot;
      this.machine = machine;
      this.atMs = atMs;
    }

    @Override
    public String toString() {
      return "%s in slot %d, acknowledged by %s at %d ms".formatted(key, slot, machine, atMs);
    }
  }

  ClusterLedger(ClusterTotals totals, LongSupplier nowMs, long partedLimitMs) {
    this.totals = totals;
    this.nowMs = nowMs;
    this.partedLimitMs = partedLimitMs;
  }

  long nowMs() {
    return nowMs.getAsLong();
  }

  void parted(String machine) {
    partedAtMs.put(machine, nowMs.getAsLong());
  }

  void joined(String machine) {
    partedAtMs.remove(machine);
  }

  /** Every node has its cluster again. */
  void healed() {
    partedAtMs.clear();
  }

  /** {@code machine} has answered OK to a write that was sent at {@code sentMs}. */
  void acknowledged(String key, int slot, String machine, long sentMs) {
    totals.acknowledgedWrites++;
    Long sinceMs = partedAtMs.get(machine);
    if (sinceMs != null && sentMs > sinceMs) {
      totals.writesWhileParted++;
      if (sentMs - sinceMs > partedLimitMs) {
        throw new Violation(
            "%s takes %s, sent %d ms after it lost its cluster"
                .formatted(machine, key, sentMs - sinceMs));
      }
    }
    Write write = new Write(key, slot, machine, nowMs.getAsLong());
    all.add(write);
    pending.add(write);
  }

  /** Keys of the slot are about to leave one primary for another. */
  void moves(int slot) {
    moving.add(slot);
    for (Write write : all) {
      if (write.slot == slot && write.settled) {
        write.settled = false;
        pending.add(write);
      }
    }
  }

  /**
   * {@code node} has taken slots with all their keys. They are not yet on all who may follow it, so
   * they must settle anew.
   */
  void migrated(Node node, BitSet slots) {
    for (Write write : all) {
      if (write.settled && slots.get(write.slot)) {
        if (!holds(node, write.key)) {
          throw new Violation("A slot has been taken without " + write);
        }
        write.settled = false;
        pending.add(write);
      }
    }
  }

  /**
   * By an operator's order, and without anybody's vote, {@code node} serves these slots with the
   * data that it has: what it lacks is given up, unless it settles anew.
   */
  void takenOver(Node node, BitSet slots) {
    takenOver = true;
    for (Write write : all) {
      if (write.settled && slots.get(write.slot) && !holds(node, write.key)) {
        write.settled = false;
        pending.add(write);
      }
    }
  }

  /** All keys of the slot have a new home. */
  void moved(int slot) {
    moving.remove(slot);
  }

  /** Finds the writes that are settled by now. */
  void look(Map<String, ClusterView> views, Map<String, Node> nodes) {
    String[] owners = owners(views, greatestEpochs);
    Map<String, List<Node>> followers = new LinkedHashMap<>();
    views.forEach(
        (machine, view) -> {
          String primary = view.self().primary();
          if (primary != null) {
            followers.computeIfAbsent(primary, any -> new ArrayList<>()).add(nodes.get(machine));
          }
        });
    List<Write> still = new ArrayList<>();
    for (Write write : pending) {
      String owner = owners[write.slot];
      boolean settled =
          owner != null
              && !moving.contains(write.slot)
              && (!takenOver || agree(views, write.slot, views.get(owner).id()))
              && holds(nodes.get(owner), write.key)
              && hold(followers.get(views.get(owner).id()), write.key);
      if (settled) {
        write.settled = true;
      } else {
        still.add(write);
      }
    }
    pending = still;
  }

  private static boolean agree(Map<String, ClusterView> views, int slot, String owner) {
    return views.values().stream()
        .flatMap(view -> view.members().stream().filter(member -> member.id().equals(owner)))
        .allMatch(member -> member.slots().get(slot));
  }

  /**
   * The machine that claims each slot under the greatest epoch; null where somebody had a greater
   * one of {@code greatestEpochs}, which is brought up to date.
   */
  private static String[] owners(Map<String, ClusterView> views, long[] greatestEpochs) {
    String[] owners = new String[KeySlot.COUNT];
    long[] epochs = new long[owners.length];
    views.forEach(
        (machine, view) -> {
          ClusterView.Member self = view.self();
          if (self.primary() == null) {
            self.slots().stream()
                .filter(slot -> owners[slot] == null || self.epoch() > epochs[slot])
                .forEach(
                    slot -> {
                      owners[slot] = machine;
                      epochs[slot] = self.epoch();
                    });
          }
        });
    for (int slot = 0; slot < owners.length; slot++) {
      owners[slot] = epochs[slot] < greatestEpochs[slot] ? null : owners[slot];
      greatestEpochs[slot] = Math.max(greatestEpochs[slot], epochs[slot]);
    }
    return owners;
  }

  private static boolean hold(List<Node> followers, String key) {
    return followers != null && followers.stream().allMatch(node -> holds(node, key));
  }

  static boolean holds(Node node, String key) {
    return Ledger.valueOf(node, key) != null;
  }

  /** The end: every settled write is there; without a fault in the plan, every write. */
  void check(Map<String, ClusterView> views, Map<String, Node> nodes, boolean gentle) {
    String[] owners = owners(views, new long[KeySlot.COUNT]);
    for (Write write : all) {
      boolean kept = holds(nodes.get(owners[write.slot]), write.key);
      totals.settledWrites += write.settled ? 1 : 0;
      totals.lostWrites += kept ? 0 : 1;
      if (!kept && (write.settled || gentle)) {
        List<String> holders = new ArrayList<>();
        nodes.forEach(
            (machine, node) ->
                holders.addAll(holds(node, write.key) ? List.of(machine) : List.of()));
        throw new Violation(
            "%s, %s, is not at %s, who serves the slot, but at %s"
                .formatted(
                    write, write.settled ? "settled" : "no fault", owners[write.slot], holders));
      }
    }
  }
}
