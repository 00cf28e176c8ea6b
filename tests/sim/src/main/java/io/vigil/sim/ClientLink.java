package io.vigil.sim;

import io.vigil.core.env.Env;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.link.RespLink;

/**
 * An asynchronous client connection. Commands may be sent before it is open. A malformed or surplus
 * reply is a {@link Violation}.
 */
final class ClientLink implements RespLink.Events {
  private static final long CONNECT_TIMEOUT_MS = 500;

  private final RespLink link;
  private final Runnable onClosed;

  /** {@code onClosed} runs if the connection fails or the server closes it. */
  ClientLink(Env env, String host, int port, Runnable onClosed) {
    this.onClosed = onClosed;
    ConnectTarget target = new ConnectTarget(host, port, null, CONNECT_TIMEOUT_MS, false);
    link = RespLink.connect(env.network(), target, this);
  }

  void send(RespLink.ReplyHandler handler, String... command) {
    link.send(handler, command);
  }

  void close() {
    link.close();
  }

  @Override
  public void opened() {}

  @Override
  public void closed(String reason) {
    if (reason.startsWith("Protocol error")) {
      throw new Violation(reason);
    }
    onClosed.run();
  }
}
