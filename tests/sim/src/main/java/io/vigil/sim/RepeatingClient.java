package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.function.Predicate;

/** Repeats one command on one node. It never times out, and reconnects when it is closed. */
final class RepeatingClient {
  static final long PAUSE_MS = 100;

  private final Scenario scenario;
  private final SimMachine node;
  private final String[] command;
  private Predicate<String> expected = text -> true;
  private long succeededMs;
  private long succeededStartMs = -1;
  private long failedMs;
  private String lastReply = "nothing";

  RepeatingClient(Scenario scenario, SimMachine node, String... command) {
    this.scenario = scenario;
    this.node = node;
    this.command = command;
    succeededMs = scenario.nowMs();
    failedMs = scenario.nowMs();
    connect();
  }

  /** Any other reply counts as a failure. */
  RepeatingClient expecting(Predicate<String> reply) {
    expected = reply;
    return this;
  }

  /** The time since the last success. */
  long waitedMs() {
    return scenario.nowMs() - succeededMs;
  }

  /** For how long it has had only successes; not positive after a failure. */
  long streakMs() {
    return succeededMs - failedMs;
  }

  /** True if a command that was sent at that time or later has succeeded. */
  boolean hasSucceededSince(long timeMs) {
    return succeededStartMs >= timeMs;
  }

  private void connect() {
    send(new ClientLink(scenario.clients, node.address(), node.port(), this::closed));
  }

  private void closed() {
    failedMs = scenario.nowMs();
    lastReply = SimClient.CLOSED;
    scenario.after(PAUSE_MS, this::connect);
  }

  private void send(ClientLink link) {
    long startMs = scenario.nowMs();
    link.send(
        reply -> {
          lastReply = reply.asText();
          if (reply instanceof Reply.Failure || !expected.test(lastReply)) {
            failedMs = scenario.nowMs();
          } else {
            succeededMs = scenario.nowMs();
            succeededStartMs = startMs;
          }
          scenario.after(PAUSE_MS, () -> send(link));
        },
        command);
  }

  @Override
  public String toString() {
    return lastReply + " (last success " + waitedMs() + " ms ago)";
  }
}
