package io.vigil.sim;

/**
 * The seeds of a self-managed group, and their totals. Every third is a {@link LivenessWorld}, and
 * the others are a {@link StrongWorld}.
 */
record GroupSeeds(StrongTotals faults, LivenessWorld.Counts outages, RelayTotals clients)
    implements Totals<GroupSeeds> {
  GroupSeeds() {
    this(new StrongTotals(true), new LivenessWorld.Counts(true), new RelayTotals());
  }

  static Outcome<GroupSeeds> run(long seed, boolean loud) {
    GroupSeeds totals = new GroupSeeds();
    Outcome<?> outcome;
    if (seed % 3 == 0) {
      var liveness = new LivenessWorld(seed, LivenessPlan.drawGroup(seed), loud).run();
      totals.outages.add(liveness.totals());
      totals.clients.add(liveness.totals().relay);
      outcome = liveness;
    } else {
      var strong = new StrongWorld(seed, StrongPlan.drawGroup(seed), loud).run();
      totals.faults.add(strong.totals());
      totals.clients.add(strong.totals().relay);
      outcome = strong;
    }
    return new Outcome<>(seed, outcome.traceHash(), outcome.events(), totals, outcome.violation());
  }

  @Override
  public void add(GroupSeeds other) {
    faults.add(other.faults);
    outages.add(other.outages);
    clients.add(other.clients);
  }

  @Override
  public String missing() {
    return (faults.missing() + " " + outages.missing() + " " + clients.missing()).strip();
  }

  @Override
  public String toString() {
    return faults + "\nOutages: " + outages + "\nClients of any node: " + clients;
  }
}
