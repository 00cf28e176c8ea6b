package io.vigil.server;

import io.vigil.core.env.Log;
import io.vigil.core.env.Timers;
import io.vigil.core.observe.FailoverTimeline;
import io.vigil.transport.PrivateFiles;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.function.IntConsumer;

/**
 * Log lines, by default as Redis writes them: {@code pid:role 20 Nov 2026 13:01:14.723 * text}. The
 * file is opened for each line, so that a rotated or deleted one comes back by itself, and what
 * another process appends to it stays whole. Safe for use by several threads, and no reader can
 * block them.
 */
final class ProcessLog implements Log {
  private static final String[] MONTHS = {
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"
  };

  /** The words of {@code loglevel}, in the order of {@link Log.Level}, and the one for none. */
  private static final List<String> WORDS =
      List.of("debug", "verbose", "notice", "warning", "nothing");

  private static final long SYSLOG_RETRY_MS = 1_000;
  private static final long FLUSH_NANOS = 1_500_000_000;

  private final long pid = ProcessHandle.current().pid();

  /** Known to the clock already; the rules behind a ZoneId would cost the start a tenth. */
  private final TimeZone zone = TimeZone.getDefault();

  private final LogOutput standardOutput =
      new LogOutput(new FileOutputStream(FileDescriptor.out)::write, this::gapReport);
  private final LogOutput standardError =
      new LogOutput(new FileOutputStream(FileDescriptor.err)::write, this::gapReport);
  private final LogOutput fileOutput = new LogOutput(this::appendToFile, this::gapReport);
  private final boolean reportsFailovers = System.getenv("VIGIL_REPORT_FAILOVERS") != null;
  private volatile int least = WORDS.indexOf("notice");
  private volatile Role role = () -> 'C';
  private volatile boolean toStandardOutput = true;
  private volatile boolean hidesUserData;
  private volatile LogFormat format = LogFormat.LEGACY;
  private volatile String timestampFormat = "legacy";
  private Syslog syslog;
  private long droppedLines;
  private long reportedSyslogLines;
  private volatile String file = "";

  /** Lines below the level that {@code loglevel} names are dropped from now on. */
  void level(String word) {
    int named = WORDS.indexOf(word);
    if (named < 0) {
      throw new IllegalArgumentException("no log level " + word);
    }
    least = named;
  }

  /** The letter behind the pid. */
  interface Role {
    /** {@code M} for a primary, {@code S} for a replica, {@code X} for a Sentinel. */
    char letter();
  }

  /** Asks {@code source} for the letter from now on; it is {@code C} until then. */
  void role(Role source) {
    role = source;
  }

  /** Appends to {@code path}, absolute, from now on; empty for the standard output. */
  synchronized void file(String path) {
    file = path;
    (path.isEmpty() ? standardOutput : fileOutput).start(); // A crash may not get a thread.
  }

  /** Whether lines go to the standard output when there is no file: not once detached. */
  void toStandardOutput(boolean allowed) {
    toStandardOutput = allowed;
  }

  /** Takes the values of {@code log-format} and {@code log-timestamp-format}. */
  synchronized void format(String record, String timestamp) {
    format = LogFormat.valueOf(record.toUpperCase(Locale.ROOT));
    timestampFormat = timestamp;
  }

  /** Also sends every message to {@code target}. */
  synchronized void syslog(Syslog target) {
    syslog = target;
  }

  void hideUserData(boolean hide) {
    hidesUserData = hide;
  }

  @Override
  public boolean hidesUserData() {
    return hidesUserData;
  }

  @Override
  public boolean isEnabled(Level asked) {
    return asked.ordinal() >= least;
  }

  @Override
  public void log(Level asked, String message) {
    if (isEnabled(asked)) {
      writeRecord(asked, message);
      sendToSyslog(asked, message);
    }
  }

  /** Goes to {@code vigil up}, whatever the log's level, format and file. */
  @Override
  public void failoverStep(String primary, String label, String detail) {
    if (reportsFailovers) {
      standardOutput.write(
          encode(FailoverTimeline.REPORT + primary + "\t" + label + "\t" + detail + "\n"));
    }
  }

  /** Several lines as they are, without prefix, at level notice: the logo. */
  synchronized void raw(String text) {
    if (isEnabled(Level.NOTICE) && format == LogFormat.LEGACY) {
      write(text);
    }
  }

  /** A line in the form of Redis's signal handlers, which may not use the usual one. */
  synchronized void fromSignalHandler(String message) {
    sendToSyslog(Level.WARNING, message);
    if (format != LogFormat.LEGACY) {
      writeRecord(Level.WARNING, message);
      return;
    }
    write(pid + ":signal-handler (" + System.currentTimeMillis() / 1000 + ") " + message + "\n");
  }

