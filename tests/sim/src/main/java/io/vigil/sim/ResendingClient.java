package io.vigil.sim;

import io.vigil.core.resp.Reply;
import io.vigil.core.session.InDoubt;
import java.util.function.Supplier;

/**
 * Increments a counter as Lettuce, ioredis and redis-py do by default: after each close, it sends
 * its unanswered commands again. Only the end of its own node or proxy excuses a duplicate.
 */
final class ResendingClient {
  static final String REPEATED = "A library has repeated a write unnoticed";
  static final String KEY = "own:resent";

  private static final long RECONNECT_MS = 100;

  private final Scenario scenario;
  private final Supplier<SimMachine> endpoints;
  private ClientLink link;
  private int pending;
  private long succeeded;
  private long inDoubt;
  private long excused;
  private boolean stopped;

  ResendingClient(Scenario scenario, Supplier<SimMachine> endpoints) {
    this.scenario = scenario;
    this.endpoints = endpoints;
    connect();
  }

  int pending() {
    return pending;
  }

  void increment() {
    pending++;
    if (link != null) {
      send();
    }
  }

  private void send() {
    link.send(
        reply -> {
          pending--;
          succeeded += reply instanceof Reply.Int ? 1 : 0;
          inDoubt += reply.isError(InDoubt.CODE) ? 1 : 0;
        },
        "INCR",
        KEY);
  }

  private void connect() {
    if (stopped) {
      return;
    }
    SimMachine endpoint = endpoints.get();
    if (!endpoint.isAlive()) {
      scenario.after(RECONNECT_MS, this::connect);
      return;
    }
    SimProcess process = endpoint.process();
    link =
        new ClientLink(
            scenario.clients, endpoint.address(), endpoint.port(), () -> closed(process));
    for (int i = 0; i < pending; i++) {
      send();
    }
  }

  private void closed(SimProcess process) {
    excused += process.isAlive() ? 0 : pending;
    link = null;
    scenario.after(RECONNECT_MS, this::connect);
  }

  /** In a healthy group: waits for the last replies, and compares them with the counter. */
  void finish(SimClient reader, long timeoutMs) {
    scenario.await("the replies to resent commands", timeoutMs, () -> pending == 0);
    stopped = true;
    if (link != null) {
      link.close();
    }
    long stored = Long.parseLong(reader.call("INCRBY", KEY, "0"));
    Violation.check(
        succeeded <= stored && stored <= succeeded + inDoubt + excused,
        "%s: the counter is %d after %d successes, %d INDOUBT errors and %d excused resends"
            .formatted(REPEATED, stored, succeeded, inDoubt, excused));
  }
}
