package io.vigil.cli.up;

import io.vigil.core.observe.FailoverTimeline;
import io.vigil.transport.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * Copies what a process prints to the end of its log, except for failover steps, and hands on each
 * line. Ends when the process has. A log that cannot be written is told once and read on: the
 * process must never wait for its output to be taken.
 */
final class LogPump implements Runnable {
  private final InputStream output;
  private final Path log;
  private final Consumer<String> lines;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  LogPump(InputStream output, Path log, Consumer<String> lines) {
    this.output = output;
    this.log = log;
    this.lines = lines;
  }

  @Override
  public void run() {
    OutputStream file = open();
    try (InputStream in = new BufferedInputStream(output)) {
      for (int b = in.read(); b >= 0; b = in.read()) {
        line.write(b);
        if (b == '\n') {
          String text = line.toString(StandardCharsets.UTF_8);
          file = text.startsWith(FailoverTimeline.REPORT) ? file : write(file);
          line.reset();
          lines.accept(text.substring(0, text.length() - 1));
        }
      }
      write(file).close();
    } catch (IOException e) {
      lines.accept("cannot read its output: " + e.getMessage());
    }
  }

  private OutputStream open() {
    try {
      return Files.newOutputStream(PrivateFiles.createIfMissing(log), StandardOpenOption.APPEND);
    } catch (IOException e) {
      return withoutLog(e);
    }
  }

  private OutputStream write(OutputStream file) {
    try {
      line.writeTo(file);
      return file;
    } catch (IOException e) {
      return withoutLog(e);
    }
  }

  private OutputStream withoutLog(IOException why) {
    lines.accept("cannot write " + log + ": " + why.getMessage());
    return OutputStream.nullOutputStream();
  }
}
