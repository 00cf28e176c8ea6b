package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The worlds of a group with two or four data nodes and a witness, and their totals. */
final class WitnessSeeds implements Totals<WitnessSeeds> {
  /** Seeds take turns through these. */
  enum Kind {
    ALWAYS,
    EVERYSEC,
    MEMORY,
    OUTAGE,
    RETURN,
    SICK,
    CACHE,
    RECOVERY
  }

  /** Rounds in which the primary fails while it has the only copy, unless LEFT is the witness. */
  private static final List<String> SECOND_FAILURES =
      List.of(
          "SOON KILL LEFT 200, SOON SLOW_DISK RIGHT, SOON ISOLATE PRIMARY 2000",
          "SOON KILL LEFT, SOON SLOW_FSYNC PRIMARY, SOON POWER_OFF PRIMARY 20",
          "SOON KILL LEFT 200, SYNC KILL PRIMARY 1000",
          "SOON KILL LEFT 200, SOON SLOW_FSYNC RIGHT, LATER ISOLATE PRIMARY, NOW POWER_OFF RIGHT"
              + " 20",
          "SOON CUT_FROM_PRIMARY LEFT, LATER SLOW_DISK RIGHT, LATER KILL PRIMARY 1500");

  private final Map<Kind, Long> runs = new EnumMap<>(Kind.class);

  /** How often a primary began to commit with the witness. */
  private long standIns;

  static Kind kindOf(long seed) {
    return Kind.values()[(int) (seed % Kind.values().length)];
  }

  static Outcome<WitnessSeeds> run(long seed, boolean loud) {
    WitnessSeeds totals = new WitnessSeeds();
    Scenario scenario = new Scenario(seed, loud);
    scenario.hasWitness = true;
    scenario.onLog(
        (_, line) -> totals.standIns += line.startsWith("Writes now commit with the") ? 1 : 0);
    totals.runs.put(kindOf(seed), 1L);
    Outcome<?> outcome = run(scenario, kindOf(seed));
    return new Outcome<>(seed, outcome.traceHash(), outcome.events(), totals, outcome.violation());
  }

  private static Outcome<?> run(Scenario scenario, Kind kind) {
    Rng rng = scenario.rng("witness world");
    String steps = SECOND_FAILURES.get(rng.nextInt(SECOND_FAILURES.size()));
    StrongPlan plan =
        StrongPlan.drawGroup(scenario.seed)
            .followedBy(Stream.of(steps.split(", ")).map(FaultStep::parse).toList());
    Durability relaxed = rng.nextInt(2) == 0 ? Durability.EVERYSEC : Durability.MEMORY;
    List<Sickness> sicknesses = Sickness.all();
    scenario.nearCache = kind == Kind.CACHE ? new CacheSeeds() : null;
    return switch (kind) {
      case ALWAYS -> new StrongWorld(scenario, plan).run();
      case EVERYSEC -> new StrongWorld(scenario, plan.at(Durability.EVERYSEC)).run();
      case MEMORY -> new StrongWorld(scenario, plan.at(Durability.MEMORY)).run();
      case OUTAGE -> new LivenessWorld(scenario, LivenessPlan.drawGroup(scenario.seed)).run();
      case RETURN -> scenario.outcomeOf(new ReturnWorld(scenario)::run);
      case SICK -> SickWorld.run(scenario, sicknesses.get(rng.nextInt(sicknesses.size())));
      case CACHE -> new StrongWorld(scenario, rng.nextInt(3) == 0 ? plan.at(relaxed) : plan).run();
      case RECOVERY -> new RecoveryWorld(scenario, relaxed).run();
    };
  }

  @Override
  public void add(WitnessSeeds other) {
    other.runs.forEach((kind, count) -> runs.merge(kind, count, Long::sum));
    standIns += other.standIns;
  }

  @Override
  public String missing() {
    Stream<Count> kinds =
        Stream.of(Kind.values()).map(each -> new Count(each.name(), runs.getOrDefault(each, 0L)));
    return Totals.zeros(
        Stream.concat(kinds, Stream.of(new Count("commits with the witness", standIns)))
            .toArray(Count[]::new));
  }

  @Override
  public String toString() {
    return runs + "; the witness stood in " + standIns + " times";
  }
}
