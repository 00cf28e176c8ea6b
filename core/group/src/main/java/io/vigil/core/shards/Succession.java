package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.consensus.View;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps a first group that has lost its files from starting over with all slots, and lets it take
 * the place of the earlier one.
 */
final class Succession {
  /** The note that shards of an earlier first group have called. It outlasts a failover. */
  private static final String ORPHANS = "orphans";

  /** A new first group listens for this long for the shards of one that has lost its files. */
  private static final long LISTEN_MS = 1_000;

  enum Verdict {
    FREE,
    AWAITS_LISTED_NODES,
    ORPHANS_SILENT,
    AWAITS_STATE,
    AWAITS_OPERATOR,
    AWAITS_LATER_MAP,
    TAKES_OVER
  }

  /** What accepting the loss of the earlier first group does. */
  enum Takeover {
    AWAITS_STATE,
    AWAITS_CALLS,
    REPLACES,
    STARTS_OVER
  }

  /** Orphans are an earlier first group's shards, and the state is their users and functions. */
  record Snapshot(
      boolean orphansCall,
      boolean orphansNoted,
      boolean hasState,
      List<Address> unheard,
      boolean relaxed,
      boolean listening) {
    Verdict verdict() {
      if (!orphansCall && orphansNoted) {
        return Verdict.ORPHANS_SILENT;
      }
      if (!orphansCall) {
        return unheard.isEmpty() ? Verdict.FREE : Verdict.AWAITS_LISTED_NODES;
      }
      if (!hasState) {
        return Verdict.AWAITS_STATE;
      }
      if (!relaxed) {
        return Verdict.AWAITS_OPERATOR;
      }
      return listening ? Verdict.AWAITS_LATER_MAP : Verdict.TAKES_OVER;
    }

    Takeover takeover(long nowMs, long servingSinceMs) {
      if (orphansCall) {
        return hasState ? Takeover.REPLACES : Takeover.AWAITS_STATE;
      }
      return nowMs - Admission.FORGET_MS < servingSinceMs
          ? Takeover.AWAITS_CALLS
          : Takeover.STARTS_OVER;
    }
  }

  private final Shards node;

  /** The nodes of the groups that have called. */
  private final Set<Address> heard = new HashSet<>();

  private long servingSinceMs = Long.MAX_VALUE;

  /** The map of an earlier first group whose shards still run; null if none has called. */
  private ShardMap inherited;

  /** The shared state that belongs to that map; null until a shard has sent it. */
  private SnapshotMap<String> inheritedState;

  private long inheritedMs;

  Succession(Shards node) {
    this.node = node;
  }

  /** True while a group that is empty, a copy or rolled back does not know whether it is alone. */
  boolean isListening() {
    View view = node.replication.consensus().view();
    return node.nowMs() - LISTEN_MS < servingSinceMs
        && mayLackMap(
            view.loss().epoch() == view.epoch(),
            node.map() != null,
            node.host.isEmpty(),
            node.entries.note(Shards.MAP) != null);
  }

  static boolean mayLackMap(boolean lostWrites, boolean ownMap, boolean empty, boolean anyMap) {
    return lostWrites || (!ownMap && (empty || anyMap));
  }

  /** True if it must not start over with all slots. */
  boolean isBlocked() {
    return snapshot().verdict() != Verdict.FREE;
  }

  private Snapshot snapshot() {
    return new Snapshot(
        inherited != null,
        node.entries.note(ORPHANS) != null,
        inheritedState != null,
        unheard(),
        node.isRelaxed(),
        isListening());
  }

  /** The other shards' nodes in {@code vigil-shards} for which an empty first group waits. */
  private List<Address> unheard() {
    boolean isNew =
        node.map() == null && (node.host.isEmpty() || node.entries.note(Standing.WAITING) != null);
    return isNew
        ? node.line().laterNodes().stream().filter(each -> !heard.contains(each)).toList()
        : List.of();
  }

  /** True for a shard of the earlier first group, through which the operator may call. */
  boolean isOrphan(String id) {
    return inherited != null && inherited.find(id) != null;
  }

  /** Empty unless it {@link #isBlocked}. */
  String waitingFor() {
    return describe(snapshot());
  }

  private String describe(Snapshot seen) {
    String remedy = "SHARDS ACCEPT-LOSS " + node.nodes().get(0).joined();
    return switch (seen.verdict()) {
      case FREE -> "";
      case AWAITS_LISTED_NODES ->
          Joining.text(seen.unheard).replace(',', ' ')
              + ", which vigil-shards lists and which may have data. Start them. If they are gone"
              + " for good, "
              + remedy
              + " starts without them";
      default ->
          "the operator: the shards belong to an earlier first group, whose data this one lacks. "
              + remedy
              + (seen.orphansCall ? " takes its place" : " starts without them, as none replies");
    };
  }

  void step() {
    servingSinceMs = Math.min(servingSinceMs, node.nowMs());
    if (node.nowMs() - inheritedMs > Admission.FORGET_MS) {
      inherited = null;
    }
    // A group that has served alone goes on once those shards have been stopped.
    if (inherited != null && node.map() == null && !node.isRelaxed()) {
      node.entries.note(ORPHANS, "1");
    }
    String awaited = waitingFor();
    if (!awaited.isEmpty() && !awaited.equals(node.entries.note(Standing.WAITING))) {
      node.logger.warning("This first group does not serve. It waits for " + awaited + ".");
    }
    node.entries.note(Standing.WAITING, awaited.isEmpty() ? null : awaited);
  }

  void heardFrom(Admission.Caller caller) {
    node.line().laterNodes().stream()
        .filter(
            each ->
                caller.shard().nodes().contains(each)
                    || node.listed.belongsTo(each, caller.shard().id()))
        .forEach(heard::add);
  }

  /** Takes the call of an earlier first group's shard; returns why that must wait, or null. */
  String inherit(Admission.Caller caller) {
    if (inherited == null || caller.map().version() > inherited.version()) {
      inherited = caller.map();
      inheritedState = null;
    }
    inheritedMs = node.nowMs();
    if (inheritedState == null && caller.map().version() == inherited.version()) {
      inheritedState = caller.state();
    }
    Snapshot seen = snapshot();
    Verdict verdict = seen.verdict();
    Invariant.check(verdict != Verdict.FREE, "a first group ignores an earlier one's shard");
    if (verdict == Verdict.TAKES_OVER) {
      node.coordinator.admission.acceptLoss(node.nodes().get(0));
    }
    return verdict == Verdict.AWAITS_OPERATOR ? "it waits for " + describe(seen) : null;
  }

  /**
   * Gives up the earlier first group's data, and takes its users and functions.
   *
   * @return its map with this group in its place; null if no shard replies
   */
  ShardMap takeOver(Shard self) {
    ShardMap map =
        switch (snapshot().takeover(node.nowMs(), servingSinceMs)) {
          case AWAITS_STATE ->
              throw new CommandError("TRYAGAIN No shard has sent its users and functions yet");
          case AWAITS_CALLS ->
              throw new CommandError("TRYAGAIN The other shards have had no time to reply");
          case STARTS_OVER -> null;
          case REPLACES -> {
            node.ownState.write(inheritedState);
            List<Shard> shards = new ArrayList<>(inherited.shards());
            shards.set(0, self);
            yield inherited.with(shards);
          }
        };
    inherited = null;
    inheritedState = null;
    node.entries.note(ORPHANS, null);
    node.entries.note(Standing.WAITING, null);
    return map;
  }
}
