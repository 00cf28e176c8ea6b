package io.vigil.core.shards;

import io.vigil.core.router.Gate;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.spec.CommandError;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Carries out the {@link Planning}, one move at a time, each from a snapshot of all ledgers. */
final class Rebalancer {
  private static final String PAUSED = "paused";
  private static final long MOST_BYTES = 64 << 20;

  /** A target must keep this part of its limit free. */
  static final int HEADROOM = 10;

  /** A full cache evicts for at most this part of its limit at once. */
  private static final int CACHE_STEP = 8;

  /** Why the ledgers cannot be relied on, from a fault until they have settled; otherwise empty. */
  private String unsettled = "";

  /** What held up the next move when they last could; otherwise empty. */
  private String waitingFor = "";

  /** That of the latest snapshot, or null. */
  private String conflict;

  /** The move that was last ordered, until it has ended; otherwise null. */
  Move move;

  Planning planning;

  private final Shards node;
  private final Coordinator coordinator;

  /** Since when each leaving shard has had no slots, by id. */
  private final Map<String, Long> drainedMs = new LinkedHashMap<>();

  /** {@code byBytes} is true if it evens out memory, and the shares follow it. */
  record Move(ShardLink source, ShardLink target, BitSet slots, boolean byBytes) {}

  Rebalancer(Shards node, Coordinator coordinator) {
    this.node = node;
    this.coordinator = coordinator;
    planning = new Planning(node, coordinator);
  }

  static boolean isPaused(Shards node) {
    return node.entries.note(PAUSED) != null;
  }

  /** Empty unless something holds the next step up. The console shows it, so it names no key. */
  String waitingFor() {
    return unsettled.isEmpty() ? waitingFor : unsettled;
  }

  /** The operator's resumption also forgets earlier failures. */
  void pause(boolean paused) {
    node.entries.note(PAUSED, paused ? "1" : null);
    waitingFor = "";
    planning = new Planning(node, coordinator);
    move = null;
  }

  void step(ShardMap map) {
    List<ShardLink> all = List.copyOf(coordinator.links.values());
    for (ShardLink link : all) {
      if (!link.problem.isEmpty()) {
        unsettled = "the shard " + link.name() + ": " + link.problem;
        return;
      }
    }
    if (!unsettled.isEmpty()) {
      unsettled =
          conflict != null ? conflict : "the shards to finish their moves and confirm their slots";
    }
    if (!isSnapshot(all)) {
      return;
    }
    conflict = coordinator.reconciler.findConflict(all);
    if (conflict != null) {
      unsettled = conflict;
    } else if (!coordinator.reconciler.settle(all)
        && all.stream().noneMatch(link -> link.report.isBusy())) {
      unsettled = "";
      endMove(all);
      if (!shrink(map) && !updateShares(map, all)) {
        balance(map);
      }
    }
  }

  private boolean isSnapshot(List<ShardLink> all) {
    return coordinator.state == node.state()
        && all.stream().allMatch(link -> link.answer().isFinalAfter(coordinator.changedAt));
  }

  private void endMove(List<ShardLink> all) {
    if (move == null) {
      return;
    }
    if (move.target.report.ledger().owned().intersects(move.slots)) {
      planning.succeeded(move.slots);
      if (move.byBytes && node.map().shards().stream().noneMatch(Shard::leaving)) {
        Shares.keepAsTheyAre(node, all);
      }
    } else {
      planning.failed(move.slots, move.source);
      waitingFor = planning.waitingFor();
    }
    move = null;
  }

  /** Removes a drained shard once it has closed its clients; true if the map has changed. */
  private boolean shrink(ShardMap map) {
    if (map.shards().size() == 1) {
      coordinator.admission.becomeAlone();
      waitingFor = "";
      planning = new Planning(node, coordinator);
      return true;
    }
    drainedMs.keySet().removeIf(id -> map.find(id) == null || !map.find(id).leaving());
    for (Shard shard : map.shards()) {
      if (shard.leaving() && coordinator.links.get(shard.id()).report.slots() == 0) {
        long sinceMs = drainedMs.computeIfAbsent(shard.id(), id -> node.nowMs());
        if (node.nowMs() - sinceMs > Gate.DRAIN_MS + ShardLink.POLL_MS) {
          coordinator.admission.drop(shard);
          return true;
        }
      }
    }
    return false;
  }

