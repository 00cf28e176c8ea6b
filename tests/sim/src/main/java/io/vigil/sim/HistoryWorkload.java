package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * The clients of a {@link StrongWorld}. They are slow in general, which keeps a seed cheap, and
 * fast around faults and elections.
 */
final class HistoryWorkload {
  private static final long IDLE_GAP_MICROS = 100_000;
  private static final long BURST_GAP_MICROS = 500;
  private static final long PROBE_MS = 50;

  final History history;

  private final Scenario scenario;
  private final StrongDeployment deployment;
  private final Rng rng;
  private final List<HistoryClient> clients = new ArrayList<>();

  /** Moves to each winner at once, before any manager knows of it. */
  private final HistoryClient eager;

  /** Never writes, so it is not held up on a deposed primary. */
  private final HistoryClient reader;

  private Scheduler.Event next;
  private long gapMicros;
  private boolean writesSuspended;
  private boolean awaitsNewOwner;

  HistoryWorkload(Scenario scenario, StrongDeployment deployment) {
    this.scenario = scenario;
    this.deployment = deployment;
    rng = scenario.rng("history workload");
    history = new History(rng, List.of(StrongDeployment.TAG), scenario::nowMs);
    eager = newClient("eager", false);
    reader = newClient("reader", true);
    clients.addAll(List.of(eager, reader, newClient("sticky", true), newClient("plain", false)));
  }

  /** A node has won an election or a slot. */
  void tryNewOwner(SimMachine machine) {
    if (next != null) {
      eager.connect(machine.address());
      awaitsNewOwner = true;
      writesSuspended = false;
      burst();
    }
  }

  void suspendWrites() {
    writesSuspended = true;
  }

  private HistoryClient newClient(String name, boolean sticky) {
    return new HistoryClient(scenario, deployment, history, name, sticky);
  }

  /** Starts all clients, or brings them back, at this primary. */
  void startAt(SimMachine primary) {
    writesSuspended = false;
    clients.forEach(client -> client.connect(primary.address()));
    burst();
  }

  /** Sends requests in quick succession, then slows down again. */
  void burst() {
    if (next != null) {
      next.cancel();
    }
    gapMicros = BURST_GAP_MICROS;
    next = scenario.scheduler.after(0, this::tick);
  }

  private void tick() {
    HistoryClient client = clients.get(rng.nextInt(clients.size()));
    if (client.prepare()) {
      boolean write = client != reader && !writesSuspended && rng.nextInt(4) != 0;
      client.send(history.invoke(client.toString(), write), done -> succeeded(client, done));
    }
    gapMicros = Math.min(IDLE_GAP_MICROS, gapMicros + gapMicros / 6);
    next = scenario.scheduler.after(rng.nextLong(2_000 * gapMicros), this::tick);
  }

  private void succeeded(HistoryClient client, Request request) {
    if (client == eager && awaitsNewOwner) {
      awaitsNewOwner = false;
      burst(); // The winner has waited out the old lease.
    }
    // The likeliest stale read is of what another node has just acknowledged.
    if (request.writes() && !reader.sharesNodeWith(client)) {
      reader.readNow(request.key());
    }
  }

  /** True if a new client finds the primary and completes a write in time. */
  boolean canWrite(long timeoutMs) {
    HistoryClient probe = newClient("probe", false);
    boolean[] written = new boolean[1];
    for (long waitedMs = 0; !written[0] && waitedMs < timeoutMs; waitedMs += PROBE_MS) {
      if (probe.prepare()) {
        probe.send(history.invoke(probe.toString(), true), _ -> written[0] = true);
      }
      scenario.run(PROBE_MS);
    }
    probe.disconnect();
    return written[0];
  }

  /** Stops the clients and reads every object once more. */
  void finish(long timeoutMs) {
    next.cancel();
    next = null;
    clients.forEach(HistoryClient::disconnect);
    HistoryClient last = newClient("final", false);
    List<String> unread = new ArrayList<>(history.objects());
    scenario.await(
        "the final reads",
        timeoutMs,
        () -> {
          for (int i = 0; i < unread.size() && last.prepare(); i++) {
            last.send(
                history.invokeRead(last.toString(), unread.get(i)),
                read -> unread.remove(read.key()));
          }
          scenario.run(5);
          return unread.isEmpty();
        });
  }
}
