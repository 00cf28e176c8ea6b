package io.vigil.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Peer;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A server or Sentinel whose program can be replaced while its port and files stay. */
final class ReplaceableNode implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  final int port = Ports.block(1);
  private final Path directory;
  private final Path configuration;
  private final boolean sentinel;
  private Process process;

  ReplaceableNode(Path parent, String directives) throws IOException {
    directory = Files.createDirectory(parent.resolve("node-" + port));
    sentinel = directives.startsWith("sentinel ");
    configuration =
        Files.writeString(
            directory.resolve("node.conf"),
            "bind 127.0.0.1\nport " + port + "\ndir " + directory + "\n" + directives + "\n");
  }

  void start(String program) throws IOException {
    List<String> command = new ArrayList<>(List.of(program, configuration.toString()));
    if (sentinel) {
      command.add("--sentinel");
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
            .start();
    await("PONG", () -> !process.isAlive() || call("PING").equals("PONG"));
    assertThat(process.isAlive()).as(this::logTail).isTrue();
  }

  /** The steps under "Keep Sentinel or Cluster" and "Go back" in docs/start/migrate.md. */
  void replaceWith(String program) throws IOException {
    if (!sentinel) {
      assertThat(call("CONFIG", "REWRITE")).isEqualTo("OK");
      if (program.equals(Peer.VALKEY_9.server())) {
        assertThat(call("CONFIG", "SET", "vigil-rdb-format", "valkey")).isEqualTo("OK");
      }
      if (info("aof_enabled").equals("1") && !program.equals(Programs.server())) {
        await("an AOF rewrite", () -> call("BGREWRITEAOF").contains("started"));
        await("its end", () -> info("aof_rewrite_in_progress").equals("0"));
      }
    }
    stop();
    if (!program.equals(Programs.server())) {
      Files.write(
          configuration,
          Files.readAllLines(configuration).stream()
              .filter(line -> !line.matches("(sentinel )?vigil-(?!consistency strong).*"))
              .toList());
    }
    start(program);
  }

  /** Appends to the configuration file, for the next start. */
  void configure(String directives) throws IOException {
    Files.writeString(configuration, directives + "\n", StandardOpenOption.APPEND);
  }

  /** Sends SIGTERM and waits for the exit. */
  void stop() {
    process.destroy();
    await("the exit", () -> !process.isAlive());
  }

  String call(String... command) throws IOException {
    try (Client client = new Client(port)) {
      return client.call(command);
    }
  }

  String info(String field) throws IOException {
    return Resp.field(call("INFO"), field);
  }

  /** Waits until this node has all that {@code primary} has now. */
  void awaitSyncWith(ReplaceableNode primary) throws IOException {
    long offset = Long.parseLong(primary.info("master_repl_offset"));
    await(
        "sync with " + primary.port,
        () ->
            info("master_port").equals("" + primary.port)
                && info("master_link_status").equals("up")
                && Long.parseLong(info("slave_repl_offset")) >= offset);
    assertThat(info("unexpected_error_replies")).as(this::logTail).isEqualTo("0");
  }

  void await(String what, Await.Check check) {
    Await.until(() -> what + report(), TIMEOUT, check);
  }

  String report() {
    return " on port " + port + "\n" + logTail();
  }

  private String logTail() {
    try {
      String log = Files.readString(directory.resolve("log"), StandardCharsets.ISO_8859_1);
      return log.substring(Math.max(0, log.length() - 1500));
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