  /** True if they have changed. */
  private boolean updateShares(ShardMap map, List<ShardLink> all) {
    Map<String, ShardHost.Load> loads = new LinkedHashMap<>();
    all.forEach(link -> loads.put(link.id, link.report.load()));
    Map<String, Integer> stored = Shares.parse(node.entries.note(Shares.NOTE));
    Map<String, Integer> noted = Shares.parse(node.entries.note(Shares.BASIS));
    // Stored shares may have no basis yet.
    Map<String, Integer> basis = noted.keySet().equals(stored.keySet()) ? noted : stored;
    Map<String, Integer> ideal = Shares.ideal(map, loads);
    boolean sameShards =
        basis.keySet().equals(ideal.keySet())
            && ideal.keySet().stream().allMatch(id -> (ideal.get(id) == 0) == (basis.get(id) == 0));
    // A shard that lacks a node may misjudge its limit.
    boolean fit = all.stream().allMatch(link -> link.report.fit());
    Map<String, Integer> chosen = fit || !sameShards ? Shares.choose(basis, ideal) : basis;
    node.entries.note(Shares.BASIS, Shares.encode(chosen));
    if (chosen.equals(basis)) {
      return false;
    }
    node.entries.note(Shares.NOTE, Shares.encode(chosen));
    node.soon(0);
    return true;
  }

  private void balance(ShardMap map) {
    if (isPaused(node)) {
      waitingFor =
          planning.isDue(map) ? "the operator: moves are paused. SHARDS RESUME continues them" : "";
    } else if (node.replication.service.isInImportMode()) {
      waitingFor = planning.isDue(map) ? "the end of the import" : "";
    } else {
      Planner.Plan plan = planning.next(map);
      waitingFor = planning.waitingFor();
      if (plan != null) {
        begin(map, plan);
      }
    }
  }

  private void begin(ShardMap map, Planner.Plan plan) {
    ShardLink source = coordinator.links.get(plan.source());
    ShardLink target = coordinator.links.get(plan.target());
    if (!source.report.fit() || !target.report.fit()) {
      waitingFor = Planning.offline((source.report.fit() ? target : source).name());
      planning.discard(waitingFor);
      return;
    }
    ShardHost.Load load = target.report.load();
    boolean evicts = load.evicts() && map.find(source.id).leaving();
    long roomBytes = evicts ? load.limitBytes() : Math.max(0, roomBytes(load));
    long stepBytes = evicts ? Math.min(MOST_BYTES, load.limitBytes() / CACHE_STEP) : MOST_BYTES;
    BitSet slots = planning.take(stepBytes, roomBytes);
    if (!slots.isEmpty()) {
      move = new Move(source, target, slots, planning.isByBytes());
      source.order("MOVE", target.id, slots);
    }
  }

  /** What a shard can take without evicting or coming near its limit; may be negative. */
  static long roomBytes(ShardHost.Load load) {
    return load.limitBytes() - load.limitBytes() / HEADROOM - load.usedBytes();
  }

  /** A drain that does not fit would fill the other shards, and never end. */
  void requireRoomWithout(Shard leaving) {
    long spareBytes = 0;
    for (Shard shard : node.map().shards()) {
      ShardLink link = coordinator.links.get(shard.id());
      if (link == null || link.report == null) {
        return; // Nothing moves before all shards reply.
      }
      ShardHost.Load load = link.report.load();
      if (shard.leaving() || shard.equals(leaving)) {
        spareBytes -= load.usedBytes();
      } else if (load.evicts()) {
        return;
      } else {
        spareBytes += Math.max(0, roomBytes(load));
      }
    }
    if (spareBytes < 0) {
      throw new CommandError(
          "ERR The other shards lack "
              + -spareBytes
              + " bytes for its keys. Add memory or a shard first");
    }
  }
}
