package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.sim.SimNetwork.Way;
import java.util.ArrayList;
import java.util.List;

/**
 * One node of a group with a witness is away while clients write, and returns, perhaps over slow
 * links. The moment that any node says again that the group can lose a node, one is killed. Writes
 * must resume as quickly as after any kill, and none may be lost.
 */
final class ReturnWorld {
  private static final long TIMEOUT_MS = 500;
  private static final long ELECTION_MS = 400;
  private static final long RECOVERY_MS = 40_000;
  private static final long WRITE_MS = 5;

  private final Scenario scenario;
  private final Rng rng;
  private OneLineGroup group;

  /** The keys whose writes were answered. */
  private final List<String> written = new ArrayList<>();

  private long keys;

  /** Of the returning nodes' links, which carry only one message in that time. */
  private long latencyMs;

  /** When the latest write that has succeeded was sent. */
  private long succeededStartMs;

  ReturnWorld(Scenario scenario) {
    this.scenario = scenario;
    this.rng = scenario.rng("return world");
  }

  void run() {
    String level =
        "vigil-group-durability " + Deployment.oneOf(rng, Durability.values()).wireName();
    int size = rng.nextInt(4) == 0 ? 5 : 3;
    scenario.print("plan", level + ", " + size + " nodes");
    SingleGroupCheck.watch(scenario);
    group = OneLineGroup.start(scenario, size, level, "vigil-group-timeout " + TIMEOUT_MS);
    group.nodes().forEach(this::connect);
    for (int round = 0; round < 2; round++) {
      scenario.await("a spare", RECOVERY_MS, () -> group.nodes().stream().allMatch(this::saysYes));
      latencyMs = rng.nextInt(2) == 0 ? 0 : 1 + rng.nextInt(10);
      leaveAndReturn();
      killOne();
    }
    List<String> command = new ArrayList<>(List.of("EXISTS"));
    command.addAll(written);
    String found = group.primary().call(command.toArray(String[]::new));
    Violation.check(
        found.equals(Integer.toString(command.size() - 1)), "An answered write is lost");
  }

  private boolean saysYes(SimMachine node) {
    return node.isAlive()
        && !node.isPaused()
        && node.node().group().health().verdict().canLoseNode();
  }

  /** As many nodes leave as the group can spare. */
  private void leaveAndReturn() {
    List<SimMachine> away = new ArrayList<>(group.nodes());
    while (away.size() > group.nodes().size() / 2) {
      away.remove(rng.nextInt(away.size()));
    }
    List<Way> ways = Scenario.ways(away, group.nodes());
    int kind = rng.nextInt(4);
    switch (kind) {
      case 0 -> away.forEach(SimMachine::kill);
      case 1 -> away.forEach(SimMachine::powerOff);
      case 2 -> away.forEach(each -> each.kill().wipe());
      default -> {
        scenario.print("--------", "cut off " + away);
        ways.forEach(scenario.network::cut);
      }
    }
    scenario.await("a no", RECOVERY_MS, () -> group.nodes().stream().noneMatch(this::saysYes));
    scenario.run(rng.nextLong(4 * TIMEOUT_MS));
    scenario.print("--------", "return with a latency of " + latencyMs + " ms");
    scenario.network.heal();
    ways.forEach(way -> scenario.network.slow(way, latencyMs * 1_000_000));
    away.stream().filter(each -> !each.isAlive()).forEach(SimMachine::start);
    scenario.awaitNoProblem(
        RECOVERY_MS,
        () ->
            group.nodes().stream().anyMatch(this::saysYes)
                ? null
                : group.node(0).node().group().health().verdict().obstacle());
  }

  private void killOne() {
    scenario.print("--------", "yes from " + group.nodes().stream().filter(this::saysYes).toList());
    SimMachine victim = group.node(rng.nextInt(group.nodes().size()));
    victim = rng.nextInt(2) == 0 && group.primary() != null ? group.primary() : victim;
    victim.kill();
    long killedMs = scenario.nowMs();
    if (!scenario.runUntil(
        ELECTION_MS + LivenessPlan.slownessMs(0, latencyMs), () -> succeededStartMs > killedMs)) {
      throw new Violation(
          AvailabilityCheck.FALSE_VERDICT
              + ": "
              + group.others(victim).stream()
                  .map(each -> each.node().group().waitingFor())
                  .toList());
    }
    scenario.network.heal();
    victim.start();
    scenario.await("its return", RECOVERY_MS, () -> group.nodes().stream().allMatch(this::saysYes));
  }

  private void connect(SimMachine node) {
    Runnable again = () -> scenario.after(WRITE_MS, () -> connect(node));
    write(new ClientLink(scenario.clients, node.address(), node.port(), again));
  }

  private void write(ClientLink link) {
    String key = "key" + keys++;
    long startMs = scenario.nowMs();
    link.send(
        reply -> {
          if (reply.asText().equals("OK")) {
            written.add(key);
            succeededStartMs = Math.max(succeededStartMs, startMs);
          }
          scenario.after(rng.nextLong(4 * WRITE_MS + 40 * latencyMs), () -> write(link));
        },
        "SET",
        key,
        "v");
  }
}
