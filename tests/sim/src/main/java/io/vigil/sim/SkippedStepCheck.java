package io.vigil.sim;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Controls;
import io.vigil.core.group.Group;
import java.util.Arrays;
import java.util.List;

/** Runs each step that a steady node has skipped, and fails if the step decides anything. */
final class SkippedStepCheck {
  static final String VIOLATION = "has skipped a step that had something to decide";

  private static final long SETTLE_MS = 6_000;

  private SkippedStepCheck() {}

  static void install(SimMachine machine) {
    OneLineGroup.consensus(machine)
        .steady
        .audit(
            step -> {
              List<Object> before = decisionsOf(machine);
              int logged = machine.log().size();
              step.run();
              List<Object> after = decisionsOf(machine);
              // The shards' coordinator also runs when the step is skipped.
              List<String> lines =
                  machine.log().subList(logged, machine.log().size()).stream()
                      .filter(line -> !line.startsWith("The shard "))
                      .toList();
              if (!before.equals(after) || !lines.isEmpty()) {
                throw new Violation(
                    "%s %s: %s became %s, with the log %s"
                        .formatted(machine, VIOLATION, before, after, lines));
              }
            });
  }

  /**
   * Most runs begin their faults too soon for a steady group, so every fifth seed waits for one.
   */
  static void sometimesAwaitSteady(Scenario scenario, List<SimMachine> nodes) {
    if (scenario.seed % 5 == 0) {
      scenario.runUntil(
          SETTLE_MS,
          () -> nodes.stream().allMatch(each -> OneLineGroup.consensus(each).steady.isSteady()));
    }
  }

  private static List<Object> decisionsOf(SimMachine machine) {
    Consensus consensus = OneLineGroup.consensus(machine);
    Group group = machine.node().group();
    return Arrays.asList(
        consensus.steady.isSteady(),
        consensus.state(),
        consensus.view(),
        new Controls(consensus).status().flags(),
        group.primary(),
        group.health().problem(),
        group.health().verdict().outcome(),
        machine.node().replication().handOver.isActive());
  }
}
