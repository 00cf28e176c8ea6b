package io.vigil.sim;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reads what nodes and Sentinels log, counts it, and fails where two lines cannot both be true: two
 * leaders in one epoch, two votes of one Sentinel in one epoch, an objective down without a quorum,
 * a stream that does not go on where it was left. And where a line is missing: a Sentinel that
 * stands for leader wins or gives up in time.
 */
final class Watcher {
  // The time Redis gives an election, and what clocks and disks may add.
  private static final long ELECTION_MS = 10_500;

  private final GroupTotals totals;
  private final Map<Long, String> leaders = new LinkedHashMap<>();
  private final Map<String, String> votes = new LinkedHashMap<>();
  private final Map<String, Long> lastEpochs = new LinkedHashMap<>();
  private final Map<String, Long> standingIn = new LinkedHashMap<>();
  private final Map<String, Long> standingSinceMs = new LinkedHashMap<>();
  private final Set<String> missingPrimary = new LinkedHashSet<>();

  /** Sentinels that fail over by order: they need neither votes nor a missing primary. */
  private final Set<String> ordered = new LinkedHashSet<>();

  /** When such a failover met a higher epoch; it starts again at once. */
  private final Map<String, Long> orderAbortedAtMs = new LinkedHashMap<>();

  /** How many promotions had happened when each Sentinel last switched to another primary. */
  private final Map<String, Long> promotionsAtSwitch = new LinkedHashMap<>();

  /** Sentinels that began their election while an earlier leader's fence was unresolved. */
  private final Set<String> resolvingFence = new LinkedHashSet<>();

  private boolean fenceUnresolved;
  private long promotions;
  private final LongSupplier nowMs;
  private VoteListener onVote = (machine, forItself) -> {};
  private Consumer<String> onPromotion = machine -> {};
  private Consumer<String> onDataLoss = machine -> {};

  /** {@code nowMs} is true time. */
  Watcher(GroupTotals totals, LongSupplier nowMs) {
    this.totals = totals;
    this.nowMs = nowMs;
  }

  /** Fails if a Sentinel has stood for leader for longer than an election may last. */
  void checkElections() {
    standingSinceMs.forEach(
        (machine, sinceMs) -> {
          if (nowMs.getAsLong() - sinceMs > ELECTION_MS) {
            throw new Violation(
                "The Sentinel on %s stands for leader since %d ms".formatted(machine, sinceMs));
          }
        });
  }

  /** The process on {@code machine} does nothing for so long, and has that time left afterwards. */
  void stalled(String machine, long durationMs) {
    standingSinceMs.computeIfPresent(machine, (_, sinceMs) -> sinceMs + durationMs);
  }

  /** The process on {@code machine} has died, and what it was about to do with it. */
  void died(String machine) {
    standingSinceMs.remove(machine);
    missingPrimary.remove(machine);
    ordered.remove(machine);
  }

  /** Hears of each vote: the machine of the voter, and whether it stands in that epoch itself. */
  @FunctionalInterface
  interface VoteListener {
    void voted(String machine, boolean forItself);
  }

  void onVote(VoteListener listener) {
    onVote = listener;
  }

  /** Who hears, by its machine, of each node that becomes a primary. */
  void onPromotion(Consumer<String> listener) {
    onPromotion = listener;
  }

  /** Who hears, by its machine, of each replica that is about to take other data. */
  void onDataLoss(Consumer<String> listener) {
    onDataLoss = listener;
  }

