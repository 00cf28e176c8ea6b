package io.vigil.sim;

import io.vigil.core.cluster.ClusterView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What must hold in a cluster at any moment, over all lives of its nodes:
 *
 * <ul>
 *   <li>A node votes once in an epoch.
 *   <li>An epoch has one winner.
 *   <li>Two primaries never claim one slot under one epoch. Epochs that an operator makes without a
 *       vote, by TAKEOVER or by moving a slot, are let off: two nodes may come upon the same one,
 *       and the cluster parts them when they meet.
 * </ul>
 */
final class ClusterWatcher {
  private static final String IMPORT = "Slot migration: import ";
  private static final String IMPORT_END = " has ended, ";
  private static final String GRANTED = "Failover auth granted to ";
  private static final String WON = "configEpoch set to ";
  private static final String WON_END = " after successful failover";
  private static final String BY_HAND = "New configEpoch set to ";
  private static final String COLLISION = "WARNING: configEpoch collision";

  private final ClusterTotals totals;
  private final Map<String, String> votes = new LinkedHashMap<>();
  private final Map<Long, String> winners = new LinkedHashMap<>();
  private final Set<Long> madeByHand = new LinkedHashSet<>();
  private final Map<Long, List<Claim>> claims = new LinkedHashMap<>();
  private BiConsumer<String, String> onVote = (machine, candidate) -> {};
  private Consumer<String> onTakeover = machine -> {};
  private MigrationListener onMigration = (machine, ranges, success) -> {};

  /** Hears of each end of a migration of slots at the node that was to get them. */
  @FunctionalInterface
  interface MigrationListener {
    /**
     * @param ranges the slots as {@code 0-10 20-20}
     */
    void ended(String machine, String ranges, boolean success);
  }

  private record Claim(String id, BitSet slots) {}

  ClusterWatcher(ClusterTotals totals) {
    this.totals = totals;
  }

  /** Hears of each vote: the machine of the voter, and the id of whom it votes for. */
  void onVote(BiConsumer<String, String> listener) {
    onVote = listener;
  }

  /** Hears of each node that takes slots over without a vote. */
  void onTakeover(Consumer<String> listener) {
    onTakeover = listener;
  }

  void onMigration(MigrationListener listener) {
    onMigration = listener;
  }

  /** A node has logged something. */
  void line(String machine, String message) {
    if (message.startsWith(GRANTED)) {
      voted(machine, message);
    } else if (message.startsWith("Failover auth denied")) {
      totals.votesDenied++;
    } else if (message.startsWith(WON) && message.endsWith(WON_END)) {
      won(machine, epochAfter(message, WON));
    } else if (message.startsWith(BY_HAND)) {
      madeByHand.add(epochAfter(message, BY_HAND));
    } else if (message.startsWith(COLLISION)) {
      madeByHand.add(epochAfter(message, message.substring(0, message.lastIndexOf(' ') + 1)));
    } else if (message.startsWith("Taking over the master")) {
      totals.takeovers++;
      onTakeover.accept(machine);
    } else if (message.startsWith("Migrating to orphaned master")) {
      totals.migratedReplicas++;
    } else if (message.startsWith(IMPORT) && message.contains(IMPORT_END)) {
      String ranges = message.substring(message.indexOf(" of slots ") + " of slots ".length());
      String[] parts = ranges.split(IMPORT_END);
      onMigration.ended(machine, parts[0], parts[1].equals("success"));
    }
  }

  private static long epochAfter(String message, String prefix) {
    return Long.parseLong(message.substring(prefix.length()).split(" ")[0]);
  }

  private void voted(String machine, String message) {
    totals.votes++;
    int end = message.indexOf(' ', GRANTED.length());
    String candidate = message.substring(GRANTED.length(), end);
    String epoch = message.substring(message.lastIndexOf(' ') + 1);
    String before = votes.put(machine + " in " + epoch, candidate);
    if (before != null) {
      throw new Violation(
          "%s votes for %s in epoch %s, and had voted for %s"
              .formatted(machine, candidate, epoch, before));
    }
    onVote.accept(machine, candidate);
  }

  private void won(String machine, long epoch) {
    totals.elections++;
    String before = winners.put(epoch, machine);
    if (before != null) {
      throw new Violation("%s and %s have both won epoch %d".formatted(before, machine, epoch));
    }
  }

  /** Compares what each living node claims for itself with all that was ever claimed. */
  void look(Map<String, ClusterView> views) {
    for (ClusterView view : views.values()) {
      ClusterView.Member self = view.self();
      if (self.primary() == null && self.epoch() != 0 && !self.slots().isEmpty()) {
        claimed(self);
      }
    }
  }

  private void claimed(ClusterView.Member node) {
    List<Claim> sameEpoch = claims.computeIfAbsent(node.epoch(), any -> new ArrayList<>());
    Claim own = null;
    for (Claim claim : sameEpoch) {
      if (claim.id().equals(node.id())) {
        own = claim;
      } else if (claim.slots().intersects(node.slots()) && !madeByHand.contains(node.epoch())) {
        BitSet both = (BitSet) claim.slots().clone();
        both.and(node.slots());
        throw new Violation(
            "%s and %s both claim slot %d under epoch %d"
                .formatted(claim.id(), node.id(), both.nextSetBit(0), node.epoch()));
      }
    }
    if (own == null) {
      sameEpoch.add(new Claim(node.id(), (BitSet) node.slots().clone()));
    } else {
      own.slots().or(node.slots());
    }
  }
}
