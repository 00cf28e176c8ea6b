package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.util.ArrayList;
import java.util.List;

/** The clients of a {@link StrongWorld} that look for the primary and give up on a slow one. */
final class HistoryWorkload {
  private static final long IDLE_GAP_MS = 100;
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

  private final Pace pace;
  private boolean writesSuspended;
  private boolean awaitsNewOwner;

  HistoryWorkload(Scenario scenario, StrongDeployment deployment) {
    this.scenario = scenario;
    this.deployment = deployment;
    rng = scenario.rng("history workload");
    history = new History(rng, List.of(StrongDeployment.TAG), scenario::nowMs);
    pace = new Pace(scenario.scheduler, rng, IDLE_GAP_MS, this::tick);
    eager = newClient("eager", false);
    reader = newClient("reader", true);
    clients.addAll(List.of(eager, reader, newClient("sticky", true), newClient("plain", false)));
  }

  /** A node has won an election or a slot. */
  void tryNewOwner(SimMachine machine) {
    if (pace.isRunning()) {
      eager.connect(machine.address());
      awaitsNewOwner = true;
      writesSuspended = false;
      burst();
    }
  }

  void suspendWrites() {
    writesSuspended = true;
  }

  boolean areWritesSuspended() {
    return writesSuspended;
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
    pace.burst();
  }

  private void tick() {
    HistoryClient client = clients.get(rng.nextInt(clients.size()));
    if (client.prepare()) {
      boolean write = client != reader && !writesSuspended && rng.nextInt(4) != 0;
      client.send(history.invoke(client.toString(), write), done -> succeeded(client, done));
    }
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
    pace.stop();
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
    last.disconnect();
  }
}
