package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;

/** Runs {@link AvailabilityCheck} on a new group. Seeds take turns through the sicknesses. */
final class SickWorld {
  private SickWorld() {}

  static Outcome<Counts> run(long seed, boolean loud) {
    List<Sickness> all = Sickness.all();
    return run(seed, all.get((int) (seed % all.size())), loud);
  }

  static Outcome<Counts> run(long seed, Sickness sickness, boolean loud) {
    return run(new Scenario(seed, loud), sickness);
  }

  static Outcome<Counts> run(Scenario scenario, Sickness sickness) {
    Counts counts = new Counts();
    String violation = Violation.foundBy(() -> simulate(scenario, sickness, counts));
    return new Outcome<>(
        scenario.seed, scenario.trace.hash(), scenario.scheduler.executed(), counts, violation);
  }

  private static void simulate(Scenario scenario, Sickness sickness, Counts counts) {
    Rng rng = scenario.rng("sick world");
    scenario.network.backOffRetransmissions();
    SingleGroupCheck.watch(scenario);
    int size = sickness.target() == Sickness.Target.MINORITY || rng.nextInt(5) == 0 ? 5 : 3;
    String[] config = {
      "vigil-group-timeout " + List.of(500, 1_000, 1_000, 3_000).get(rng.nextInt(4)),
      "vigil-group-durability "
          + List.of("always", "always", "everysec", "memory").get(rng.nextInt(4))
    };
    scenario.print("plan", List.of(config));
    OneLineGroup group = OneLineGroup.start(scenario, size, config);
    SkippedStepCheck.sometimesAwaitSteady(scenario, group.nodes());
    if (new AvailabilityCheck(scenario, group.nodes(), sickness).run()) {
      counts.kills++;
    } else {
      counts.refusals++;
    }
  }

  static final class Counts implements Totals<Counts> {
    private long kills;
    private long refusals;

    @Override
    public void add(Counts other) {
      kills += other.kills;
      refusals += other.refusals;
    }

    @Override
    public String missing() {
      return Totals.zeros(new Count("kills", kills), new Count("negative verdicts", refusals));
    }

    @Override
    public String toString() {
      return "%d kills in a sick group, %d negative verdicts".formatted(kills, refusals);
    }
  }
}
