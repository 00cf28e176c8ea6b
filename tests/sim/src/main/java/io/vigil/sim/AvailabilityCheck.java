package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;

import io.vigil.core.base.Rng;
import io.vigil.sim.Sickness.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives a running group a {@link Sickness} while a client writes through each node, and checks:
 *
 * <ul>
 *   <li>While a majority is healthy, its clients wait for at most three failure timeouts.
 *   <li>Once any node has said for 15 s that the group can lose a node, writes resume as quickly
 *       after a kill. Every node says so after the cure.
 *   <li>Only a sick primary is replaced, and none if all nodes are equally sick.
 * </ul>
 *
 * <p>It may leave a node dead, so it is the last step of a world.
 *
 * <p>About one seed in eight of each group's world ends with it.
 */
final class AvailabilityCheck {
  static final String NO_SERVICE = "A healthy majority does not serve";
  static final String FALSE_VERDICT = "The group could not lose a node, although it said so";
  static final String NEEDLESS_FAILOVER = "The primary changes without need";

  /** With shards, the group must be the one that owns this key. */
  static final String KEY = "availability";

  private static final int OUTAGE_TIMEOUTS = 3;
  private static final long VERDICT_MS = 15_000;
  private static final long RECOVERY_MS = 60_000;
  private static final long POLL_MS = 10;
  static final int VALUE_BYTES = 4_000;
  private static final String VALUE = "v".repeat(VALUE_BYTES);

  /** The check costs more than most worlds, so only one of their seeds in so many ends with it. */
  private static final int SAMPLE = 8;

  private final Scenario scenario;
  private final Rng rng;
  private final List<SimMachine> nodes;
  private final Sickness sickness;
  private final long timeoutMs;
  private final long boundMs;
  private final Map<SimMachine, RepeatingClient> writers = new LinkedHashMap<>();
  private final Map<SimMachine, RepeatingClient> verdicts = new LinkedHashMap<>();

  /** In random order. */
  private final List<SimMachine> voters = new ArrayList<>();

  private List<SimMachine> sick = List.of();
  private long epoch;
  private int electionsLeft;

  AvailabilityCheck(Scenario scenario, List<SimMachine> nodes, Sickness sickness) {
    this.scenario = scenario;
    this.nodes = nodes;
    this.sickness = sickness;
    rng = scenario.rng("availability");
    timeoutMs = nodes.getFirst().node().replication().settings.vigilGroupTimeoutMs.getInt();
    // Beside a witness, the successor of a sick primary may first wait for it as a replica.
    int timeouts = OUTAGE_TIMEOUTS + (scenario.hasWitness ? 1 : 0);
    boundMs = timeouts * timeoutMs + sickness.allowanceMs(timeoutMs);
  }

  /** Checks the group that a world leaves behind, in some of the seeds. */
  static void sample(Scenario scenario, List<SimMachine> nodes) {
    Rng rng = scenario.rng("availability sample");
    if (rng.nextInt(SAMPLE) == 0) {
      List<Sickness> all = Sickness.all();
      new AvailabilityCheck(scenario, nodes, all.get(rng.nextInt(all.size()))).run();
    }
  }

  /** Returns true if a node was killed during the sickness, and false if the verdict forbade it. */
  boolean run() {
    start();
    inject();
    watch(VERDICT_MS + rng.nextInt(2_000));
    if (verdicts.values().stream().anyMatch(each -> each.streakMs() >= VERDICT_MS)) {
      killOne();
      return true;
    }
    if (hasSpare()) {
      scenario.print("--------", "cure");
      Sickness.cure(scenario, nodes);
      awaitYes("after the cure");
      if (rng.nextInt(SAMPLE) == 0) {
        watch(VERDICT_MS);
        killOne();
      }
    }
    return false;
  }

