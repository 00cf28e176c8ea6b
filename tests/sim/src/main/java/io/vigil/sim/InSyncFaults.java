package io.vigil.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Draws the faults of an {@link InSyncWorld}. None of them destroys a file. */
final class InSyncFaults {
  private static final int STEPS = 14;

  /** The log lines of the moments at which a failover is half done. */
  private static final List<String> MOMENTS =
      List.of(
          "+elected-leader",
          "+selected-slave",
          "+promoted-slave",
          "MASTER MODE enabled",
          "Failover auth granted",
          "Failover election won",
          "is out of sync");

  private final InSyncWorld world;
  private final Scenario scenario;

  /** The moment that the next fault waits for, or null. */
  private String moment;

  private InSyncFaults(InSyncWorld world) {
    this.world = world;
    this.scenario = world.scenario;
  }

  static void random(InSyncWorld world) {
    InSyncFaults faults = new InSyncFaults(world);
    world.scenario.onLog(faults::logged);
    for (int i = 0; i < STEPS; i++) {
      faults.step();
      world.scenario.run(
          world.rng.nextInt(3) == 0 ? world.rng.nextLong(300) : world.rng.nextLong(7_000));
    }
    faults.moment = null;
    world.scenario.run(10);
  }

  private void step() {
    scenario.totals.faults++;
    moment = world.rng.nextInt(2) == 0 ? pick(MOMENTS) : moment;
    switch (world.rng.nextInt(9)) {
      case 0, 1 -> strike(primaryOrAny());
      case 2, 3 -> strike(pick(scenario.machines()));
      case 4 -> restart(primaryOrAny());
      case 5 -> plannedFailover();
      case 6 -> forEach("start", each -> !each.isAlive(), SimMachine::start);
      default -> {
        scenario.print("--------", "heal");
        scenario.network.heal();
        forEach("start", each -> !each.isAlive() && world.rng.nextInt(2) == 0, SimMachine::start);
      }
    }
  }

  private void forEach(String what, Predicate<SimMachine> which, Consumer<SimMachine> action) {
    for (SimMachine machine : scenario.machines().stream().filter(which).toList()) {
      scenario.print("--------", what + " " + machine);
      action.accept(machine);
    }
  }

  private void logged(SimMachine machine, String line) {
    if (moment != null && line.contains(moment)) {
      moment = null;
      scenario.after(world.rng.nextInt(3), () -> strike(machine));
    }
  }

  /** Crashes or freezes the machine, or cuts it off together with up to two others. */
  private void strike(SimMachine victim) {
    List<SimMachine> side = new ArrayList<>(List.of(victim));
    for (int i = world.rng.nextInt(3); i > 0; i--) {
      side.add(pick(scenario.machines()));
    }
    switch (world.rng.nextInt(6)) {
      case 0, 1 -> forEach("kill", each -> side.contains(each) && each.isAlive(), SimMachine::kill);
      case 2 ->
          forEach(
              "pause",
              each -> each == victim && isRunning(each),
              each -> each.pause(world.rng.nextLong(5_000)));
      case 3 -> {
        scenario.print("--------", "reset the connections of " + side);
        scenario.network.reject(world.waysOut(side));
      }
      default -> {
        scenario.print("--------", "isolate " + side);
        world.isolate(side);
      }
    }
  }

  private void restart(SimMachine node) {
    forEach("restart", each -> each == node && each.isAlive(), each -> each.kill().start());
  }

  /** Only orders that promise to lose nothing. Their replies do not matter. */
  private void plannedFailover() {
    boolean cluster = world.mode == InSyncWorld.Mode.CLUSTER;
    boolean bySentinel = !cluster && world.rng.nextInt(3) > 0;
    SimMachine target =
        bySentinel ? pick(world.managers) : cluster ? pick(world.nodes) : primaryOrAny();
    String command =
        bySentinel
            ? "SENTINEL FAILOVER " + SentinelGroup.NAME + " COORDINATED"
            : cluster ? "CLUSTER FAILOVER" : "FAILOVER TIMEOUT 2000";
    forEach(
        command,
        each -> each == target && isRunning(each),
        each -> {
          ClientLink link = new ClientLink(scenario.clients, each.address(), each.port(), () -> {});
          link.send(_ -> link.close(), command.split(" "));
        });
  }

  private static boolean isRunning(SimMachine machine) {
    return machine.isAlive() && !machine.isPaused();
  }

  private SimMachine primaryOrAny() {
    List<SimMachine> primaries = world.nodes.stream().filter(SimMachine::isPrimary).toList();
    return pick(primaries.isEmpty() ? world.nodes : primaries);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(world.rng.nextInt(choices.size()));
  }
}
