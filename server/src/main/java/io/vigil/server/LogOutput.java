package io.vigil.server;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Writes to one destination on a thread of its own, so that a full pipe or a hung file stops nobody
 * else. A caller waits briefly for its line: with a healthy destination, the log is then ahead of
 * the replies and survives a kill. A full queue drops its oldest lines, to keep the last words.
 */
final class LogOutput {
  private static final int MAX_QUEUED_BYTES = 1 << 20;

  /** Up to this size, a write to a pipe does not mix with those of other processes. */
  private static final int BATCH_BYTES = 4096;

  /** Callers wait this long at once, and for a twentieth of the time in the long run. */
  private static final long MAX_WAIT_NANOS = 50_000_000;

  private static final int WAIT_SHARE = 20;

  /** May block for any length of time. */
  interface Destination {
    void write(byte[] bytes) throws IOException;
  }

  private final Destination destination;
  private final LongFunction<byte[]> gapReport;
  private final Deque<byte[]> queue = new ArrayDeque<>();
  private boolean started;
  private long queuedBytes;
  private int linesInFlight;
  private long dropped;
  private long reported;
  private long waitCreditNanos = MAX_WAIT_NANOS;
  private long creditedNanos = System.nanoTime();

  /** {@code gapReport} makes the line that stands for a number of dropped ones. */
  LogOutput(Destination destination, LongFunction<byte[]> gapReport) {
    this.destination = destination;
    this.gapReport = gapReport;
  }

  synchronized void write(byte[] line) {
    boolean wasIdle = isIdle();
    while (queuedBytes > MAX_QUEUED_BYTES) {
      queuedBytes -= queue.remove().length;
      dropped++;
    }
    queue.add(line);
    queuedBytes += line.length;
    start();
    notifyAll();
    if (wasIdle) {
      long now = System.nanoTime();
      waitCreditNanos =
          Math.min(MAX_WAIT_NANOS, waitCreditNanos + (now - creditedNanos) / WAIT_SHARE);
      creditedNanos = now;
      flush(now + waitCreditNanos);
      waitCreditNanos = Math.max(-MAX_WAIT_NANOS, waitCreditNanos - (System.nanoTime() - now));
    }
  }

  /** Starts the thread now, which the first line otherwise does. */
  synchronized void start() {
    if (!started) {
      try {
        Thread thread = new Thread(this::run, "vigil-log");
        thread.setDaemon(true);
        thread.start();
        started = true;
      } catch (OutOfMemoryError ignored) {
        // The system allows no more threads. The lines stay queued, and the next one tries again.
      }
    }
  }

  /** Waits until the queue is written, at most until that {@link System#nanoTime}. */
  synchronized void flush(long deadlineNanos) {
    try {
      while (!isIdle() && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized long droppedLines() {
    return dropped;
  }

  synchronized boolean isIdle() {
    return queue.isEmpty() && linesInFlight == 0;
  }

  private void run() {
    while (awaitLines()) {
      boolean written;
      try {
        writeBatch();
        written = true;
      } catch (IOException | OutOfMemoryError e) {
        written = false; // There is nowhere to say so until the destination works again.
      }
      batchEnded(written);
    }
  }

  private synchronized boolean awaitLines() {
    try {
      while (queue.isEmpty()) {
        wait();
      }
      return true;
    } catch (InterruptedException e) {
      started = false;
      return false;
    }
  }

  private void writeBatch() throws IOException {
    long gap;
    byte[] batch;
    synchronized (this) {
      gap = dropped - reported;
      batch = take();
      while (!queue.isEmpty() && batch.length + queue.element().length <= BATCH_BYTES) {
        byte[] next = take();
        batch = Arrays.copyOf(batch, batch.length + next.length);
        System.arraycopy(next, 0, batch, batch.length - next.length, next.length);
      }
    }
    if (gap > 0) {
      destination.write(gapReport.apply(gap));
      reported += gap;
    }
    destination.write(batch);
  }

  private byte[] take() {
    linesInFlight++;
    queuedBytes -= queue.element().length;
    return queue.remove();
  }

  private synchronized void batchEnded(boolean written) {
    dropped += written ? 0 : linesInFlight;
    linesInFlight = 0;
    notifyAll();
  }
}
