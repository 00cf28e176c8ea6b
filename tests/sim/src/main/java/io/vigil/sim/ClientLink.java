package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import java.util.function.Consumer;

/**
 * An asynchronous client connection. Commands may be sent before it is open. A malformed or surplus
 * reply is a {@link Violation}.
 */
final class ClientLink implements RespLink.Events {
  private static final long CONNECT_TIMEOUT_MS = 500;

  private final RespLink link;
  private final Runnable onClosed;
  private Consumer<String> onMessage = _ -> {};

  /** {@code onClosed} runs if the connection fails or the server closes it. */
  ClientLink(Env env, String host, int port, Runnable onClosed) {
    this.onClosed = onClosed;
    link = dial(env, host, port, CONNECT_TIMEOUT_MS, this);
  }

  static RespLink dial(Env env, String host, int port, long timeoutMs, RespLink.Events events) {
    return RespLink.connect(
        new Dialer(env, null, false),
        new Address(host, port),
        LinkPolicy.timeout(timeoutMs),
        events);
  }

  void send(RespLink.ReplyHandler handler, String... command) {
    link.send(handler, command);
  }

  /** Takes the payloads of published messages. */
  void onMessage(Consumer<String> listener) {
    onMessage = listener;
  }

  /** Reads nothing for a while, so that replies back up in the server. */
  void stall(Scenario scenario, long durationMs) {
    if (link.isOpen() && link.connection() instanceof SimNetwork.SimConnection socket) {
      socket.boundSocketBuffers();
      socket.pauseReading();
      scenario.after(durationMs, socket::resumeReading);
    }
  }

  void close() {
    link.close();
  }

  @Override
  public void opened() {}

  @Override
  public void message(String channel, String payload) {
    onMessage.accept(payload);
  }

  @Override
  public void closed(String reason) {
    if (reason.startsWith("Protocol error")) {
      throw new Violation(reason);
    }
    onClosed.run();
  }
}
