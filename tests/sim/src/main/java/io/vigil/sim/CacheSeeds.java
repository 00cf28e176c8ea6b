package io.vigil.sim;

import io.vigil.core.config.Durability;

/** The group, shard and site worlds with the near cache and a {@link CacheWorkload}, and totals. */
final class CacheSeeds implements Totals<CacheSeeds> {
  long reads;
  long hits;
  long writes;
  long freezes;
  long restarts;
  long cuts;

  static Outcome<CacheSeeds> run(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    scenario.nearCache = new CacheSeeds();
    StrongPlan plan = StrongPlan.drawGroup(seed);
    Outcome<?> outcome =
        switch ((int) (seed % 5)) {
          case 0 -> new ShardWorld(scenario).run();
          case 2 -> SiteWorld.run(scenario, SiteWorld.Kind.PLANNED);
          case 3 -> new StrongWorld(scenario, plan.at(Durability.MEMORY)).run();
          default -> new StrongWorld(scenario, plan).run();
        };
    return new Outcome<>(
        seed, outcome.traceHash(), outcome.events(), scenario.nearCache, outcome.violation());
  }

  @Override
  public void add(CacheSeeds other) {
    reads += other.reads;
    hits += other.hits;
    writes += other.writes;
    freezes += other.freezes;
    restarts += other.restarts;
    cuts += other.cuts;
  }

  @Override
  public String missing() {
    return Totals.zeros(
        new Count("hits", hits),
        new Count("writes", writes),
        new Count("freezes", freezes),
        new Count("restarts", restarts),
        new Count("cuts", cuts));
  }

  @Override
  public String toString() {
    return "%d reads, %d hits, %d writes; proxies: %d freezes, %d restarts, %d cuts"
        .formatted(reads, hits, writes, freezes, restarts, cuts);
  }
}
