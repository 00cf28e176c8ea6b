package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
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
