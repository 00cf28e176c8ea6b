package io.vigil.admin.doctor;

import io.vigil.core.observe.InfoFields;

/** Reports a group's own verdict on its voters, which rests on tests that only they can run. */
record HealthChecks(Group group, Report report) {
  private static final String OBSTACLE = "vigil_group_failover_obstacle";

  /** The primary comes first. */
  void run() {
    group.nodesAndWitnesses().stream()
        .map(node -> node.info)
        .filter(info -> info.has(OBSTACLE))
        .findFirst()
        .ifPresent(this::examine);
  }

  private void examine(InfoFields info) {
    boolean critical = !info.is(OBSTACLE, "");
    for (InfoFields voter : info.numbered("vigil_group_health")) {
      Check check = checkFor(voter.text("state"));
      if (check != null) {
        String address = voter.text("addr");
        if (check == Check.PERSISTENCE_FAILING) {
          report.withdraw(check, address); // The node's own INFO may have shown the same disk.
        }
        report.add(critical, check, address, "It " + voter.text("cause") + ".");
      }
    }
    if (critical && report.exitCode() < 2) {
      report.critical(Check.NO_SPARE, group, info.text(OBSTACLE) + ".");
    }
  }

  /** Null for a spare, and for the states of a restart, which other checks report. */
  private static Check checkFor(String state) {
    return switch (state) {
      case "disk-failing" -> Check.PERSISTENCE_FAILING;
      case "slow-disk" -> Check.SLOW_DISK;
      case "stalling" -> Check.NODE_STALLS;
      case "cannot-connect", "takes-no-connections", "login-refused" -> Check.NEW_CONNECTIONS_FAIL;
      case "loses-packets" -> Check.LARGE_PACKETS_LOST;
      case "slow-link" -> Check.SLOW_LINK;
      case "not-committing" -> Check.COMMITS_STALLED;
      case "lagging" -> Check.LAG;
      default -> null;
    };
  }
}
