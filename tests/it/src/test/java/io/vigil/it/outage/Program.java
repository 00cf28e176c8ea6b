package io.vigil.it.outage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A client's process and its children. All that they print is logged with its time. */
final class Program implements AutoCloseable {
  private final ProcessBuilder builder;
  private final Path log;
  private final Reports reports;
  private Process process;
  private List<Thread> readers;

  Program(ProcessBuilder builder, Path log, Reports reports) throws IOException {
    this.builder = builder;
    this.log = log;
    this.reports = reports;
    start();
  }

  private void start() throws IOException {
    process = builder.start();
    readers =
        List.of(
            read(process.inputReader(UTF_8), reports::add),
            read(process.errorReader(UTF_8), _ -> {}));
  }

  private Thread read(BufferedReader output, Consumer<String> consumer) {
    Runnable copy =
        () -> {
          try (output;
              var writer = Files.newOutputStream(log, CREATE, APPEND)) {
            for (String line; (line = output.readLine()) != null; ) {
              writer.write((LocalTime.now() + " " + line + "\n").getBytes(UTF_8));
              consumer.accept(line);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return Thread.ofPlatform().daemon().start(copy);
  }

  /** True once the process has exited, and all of its reports have been read. */
  boolean hasExited() {
    return !process.isAlive() && readers.stream().noneMatch(Thread::isAlive);
  }

  void restart() throws IOException {
    close();
    start();
  }

  Stream<ProcessHandle> processes() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants());
  }

  @Override
  public void close() {
    processes().toList().forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
