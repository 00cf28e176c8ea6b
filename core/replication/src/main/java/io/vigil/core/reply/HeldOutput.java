package io.vigil.core.reply;

import io.vigil.core.base.Invariant;
import io.vigil.core.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link ReplyGate}'s queue. A hold is open until its stream offset is known, then sealed. It
 * waits for this node's fsync first and for its commit afterwards, in separate queues, so that a
 * read never queues behind another client's wait for replicas. Each connection may send up to the
 * position of its oldest hold.
 */
final class HeldOutput {
  /** More connections may empty the pool of blocks, so that each "+OK" would allocate one. */
  private static final int COMPACT_FROM_HOLDS = 64;

  private final ArrayDeque<Hold> unsynced = new ArrayDeque<>();
  private final ArrayDeque<Hold> uncommitted = new ArrayDeque<>();
  private final List<Hold> open = new ArrayList<>();
  private final Map<Session, Hold> newest = new HashMap<>();
  private long batch;

  /** The hold that was last sealed in this batch, or null. */
  private Hold recent;

  /** One connection's output from a byte position up to its next hold. */
  static final class Hold {
    final Session session;
    long offset = CommitRule.NO_OFFSET;
    long sinceMs;
    private final long position;
    private long aofMark;
    private boolean write;
    private boolean isOpen = true;
    private long batch;
    private Hold previous;
    private Hold next;

    private Hold(Session session, long position) {
      this.session = session;
      this.position = position;
    }

    private void require(long moreOffset, long moreAofMark, boolean isWrite) {
      offset = Math.max(offset, moreOffset);
      aofMark = Math.max(aofMark, moreAofMark);
      write |= isWrite;
    }

    private boolean needsCommit() {
      return write || offset != CommitRule.NO_OFFSET;
    }
  }

  /** Holds the output of {@code session} from {@code position} on. */
  void open(Session session, long position) {
    Hold last = newest.get(session);
    if (session.isClosing() || (last != null && last.isOpen)) {
      return;
    }
    Hold hold = new Hold(session, position);
    if (last == null) {
      session.connection().output().holdFrom(position);
      if (size() >= COMPACT_FROM_HOLDS) {
        session.connection().output().compact();
      }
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
  boolean extend(Session session, long offset, long aofMark, boolean write) {
    if (recent == null || recent.session != session || hasOpen()) {
      return false;
    }
    recent.require(offset, aofMark, write);
    return true;
  }

  boolean hasOpen() {
    return !open.isEmpty();
  }

  /** Gives all open holds their offset. A connection's holds of one batch are merged. */
  void seal(long offset, long aofMark, boolean write, long nowMs) {
    for (int i = 0; i < open.size(); i++) {
      Hold hold = open.get(i);
      Hold previous = hold.previous;
      Invariant.check(hold.isOpen && hold.next == null, "an open hold is not the newest");
      if (previous != null && previous.batch == batch) {
        previous.require(offset, aofMark, write);
        previous.next = null;
        newest.put(hold.session, previous);
      } else {
        hold.isOpen = false;
        hold.require(offset, aofMark, write);
        hold.sinceMs = nowMs;
        hold.batch = batch;
        unsynced.add(hold);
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

  boolean hasSealed() {
    return !unsynced.isEmpty() || !uncommitted.isEmpty();
  }

  /** Releases the holds whose fsync is done, or has them wait for their commit. */
  void passSynced(LongPredicate awaitsFsync) {
    while (!unsynced.isEmpty() && !awaitsFsync.test(unsynced.peek().aofMark)) {
      Hold hold = unsynced.remove();
      if (hold.needsCommit()) {
        uncommitted.add(hold);
      } else {
        remove(hold);
      }
    }
  }

  /** The oldest hold that waits for its commit, or null. */
  Hold oldest() {
    return uncommitted.peek();
  }

  /** Releases the output of {@link #oldest}, unless its connection was closed. */
  void removeOldest() {
    remove(uncommitted.remove());
  }

  private void remove(Hold hold) {
    Invariant.check(!hold.isOpen, "output is released before its offset is known");
    Session session = hold.session;
    Hold previous = hold.previous;
    if (hold.next != null) {
      hold.next.previous = previous;
    } else {
      Hold last = previous == null ? newest.remove(session) : newest.put(session, previous);
      Invariant.check(last == hold, "a connection's holds are out of order");
    }
    if (previous != null) {
      previous.next = hold.next; // The output now leaves with that of the earlier hold.
      return;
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
    for (Hold hold : sealed()) {
      if (hold.write && !hold.session.isClosing()) {
        hold.session.close(reason);
        any = true;
      }
    }
    return any;
  }

  private List<Hold> sealed() {
    return Stream.concat(uncommitted.stream(), unsynced.stream()).toList();
  }

  /** Closes all connections whose output waits for more than this node's fsync. */
  void closeAll(String reason) {
    sealed().stream().filter(Hold::needsCommit).forEach(hold -> hold.session.close(reason));
    open.forEach(hold -> hold.session.close(reason));
  }

  /** Drops the holds of some connections, whose output stays held. */
  void forget(Predicate<Session> which) {
    unsynced.removeIf(hold -> which.test(hold.session));
    uncommitted.removeIf(hold -> which.test(hold.session));
    open.removeIf(hold -> which.test(hold.session));
    newest.keySet().removeIf(which);
    recent = null;
  }

  int size() {
    return unsynced.size() + uncommitted.size() + open.size();
  }
}
