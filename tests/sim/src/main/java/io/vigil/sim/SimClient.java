package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;

/** A blocking client for scripted scenarios: simulated time runs while it waits for a reply. */
final class SimClient implements AutoCloseable {
  /** The error that {@link #read} returns once the connection is closed or refused. */
  static final String CLOSED = "CLOSED";

  /** The error that {@link #read} returns when no reply arrives in time. */
  static final String TIMEOUT = "TIMEOUT";

  private static final long DEFAULT_TIMEOUT_MS = 10_000;

  private final Scenario scenario;
  private final ClientLink link;
  private final ArrayDeque<Reply> replies = new ArrayDeque<>();
  private boolean closed;

  SimClient(Scenario scenario, String host, int port) {
    this.scenario = scenario;
    this.link = new ClientLink(scenario.clients, host, port, () -> closed = true);
  }

  /** Sends a command without waiting. */
  SimClient send(String... command) {
    link.send(replies::add, command);
    return this;
  }

  Reply read() {
    return read(DEFAULT_TIMEOUT_MS);
  }

  /** The next reply, or the error {@link #CLOSED} or {@link #TIMEOUT}. */
  Reply read(long timeoutMs) {
    scenario.runUntil(timeoutMs, () -> closed || !replies.isEmpty());
    return replies.isEmpty() ? new Reply.Failure(closed ? CLOSED : TIMEOUT) : replies.poll();
  }

  /** Sends a command and returns the next reply as {@link #text}. */
  String call(String... command) {
    return text(send(command).read());
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    link.close();
  }

  /**
   * A reply as {@code OK}, {@code 1}, {@code ERR ...}, {@code nil}, {@code [a, b]} or, for a map,
   * {@code %[key, value]}.
   */
  static String text(Reply reply) {
    return switch (reply) {
      case Reply.Nil _ -> "nil";
      case Reply.Array array -> array.elements().stream().map(SimClient::text).toList().toString();
      case Reply.PushReply push -> text(new Reply.Array(push.elements()));
      case Reply.MapReply map -> "%" + text(new Reply.Array(map.elements()));
      default -> reply.asText();
    };
  }
}
