package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;
import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.sim.Deployment.Storage;
import io.vigil.sim.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Groups with a standby site, at each durability level and up to 80 ms apart. Seeds take turns
 * through the {@link Kind}s.
 *
 * <p>A planned switch must keep a group's guarantees. After FORCE, the data must be a prefix of the
 * old log plus all later writes. No write may wait for the standby, and no recovery may erase its
 * copy.
 */
final class SiteWorld {
  private static final long TIMEOUT_MS = 500;

  /** Less than any timeout, and than a round trip on the longest link. */
  private static final long LOCAL_WRITE_MS = 60;

  private static final int MOVED_KEYS = 60;

  enum Kind {
    /** With faults at its steps, a switch keeps every guarantee of a group. */
    PLANNED,
    /** See {@link SiteDisaster}. */
    FORCED,
    /** The active site loses its state, and recovers from the standby. */
    POWER_CUT,
    /** A switch of either kind in the middle of moves between shards loses no old key. */
    MOVES;

    static Kind of(long seed) {
      return seed % 20 == 0
          ? MOVES
          : seed % 20 == 10 ? POWER_CUT : seed % 2 == 1 ? PLANNED : FORCED;
    }
  }

  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private final Durability level;
  private final int eastSize;
  private final int westSize;
  private final long oneWayMs;

  private SiteWorld(Scenario scenario) {
    this.scenario = scenario;
    scenario.synchronizesClocks = true;
    rng = scenario.rng("site world");
    level = rng.nextInt(4) == 0 ? Durability.ALWAYS : Deployment.oneOf(rng, Durability.values());
    eastSize = rng.nextInt(3) == 0 ? 1 : 3;
    westSize = eastSize == 3 && rng.nextInt(2) == 0 ? 3 : 1;
    oneWayMs = List.of(0, 5, 40).get(rng.nextInt(3));
    scenario.print(
        "plan", level + ", " + eastSize + " + " + westSize + " nodes, " + oneWayMs + " ms apart");
  }

  static Outcome<Counts> run(long seed, boolean loud) {
    return run(new Scenario(seed, loud), Kind.of(seed));
  }

  static Outcome<Counts> run(Scenario scenario, Kind kind) {
    SiteWorld world = new SiteWorld(scenario);
    String violation =
        Violation.foundBy(
            switch (kind) {
              case PLANNED -> world::planned;
              case FORCED -> world::forced;
              case POWER_CUT -> world::powerCut;
              case MOVES -> world::moves;
            });
    world.counts.count(kind.name());
    return new Outcome<>(
        scenario.seed,
        scenario.trace.hash(),
        scenario.scheduler.executed(),
        world.counts,
        violation);
  }

  private static String config(Durability level) {
    return "databases 1\nvigil-group-timeout "
        + TIMEOUT_MS
        + "\nvigil-group-durability "
        + level.wireName();
  }

  private void planned() {
    StrongPlan plan =
        new StrongPlan(
            Topology.GROUP,
            eastSize + westSize,
            Storage.AOF_ALWAYS,
            StrongPlan.Mode.STRONG,
            TIMEOUT_MS,
            List.of());
    SelfManagedGroup group =
        new SelfManagedGroup(
            scenario,
            level == Durability.ALWAYS ? plan : plan.at(level),
            false,
            i -> TwoSites.line(i < eastSize ? EAST : WEST));
    TwoSites sites = new TwoSites(scenario, group.servers());
    settleApart(sites);
    SiteFaults faults = new SiteFaults(sites, counts);
    History history = new History(rng, List.of(StrongDeployment.TAG), scenario::nowMs);
    SteadyWorkload clients = new SteadyWorkload(group, history, () -> false, new RelayTotals());
    CacheWorkload cached = new CacheWorkload(scenario, sites::nodes, 0);
    cached.start();
    for (int round = rng.nextInt(6) == 0 ? 2 : 1; round > 0; round--) {
      String from = sites.awaitSettled();
      clients.burst();
      scenario.run(200);
      group.send(group.any(group.endpoints()), "CONSISTENCY", "SWITCH", TwoSites.otherThan(from));
      int count = rng.nextInt(4);
      // A relaxed level promises no loss only while a majority keeps its state.
      boolean mayCrash = level == Durability.ALWAYS || (count == 1 && westSize == 3);
      for (int i = 0; i < count; i++) {
        SimMachine actor = faults.awaitStep(i == 0 ? 15 : 4);
        faults.hit(rng.nextInt(2) == 0 ? actor : group.any(sites.nodes()), mayCrash);
        clients.burst();
        if (rng.nextInt(10) == 0) {
          group.send(group.any(sites.nodes()), "CONSISTENCY", "SWITCH", from);
        }
      }
      scenario.run(200);
      sites.awaitSettled();
      sites.switchTo(TwoSites.otherThan(from), false);
    }
    scenario.network.heal();
    scenario.await(
        "the end of all pauses",
        TwoSites.PATIENCE_MS,
        () -> sites.nodes().stream().noneMatch(SimMachine::isPaused));
    sites.awaitSettled();
    cached.finish();
    clients.finish(TwoSites.PATIENCE_MS);
    String anomaly = history.violation();
    Violation.check(anomaly == null, anomaly);
    sites.awaitEqualData();
    Violation.check(
        consensus(sites.nodes().getFirst()).view().loss().epoch() == 0,
        "A planned switch reports a loss");
    AvailabilityCheck.sample(scenario, sites.nodes());
  }

