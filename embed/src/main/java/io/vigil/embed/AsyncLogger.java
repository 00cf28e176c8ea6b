package io.vigil.embed;

import io.vigil.transport.Daemons;
import java.lang.System.Logger.Level;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Logs on its own thread, so that a blocked appender of the application cannot stall a proxy. */
final class AsyncLogger {
  private static final int MAX_QUEUED_LINES = 1024;

  private final System.Logger logger;
  private final AtomicLong dropped = new AtomicLong();
  private final ThreadPoolExecutor writer;

  AsyncLogger(System.Logger logger, String threadName) {
    this.logger = logger;
    this.writer =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED_LINES),
            job -> Daemons.unstarted(threadName, job),
            (unusedLine, unusedWriter) -> dropped.incrementAndGet());
  }

  boolean isLoggable(Level level) {
    return logger.isLoggable(level);
  }

  void log(Level level, String message) {
    if (isLoggable(level)) {
      writer.execute(() -> write(level, message));
    }
  }

  private void write(Level level, String message) {
    logger.log(level, message);
    long count = dropped.getAndSet(0);
    if (count > 0) {
      logger.log(Level.WARNING, count + " lines were dropped because the log was blocked");
    }
  }

  /** Waits briefly for the queued lines. */
  void close() {
    writer.shutdown();
    try {
      writer.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
