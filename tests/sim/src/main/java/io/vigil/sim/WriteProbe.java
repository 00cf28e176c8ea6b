package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.Comparator;

/**
 * Keeps trying to write, each time as a new client that looks the primary up. No attempt times out
 * or waits for another, so the first success shows when the deployment could serve.
 */
final class WriteProbe {
  private static final long EVERY_MS = 100;
  private static final String KEY = "{" + StrongDeployment.TAG + "}probe";

  private final StrongDeployment deployment;
  private final Scenario scenario;
  private long succeededStartMs = -1;
  private SimMachine lastServer;
  private boolean stopped;

  WriteProbe(StrongDeployment deployment) {
    this.deployment = deployment;
    this.scenario = deployment.scenario;
    scenario.after(0, this::attempt);
    if (deployment.plan.group()) {
      scenario.onLog(this::tryWinner); // Its bounds are finer than the period of the attempts.
    }
  }

  /** True if a write that starts from now on is acknowledged in time. */
  boolean awaitWrite(long timeoutMs) {
    long fromMs = scenario.nowMs();
    return scenario.runUntil(timeoutMs, () -> succeededStartMs >= fromMs);
  }

  /** True if a node other than {@code former} acknowledges a write in time. */
  boolean awaitSuccessor(SimMachine former, long timeoutMs) {
    return scenario.runUntil(timeoutMs, () -> lastServer != former);
  }

  /** The node that acknowledged the latest write. */
  SimMachine lastServer() {
    return lastServer;
  }

  void stop() {
    stopped = true;
  }

  private void attempt() {
    if (stopped) {
      return;
    }
    long startMs = scenario.nowMs();
    deployment.locate(host -> write(host, startMs, true));
    scenario.after(EVERY_MS, this::attempt);
  }

  /** A node of a self-managed group that does not lead has forwarded the write. */
  private SimMachine executor(SimMachine dialed) {
    if (!deployment.plan.group() || dialed == null || leads(dialed)) {
      return dialed;
    }
    return deployment.servers().stream()
        .filter(WriteProbe::leads)
        .max(Comparator.comparingLong(each -> StrongDeployment.consensus(each).view().epoch()))
        .orElse(dialed);
  }

  private static boolean leads(SimMachine node) {
    return node.isAlive() && StrongDeployment.consensus(node).leadership() != null;
  }

  private void tryWinner(SimMachine machine, String line) {
    if (FaultStep.Moment.of(line) == FaultStep.Moment.ELECTION) {
      write(machine.address(), scenario.nowMs(), false);
    }
  }

  private void write(String host, long startMs, boolean mayFollow) {
    ClientLink link = new ClientLink(scenario.clients, host, SimMachine.SERVER_PORT, () -> {});
    link.send(
        reply -> {
          link.close();
          String text = reply.asText();
          if (mayFollow && text.startsWith("MOVED ")) {
            write(text.substring(text.lastIndexOf(' ') + 1, text.lastIndexOf(':')), startMs, false);
          } else if (!(reply instanceof Reply.Failure) && startMs > succeededStartMs) {
            succeededStartMs = startMs;
            lastServer = executor(scenario.machineAt(host));
          }
        },
        "SET",
        KEY,
        Long.toString(startMs));
  }
}
