package io.vigil.core.forwarding;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ByteQueue;
import java.util.ArrayDeque;

/** The recorded replies that a resumed client has yet to get. Valid until the table changes. */
final class MissedReplies {
  /** As the number of a message: before or after all others. */
  static final long FIRST = Long.MIN_VALUE;

  static final long LAST = Long.MAX_VALUE;

  private final ByteQueue replies;
  private final ArrayDeque<ReplyOrder.Mark> marks;
  private long position;

  /** {@code order} is null if no message has to go between them. */
  MissedReplies(ByteQueue replies, long received, ReplyOrder order) {
    this.replies = replies;
    this.position = received;
    this.marks = order == null ? new ArrayDeque<>(0) : order.between(received, replies.end());
  }

  /** True if some have to be written before the message with that number. */
  boolean precede(long message) {
    return !marks.isEmpty() && marks.getFirst().messages() < message;
  }

  void writeBefore(long message, OutputBuffer output) {
    while (precede(message)) {
      marks.removeFirst();
    }
    long end = marks.isEmpty() ? replies.end() : marks.getFirst().position();
    output.write(replies.array(), replies.indexOf(position), (int) (end - position));
    position = end;
  }
}
