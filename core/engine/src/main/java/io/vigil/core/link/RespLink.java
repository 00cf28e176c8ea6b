package io.vigil.core.link;

import io.vigil.core.base.Address;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Clock;
import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/**
 * A link for pipelined requests: each reply goes to the handler given with its request. Replies
 * still owed when it closes are lost, and their handlers never run.
 */
public final class RespLink extends Link {
  private final Events events;
  private final Supplier<Credentials> credentials;
  private final ArrayDeque<ReplyHandler> expected = new ArrayDeque<>();

  /** Takes one reply. */
  @FunctionalInterface
  public interface ReplyHandler {
    void reply(Reply reply);
  }

  /** What happens to a link. */
  public interface Events {
    /** The connection is up: requests may be sent. */
    void opened();

    /** A message arrived on a channel that was subscribed to. */
    default void message(String channel, String payload) {}

    /** The connection could not be made, broke, or brought something that is no reply. */
    void closed(String reason);
  }

  private RespLink(Clock clock, Supplier<Credentials> credentials, Events events) {
    super(clock);
    this.credentials = credentials;
    this.events = events;
  }

  /** Starts a connection. No event comes from inside this call. */
  public static RespLink connect(Dialer dialer, Address peer, LinkPolicy policy, Events events) {
    return connect(dialer, peer, policy, () -> Credentials.NONE, events);
  }

  /**
   * The same, authenticating as soon as the link opens. The reply to AUTH is ignored: if a refusal
   * matters, the next request fails too.
   */
  public static RespLink connect(
      Dialer dialer,
      Address peer,
      LinkPolicy policy,
      Supplier<Credentials> credentials,
      Events events) {
    RespLink link = new RespLink(dialer.env().clock(), credentials, events);
    link.dial(dialer, peer, policy);
    return link;
  }

  /** Requests whose replies have not come yet. */
  public int pendingReplies() {
    return isClosed() ? 0 : expected.size() + (isProving() ? 1 : 0);
  }

  /** Sends AUTH if there is a password. */
  public void authenticate(Credentials login, ReplyHandler handler) {
    if (sendNodeKey(login)) {
      expect(reply -> {});
    }
    if (sendAuth(login)) {
      expect(handler);
    }
  }

  /** Sends a request in ISO 8859-1, one byte per character. */
  public void send(ReplyHandler handler, String... arguments) {
    expect(handler);
    sendCommand(arguments);
  }

  private void expect(ReplyHandler handler) {
    if (!isClosed()) {
      expected.add(handler);
      if (expected.size() == 1) {
        expectBytes();
      }
    }
  }

  @Override
  protected long toleratedSilenceMs() {
    return pendingReplies() == 0 ? UNLIMITED : REPLY_OVERDUE_MS;
  }

  /** Sends a request around a long argument, which is moved out of {@code payload}. */
  public void send(
      ReplyHandler handler,
      List<byte[]> before,
      OutputBuffer payload,
      List<byte[]> after,
      MemoryBudget budget) {
    if (isClosed()) {
      return;
    }
    OutputBuffer output = connection().output();
    output.budget(budget);
    writeHeader(output, '*', before.size() + 1L + after.size());
    before.forEach(argument -> writeBulk(output, argument));
    writeHeader(output, '$', payload.pendingBytes());
    payload.moveTo(output);
    output.write(CRLF);
    after.forEach(argument -> writeBulk(output, argument));
    expect(handler);
    connection().flush();
  }

  /** Closes the link without an event. */
  public void close() {
    close("closed by this side");
  }

  @Override
  protected void onOpened() {
    authenticate(credentials.get(), reply -> {});
    events.opened();
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    readReplies(buffer, offset, length, this::take);
  }

  @Override
  protected void onClosed(String reason) {
    events.closed(reason);
  }

  private void take(Reply reply) {
    List<Reply> message = messageOf(reply);
    if (message != null) {
      events.message(text(message.get(1)), text(message.get(2)));
    } else if (expected.isEmpty()) {
      abort("Protocol error: unexpected reply");
    } else {
      ReplyHandler handler = expected.poll();
      if (reply.isError("NOAUTH")) {
        retryNodeKey();
      }
      handler.reply(reply);
    }
  }

  /** The peer may have learned this node's key since, from its files or its primary. */
  private void retryNodeKey() {
    if (sendNodeKey(credentials.get())) {
      expect(reply -> {});
    }
  }

  /** The elements of a published message, or null for any other reply. */
  private static List<Reply> messageOf(Reply reply) {
    List<Reply> elements =
        switch (reply) {
          case Reply.Array array -> array.elements();
          case Reply.PushReply push -> push.elements();
          default -> List.of();
        };
    boolean isMessage = elements.size() == 3 && "message".equals(text(elements.get(0)));
    return isMessage ? elements : null;
  }

  private static String text(Reply reply) {
    return reply instanceof Reply.Bulk bulk ? bulk.text() : "";
  }
}
