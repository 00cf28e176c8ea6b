package io.vigil.core.persist.store;

import java.util.function.LongSupplier;

/**
 * Holds a snapshot to a quarter of the event loop's time while commands arrive. Without them it
 * takes all of it. The threads and the replica that process its bytes slow down with it, and so
 * leave the CPUs to clients too.
 */
final class LoopShare {
  private static final int REST_PER_WORK = 3;
  private static final long NANOS_PER_MS = 1_000_000;

  /** A step that a pause has stretched must not hold the snapshot up for several times as long. */
  private static final long MAX_REST_NANOS = 3 * NANOS_PER_MS;

  private final LongSupplier commands;
  private long commandsSeen;
  private long contendedUntilNanos = Long.MIN_VALUE;
  private long restUntilNanos = Long.MIN_VALUE;

  /** {@code commands} changes with every command that the node runs. */
  LoopShare(LongSupplier commands) {
    this.commands = commands;
    this.commandsSeen = commands.getAsLong();
  }

  void worked(long startNanos, long endNanos) {
    if (commands.getAsLong() != commandsSeen) {
      commandsSeen = commands.getAsLong();
      contendedUntilNanos = endNanos + NANOS_PER_MS / 4; // A client's next request is under way.
    }
    if (startNanos < contendedUntilNanos) {
      long due =
          Math.max(restUntilNanos, startNanos) + (1 + REST_PER_WORK) * (endNanos - startNanos);
      restUntilNanos = Math.min(due, endNanos + MAX_REST_NANOS);
    }
  }

  /** The delay of the next step. Timers count milliseconds, so short rests add up until then. */
  long restMs(long nowNanos) {
    return nowNanos < restUntilNanos ? (restUntilNanos - nowNanos) / NANOS_PER_MS : 0;
  }
}
