package io.vigil.core.reply;

import io.vigil.core.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link ReplyGate}'s queue. A hold is open until its stream offset is known, then sealed. Each
 * connection may send up to the position of its oldest hold.
 */
final class HeldOutput {
  private final ArrayDeque<Hold> sealed = new ArrayDeque<>();
  private final List<Hold> open = new ArrayList<>();
  private final Map<Session, Hold> newest = new HashMap<>();
  private long batch;

  /** The hold that was last sealed in this batch, or null. */
  private Hold recent;

  /** One connection's output from a byte position up to its next hold. */
  static final class Hold {
    final Session session;
    long offset;
    long sinceMs;
    private final long position;
    private boolean write;
    private boolean isOpen = true;
    private long batch;
    private Hold previous;
    private Hold next;

    private Hold(Session session, long position) {
      this.session = session;
      this.position = position;
    }
  }

  /** Holds the output of {@code session} from {@code position} on. */
  void open(Session session, long position) {
    Hold last = newest.get(session);
    if (last != null && last.isOpen) {
      return;
    }
    Hold hold = new Hold(session, position);
    if (last == null) {
      session.connection().output().holdFrom(position);
    } else {
      last.next = hold;
      hold.previous = last;
    }
    newest.put(session, hold);
    open.add(hold);
  }

  /**
   * A shortcut for {@link #open} and {@link #seal} within a pipeline; false if it does not apply.
   */
  boolean extend(Session session, long offset, boolean write) {
    if (recent == null || recent.session != session || hasOpen()) {
      return false;
    }
    recent.offset = Math.max(recent.offset, offset);
    recent.write |= write;
    return true;
  }

  boolean hasOpen() {
    return !open.isEmpty();
  }

  /** Gives all open holds their offset. A connection's holds of one batch are merged. */
  void seal(long offset, boolean write, long nowMs) {
    for (int i = 0; i < open.size(); i++) {
      Hold hold = open.get(i);
      Hold previous = hold.previous;
      if (previous != null && previous.batch == batch) {
        previous.offset = Math.max(previous.offset, offset);
        previous.write |= write;
        previous.next = null;
        newest.put(hold.session, previous);
      } else {
        hold.isOpen = false;
        hold.offset = offset;
        hold.write = write;
        hold.sinceMs = nowMs;
        hold.batch = batch;
        sealed.add(hold);
        recent = hold;
      }
    }
    open.clear();
  }

  /** Freezes the offsets of sealed holds, so that a client that keeps writing gets replies. */
  void endBatch() {
    batch++;
    recent = null;
  }

  /** The oldest sealed hold, or null. */
  Hold oldest() {
    return sealed.peek();
  }

  /** Releases the output of {@link #oldest}, unless its connection was closed. */
  void removeOldest() {
    Hold hold = sealed.remove();
    Session session = hold.session;
    if (hold.next == null) {
      newest.remove(session);
    } else {
      hold.next.previous = null;
    }
    if (session.isClosing()) {
      return;
    }
    if (hold.next == null) {
      session.connection().output().releaseHold();
    } else {
      session.connection().output().holdFrom(hold.next.position);
    }
    session.flush();
  }

  /** Closes the connections with held output of a write; false if there are none. */
  boolean closeWriters(String reason) {
    boolean any = false;
    for (Hold hold : sealed) {
      if (hold.write && !hold.session.isClosing()) {
        hold.session.close(reason);
        any = true;
      }
    }
    return any;
  }

  /** Closes all connections with held output. */
  void closeAll(String reason) {
    sealed.forEach(hold -> hold.session.close(reason));
    open.forEach(hold -> hold.session.close(reason));
  }

  int size() {
    return sealed.size() + open.size();
  }
}
