package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Kills, powers off and wipes any subset of a group's nodes under writes and partitions, while the
 * durability level changes between rounds.
 *
 * <ul>
 *   <li>No primary commits a new entry once one of a later epoch has served.
 *   <li>The group becomes whole without an operator, and keeps its users and settings.
 *   <li>Writes are lost only if a majority has lost its state, and that is recorded.
 *   <li>While one node keeps its state, no write from before the faults is lost.
 *   <li>At everysec, power cuts lose only the last moments.
 *   <li>A client that stays connected has lost none of its writes.
 * </ul>
 */
final class RecoveryWorld {
  static final String NEEDLESS_LOSS =
      "An answered write is lost although a majority kept its state";

  /** A second between fsyncs, the tick that starts one, and the fsync itself. */
  private static final long UNSYNCED_MS = 1_500;

  /** A healthy node has every answered write after this long. */
  private static final long LAG_MS = 500;

  private static final long WATCH_MS = 2;
  private static final long WRITE_MS = 25;

  /** An answered write. */
  private record Write(String key, long answeredMs, Client client) {}

  private final long seed;
  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private final List<Write> writes = new ArrayList<>();

  /** Where the log of each primary ended when it was first seen to have a serving successor. */
  private final Map<Leadership, Long> outdatedAt = new LinkedHashMap<>();

  private final Set<SimMachine> forgetful = new LinkedHashSet<>();
  private final Set<SimMachine> wiped = new LinkedHashSet<>();
  private Durability level;
  private OneLineGroup group;
  private long servedEpoch;
  private long keys;
  private long firstCutMs;
  private long firstFaultMs;
  private boolean writing;

  /** True if the latest writes may have been only on the forgetful nodes, beside a witness. */
  private boolean lostOnlyCopy;

  RecoveryWorld(long seed, Durability level, boolean loud) {
    this(new Scenario(seed, loud), level);
  }

  RecoveryWorld(Scenario scenario, Durability level) {
    this.seed = scenario.seed;
    this.level = level;
    this.scenario = scenario;
    rng = scenario.rng("recovery world");
  }

  Outcome<Counts> run() {
    String violation = Violation.foundBy(this::runRounds);
    return new Outcome<>(
        seed, scenario.trace.hash(), scenario.scheduler.executed(), counts, violation);
  }

  private void runRounds() {
    SingleGroupCheck.watch(scenario);
    group =
        OneLineGroup.start(
            scenario,
            rng.nextInt(3) == 0 ? 5 : 3,
            "vigil-group-timeout 500",
            "vigil-group-client-timeout 60000",
            "vigil-group-durability " + level.wireName());
    watchPrimaries();
    group.nodes().forEach(node -> new Client(node).connect());
    for (int round = 1 + rng.nextInt(3); round > 0; round--) {
      if (rng.nextInt(4) == 0) {
        level = Deployment.oneOf(rng, Durability.values());
        group.primary().require("CONFIG", "SET", "vigil-group-durability", level.wireName());
      }
      String user = "user" + round;
      group.primary().require("ACL", "SETUSER", user, "on");
      writing = true;
      scenario.run(2_000 + rng.nextInt(1_000));
      long lossBefore = lossEpoch();
      disturb();
      verify(user, lossBefore);
    }
    AvailabilityCheck.sample(scenario, group.nodes());
  }

  private void disturb() {
    forgetful.clear();
    wiped.clear();
    lostOnlyCopy = false;
    firstFaultMs = scenario.nowMs();
    firstCutMs = Long.MAX_VALUE;
    for (int faults = 1 + rng.nextInt(2 * group.nodes().size()); faults > 0; faults--) {
      SimMachine node = group.node(rng.nextInt(group.nodes().size()));
      switch (rng.nextInt(9)) {
        case 0 -> scenario.partition(List.of(node), group.others(node), rng.nextInt(8_000));
        case 1 -> scenario.delay(List.of(node), group.others(node), 200, rng.nextInt(3_000));
        case 2, 3 -> stop(node, false);
        case 4 -> group.nodes().forEach(each -> stop(each, rng.nextInt(2) == 0));
        case 5 -> scenario.network.reject(Scenario.ways(List.of(node), group.others(node)));
        default -> stop(node, true);
      }
      scenario.run(rng.nextInt(3) == 0 ? rng.nextInt(2_000) : rng.nextInt(20));
    }
    scenario.run(rng.nextInt(6_000));
    scenario.network.heal();
    group.nodes().stream().filter(each -> !each.isAlive()).forEach(SimMachine::start);
    scenario.await("a primary", 20_000, () -> group.primary() != null);
    writing = false;
    group.awaitWhole();
    scenario.run(1_000);
    group.awaitWhole();
  }

  private void stop(SimMachine node, boolean cutsPower) {
    scenario.print(node.id(), cutsPower ? "-- power cut" : "-- kill");
    node.kill();
    if (cutsPower) {
      node.powerOff();
      firstCutMs = Math.min(firstCutMs, scenario.nowMs());
    }
    if (level == Durability.MEMORY || (cutsPower && level == Durability.EVERYSEC)) {
      forget(node);
    }
    int size = group.nodes().size();
    // With every disk gone, nothing can tell the group from a new one.
    int wipeable = level == Durability.ALWAYS ? size / 2 : size - 1;
    boolean mayWipe = wiped.size() < wipeable && !isLastDisk(node);
    if (cutsPower && mayWipe && rng.nextInt(6) == 0) {
      scenario.print(node.id(), "-- wipe");
      forget(node.wipe());
      wiped.add(node);
    }
    scenario.after(
        rng.nextInt(2) == 0 ? rng.nextInt(300) : rng.nextInt(8_000),
        () -> {
          if (!node.isAlive()) {
            node.start();
          }
        });
  }

