package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A group under a supervisor that knows only what systemd does: whether a process has ended, and
 * whether it has said that it is ready. Seeds take turns through the {@link Kind}s. Each must end
 * with a whole group that has every key which it should have kept.
 */
final class RestartWorld {
  private static final long START_MS = 60_000;
  private static final long STOP_MS = 300_000;
  private static final int MIB = 1 << 20;

  enum Kind {
    /** Each node is stopped once the one before it is ready, while copies are slow. */
    ROLLING(RestartWorld::rolling),
    /** The same without waiting for readiness, at the level memory. */
    HASTY(RestartWorld::hasty),
    /** All nodes stop, and each is started once the one before it is ready. */
    COLD(RestartWorld::cold),
    /** The same after a power cut that leaves garbage in what was not fsynced. */
    GARBAGE(RestartWorld::garbage),
    /** A full cache with tiny disks loses one primary after another to partitions. */
    SMALL_DISKS(RestartWorld::smallDisks);

    private final Consumer<RestartWorld> script;

    Kind(Consumer<RestartWorld> script) {
      this.script = script;
    }
  }

  private final Scenario scenario;
  private final Rng rng;
  private final OneLineGroup group;
  private final Counts counts = new Counts();
  private final List<String> kept = new ArrayList<>();
  private int keys;

  private RestartWorld(Scenario scenario) {
    this.scenario = scenario;
    rng = scenario.rng("restart world");
    group = new OneLineGroup(scenario);
    scenario.onLog((_, line) -> counts.read(line));
  }

  static Outcome<Counts> run(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    RestartWorld world = new RestartWorld(scenario);
    Kind kind = Kind.values()[(int) (seed % Kind.values().length)];
    String violation =
        Violation.foundBy(
            () -> {
              kind.script.accept(world);
              AvailabilityCheck.sample(scenario, world.group.nodes());
            });
    return new Outcome<>(
        seed, scenario.trace.hash(), scenario.scheduler.executed(), world.counts, violation);
  }

  private void rolling() {
    found(Deployment.oneOf(rng, Durability.values()));
    for (SimMachine node : shuffled()) {
      kept.addAll(write(20, 100));
      stop(node);
      slowCopies();
      awaitStart((rng.nextInt(4) == 0 ? node.wipe() : node).start());
      Violation.check(
          node.node().keyspace().size() == kept.size() && consensus(node).isVoter(),
          node + " is ready without its data or its vote");
      Violation.check(node.telemetry().readiness().problem() == null, node + " fails /health");
    }
    verify();
    Violation.check(consensus(group.primary()).view().loss().epoch() == 0, "A loss is reported");
  }

  private void hasty() {
    found(Durability.MEMORY);
    kept.addAll(write(50, 100));
    for (SimMachine node : shuffled()) {
      slowCopies();
      stop(node);
      scenario.after(rng.nextInt(1_000), node::start);
      scenario.run(rng.nextInt(1_500));
    }
    scenario.run(1_000);
    verify();
  }

  private void cold() {
    Durability level = Deployment.oneOf(rng, Durability.values());
    found(level);
    List<String> written = write(20, 100);
    kept.addAll(level == Durability.MEMORY ? List.of() : written);
    if (rng.nextInt(2) == 0) {
      group.nodes().forEach(SimMachine::terminate);
    }
    long beganMs = scenario.nowMs();
    shuffled().forEach(this::stop);
    Violation.check(scenario.nowMs() - beganMs < 10_000, "The group is slow to stop");
    startInTurn();
  }

  private void garbage() {
    Durability level = rng.nextInt(4) == 0 ? Durability.ALWAYS : Durability.EVERYSEC;
    found(level);
    for (int round = 0; round < 2; round++) {
      kept.addAll(write(20, 100));
      scenario.run(2_000);
      if (rng.nextInt(3) == 0) {
        group.nodes().forEach(node -> node.call("BGREWRITEAOF"));
      }
      List<String> recent = write(1 + rng.nextInt(30), 1 + rng.nextInt(2_000));
      kept.addAll(level == Durability.ALWAYS ? recent : List.of());
      group.nodes().forEach(node -> node.slowDisk(100));
      group.primary().connect().send("SET", "in flight", "v".repeat(3_000));
      scenario.run(10);
      for (SimMachine node : group.nodes()) {
        node.disk().garbleTails();
        node.disk().reorderWrites();
        node.powerOff();
      }
      startInTurn();
      recent.add("in flight");
      for (String key : recent) {
        Violation.check(group.primary().call("GET", key).matches("nil|v+"), key + " is garbled");
      }
    }
  }

