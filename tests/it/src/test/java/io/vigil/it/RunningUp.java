package io.vigil.it;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A `vigil up` in a process of its own, and what it prints. */
public final class RunningUp implements AutoCloseable {
  private static final Pattern ROW =
      Pattern.compile("(primary|replica|witness|sentinel) +127\\.0\\.0\\.1:(\\d+) +(\\d+) +(/.*)");

  private static final String WITH_DEFAULT_SIGNALS =
      """
      import os, signal, sys
      for each in signal.SIGHUP, signal.SIGINT, signal.SIGTERM, signal.SIGPIPE:
          signal.signal(each, signal.SIG_DFL)
      os.execvp(sys.argv[1], sys.argv[1:])
      """;

  private final Process process;
  private final Path output;

  /** A row of the table of who is who. */
  public record Row(String role, int port, long pid, Path folder) {}

  private RunningUp(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /** Starts one; its output goes into a file of the given name in a folder. */
  public static RunningUp start(Path directory, String outputName, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(program());
    command.addAll(List.of(options));
    return start(new ProcessBuilder(command), directory.resolve(outputName));
  }

  /** Starts a complete {@code vigil up} command line. */
  public static RunningUp start(ProcessBuilder builder, Path output) throws IOException {
    // Tests run in the background have SIGINT or SIGHUP ignored, which a child would inherit.
    builder.command().addAll(0, List.of("python3", "-c", WITH_DEFAULT_SIGNALS));
    builder.redirectErrorStream(true).redirectOutput(Redirect.to(output.toFile()));
    return new RunningUp(builder.start(), output);
  }

  /** The script of this clone; for foreign programs the class behind it, told what to start. */
  private static List<String> program() {
    if (!Programs.areForeign()) {
      return List.of(Programs.root().resolve("vigil").toString(), "up");
    }
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        System.getProperty("java.class.path"),
        "io.vigil.cli.up.UpMain",
        "--server-command",
        Programs.server(),
        "--sentinel-command",
        Programs.sentinel());
  }

  public String output() throws IOException {
    return Files.readString(output);
  }

  /** Waits for a failover step or a resynchronisation, which stock servers do not report. */
  public void awaitStep(String regex) {
    assumeThat(Programs.areForeign()).isFalse();
    awaitLine(regex);
  }

  /** Waits for a line that contains the pattern. */
  public void awaitLine(String regex) {
    Pattern pattern = Pattern.compile(regex);
    Await.until(
        () -> "a line like '" + regex + "' in\n" + outputOrProblem(),
        PATIENCE,
        () -> pattern.matcher(output()).find());
  }

  /** Waits until the whole table has been printed. */
  public List<Row> awaitTable(int members) {
    Await.until(
        () -> members + " rows of the table in\n" + outputOrProblem(),
        PATIENCE,
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError("it ended with " + process.exitValue() + ":\n" + output());
          }
          return rows().size() == members;
        });
    try {
      return rows();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  public List<Row> rows() throws IOException {
    List<Row> rows = new ArrayList<>();
    Matcher row = ROW.matcher(output());
    while (row.find()) {
      rows.add(
          new Row(
              row.group(1),
              Integer.parseInt(row.group(2)),
              Long.parseLong(row.group(3)),
              Path.of(row.group(4))));
    }
    return rows;
  }

  private String outputOrProblem() {
    try {
      return output();
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Waits for its end and returns the exit code. */
  public int awaitEnd() throws InterruptedException {
    if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("it does not end; it said\n" + outputOrProblem());
    }
    return process.exitValue();
  }

  /** Sends a signal by its name. */
  public void signal(String name) throws IOException, InterruptedException {
    new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
  }

  /** Ends it and, should that fail, everything it started. */
  @Override
  public void close() throws IOException {
    List<Row> rows = rows();
    process.destroy();
    try {
      process.onExit().get(30, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      process.destroyForcibly();
    }
    for (Row row : rows) {
      ProcessHandle.of(row.pid).ifPresent(ProcessHandle::destroyForcibly);
    }
  }
}
