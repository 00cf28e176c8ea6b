package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;

/** Aims faults at the steps of a switch between two sites. */
final class SiteFaults {
  private static final List<String> STEPS =
      List.of(
          "By operator request",
          "Voters: ",
          "This primary hands over",
          "Failover target",
          "Failover request received",
          "Requesting the votes",
          "Voted for the data node",
          "Catching up from",
          "Elected primary");

  /** Shorter than a network hop, so that a fault can fall between two messages. */
  private static final long AIM_NANOS = 100_000;

  private final TwoSites sites;
  private final Scenario scenario;
  private final Rng rng;
  private final SiteWorld.Counts counts;
  private int stepsLeft;
  private SimMachine actor;
  private String step;

  SiteFaults(TwoSites sites, SiteWorld.Counts counts) {
    this.sites = sites;
    this.counts = counts;
    scenario = sites.scenario();
    rng = scenario.rng("site faults");
    scenario.onLog(this::logged);
  }

  static List<String> steps() {
    return STEPS;
  }

  private void logged(SimMachine machine, String line) {
    for (String each : STEPS) {
      if (line.startsWith(each) && --stepsLeft == 0) {
        actor = machine;
        step = each;
      }
    }
  }

  /**
   * Runs until one of the next {@code most} steps, or for a second. Returns the node that took it.
   */
  SimMachine awaitStep(int most) {
    stepsLeft = 1 + rng.nextInt(most);
    actor = oneOf(sites.nodes());
    step = null;
    long untilMs = scenario.nowMs() + 1_000;
    while (step == null && scenario.nowMs() < untilMs) {
      scenario.scheduler.runUntil(scenario.scheduler.nowNanos() + AIM_NANOS);
    }
    if (step != null) {
      counts.count(step);
    }
    stepsLeft = 0;
    scenario.run(rng.nextInt(2) * rng.nextInt(30));
    return actor;
  }

  /** One fault, which ends after the returned time. */
  long hit(SimMachine node, boolean mayCrash) {
    long forMs = 1 + rng.nextInt(rng.nextInt(2) == 0 ? 100 : 1_000);
    int kind = rng.nextInt(mayCrash ? 7 : 4);
    scenario.print(node.id(), "-- fault " + kind + " for " + forMs + " ms");
    switch (kind) {
      case 0 -> scenario.network.cut(sites.link(), forMs);
      case 1 -> scenario.partition(List.of(node), sites.nodes(), forMs);
      case 2 ->
          scenario.network.cut(
              Scenario.ways(sites.nodes(), sites.nodes()).stream()
                  .filter(_ -> rng.nextInt(6) == 0)
                  .toList(),
              forMs);
      case 3 -> {
        if (node.isAlive()) {
          node.pause(forMs);
        }
      }
      case 4 -> restartAfter(node.powerOff(), forMs);
      default -> restartAfter(node.kill(), forMs);
    }
    return forMs;
  }

  private void restartAfter(SimMachine node, long delayMs) {
    scenario.after(
        delayMs,
        () -> {
          if (!node.isAlive()) {
            node.start();
          }
        });
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }
}
