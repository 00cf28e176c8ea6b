package io.vigil.sim;

import io.vigil.core.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The replies that a {@link Workload} received, to be checked against the surviving data. */
final class WriteHistory implements Workload.Listener {
  private final Scenario scenario;
  private final List<Write> unverified = new ArrayList<>();
  private final List<Write> verified = new ArrayList<>();
  private long noErrorsIfConnectedBeforeMs;
  private long count;

  /** An acknowledged operation. The process had reached {@code offset} when the reply arrived. */
  record Write(Operation operation, SimMachine server, Node process, long offset, long atMs) {}

  WriteHistory(Scenario scenario) {
    this.scenario = scenario;
  }

  @Override
  public void acknowledged(Operation operation, String host) {
    SimMachine server = scenario.machineAt(host);
    Node process = server.node();
    unverified.add(
        new Write(operation, server, process, process.stream().offset(), scenario.nowMs()));
    scenario.totals.operations++;
    count++;
  }

  @Override
  public void rejected(Operation operation, String error, long connectedAtMs) {
    if (connectedAtMs < noErrorsIfConnectedBeforeMs) {
      throw new Violation("A client got an error instead of a disconnect: " + error);
    }
  }

  /** The connections that are open now may be closed, but must never receive an error. */
  void forbidErrors() {
    noErrorsIfConnectedBeforeMs = scenario.clients.clock().monotonicMs();
  }

  /** How many operations have been acknowledged. */
  long count() {
    return count;
  }

  /**
   * Looks for every acknowledged write on the primary. A write that an earlier call found must
   * still be there; a newer one may be missing only if {@code mayBeLost} says so.
   */
  void verify(SimMachine primary, Predicate<Write> mayBeLost) {
    List<Write> lost = new ArrayList<>();
    try (SimClient client = primary.connect()) {
      Predicate<Write> present =
          write -> write.operation().isApplied(probe -> client.send(probe).read());
      verified.stream().filter(present.negate()).forEach(lost::add);
      for (Write write : unverified) {
        if (present.test(write)) {
          verified.add(write);
        } else if (mayBeLost.test(write)) {
          scenario.totals.lostOperations++;
        } else {
          lost.add(write);
        }
      }
    }
    unverified.clear();
    if (!lost.isEmpty()) {
      Write first = lost.getFirst();
      throw new Violation(
          "Lost %d of %d acknowledged writes: %s lacks %s, acknowledged by %s at %d ms, offset %d"
              .formatted(
                  lost.size(),
                  count,
                  primary,
                  first.operation(),
                  first.server(),
                  first.atMs(),
                  first.offset()));
    }
  }
}
