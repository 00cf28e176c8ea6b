package io.vigil.core.relay;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.BlockQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;

/** A channel's output since its last checkpoint, which the next primary may produce anew. */
final class ReplyBuffer {
  /** More of one reply is passed on as it comes, and then cannot survive a failover. */
  private static final int MAX_BYTES = 16 << 20;

  /** More than a primary records of the output that the relay has not acknowledged. */
  private static final int SKIPPED_BYTES = 16 << 20;

  final BlockQueue incomplete;

  /** Where the output of the last checkpoint ends. */
  long received;

  ReplyBuffer(Session session) {
    incomplete = new BlockQueue(session.connection()::output);
  }

  long end() {
    return incomplete.end();
  }

  /** True if some of a reply has been passed on, and the rest is missing. */
  boolean isTorn() {
    return incomplete.start() > received;
  }

  boolean isInReply() {
    return incomplete.end() > received;
  }

  /** False if the output has to be passed on instead. */
  boolean keep(Fields in, MemoryBudget budget) throws Malformed {
    int length = in.remaining();
    long total = incomplete.size() + length;
    if (total > MAX_BYTES || isTorn()) {
      return false;
    }
    budget.growFor(3 * total);
    boolean fits = total <= MemoryBudget.SMALL_BYTES || budget.mayKeepCopy(total);
    if (fits) {
      incomplete.append(in.array(), in.skip(length), length);
    }
    return fits;
  }

  /** Gives the client what has been kept, and the rest of the frame. */
  void passOn(Fields in, Session session) throws Malformed {
    int length = in.remaining();
    long end = incomplete.end() + length;
    if (end > incomplete.start() && !session.isClosing()) {
      OutputBuffer output = session.pushWriter().output();
      incomplete.moveTo(output);
      output.write(in.array(), in.skip(length), length);
      incomplete.restartAt(end);
      session.pushed();
    }
    incomplete.restartAt(end);
  }

  /** Goes on behind refused commands, and behind any output that was recorded for them. */
  void skip(boolean mayBeRecorded) {
    received += mayBeRecorded ? SKIPPED_BYTES : 0;
    incomplete.restartAt(received);
  }
}
