package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.function.Consumer;

/** Sends the commands that concern all shards: changes of users, and flushes. */
final class ShardOperator {
  private static final long KEEP_ALIVE_MS = 900;

  private final ClientLink link;
  private final Consumer<String> onUserAdded;
  private int users;
  private int flushes;
  private int pending;
  private boolean closed;

  /** The endpoint must keep running. {@code onUserAdded} hears of each acknowledged user. */
  ShardOperator(Scenario scenario, SimMachine endpoint, Consumer<String> onUserAdded) {
    this.onUserAdded = onUserAdded;
    link =
        new ClientLink(
            scenario.clients,
            endpoint.address(),
            endpoint.port(),
            () -> Violation.check(false, "the operator's connection was closed"));
    keepAlive(scenario);
  }

  private void keepAlive(Scenario scenario) {
    if (!closed) {
      expect("PONG", "PING");
      scenario.after(KEEP_ALIVE_MS, () -> keepAlive(scenario));
    }
  }

  void addUser() {
    String name = "user" + ++users;
    send(
        reply -> {
          if (reply.equals("OK")) {
            onUserAdded.accept(name);
          } else {
            Violation.check(reply.startsWith("ERR The change is in effect"), name + ": " + reply);
          }
        },
        "ACL",
        "SETUSER",
        name);
  }

  /** Refills the spread database with new keys. No other client may write to it. */
  void flush() {
    expect("OK", "FLUSHDB");
    expect("0", "DBSIZE");
    flushes++;
    for (int i = 0; i < ShardWorkload.STATIC_KEYS; i++) {
      expect("OK", "SET", flushes + ":" + i, "x");
    }
    count();
  }

  void count() {
    expect(Integer.toString(ShardWorkload.STATIC_KEYS), "DBSIZE");
  }

  boolean isIdle() {
    return pending == 0;
  }

  void close() {
    closed = true;
    link.close();
  }

  private void expect(String expected, String... command) {
    send(
        reply ->
            Violation.check(
                reply.equals(expected), command[0] + " got " + reply + " instead of " + expected),
        command);
  }

  private void send(Consumer<String> handler, String... command) {
    pending++;
    link.send(
        (Reply reply) -> {
          pending--;
          handler.accept(SimClient.text(reply));
        },
        command);
  }
}