  private void start() {
    Sickness.cure(scenario, nodes);
    for (SimMachine node : nodes) {
      writers.put(node, new RepeatingClient(scenario, node, "SET", KEY, VALUE));
      verdicts.put(
          node,
          new RepeatingClient(scenario, node, "SENTINEL", "CKQUORUM", SentinelGroup.NAME)
              .expecting(reply -> reply.endsWith("reached")));
    }
    require(scenario.runUntil(RECOVERY_MS, this::isWhole), "The group is not whole at the start");
    nodes.stream()
        .filter(each -> consensus(each).isVoter())
        .forEach(each -> voters.add(rng.nextInt(voters.size() + 1), each));
    epoch = consensus(OneLineGroup.primaryOf(nodes)).view().epoch();
    if (hasSpare()) {
      awaitYes("at the start");
    }
    watch(rng.nextInt(1_000));
  }

  private boolean isWhole() {
    SimMachine primary = OneLineGroup.primaryOf(nodes);
    return primary != null
        && consensus(primary).servesWithAllOf(consensus(primary).view().voters().size())
        && writers.values().stream()
            .allMatch(each -> each.streakMs() > timeoutMs && each.waitedMs() < timeoutMs);
  }

  private boolean hasSpare() {
    return voters.size() >= 3;
  }

  private void inject() {
    SimMachine primary = OneLineGroup.primaryOf(nodes);
    List<SimMachine> replicas = nodes.stream().filter(each -> each != primary).toList();
    if (sickness.target() == Target.BETWEEN_REPLICAS) {
      sickness.inject(scenario, replicas, replicas, timeoutMs);
    } else if (sickness.target() == Target.ALL) {
      sickness.inject(scenario, nodes, nodes, timeoutMs);
    } else {
      sick =
          switch (sickness.target()) {
            case PRIMARY -> List.of(primary);
            case REPLICA -> List.of(replicas.get(rng.nextInt(replicas.size())));
            default -> voters.subList(0, (voters.size() - 1) / 2);
          };
      if (!hasSpare()) {
        sick = sick.stream().filter(each -> !voters.contains(each)).toList();
      }
      electionsLeft = sick.contains(primary) ? sick.size() : 0;
      sickness.inject(scenario, sick, nodes, timeoutMs);
    }
  }

  private void watch(long durationMs) {
    for (long waitedMs = 0; waitedMs < durationMs; waitedMs += POLL_MS) {
      scenario.run(POLL_MS);
      for (SimMachine voter : voters) {
        require(
            sick.contains(voter)
                || writers.get(voter).waitedMs() <= boundMs + RepeatingClient.PAUSE_MS,
            NO_SERVICE);
      }
      SimMachine primary = OneLineGroup.primaryOf(nodes);
      if (primary != null && consensus(primary).view().epoch() > epoch) {
        epoch = consensus(primary).view().epoch();
        require(electionsLeft-- > 0, NEEDLESS_FAILOVER);
      }
    }
  }

  /** A verdict that is always no would pass the other checks. */
  private void awaitYes(String when) {
    long untilMs = scenario.nowMs() + RECOVERY_MS;
    while (!verdicts.values().stream().allMatch(each -> each.streakMs() > 0)) {
      require(scenario.nowMs() < untilMs, "The verdict stays no " + when);
      watch(POLL_MS);
    }
  }

  private void killOne() {
    SimMachine primary = OneLineGroup.primaryOf(nodes);
    (primary != null && rng.nextInt(2) == 0 ? primary : voters.getLast()).kill();
    long killedMs = scenario.nowMs();
    require(
        scenario.runUntil(
            boundMs + RepeatingClient.PAUSE_MS,
            () -> writers.values().stream().anyMatch(each -> each.hasSucceededSince(killedMs))),
        FALSE_VERDICT);
  }

  private void require(boolean condition, String otherwise) {
    if (condition) {
      return;
    }
    StringBuilder text =
        new StringBuilder(
            "%s: %s %s, %d voters, timeout %d ms"
                .formatted(otherwise, sickness, sick, voters.size(), timeoutMs));
    for (SimMachine node : nodes) {
      text.append(
          "\n    %s %s; SET: %s; CKQUORUM: %s"
              .formatted(
                  node,
                  node.isAlive() ? consensus(node).state() : "down",
                  writers.get(node),
                  verdicts.get(node)));
    }
    throw new Violation(text.toString());
  }
}
