package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * One shard grows to three and shrinks to two under a {@link ShardWorkload}, while primaries fail
 * at the steps of the moves. In a third of the seeds, a {@link ShardAdmin} interferes.
 *
 * <p>No two committed ledgers may own a slot, and no foreign key or stale client-side cache may
 * remain. Clients must see no error, each command once and in its slot's order, and every key in
 * SCAN.
 */
final class ShardWorld {
  static final int SHARDS = 3;

  private static final List<String> STEPS =
      List.of(
          "begins.",
          "snapshotting",
          "replicating",
          "waiting-for-paused",
          "failover-paused",
          "failover-requested",
          "failover-requested",
          "failover-granted",
          "failover-granted",
          "success");

  private static final int MOST_ORDERS = 4;

  /** The lanes of a killed node take long to expire, so only one seed in so many waits for that. */
  private static final int LANE_SAMPLE = 50;

  private static final long LEDGER_CHECK_MS = 20;
  private static final long RELOAD_MS = 3_000;
  private static final long TIMEOUT_MS = 20_000;

  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private final ShardedGroups groups;
  private final ShardWorkload workload;

  /** Whether the operator flushes the spread database, which the workload then leaves alone. */
  private final boolean flushes;

  /** Null in most seeds. */
  private final ShardAdmin admin;

  private ShardOperator operator;
  private int joined;
  private int orders;
  private int faultsLeft;

  /** The shards that have not recovered from their last fault. */
  private final BitSet hurt = new BitSet();

  /** For each shard, until when a node that has failed may have just restarted or rewound. */
  private final long[] reloadedUntilMs = new long[SHARDS + 1];

  static final class Counts implements Totals<Counts> {
    long answered;
    long moves;
    long faults;
    long interrupted;
    long orders;

    @Override
    public void add(Counts other) {
      answered += other.answered;
      moves += other.moves;
      faults += other.faults;
      interrupted += other.interrupted;
      orders += other.orders;
    }

    @Override
    public String missing() {
      return Totals.zeros(
          new Count("replies", answered),
          new Count("moves", moves),
          new Count("faults", faults),
          new Count("orders", orders));
    }

    @Override
    public String toString() {
      return "%d replies, %d moves, %d faults, %d moves completed by a later primary, %d orders"
          .formatted(answered, moves, faults, interrupted, orders);
    }
  }

  ShardWorld(long seed, boolean loud) {
    this(new Scenario(seed, loud));
  }

  ShardWorld(Scenario scenario) {
    this.scenario = scenario;
    rng = scenario.rng("shard world");
    String level = List.of("always", "always", "everysec", "memory").get(rng.nextInt(4));
    groups =
        new ShardedGroups(
            scenario,
            "vigil-group-timeout 300",
            "vigil-group-client-timeout 120000",
            "vigil-group-durability " + level,
            DrawnSettings.of(scenario).lines());
    workload = new ShardWorkload(scenario);
    flushes = rng.nextInt(6) == 0;
    boolean interferes = !flushes && scenario.rng("interference").nextInt(3) == 0;
    admin = interferes ? new ShardAdmin(scenario, groups, workload.draining::addAll) : null;
  }

  Outcome<Counts> run() {
    Outcome<GroupTotals> outcome = scenario.outcomeOf(this::simulate);
    counts.answered = workload.answered;
    counts.orders = admin == null ? 0 : admin.orders;
    return new Outcome<>(
        outcome.seed(), outcome.traceHash(), outcome.events(), counts, outcome.violation());
  }

  private void simulate() {
    groups.add();
    SimMachine proxy =
        scenario.proxy(
            scenario.newAddress(), ShardedGroups.addresses(0), "vigil-group-client-timeout 120000");
    try (SimClient client = groups.awaitPrimary(0).connect()) {
      for (int i = 0; i < ShardWorkload.STATIC_KEYS; i++) {
        client.send("SET", "static" + i, "x");
      }
      for (int i = 0; i < ShardWorkload.STATIC_KEYS; i++) {
        Violation.check(
            SimClient.text(client.read()).equals("OK"), "the first group refuses a write");
      }
      if (admin != null) {
        admin.fill(client);
      }
    }
    faultsLeft = 1 + rng.nextInt(2);
    scenario.onLog(this::logged);
    checkLedgers();
    if (rng.nextInt(2) == 0) {
      // The proxy then hears of a move from its target, before the source refuses a command.
      scenario.delay(List.of(proxy), groups.shard(0), 5 + rng.nextInt(30), TIMEOUT_MS);
    }
    operator = new ShardOperator(scenario, proxy, this::checkUser);
    TrackingClient cache = new TrackingClient(scenario, proxy, ShardWorkload.sharedKeys());
    CacheWorkload cached = new CacheWorkload(scenario, groups::nodes, flushes ? 1 : 0);
    cached.start();
    workload.connect(proxy, any(groups.nodes()), flushes);
    workload.connect(any(groups.nodes()), proxy, flushes || rng.nextInt(2) == 0);
    groups.add();
    scenario.run(rng.nextInt(600));
    groups.add();
    workload.connect(any(groups.nodes()), any(groups.nodes()), flushes);
    if (admin == null) {
      groups.awaitBalanced(SHARDS);
      shrink(proxy);
    } else {
      groups.awaitBalanced(interfere(proxy));
    }
    scenario.network.heal();
    workload.finish(TIMEOUT_MS);
    cached.finish();
    try (SimClient reader = proxy.connect()) {
      workload.verify(reader);
      cache.verify(reader, TIMEOUT_MS);
      if (admin != null) {
        admin.verify(reader);
      }
    }
    if (flushes) {
      operator.count();
    }
    scenario.await("the operator's replies", TIMEOUT_MS, operator::isIdle);
    operator.close();
    if (rng.nextInt(LANE_SAMPLE) == 0) {
      // The spare group comes last, and has been stopped.
      RelayMemoryCheck.awaitNoConnections(
          scenario, groups.nodes().subList(0, SHARDS * ShardedGroups.NODES));
    }
    faultsLeft = 0;
    AvailabilityCheck.sample(scenario, groups.shard(groups.ownerOf(AvailabilityCheck.KEY)));
  }

