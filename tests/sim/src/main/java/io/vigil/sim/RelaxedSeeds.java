package io.vigil.sim;

import io.vigil.core.config.Durability;

/**
 * The seeds of a group at the relaxed durability levels, and their totals. In the odd ones any
 * subset of the nodes loses its state ({@link RecoveryWorld}). In the even ones a minority does,
 * and all guarantees of {@link StrongWorld} must hold.
 */
record RelaxedSeeds(StrongTotals faults, RecoveryWorld.Counts recoveries)
    implements Totals<RelaxedSeeds> {

  RelaxedSeeds() {
    this(new StrongTotals(true), new RecoveryWorld.Counts());
  }

  static Outcome<RelaxedSeeds> run(long seed, boolean loud) {
    Durability level = seed / 2 % 2 == 0 ? Durability.EVERYSEC : Durability.MEMORY;
    RelaxedSeeds totals = new RelaxedSeeds();
    Outcome<?> outcome;
    if (seed % 2 == 1) {
      var recovery = new RecoveryWorld(seed, level, loud).run();
      totals.recoveries.add(recovery.totals());
      outcome = recovery;
    } else {
      var strong = new StrongWorld(seed, StrongPlan.drawGroup(seed).at(level), loud).run();
      totals.faults.add(strong.totals());
      outcome = strong;
    }
    return new Outcome<>(seed, outcome.traceHash(), outcome.events(), totals, outcome.violation());
  }

  @Override
  public void add(RelaxedSeeds other) {
    faults.add(other.faults);
    recoveries.add(other.recoveries);
  }

  @Override
  public String missing() {
    return recoveries.missing();
  }

  @Override
  public String toString() {
    return faults + "\nAny subset: " + recoveries;
  }
}
