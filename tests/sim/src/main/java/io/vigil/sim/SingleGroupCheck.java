package io.vigil.sim;

import io.vigil.core.consensus.View;
import io.vigil.sim.FaultStep.Moment;
import java.util.LinkedHashMap;
import java.util.Map;

/** Checks at every election that no second group forms, and that no epoch has two primaries. */
final class SingleGroupCheck {
  static final String SECOND_GROUP = "A second group has formed";

  private final Scenario scenario;
  private final Map<String, SimMachine> winners = new LinkedHashMap<>();

  /** The group that may have served clients. An attempt that ended before that does not count. */
  private String formed;

  private SingleGroupCheck(Scenario scenario) {
    this.scenario = scenario;
  }

  static SingleGroupCheck watch(Scenario scenario) {
    SingleGroupCheck check = new SingleGroupCheck(scenario);
    scenario.onLog(check::logged);
    return check;
  }

  boolean hasFormed() {
    return formed != null;
  }

  private void logged(SimMachine machine, String line) {
    Moment moment = Moment.of(line);
    if (moment == Moment.ELECTION) {
      View view = StrongDeployment.consensus(machine).view();
      SimMachine earlier = winners.put(view.group() + " " + view.epoch(), machine);
      Violation.check(earlier == null, earlier + " and " + machine + " won epoch " + view.epoch());
    }
    if (moment == Moment.ELECTION || moment == Moment.NEW_VOTERS) {
      scenario.after(0, () -> checkGroup(machine)); // The line may precede the new view.
    }
  }

  private void checkGroup(SimMachine machine) {
    View view = StrongDeployment.consensus(machine).view();
    if (view.version() > 0) {
      formed = formed == null ? view.group() : formed;
      Violation.check(formed.equals(view.group()), SECOND_GROUP + " on " + machine);
    }
  }
}
