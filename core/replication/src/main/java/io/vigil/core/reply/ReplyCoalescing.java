package io.vigil.core.reply;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Env;
import io.vigil.core.session.Session;
import java.util.ArrayDeque;

/**
 * Lets the replies before a pipeline's first write leave together with the rest, which saves the
 * server and the client a system call each. This only delays bytes, by at most twice {@link
 * #MAX_WAIT_MS}, and only on a busy node whose commits are quick.
 */
final class ReplyCoalescing {
  private static final long MAX_WAIT_MS = 5;

  /** With fewer held replies, latency matters more than system calls. */
  private static final int MIN_HELD = 4;

  private record Delayed(Session session, long end, long sinceMs) {
    boolean hasLeft() {
      return session.connection().written().consumedBytes() >= end;
    }
  }

  private final Env env;
  private final ArrayDeque<Delayed> delayed = new ArrayDeque<>();
  private boolean commitsQuickly;
  private boolean scheduled;

  ReplyCoalescing(Env env) {
    this.env = env;
  }

  /** The output of the running client is about to be held from {@code position} on. */
  void beforeHold(Session client, long position, int heldCount, long nowMs) {
    OutputBuffer output = client.connection().written();
    long bytes = position - output.consumedBytes();
    if (commitsQuickly
        && heldCount >= MIN_HELD
        && bytes > 0
        && bytes <= OutputBuffer.BLOCK_BYTES
        && !output.isHeld()
        && !client.isRelayed()) {
      client.output().skipFlushWhileHeld();
      delayed.add(new Delayed(client, position, nowMs));
      checkLater();
    }
  }

  /** Output that was held at {@code sinceMs} has been released. */
  void released(long sinceMs) {
    commitsQuickly = env.clock().monotonicMs() - sinceMs <= MAX_WAIT_MS;
  }

  private void checkLater() {
    if (!scheduled && !delayed.isEmpty()) {
      scheduled = true;
      env.timers().schedule(MAX_WAIT_MS, this::flushOverdue);
    }
  }

  private void flushOverdue() {
    scheduled = false;
    long overdueMs = env.clock().monotonicMs() - MAX_WAIT_MS;
    while (!delayed.isEmpty() && delayed.peek().sinceMs <= overdueMs) {
      Delayed oldest = delayed.remove();
      if (!oldest.hasLeft()) {
        oldest.session.output().flushNow();
      }
    }
    checkLater();
  }
}
