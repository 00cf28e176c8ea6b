package io.vigil.server;

import io.vigil.core.base.Version;
import io.vigil.core.env.Log;
import io.vigil.transport.HeapReserve;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;

/**
 * The end after a bug: an exception that nothing was made to handle leaves a state that nobody
 * knows, so the process reports it and stops at once. A loop or worker never dies in silence.
 */
final class Failure {
  /** As after a signal that a bug raises in a C program; init systems restart on it. */
  private static final int STATUS = 134;

  private static final String NAME = "Vigil " + Version.VIGIL;

  private static final long REPORT_TIMEOUT_MS = 2000;

  // Everything on the way to halt() exists in advance: on a full heap even loading a class fails.
  private static final Runtime RUNTIME = Runtime.getRuntime();
  private static final HeapReserve RESERVE = HeapReserve.forServer();
  private static final FileOutputStream STDERR = new FileOutputStream(FileDescriptor.err);
  private static final byte[] SHORT_REPORT =
      (NAME + " crashed: java.lang.OutOfMemoryError, with no memory left for a report\n")
          .getBytes(StandardCharsets.US_ASCII);
  private static final Thread WATCHDOG = new Thread(Failure::haltAfterTimeout, "vigil-exit");

  private Failure() {}

  /** Reports {@code failure} through {@code log} and ends the process. Does not return. */
  static synchronized void stop(ProcessLog log, Throwable failure) {
    try {
      RESERVE.release();
      WATCHDOG.interrupt();
      reportFailure(log, failure);
      log.exitIfBlocked(STATUS);
    } finally {
      RUNTIME.halt(STATUS);
    }
  }

  private static void reportFailure(ProcessLog log, Throwable failure) {
    boolean reported = false;
    try {
      long dropped = log.droppedLines();
      log.warning("=== VIGIL BUG REPORT START: Cut & paste starting from here ===");
      log.warning(NAME + " crashed: " + log.describe(failure));
      reported = log.droppedLines() == dropped || !(failure instanceof OutOfMemoryError);
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        report(log, log.describe(cause), cause.getStackTrace());
      }
      log.warning("=== VIGIL BUG REPORT END. Please report it with the lines above ===");
    } finally {
      if (!reported) { // Another thread took the reserve.
        writeShortReport(SHORT_REPORT.length);
      }
      log.flush();
    }
  }

  private static void writeShortReport(int length) {
    try {
      STDERR.write(SHORT_REPORT, 0, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the process even if the report blocks, for example on a full pipe. */
  private static void haltAfterTimeout() {
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
    try {
      Thread.sleep(REPORT_TIMEOUT_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      RUNTIME.halt(STATUS);
    }
  }

  /** Reports what every thread does, on SIGABRT, and ends the process. Does not return. */
  static void aborted(ProcessLog log) {
    try {
      log.warning(NAME + " crashed by signal: 6");
      log.warning("------ STACK TRACE ------");
      Thread.getAllStackTraces().forEach((thread, frames) -> report(log, thread.getName(), frames));
      log.flush();
    } finally {
      Runtime.getRuntime().halt(STATUS);
    }
  }

  private static void report(Log log, String title, StackTraceElement[] frames) {
    log.warning(title);
    for (StackTraceElement frame : frames) {
      log.warning("    at " + frame);
    }
  }

  /** Makes every thread report through {@code log} what it did not handle. */
  static void watchAllThreads(ProcessLog log) {
    RUNTIME.removeShutdownHook(WATCHDOG); // Initializes the JDK classes that halt() needs.
    writeShortReport(0); // Links the native method.
    WATCHDOG.setDaemon(true);
    WATCHDOG.start();
    Thread.setDefaultUncaughtExceptionHandler((unused, failure) -> stop(log, failure));
  }
}