  void line(String machine, String message) {
    String[] words = message.split(" ");
    switch (words[0]) {
      case "+new-epoch" -> lastEpochs.put(machine, Long.parseLong(words[1]));
      case "+try-failover" -> stands(machine);
      case "+vote-for-leader" -> voted(machine, words[1], Long.parseLong(words[2]));
      case "+elected-leader" -> elected(machine);
      case "+sdown", "-sdown" -> downOrUp(machine, words);
      case "+selected-slave" -> selected(machine);
      case "+odown" -> objectivelyDown(message, words[words.length - 1]);
      case "+switch-master" -> {
        totals.failovers++;
        promotionsAtSwitch.put(machine, promotions);
        ordered.remove(machine);
        standingSinceMs.remove(machine);
        missingPrimary.remove(machine);
      }
      case "+tilt" -> standingSinceMs.remove(machine);
      case "Vote" -> totals.votesRefused++;
      case "-failover-abort-not-elected" -> {
        standingSinceMs.remove(machine);
        if (ordered.remove(machine)) {
          orderAbortedAtMs.put(machine, nowMs.getAsLong());
        }
      }
      case "-failover-abort-master-is-away", "-failover-abort-slave-timeout" ->
          ordered.remove(machine);
      case "-failover-abort-no-good-slave" -> {
        totals.vainElections++;
        ordered.remove(machine);
      }
      case "Fenced" -> fenceUnresolved = true;
      case "+promoted-slave", "-failover-abort-master-is-back" -> fenceUnresolved = false;
      case "Executing" -> ordered.add(machine);
      default -> nodeLine(machine, message);
    }
  }

  private void stands(String machine) {
    resolvingFence.remove(machine);
    if (fenceUnresolved) {
      resolvingFence.add(machine);
    }
    if (orderAbortedAtMs.remove(machine, nowMs.getAsLong())) {
      ordered.add(machine);
    }
    standingIn.put(machine, lastEpochs.get(machine));
    standingSinceMs.put(machine, nowMs.getAsLong());
  }

  private void voted(String machine, String leader, long epoch) {
    totals.votes++;
    String earlier = votes.put(machine + " in epoch " + epoch, leader);
    if (earlier != null && !earlier.equals(leader)) {
      throw new Violation(
          "The Sentinel on %s voted in epoch %d for %s and then for %s"
              .formatted(machine, epoch, earlier, leader));
    }
    onVote.voted(machine, Long.valueOf(epoch).equals(standingIn.get(machine)));
  }

  private void elected(String machine) {
    standingSinceMs.remove(machine);
    if (ordered.contains(machine)) {
      return;
    }
    long epoch = standingIn.get(machine);
    String earlier = leaders.put(epoch, machine);
    if (earlier != null && !earlier.equals(machine)) {
      throw new Violation("Epoch %d has two leaders: %s and %s".formatted(epoch, earlier, machine));
    }
  }

  private void downOrUp(String machine, String[] words) {
    if (words[1].equals("master")) {
      if (words[0].equals("+sdown")) {
        missingPrimary.add(machine);
      } else {
        missingPrimary.remove(machine);
      }
    }
  }

  private void selected(String machine) {
    // A leader also completes a failover that an earlier leader left unfinished.
    boolean unfinished =
        resolvingFence.contains(machine)
            || promotions > promotionsAtSwitch.getOrDefault(machine, 0L);
    if (!ordered.contains(machine) && !unfinished && !missingPrimary.contains(machine)) {
      throw new Violation(
          "The Sentinel on " + machine + " replaces a primary that answers it again");
    }
  }

  private static void objectivelyDown(String message, String fraction) {
    int slash = fraction.indexOf('/');
    int agree = Integer.parseInt(fraction.substring(0, slash));
    int quorum = Integer.parseInt(fraction.substring(slash + 1));
    if (agree < quorum) {
      throw new Violation("Objectively down without a quorum: " + message);
    }
  }

  private void nodeLine(String machine, String message) {
    if (message.startsWith("MASTER MODE enabled")) {
      promotions++;
      onPromotion.accept(machine);
    } else if (message.startsWith("Full resync from master")) {
      onDataLoss.accept(machine);
    } else if (message.startsWith("The stream of the master cannot be applied")) {
      // It heals itself by a full synchronisation, but nothing here spoils a stream.
      throw new Violation("The replica on " + machine + ": " + message);
    }
    resynchronised(message);
  }

  private void resynchronised(String message) {
    if (message.startsWith("Partial resynchronization request from")
        && message.contains("accepted")) {
      totals.partialResynchronisations++;
    } else if (message.startsWith("Full resync requested by replica")) {
      totals.fullResynchronisations++;
    }
  }
}
