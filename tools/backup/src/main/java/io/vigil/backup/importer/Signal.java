package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.client.Pause;
import io.vigil.admin.tool.InputLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The operator's request to cut over: a file, or a line of input. One that a person has typed
 * lapses unless the cut-over begins soon, so that writes never stop when nobody expects it. If it
 * is made in advance, it counts from when the copy is first ready. A script asks only once, so its
 * request holds.
 */
final class Signal implements AutoCloseable {
  static final long LAPSE_MS = 30_000;
  private static final long POLL_MS = 20;

  private final Path file;
  private final boolean isAutomatic;
  private final boolean terminal;
  private final Report report;
  private final LongSupplier clock;
  private boolean given;
  private boolean wasReady;
  private long sinceMs;
  private String inputEnd;
  private volatile boolean closed;

  /** Without a {@code file} or {@code asks}, each attempt cuts over by itself. */
  Signal(Path file, boolean asks, boolean terminal, Report report, LongSupplier clock) {
    this.file = file;
    this.terminal = terminal;
    this.report = report;
    this.clock = clock;
    isAutomatic = file == null && !asks;
    given = isAutomatic;
  }

  /** Watches the file or the input, on another thread. */
  void listen(InputStream in) {
    if (file != null && Files.exists(file)) {
      report.say("Warning: " + file + " exists, so the cut-over follows the verification at once.");
    }
    if (!isAutomatic) {
      Thread.ofPlatform().daemon().start(() -> watch(in));
    }
  }

  private void watch(InputStream in) {
    try {
      if (file == null) {
        read(in);
      } else {
        poll();
      }
      end("the input has ended");
    } catch (IOException e) {
      end("the input has failed (" + e.getMessage() + ")");
    }
  }

  private void read(InputStream in) throws IOException {
    for (byte[] line = InputLine.read(in); line != null; line = InputLine.read(in)) {
      if (new String(line, UTF_8).strip().equalsIgnoreCase("cutover")) {
        set(true);
      } else {
        report.say(prompt());
      }
    }
  }

  private void poll() throws IOException {
    while (!closed) {
      set(Files.exists(file));
      Pause.forMs(POLL_MS);
    }
  }

  synchronized void set(boolean requested) {
    given = requested;
    sinceMs = clock.getAsLong();
  }

  synchronized void end(String reason) {
    inputEnd = reason;
  }

  String prompt() {
    String action = file == null ? "Type cutover" : "Create " + file;
    return action + " to cut over.";
  }

  /** Throws if no request can come any more. */
  synchronized void beginAttempt() throws Refused {
    isGiven();
  }

  /** The copy is verified and has caught up. */
  synchronized void ready() {
    if (!wasReady) {
      wasReady = true;
      sinceMs = clock.getAsLong();
    }
  }

  synchronized boolean isGiven() throws Refused {
    boolean isTyped = terminal && file == null && !isAutomatic && inputEnd == null;
    if (isTyped && given && wasReady && clock.getAsLong() - sinceMs > LAPSE_MS) {
      given = false;
      report.say("The cut-over could not begin within " + LAPSE_MS / 1000 + " s, and has lapsed.");
    }
    if (!given && inputEnd != null) {
      throw new Refused(
          inputEnd + " without the word cutover. A script can pass --cutover-when FILE");
    }
    return given;
  }

  @Override
  public void close() {
    closed = true;
  }
}
