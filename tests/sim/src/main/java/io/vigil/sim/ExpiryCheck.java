package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * Sets TTLs while the clocks of a minority of a group jump by hours. In the end, no key or hash
 * field may have lost more of its TTL than the time that has passed.
 */
final class ExpiryCheck {
  static final String EARLY = "A TTL has ended early";

  private static final long TTL_MS = 3_600_000;
  private static final long TIMEOUT_MS = 2_000;

  /** Other faults move any node's clock by seconds. */
  private static final long SLACK_MS = 120_000;

  private record Written(String query, long atMs) {}

  private final Scenario scenario;
  private final Rng rng;
  private final List<SimMachine> minority = new ArrayList<>();
  private final List<Written> written = new ArrayList<>();
  private int keys;

  ExpiryCheck(Scenario scenario) {
    this.scenario = scenario;
    this.rng = scenario.rng("expiry check");
  }

  /** Perhaps sets a clock, and then sends writes without waiting. */
  void disturb(SimMachine primary, List<SimMachine> nodes, int groupSize) {
    SimMachine chosen = rng.nextInt(2) == 0 ? primary : nodes.get(rng.nextInt(nodes.size()));
    if (minority.size() < groupSize / 2 && !minority.contains(chosen)) {
      minority.add(chosen);
    }
    // Nodes that have all just started cannot tell which of two clocks is right.
    if (minority.contains(chosen) && knowsPrimary(chosen)) {
      long byMs = (rng.nextInt(2) == 0 ? 2 : -2) * TTL_MS;
      scenario.print(chosen.id(), "-- the clock jumps by " + byMs + " ms");
      chosen.jumpClock(byMs);
    }
    ClientLink link = new ClientLink(scenario.clients, primary.address(), primary.port(), () -> {});
    String key = "ttl" + keys++;
    send(link, "SET " + key + " v PX " + TTL_MS, "PTTL " + key);
    send(
        link,
        "HSETEX h" + key + " PX " + TTL_MS + " FIELDS 1 f v",
        "HPTTL h" + key + " FIELDS 1 f");
    scenario.after(TIMEOUT_MS, link::close);
  }

  private static boolean knowsPrimary(SimMachine node) {
    return node.isAlive() && node.node().group() != null && node.node().group().primary() != null;
  }

  private void send(ClientLink link, String command, String query) {
    Written sent = new Written(query, scenario.nowMs());
    link.send(
        reply -> {
          if (!(reply instanceof Reply.Failure)) {
            written.add(sent);
          }
        },
        command.split(" "));
  }

  void verify(SimMachine primary) {
    try (SimClient client = primary.connect()) {
      for (Written each : List.copyOf(written)) {
        String left = client.call(each.query.split(" ")).replaceAll("[\\[\\]]", "");
        long passedMs = scenario.nowMs() - each.atMs;
        Violation.check(
            Long.parseLong(left) >= TTL_MS - passedMs * 11 / 10 - SLACK_MS,
            EARLY + ": " + each.query + " is " + left + " after " + passedMs + " ms");
      }
    }
  }
}