  private void smallDisks() {
    scenario.dataLimitBytes = 16 * MIB;
    found(
        Durability.MEMORY,
        "maxmemory-policy allkeys-lfu",
        "repl-diskless-sync " + (rng.nextInt(2) == 0 ? "yes" : "no"),
        "rdbcompression no");
    group.nodes().forEach(node -> node.disk().capacity(MIB));
    kept.addAll(write(900, 10_000));
    for (int round = 0; round < 2; round++) {
      SimMachine deposed = group.primary();
      scenario.partition(List.of(deposed), group.others(deposed), 2_000 + rng.nextInt(2_000));
      deposed.connect().send("SET", "in flight", "v");
      SimMachine successor = group.awaitSuccessor(deposed, 10_000);
      if (rng.nextInt(3) == 0) {
        scenario.runUntil(10_000, () -> deposed.node().keyspace().size() == 0);
        successor.kill().start();
      }
      verify();
    }
  }

  /** A first start, one node after another. */
  private void found(Durability level, String... config) {
    int size = rng.nextInt(4) == 0 ? 5 : 3;
    for (int i = 0; i < size; i++) {
      awaitStart(
          group.add(
              OneLineGroup.line(size),
              "vigil-group-durability " + level.wireName(),
              String.join("\n", config)));
    }
    group.awaitWhole();
  }

  private void startInTurn() {
    shuffled().forEach(node -> awaitStart(node.start()));
    verify();
  }

  private void awaitStart(SimMachine node) {
    scenario.await("the readiness of " + node, START_MS, node::hasStarted);
  }

  private void stop(SimMachine node) {
    if (node.isAlive()) {
      node.terminate();
    }
    scenario.await("the end of " + node, STOP_MS, () -> !node.isAlive());
  }

  /** Snapshots are encoded in jobs. Only at the level memory does no commit wait for those. */
  private void slowCopies() {
    for (SimMachine node : group.nodes()) {
      if (node.isAlive()) {
        boolean inMemory = node.node().replication().settings.isMemoryOnly();
        if (inMemory) {
          node.process().delaySnapshots(rng.nextInt(20_000));
        } else {
          node.slowDisk(rng.nextInt(50));
        }
      }
    }
  }

  private List<SimMachine> shuffled() {
    List<SimMachine> order = new ArrayList<>();
    group.nodes().forEach(node -> order.add(rng.nextInt(order.size() + 1), node));
    return order;
  }

  private List<String> write(int count, int bytes) {
    scenario.await("a primary", 5_000, () -> group.primary() != null);
    List<String> written = new ArrayList<>();
    try (SimClient client = group.primary().connect()) {
      for (int i = 0; i < count; i++) {
        written.add("key" + keys++);
        String reply = client.call("SET", written.getLast(), "v".repeat(bytes));
        Violation.check(reply.equals("OK"), "SET got " + reply);
      }
    }
    return written;
  }

  private void verify() {
    group.nodes().forEach(node -> node.slowDisk(0));
    group.nodes().forEach(node -> node.process().delaySnapshots(0));
    SimMachine primary = group.awaitWhole().primary();
    List<String> exists = new ArrayList<>(List.of("EXISTS", "no such key"));
    exists.addAll(kept);
    String found = primary.call(exists.toArray(String[]::new));
    Violation.check(
        found.equals("" + kept.size()), found + " of " + kept.size() + " keys are left");
    group.awaitWhole();
    byte[] digest = primary.node().keyspace().digest();
    for (SimMachine node : group.nodes()) {
      Violation.check(
          Arrays.equals(node.node().keyspace().digest(), digest), node + " has other data");
      Violation.check(
          node.log().stream().noneMatch(line -> line.startsWith("The damaged files are now")),
          node + " has set its files aside");
      scenario.awaitNoProblem(START_MS, () -> node.telemetry().readiness().problem());
    }
  }

  static final class Counts implements Totals<Counts> {
    private long waits;
    private long cutTails;
    private long flushes;

    private void read(String logLine) {
      waits += logLine.startsWith("The shutdown waits") ? 1 : 0;
      cutTails += logLine.startsWith("The bytes that are cut off") ? 1 : 0;
      flushes += logLine.endsWith("Flushing old data") ? 1 : 0;
    }

    @Override
    public void add(Counts other) {
      waits += other.waits;
      cutTails += other.cutTails;
      flushes += other.flushes;
    }

    @Override
    public String missing() {
      return Totals.zeros(
          new Count("postponed shutdowns", waits),
          new Count("garbled tails", cutTails),
          new Count("flushes before a sync", flushes));
    }

    @Override
    public String toString() {
      return "%d postponed shutdowns, %d garbled tails, %d flushes before a sync"
          .formatted(waits, cutTails, flushes);
    }
  }
}
