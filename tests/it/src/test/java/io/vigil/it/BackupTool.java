package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.BackupMain;
import io.vigil.backup.Context;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.store.Store;
import io.vigil.backup.store.Stores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** {@code vigil backup} inside the test's JVM, on one archive. */
public final class BackupTool implements AutoCloseable {
  public final Path archive;
  public final Map<String, String> environment = new HashMap<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private CompletableFuture<Void> stop;
  private CompletableFuture<Integer> running;

  public record Result(int code, String output) {
    public String expect(int wanted) {
      assertThat(code).as(output).isEqualTo(wanted);
      return output;
    }
  }

  public BackupTool(Path folder) {
    archive = folder.resolve("archive");
    environment.put("TMPDIR", folder.toString());
  }

  /** Starts {@code run}, and waits until the present can be restored. */
  public BackupTool start(int port, Object... options) {
    stop = new CompletableFuture<>();
    running =
        CompletableFuture.supplyAsync(
            () ->
                execute(
                    "run", "", log, stop, Stream.concat(Stream.of("-p", port), Stream.of(options))),
            task -> Thread.ofPlatform().daemon().start(task));
    awaitNow();
    return this;
  }

  /** Returns a restorable time that is after all earlier writes, once there is one. */
  public long awaitNow() {
    long nowMs = System.currentTimeMillis();
    // Writes are dated by their arrival, which may follow the reply to their client.
    long[] endMs = {0};
    Await.until(
        () -> "the archive reaches the present:\n" + log(),
        Await.PATIENCE,
        () -> {
          assertThat(running.isDone()).as(log()).isFalse();
          ranges().forEach(each -> endMs[0] = each.to());
          return endMs[0] > nowMs + 300;
        });
    return endMs[0];
  }

  public List<Interval> ranges() throws IOException {
    try (Store store = Stores.open(archive.toString())) {
      return Archive.open(store).catalog().ranges();
    }
  }

  public Result call(String command, Object... arguments) {
    return answering("", command, arguments);
  }

  public Result answering(String input, String command, Object... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int code = execute(command, input, output, new CompletableFuture<>(), Stream.of(arguments));
    return new Result(code, output.toString(StandardCharsets.UTF_8));
  }

  private int execute(
      String command,
      String input,
      ByteArrayOutputStream output,
      CompletableFuture<Void> signal,
      Stream<Object> arguments) {
    List<String> words =
        new ArrayList<>(
            List.of(command, command.equals("run") ? "--to" : "--from", archive.toString()));
    arguments.forEach(each -> words.add(each.toString()));
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return BackupMain.run(
        RedisConnection.words(words.toArray(String[]::new)),
        new Context(environment, in, out, out, false),
        signal);
  }

  public String log() {
    return log.toString(StandardCharsets.UTF_8);
  }

  public void stop() {
    stop.complete(null);
    assertThat(running.join()).as(log()).isZero();
  }

  @Override
  public void close() {
    if (running != null) {
      stop.complete(null);
      running.join();
    }
  }
}
