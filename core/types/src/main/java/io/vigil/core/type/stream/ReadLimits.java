package io.vigil.core.type.stream;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;

/**
 * How much XREAD and XREADGROUP answer at most.
 *
 * @param count entries of each stream, 0 for all
 * @param maxCount entries of all streams together, 0 for all
 * @param maxBytes a reply that has so many gets no further entry, 0 for any size
 */
record ReadLimits(long count, long maxCount, long maxBytes) {
  static final CommandError BAD_MAX_COUNT =
      new CommandError("ERR MAXCOUNT must be a positive integer");
  static final CommandError BAD_MAX_BYTES =
      new CommandError("ERR MAXSIZE must be a positive integer");

  ReadLimits {
    if (maxCount > 0 && maxCount < count) {
      throw new CommandError("ERR MAXCOUNT must be greater than or equal to COUNT");
    }
  }

  /** The same, with so many entries of each stream where none was said. */
  ReadLimits orCount(long usual) {
    return count == 0 && maxCount == 0 ? new ReadLimits(usual, maxCount, maxBytes) : this;
  }

  /** How many entries a stream can have in the reply at most. */
  long mostOfStream() {
    return Math.min(orAll(count), orAll(maxCount));
  }

  private static long orAll(long limit) {
    return limit == 0 ? Long.MAX_VALUE : limit;
  }

  /** What is left of the limits while a reply grows. */
  static final class Left {
    private final ReadLimits limits;
    private final OutputBuffer output;
    private final long bytesBefore;
    private long inAll;
    private long ofStream;
    private boolean toldAny;
    private boolean toldOfStream;

    Left(ReadLimits limits, ReplyWriter reply) {
      this.limits = limits;
      this.output = reply.output();
      this.bytesBefore = output.pendingBytes();
      this.inAll = orAll(limits.maxCount);
    }

    /** True when there is no entry of a further stream to be told. */
    boolean isSpent() {
      return inAll == 0 || toldAny && isFull();
    }

    private boolean isFull() {
      return output.pendingBytes() - bytesBefore >= orAll(limits.maxBytes);
    }

    /** Another stream follows, and with it at least one entry. */
    void beginStream() {
      ofStream = orAll(limits.count);
      toldOfStream = false;
    }

    /** True when the present stream may have another entry. */
    boolean allowsEntry() {
      return inAll > 0 && ofStream > 0 && !(toldOfStream && isFull());
    }

    /** Another entry has been told. */
    void entryTold() {
      toldAny = true;
      toldOfStream = true;
      inAll--;
      ofStream--;
    }
  }
}
