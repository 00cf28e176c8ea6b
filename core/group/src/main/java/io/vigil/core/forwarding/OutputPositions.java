package io.vigil.core.forwarding;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.relay.Frame;

/**
 * How far a {@link RelayedConnection} has got with its output, in bytes of the channel.
 *
 * <pre>
 *   base <= acknowledged <= sent <= the next checkpoint      acknowledged, recorded <= end
 * </pre>
 *
 * <p>An acknowledgement is clamped into this order, because a relay may claim anything.
 */
final class OutputPositions {
  private final OutputBuffer buffer;
  private final long base;
  private long beforeCommand;
  private long end;
  private long queued;
  private long recorded;
  private long acknowledged;
  private long limit;

  /** {@code buffer} is new, and continues the output from {@code base} on. */
  OutputPositions(OutputBuffer buffer, long base) {
    this.buffer = buffer;
    this.base = base;
    beforeCommand = end = queued = recorded = acknowledged = limit = base;
  }

  long written() {
    return base + buffer.writtenBytes();
  }

  long sent() {
    return base + buffer.consumedBytes();
  }

  /** The output at the latest point between commands. */
  long end() {
    return end;
  }

  long acknowledged() {
    return acknowledged;
  }

  void commandBegins() {
    beforeCommand = written();
  }

  /** The output of a command that is still {@code running} does not count yet. */
  void advance(boolean running) {
    end = running ? Math.max(end, beforeCommand) : written();
  }

  /** The relay has the output up to {@code position}, and takes more up to {@code newLimit}. */
  void acknowledge(long position, long newLimit) {
    Invariant.check(acknowledged <= sent(), "sent output has been taken back");
    acknowledged = Arithmetic.clamp(position, acknowledged, sent());
    limit = newLimit;
  }

  /** How much the next frame towards a checkpoint may carry. */
  int frameBytes(long checkpoint, boolean ignoresLimit) {
    Invariant.check(sent() <= checkpoint, "output has been sent beyond a checkpoint");
    return (int)
        Math.min(
            checkpoint - sent(),
            ignoresLimit
                ? Frame.CHUNK_BYTES
                : Arithmetic.clamp(limit - sent(), 0, Frame.CHUNK_BYTES));
  }

  /** True if no checkpoint has {@link #end} yet. */
  boolean hasUnqueued() {
    return end > queued;
  }

  void markQueued() {
    queued = end;
  }

  /** Where the output starts that neither the relay nor the reply table has. */
  long unrecordedFrom() {
    return Math.max(acknowledged, recorded);
  }

  long unrecordedBytes() {
    Invariant.check(unrecordedFrom() <= end, "output has been recorded beyond its end");
    return end - unrecordedFrom();
  }

  void markRecorded(long position) {
    recorded = position;
  }

  /** The output that the relay may lack. */
  long owedBytes() {
    return written() - acknowledged;
  }

  /** True if the relay takes no more output now. */
  boolean isAtLimit() {
    return sent() >= limit;
  }

  /** True if a record may still need the output up to {@code position}. */
  boolean mayRecord(long position) {
    return position > recorded && position - acknowledged <= RelayedConnection.MAX_RECORDED_BYTES;
  }
}