  private synchronized void writeRecord(Level level, String message) {
    write(format.record(pid, role.letter(), timestamp(), level, message));
  }

  private synchronized void sendToSyslog(Level level, String message) {
    if (syslog == null) {
      return;
    }
    try {
      syslog.send(level, message);
    } catch (IOException e) {
      if (droppedLines++ == 0) {
        writeRecord(Level.WARNING, "Logging to syslog failed: " + e.getMessage());
      }
    }
  }

  /** From now on, reports the lines that syslog has missed as soon as it reads again. */
  synchronized void watchSyslog(Timers timers) {
    if (syslog != null) {
      reportDroppedLines();
      timers.schedule(SYSLOG_RETRY_MS, () -> watchSyslog(timers));
    }
  }

  synchronized void reportDroppedLines() {
    if (droppedLines == 0) {
      return;
    }
    String message = "Logging to syslog works again. Lines dropped: " + droppedLines;
    try {
      syslog.send(Level.WARNING, message);
      reportedSyslogLines += droppedLines;
      droppedLines = 0;
      writeRecord(Level.WARNING, message);
    } catch (IOException ignored) {
      // The failure has been logged, and the count is kept for the next attempt.
    }
  }

  private String timestamp() {
    long nowMs = System.currentTimeMillis();
    return switch (timestampFormat) {
      case "milliseconds" -> Long.toString(nowMs);
      case "iso8601" ->
          DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
              .format(Instant.ofEpochMilli(nowMs).atZone(zone.toZoneId()));
      default -> legacyTimestamp(nowMs);
    };
  }

  private String legacyTimestamp(long nowMs) {
    long second = Math.floorDiv(nowMs, 1000);
    String milli = Long.toString(1000 + Math.floorMod(nowMs, 1000)).substring(1);
    return time(second) + milli;
  }

  private String time(long second) {
    int offsetSeconds = zone.getOffset(second * 1000) / 1000;
    LocalDateTime at = LocalDateTime.ofEpochSecond(second + offsetSeconds, 0, ZoneOffset.UTC);
    return two(at.getDayOfMonth())
        + " "
        + MONTHS[at.getMonthValue() - 1]
        + " "
        + at.getYear()
        + " "
        + two(at.getHour())
        + ":"
        + two(at.getMinute())
        + ":"
        + two(at.getSecond())
        + ".";
  }

  private static String two(int number) {
    return number < 10 ? "0" + number : Integer.toString(number);
  }

  private void write(String text) {
    if (!file.isEmpty()) {
      fileOutput.write(encode(text));
    } else if (toStandardOutput) {
      standardOutput.write(encode(text));
    }
  }

  private void appendToFile(byte[] lines) throws IOException {
    PrivateFiles.createIfMissing(Path.of(file)); // After a rotation.
    try (OutputStream out = new FileOutputStream(file, true)) {
      out.write(lines);
    }
  }

  private byte[] gapReport(long lines) {
    String message = "The log was blocked or could not be written. Lines dropped: " + lines;
    return encode(format.record(pid, role.letter(), timestamp(), Level.WARNING, message));
  }

  @Override
  public synchronized long droppedLines() {
    return reportedSyslogLines
        + droppedLines
        + fileOutput.droppedLines()
        + standardOutput.droppedLines()
        + standardError.droppedLines();
  }

  /** The JDK prints its warnings to {@code System.err}, on whichever thread causes them. */
  void takeOverStandardError() {
    PrintStream original = System.err;
    OutputStream queued =
        new OutputStream() {
          @Override
          public void write(int value) {
            standardError.write(new byte[] {(byte) value});
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            standardError.write(Arrays.copyOfRange(bytes, offset, offset + length));
          }

          @Override
          public void close() {
            original.close();
          }
        };
    System.setErr(new PrintStream(queued, false, original.charset()));
  }

  /** Gives the readers a moment to take what is queued. */
  void flush() {
    long deadline = System.nanoTime() + FLUSH_NANOS;
    fileOutput.flush(deadline);
    standardOutput.flush(deadline);
    standardError.flush(deadline);
  }

  /** Ends the process after its last lines. */
  void exit(int status) {
    flush();
    exitIfBlocked(status);
    System.exit(status);
  }

  /** The JVM's own ways to end wait for any of its log lines that the standard output holds up. */
  void exitIfBlocked(int status) {
    if (!standardOutput.isIdle() && Runtime.version().feature() >= 25) {
      try {
        Class.forName("io.vigil.server.NativeExit")
            .asSubclass(IntConsumer.class)
            .getDeclaredConstructor()
            .newInstance()
            .accept(status);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("The build lacks its Java 25 classes", e);
      }
    }
  }

  /** Text from the wire has one character per byte; anything else is written as UTF-8. */
  private static byte[] encode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return text.getBytes(StandardCharsets.UTF_8);
      }
    }
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