  private TwoSites start(Durability at) {
    SingleGroupCheck.watch(scenario);
    TwoSites sites = TwoSites.start(scenario, 0, eastSize, westSize, config(at));
    Violation.check(settleApart(sites).equals(EAST), "The wrong site is active");
    return sites;
  }

  /** Most groups form without the latency, which is cheaper. Returns the active site. */
  private String settleApart(TwoSites sites) {
    String active = sites.apart(rng.nextInt(8) == 0 ? oneWayMs : 0).awaitSettled();
    sites.apart(oneWayMs);
    return active;
  }

  private void forced() {
    TwoSites sites = start(level);
    new SiteDisaster(sites, level, counts).run();
    AvailabilityCheck.sample(scenario, sites.nodes());
  }

  /** Writes on the primary, which must not wait for the other site. */
  static void writeLocally(Scenario scenario, SimMachine primary, String... command) {
    long beganMs = scenario.nowMs();
    String reply = primary.call(command);
    Violation.check(
        reply.matches("OK|\\d+") && scenario.nowMs() - beganMs < LOCAL_WRITE_MS,
        "A write waits for the standby: "
            + reply
            + " after "
            + (scenario.nowMs() - beganMs)
            + " ms");
  }

  private void powerCut() {
    TwoSites sites = start(level == Durability.ALWAYS ? Durability.MEMORY : level);
    writeLocally(scenario, sites.primary(), "SET", "late", "1");
    scenario.run(oneWayMs + 20);
    // Now and then for longer than a recovery waits for a voter.
    long cutMs = rng.nextInt(30) == 0 ? 130_000 : rng.nextInt(2_500);
    sites.cutLink();
    for (SimMachine node : sites.in(EAST)) {
      node.powerOff();
      if (rng.nextInt(4) == 0) {
        node.wipe();
      }
      scenario.after(rng.nextInt(500), node::start);
    }
    scenario.run(cutMs);
    scenario.network.heal();
    sites.awaitEqualData();
    Violation.check(sites.primary().call("GET", "late").equals("1"), "The standby's copy is lost");
    AvailabilityCheck.sample(scenario, sites.nodes());
  }

  /** Each shard has one node in each site, since a move concerns only primaries and majorities. */
  private void moves() {
    String config = config(level) + "\nvigil-shards " + TwoSites.addresses(0, 2);
    TwoSites first = TwoSites.start(scenario, 0, 1, 1, config).apart(oneWayMs);
    first.awaitSettled();
    IntStream.range(0, MOVED_KEYS).forEach(i -> first.primary().require("SET", "key" + i, "old"));
    first.awaitEqualData();
    List<TwoSites> shards = new ArrayList<>(List.of(first));
    for (int more = 1 + rng.nextInt(2); more > 0; more--) {
      shards.add(TwoSites.start(scenario, shards.size(), 1, 1, config).apart(oneWayMs));
    }
    scenario.awaitLog("Slot migration: ", TwoSites.PATIENCE_MS);
    boolean force = rng.nextInt(4) > 0;
    long spreadMs = List.of(5, 200, 1_500).get(rng.nextInt(3));
    if (force) {
      shards.forEach(
          shard ->
              scenario.after(rng.nextInt(2) == 0 ? rng.nextLong(spreadMs) : 1_500, shard::cutLink));
      scenario.run(1_501);
      shards.forEach(shard -> shard.in(EAST).forEach(SimMachine::powerOff));
    } else {
      scenario.run(rng.nextLong(spreadMs));
    }
    first.switchTo(WEST, force);
    requireOldKeys(first.primary());
    shards.forEach(TwoSites::repair);
    for (int waits = 0;
        !first.primary().call("SHARDS", "STATUS").contains("state:balanced");
        waits++) {
      Violation.check(waits < 100, "The shards do not balance");
      scenario.run(300);
    }
    requireOldKeys(first.primary());
  }

  private static void requireOldKeys(SimMachine entry) {
    String found =
        entry.call(
            Stream.concat(
                    Stream.of("EXISTS"), IntStream.range(0, MOVED_KEYS).mapToObj(i -> "key" + i))
                .toArray(String[]::new));
    Violation.check(
        found.equals(Integer.toString(MOVED_KEYS)), "Old keys are lost; EXISTS replies " + found);
  }

  /** The seeds of each kind, and the faults at each step. */
  static final class Counts implements Totals<Counts> {
    private final Map<String, Long> counts = new TreeMap<>();

    void count(String name) {
      counts.merge(name, 1L, Long::sum);
    }

    @Override
    public void add(Counts other) {
      other.counts.forEach((name, count) -> counts.merge(name, count, Long::sum));
    }

    @Override
    public String missing() {
      return Totals.zeros(
          SiteFaults.steps().stream()
              .map(each -> new Count(each, counts.getOrDefault(each, 0L)))
              .toArray(Count[]::new));
    }

    @Override
    public String toString() {
      return counts.toString();
    }
  }
}