  /** Returns how many shards are left. */
  private int interfere(SimMachine proxy) {
    scenario.awaitNoProblem(
        TIMEOUT_MS, () -> joined < SHARDS - 1 ? "the shards do not join" : null);
    admin.start();
    scenario.run(2_000 + rng.nextInt(5_000));
    return admin.finish(proxy, TIMEOUT_MS);
  }

  private void shrink(SimMachine proxy) {
    workload.connect(any(groups.nodes()), proxy, flushes);
    faultsLeft += rng.nextInt(2);
    int leaving = 1 + rng.nextInt(SHARDS - 1);
    workload.draining.addAll(groups.shard(leaving));
    String reply =
        proxy.call("SHARDS", "REMOVE", ShardedGroups.addresses(leaving).getFirst().joined());
    Violation.check(reply.equals("OK"), "SHARDS REMOVE got " + reply);
    groups.awaitBalanced(SHARDS - 1);
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  private void logged(SimMachine node, String line) {
    counts.interrupted += line.startsWith("Completing the interrupted") ? 1 : 0;
    joined += line.endsWith("joins as a shard.") ? 1 : 0;
    if (!line.startsWith("Slot migration: ")) {
      return;
    }
    counts.moves += line.contains("export") && line.endsWith("begins.") ? 1 : 0;
    if (orders < MOST_ORDERS && line.endsWith(any(STEPS)) && rng.nextInt(3) == 0) {
      orders++;
      scenario.after(rng.nextInt(8), flushes ? operator::flush : operator::addUser);
    }
    if (faultsLeft > 0 && line.endsWith(any(STEPS)) && rng.nextInt(3) == 0) {
      int own = node.id().charAt("10.1.".length()) - '1';
      int shard = rng.nextInt(2) == 0 ? own : rng.nextInt(groups.count());
      scenario.after(0, workload::surge);
      scenario.after(rng.nextInt(8), () -> strike(shard));
    }
  }

  private void strike(int shard) {
    SimMachine primary = groups.primary(shard);
    if (primary == null
        || faultsLeft == 0
        || hurt.get(shard)
        || !ShardedGroups.consensus(primary).servesWithAllOf(ShardedGroups.NODES)) {
      return;
    }
    counts.faults++;
    faultsLeft--;
    hurt.set(shard);
    long durationMs = 50 + rng.nextInt(700);
    List<SimMachine> others = new ArrayList<>(groups.nodes());
    int kind = rng.nextInt(5);
    scenario.print("fault", kind + " at " + primary + " for " + durationMs + " ms");
    switch (kind) {
      case 0 -> scenario.after(durationMs, primary.kill()::start);
      case 1 -> scenario.after(durationMs, primary.powerOff()::start);
      case 2 -> primary.pause(durationMs);
      case 3 -> {
        others.remove(primary);
        scenario.partition(List.of(primary), others, durationMs);
      }
      default -> {
        others.removeAll(groups.shard(shard));
        scenario.partition(groups.shard(shard), others, durationMs);
      }
    }
    scenario.after(durationMs, () -> hurt.clear(shard));
    long untilMs = scenario.nowMs() + durationMs + RELOAD_MS;
    if (scenario.nowMs() < reloadedUntilMs[shard]) {
      workload.lacksMessagesUntilMs = Math.max(workload.lacksMessagesUntilMs, untilMs);
    }
    reloadedUntilMs[shard] = untilMs;
  }

  private void checkUser(String name) {
    for (int shard = 0; shard < groups.count(); shard++) {
      SimMachine primary = groups.primary(shard);
      Violation.check(
          primary == null
              || !isLatest(primary, shard)
              || ShardedGroups.ledger(primary).owned().isEmpty()
              || primary.node().access().user(name) != null,
          primary + " lacks the acknowledged " + name);
    }
  }

  private void checkLedgers() {
    BitSet owned = new BitSet();
    for (int shard = 0; shard < groups.count(); shard++) {
      SimMachine primary = groups.primary(shard);
      if (primary != null
          && ShardedGroups.consensus(primary).isViewFinal()
          && isLatest(primary, shard)) {
        BitSet slots = ShardedGroups.ledger(primary).owned();
        Violation.check(!owned.intersects(slots), primary + " owns slots of another shard");
        owned.or(slots);
      }
    }
    scenario.after(LEDGER_CHECK_MS, this::checkLedgers);
  }

  private boolean isLatest(SimMachine primary, int shard) {
    long epoch = ShardedGroups.consensus(primary).view().epoch();
    return groups.shard(shard).stream()
        .allMatch(each -> ShardedGroups.consensus(each).view().epoch() <= epoch);
  }
}
