package io.vigil.sim;

import io.vigil.core.node.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Periodic checks of what must hold in a Sentinel group under any combination of faults. */
final class GroupInvariants {
  private static final long DATA_PERIOD_MS = 5_000;
  private static final long LEASE_PERIOD_MS = 20;

  private final Scenario scenario;
  private final SentinelGroup group;
  private final Watcher watcher;

  GroupInvariants(Scenario scenario, SentinelGroup group, Watcher watcher) {
    this.scenario = scenario;
    this.group = group;
    this.watcher = watcher;
  }

  /** {@code leased} is true if primaries need a lease from a majority of the Sentinels. */
  void start(boolean leased) {
    scenario.onLog((machine, line) -> watcher.line(machine.id(), line));
    group.sentinels().forEach(each -> each.onKill(() -> watcher.died(each.id())));
    every(DATA_PERIOD_MS, this::checkData);
    every(DATA_PERIOD_MS, watcher::checkElections);
    if (leased) {
      every(LEASE_PERIOD_MS, this::checkSingleWriter);
    }
  }

  private void every(long periodMs, Runnable check) {
    scenario.after(
        periodMs,
        () -> {
          check.run();
          every(periodMs, check);
        });
  }

  /** Servers at the same position hold the same data, and their memory accounts add up. */
  void checkData() {
    Map<String, Node> running = new LinkedHashMap<>();
    for (SimMachine server : group.servers()) {
      // A script that is paused halfway has changed data but not yet the offset.
      if (server.isAlive() && !server.isPaused()) {
        running.put(server.id(), server.node());
      }
    }
    StreamCheck.check(running);
  }

  private void checkSingleWriter() {
    SimMachine writer = null;
    for (SimMachine server : group.servers()) {
      if (server.isAlive() && server.node().replication().service.isAuthorized()) {
        if (writer != null) {
          throw new Violation("Two nodes may write: " + List.of(writer, server));
        }
        writer = server;
      }
    }
  }
}