  private void forget(SimMachine node) {
    forgetful.add(node);
    lostOnlyCopy |= !Witnesses.canSpare(group.nodes(), forgetful);
  }

  /** A witness cannot stand in for the last data node's disk, or for the only current copy. */
  private boolean isLastDisk(SimMachine node) {
    if (!scenario.hasWitness) {
      return false;
    }
    List<SimMachine> data = group.nodes().subList(0, group.nodes().size() - 1);
    return level == Durability.ALWAYS
        ? !Witnesses.canSpare(group.nodes(), List.of(node))
        : data.stream().allMatch(each -> each == node || wiped.contains(each));
  }

  private void verify(String user, long lossBefore) {
    SimMachine primary = group.primary();
    boolean recorded = lossEpoch() > lossBefore;
    boolean majority = lostOnlyCopy || forgetful.size() > group.nodes().size() / 2;
    Violation.check(majority || !recorded, NEEDLESS_LOSS + ", or so the group says");
    Set<String> present = new LinkedHashSet<>();
    if (primary.reply("KEYS", "*") instanceof Reply.Array found) {
      found.elements().forEach(key -> present.add(SimClient.text(key)));
    }
    for (Write write : writes) {
      if (!present.contains(write.key)) {
        Violation.check(majority, NEEDLESS_LOSS + ": " + write.key);
        Violation.check(recorded, "The loss of " + write.key + " is not recorded");
        Violation.check(!write.client.isOpen, "The client that wrote " + write.key + " is open");
        Violation.check(
            forgetful.containsAll(Witnesses.dataNodes(group.nodes()))
                || write.answeredMs > firstFaultMs - LAG_MS,
            write.key + " is lost although a node kept its copy");
        boolean synced = level == Durability.EVERYSEC && wiped.isEmpty();
        Violation.check(
            !synced || write.answeredMs > firstCutMs - UNSYNCED_MS,
            write.key + " is lost although it should have been fsynced");
        counts.lostWrites++;
      }
    }
    writes.removeIf(write -> !present.contains(write.key));
    for (SimMachine node : group.nodes()) {
      Violation.check(node.call("ACL", "USERS").contains(user), node + " has lost " + user);
      Violation.check(
          node.info("vigil_group_durability").equals(level.wireName()),
          node + " has another level");
      Violation.check(
          Witnesses.is(node)
              || Arrays.equals(node.node().keyspace().digest(), primary.node().keyspace().digest()),
          node + " has other data than " + primary);
    }
    counts.rounds++;
    counts.losses += recorded ? 1 : 0;
    counts.spared += majority && !recorded ? 1 : 0;
    counts.wipedMajorities += wiped.size() > group.nodes().size() / 2 ? 1 : 0;
  }

  private long lossEpoch() {
    return consensus(group.primary()).view().loss().epoch();
  }

  private void watchPrimaries() {
    List<SimMachine> leaders =
        group.nodes().stream()
            .filter(each -> each.isAlive() && consensus(each).leadership() != null)
            .toList();
    for (SimMachine node : leaders) {
      if (consensus(node).isServing()) {
        servedEpoch = Math.max(servedEpoch, consensus(node).leadership().epoch());
      }
    }
    for (SimMachine node : leaders) {
      Leadership leadership = consensus(node).leadership();
      if (leadership.epoch() < servedEpoch) {
        long end = outdatedAt.computeIfAbsent(leadership, _ -> node.node().stream().offset());
        Violation.check(leadership.committedOffset() <= end, "Two primaries commit: " + leaders);
      }
    }
    scenario.after(WATCH_MS, this::watchPrimaries);
  }

  /** One connection that writes new keys; when it is closed, another takes its place. */
  private final class Client {
    private final SimMachine node;
    private ClientLink link;
    private boolean isOpen = true;

    Client(SimMachine node) {
      this.node = node;
    }

    void connect() {
      link =
          new ClientLink(
              scenario.clients,
              node.address(),
              node.port(),
              () -> {
                isOpen = false;
                scenario.after(4 * WRITE_MS, new Client(node)::connect);
              });
      node.onKill(() -> isOpen = false);
      write();
    }

    private void write() {
      if (!isOpen) {
        return;
      }
      if (!writing) {
        scenario.after(WRITE_MS, this::write);
        return;
      }
      String key = "key" + keys++;
      link.send(
          reply -> {
            if (!(reply instanceof Reply.Failure)) {
              writes.add(new Write(key, scenario.nowMs(), this));
            }
            scenario.after(WRITE_MS, this::write);
          },
          "SET",
          key,
          "v");
    }
  }

  static final class Counts implements Totals<Counts> {
    long rounds;
    long losses;
    long lostWrites;

    /** Rounds in which a majority lost its state and the group could rule out a loss. */
    long spared;

    long wipedMajorities;

    @Override
    public void add(Counts other) {
      rounds += other.rounds;
      losses += other.losses;
      lostWrites += other.lostWrites;
      spared += other.spared;
      wipedMajorities += other.wipedMajorities;
    }

    @Override
    public String missing() {
      return Totals.zeros(
          new Count("losses", losses),
          new Count("lost writes", lostWrites),
          new Count("majorities without a loss", spared),
          new Count("wiped majorities", wipedMajorities));
    }

    @Override
    public String toString() {
      return "%d rounds, %d recorded losses of %d writes, %d majorities without a loss, %d wiped"
          .formatted(rounds, losses, lostWrites, spared, wipedMajorities);
    }
  }
}
