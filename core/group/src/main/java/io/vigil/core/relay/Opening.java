package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;

/**
 * What a primary needs to continue a client's connection.
 *
 * @param presumed the client has not logged in, and is whoever a new client would be
 * @param password of a login that no primary has checked yet, or null
 * @param keepFrom where the input starts. Up to {@code done} it is an open transaction, which is
 *     queued again without replies.
 * @param done the end of the last command that has been answered
 * @param received the end of the output that the client has been given
 * @param blocked concerns the next command
 * @param messagesFrom a subscriber has been given the messages before this offset of the
 *     replication stream, and no others; 0 if that is unknown
 */
public record Opening(
    long clientId,
    String remoteAddress,
    String localAddress,
    ConnectionState state,
    boolean presumed,
    String password,
    long keepFrom,
    long done,
    long received,
    Wait blocked,
    long messagesFrom) {

  /** An address must not break a line of CLIENT LIST, the log or MONITOR. */
  private static final String NOT_IN_ADDRESS = "[^!-~]";

  private static final int MAX_ADDRESS_LENGTH = 256;

  /** The positions that follow must fit in {@link Fields}, or no node could read their record. */
  private static final long MAX_POSITION = 1L << 53;

  public void encode(ByteQueue out) {
    out.number(clientId).text(remoteAddress).text(localAddress);
    out.bytes(state.encode(null)).number(presumed ? 1 : 0).text(password);
    out.number(keepFrom).number(done - keepFrom).number(received).number(blocked.waitedMs());
    Wait.encodeResolved(out, blocked.resolved());
    out.number(messagesFrom).number(1); // Release 0.9.0 needs this flag to replay messages.
    out.number(blocked.delayedMs()).number(blocked.closesIfLate() ? 1 : 0);
  }

  /** A state that would take more than {@code maxStateBytes} of heap is incomplete. */
  public static Opening decode(Fields in, long maxStateBytes) throws Malformed {
    long clientId = in.number();
    String remote = address(in);
    String local = address(in);
    ConnectionState state = ConnectionState.decode(in.bytes(), null, maxStateBytes);
    boolean presumed = in.flag();
    String password = in.textOrNull();
    long keepFrom = position(in);
    long done = keepFrom + position(in);
    long received = position(in);
    long waitedMs = in.number();
    ByteString resolved = Wait.decodeResolved(in);
    long messagesFrom = in.number();
    in.flag();
    Wait blocked = new Wait(waitedMs, resolved, in.number(), in.numberOr(0) != 0);
    return new Opening(
        clientId,
        remote,
        local,
        state,
        presumed,
        password,
        keepFrom,
        done,
        received,
        blocked,
        messagesFrom);
  }

  private static long position(Fields in) throws Malformed {
    long value = in.number();
    if (value > MAX_POSITION) {
      throw new Malformed("a position is too large");
    }
    return value;
  }

  private static String address(Fields in) throws Malformed {
    String text = in.text();
    if (text.length() > MAX_ADDRESS_LENGTH || text.indexOf(':') < 0) {
      throw new Malformed("an address is not host:port");
    }
    return text.chars().allMatch(c -> c > ' ' && c <= '~')
        ? text
        : text.replaceAll(NOT_IN_ADDRESS, "_");
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return remoteAddress;
  }
}
