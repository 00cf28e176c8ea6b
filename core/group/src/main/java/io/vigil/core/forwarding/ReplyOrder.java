package io.vigil.core.forwarding;

import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.util.ArrayDeque;

/** Where a subscriber's replies lie among the Pub/Sub messages, which travel apart from them. */
final class ReplyOrder {
  private static final int MARK_BYTES = 32;

  /**
   * The output from {@code position} on follows so many of the messages that this node has seen.
   */
  record Mark(long position, long messages) {}

  private final ArrayDeque<Mark> marks = new ArrayDeque<>(1);

  void add(long position, long messages) {
    while (!marks.isEmpty() && marks.getLast().position >= position) {
      marks.removeLast();
    }
    marks.add(new Mark(position, messages));
  }

  /** A relay that has a reply also has the messages before it. */
  void dropBefore(long position) {
    while (!marks.isEmpty() && marks.getFirst().position < position) {
      marks.removeFirst();
    }
  }

  boolean isEmpty() {
    return marks.isEmpty();
  }

  /** A copy of the marks within that part of the output. */
  ArrayDeque<Mark> between(long start, long end) {
    ArrayDeque<Mark> found = new ArrayDeque<>(marks);
    found.removeIf(mark -> mark.position < start || mark.position >= end);
    return found;
  }

  /**
   * Nodes count from different points, so a record counts back from its own place in the stream.
   */
  void moveTo(ByteQueue out, long messages) {
    marks.forEach(mark -> out.number(mark.position).number(messages - mark.messages));
    marks.clear();
  }

  void read(Fields in, long messages) throws Malformed {
    while (in.remaining() > 0) {
      add(in.number(), messages - in.number());
    }
  }

  long heapBytes() {
    return (long) MARK_BYTES * marks.size();
  }
}
