package io.vigil.core.forwarding;

import io.vigil.core.base.Invariant;

/**
 * How far a {@link RelayedConnection} has got with its input, in bytes of the channel.
 *
 * <pre>
 *   base <= keepFrom <= done      queued <= done      recorded <= done
 * </pre>
 *
 * <p>What the relay acknowledges is only its claim, and takes no part in this order.
 */
final class InputPositions {
  /** The session's bytes count from here. */
  final long base;

  // The last command that has begun.
  private long commandStart;
  private long commandEnd;
  private long transactionStart;

  /** The end of the last command whose reply must not be recorded, or of its EXEC. */
  private long secretEnd;

  private long keepFrom;
  private long done;
  private long queued;
  private long recorded;
  private long acknowledged;

  /** The relay knows of the input up to {@code known}, and has the rest from the reply table. */
  InputPositions(long keepFrom, long known, long done, boolean isRecorded) {
    this.base = keepFrom;
    this.transactionStart = keepFrom;
    this.queued = known;
    this.acknowledged = known;
    this.recorded = isRecorded ? done : 0;
    moveTo(keepFrom, done);
  }

  private void moveTo(long nextKeepFrom, long nextDone) {
    Invariant.check(nextDone >= done && nextDone >= queued, "relayed input is done twice");
    Invariant.check(
        base <= nextKeepFrom && nextKeepFrom <= nextDone, "a transaction starts outside its input");
    keepFrom = nextKeepFrom;
    done = nextDone;
  }

  /** {@code consumedBytes} is the session's count, with this command. */
  void commandBegins(long consumedBytes, int length, boolean inTransaction) {
    commandEnd = base + consumedBytes;
    commandStart = commandEnd - length;
    if (!inTransaction) {
      transactionStart = commandStart;
    } else if (secretEnd > transactionStart) {
      secretEnd = commandEnd;
    }
  }

  void advance(long finished, boolean inTransaction) {
    moveTo(inTransaction ? transactionStart : finished, finished);
  }

  /** The last command counts as done, because it must not run again. */
  void skipCommand() {
    advance(Math.max(done, commandEnd), false);
  }

  long commandStart() {
    return commandStart;
  }

  long commandEnd() {
    return commandEnd;
  }

  /** The start of the open transaction, or else {@link #done}. */
  long keepFrom() {
    return keepFrom;
  }

  /** The latest point between commands. */
  long done() {
    return done;
  }

  void acknowledge(long position) {
    acknowledged = Math.max(acknowledged, position);
  }

  boolean isAcknowledged(long position) {
    return position <= acknowledged;
  }

  void markSecret() {
    secretEnd = commandEnd;
  }

  boolean hasUnacknowledgedSecret() {
    return !isAcknowledged(secretEnd);
  }

  /** True if no checkpoint has {@link #done} yet. */
  boolean hasUnqueued() {
    return done > queued;
  }

  void markQueued() {
    queued = done;
  }

  void markRecorded() {
    recorded = done;
  }

  /** True once for each record, when the relay no longer needs it. */
  boolean releaseRecord() {
    boolean released = recorded > 0 && isAcknowledged(recorded);
    recorded = released ? 0 : recorded;
    return released;
  }
}
