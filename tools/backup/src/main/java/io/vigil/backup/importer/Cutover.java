package io.vigil.backup.importer;

import java.io.IOException;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.LongSupplier;

/**
 * The time in which neither side takes writes. It ends in one of two ways: the target may open, or
 * the source is reopened. Reopening needs nothing from the target, and any thread may order it.
 */
final class Cutover {
  interface Step {
    void run() throws IOException;
  }

  private enum State {
    NEW,
    SOURCE_CLOSED,
    /** The target may have opened, so only it can say whether the source may be reopened. */
    COMMITTED,
    CANCELLED
  }

  private final Step reopen;
  private State state = State.NEW;
  private IOException cause;

  Cutover(Step reopen) {
    this.reopen = reopen;
  }

  /** If {@code close} fails, it may still have closed some nodes. */
  synchronized void closeSource(Step close) throws IOException {
    advance(State.NEW, State.SOURCE_CLOSED);
    close.run();
  }

  /** Returns only if the target may be opened. */
  synchronized void commit() throws IOException {
    advance(State.SOURCE_CLOSED, State.COMMITTED);
  }

  private void advance(State from, State to) throws IOException {
    if (state == State.CANCELLED) {
      throw cause;
    }
    if (state != from) {
      throw new IllegalStateException("a cut-over cannot go from " + state + " to " + to);
    }
    state = to;
  }

  /** Reopens the source, unless it is too late. Returns the failure to report: the first one. */
  synchronized IOException cancel(IOException reason) {
    if (state == State.COMMITTED) {
      return reason;
    }
    if (state != State.CANCELLED) {
      boolean wasClosed = state == State.SOURCE_CLOSED;
      state = State.CANCELLED;
      cause = reason;
      try {
        if (wasClosed) {
          reopen.run();
        }
      } catch (IOException e) {
        cause = new Refused(reason.getMessage() + "\nThen: " + e.getMessage());
      }
    }
    return cause;
  }

  /** Runs a step, and cancels from another thread if {@code progress} stands still for too long. */
  void within(long timeoutMs, LongSupplier progress, Step step) throws IOException {
    Timer timer = new Timer(true);
    timer.schedule(
        new TimerTask() {
          private long seen = progress.getAsLong();

          @Override
          public void run() {
            long now = progress.getAsLong();
            if (now == seen) {
              Cutover.this.cancel(
                  new IOException("the cut-over has stalled for " + Report.seconds(timeoutMs)));
            }
            seen = now;
          }
        },
        timeoutMs,
        timeoutMs);
    try {
      step.run();
    } finally {
      timer.cancel();
    }
  }
}
