package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;

/**
 * What the next primary needs to continue a blocked command.
 *
 * @param waitedMs for how long it has blocked already
 * @param resolved the command in RESP, with an ID in place of each {@code $} of XREAD, which would
 *     otherwise skip the entries added meanwhile; null if it has none or is too long
 * @param delayedMs its age, if a long outage has kept it from starting; otherwise 0
 * @param closesIfLate whether the client is closed, and gets no error, if a pop comes too late
 */
public record Wait(long waitedMs, ByteString resolved, long delayedMs, boolean closesIfLate) {
  public static final Wait NONE = new Wait(0, null);

  private static final int MAX_RESOLVED_BYTES = 1 << 20;

  public Wait(long waitedMs, ByteString resolved) {
    this(waitedMs, resolved, 0, false);
  }

  /** How much of the command's timeout has passed. */
  public long totalMs() {
    return Math.max(waitedMs, delayedMs);
  }

  /** The {@link #resolved} command for which {@code session} is blocked. */
  public static ByteString resolvedCommandOf(Session session) {
    Arguments command = session.waiter() == null ? null : session.waiter().resolvedCommand();
    if (command == null || command.retainedBytes() > MAX_RESOLVED_BYTES) {
      return null;
    }
    ByteQueue encoded = new ByteQueue();
    encoded.appendCommand(command, null);
    return ByteString.wrap(encoded.copy());
  }

  public static void encodeResolved(ByteQueue out, ByteString resolved) {
    out.bytes(resolved == null ? null : resolved.array());
  }

  static ByteString decodeResolved(Fields in) throws Malformed {
    byte[] bytes = in.bytesOrNull();
    return bytes == null || bytes.length > MAX_RESOLVED_BYTES ? null : ByteString.wrap(bytes);
  }
}
