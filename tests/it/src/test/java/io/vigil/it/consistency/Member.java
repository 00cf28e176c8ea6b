package io.vigil.it.consistency;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A restartable process with its own directory and log. */
final class Member {
  private static final int TIMEOUT_MS = 2_000;

  final InetAddress host;
  final String ip;
  final Path directory;

  /** The port that peers and clients use. */
  final int port;

  /** The port for the check itself, without a {@link ProxyNetwork} or TLS. */
  final int ownPort;

  private final Path program;
  private Process process;

  Member(Path program, Path directory, InetAddress host, int ownPort, int port) throws IOException {
    this.program = program;
    this.host = host;
    this.ip = host.getHostAddress();
    this.ownPort = ownPort;
    this.port = port;
    this.directory = Files.createDirectories(directory);
  }

  String address() {
    return ip + ":" + port;
  }

  /** A node id for the cluster bus or the Sentinels. */
  String id() {
    return "%040x".formatted(ownPort);
  }

  void configure(String lines) throws IOException {
    Files.writeString(
        directory.resolve("vigil.conf"),
        "bind %s\nbind-source-addr %s\nport %d\nprotected-mode no\n%s"
            .formatted(ip, ip, ownPort, lines));
  }

  void start() throws IOException {
    start(Map.of("VIGIL_HEAP", "256"), "vigil.conf");
  }

  void start(Map<String, String> environment, String... arguments) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program.toString());
    builder.command().addAll(List.of(arguments));
    builder.directory(directory.toFile()).redirectErrorStream(true);
    builder.redirectOutput(Redirect.appendTo(log().toFile()));
    builder.environment().put("VIGIL_EXIT_WHEN_STDIN_CLOSES", "1");
    builder.environment().remove("REDISCLI_AUTH");
    builder.environment().putAll(environment);
    // The optimizing compiler would not pay off, and its slow warm-up would look like a leak.
    builder.environment().putIfAbsent("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    process = builder.start();
  }

  /** Starts again as on a new disk. */
  void startEmpty() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (!file.equals(log()) && !file.endsWith("vigil.conf")) {
          ConsistencyCheck.deleteTree(file);
        }
      }
    }
    start();
  }

  Path log() {
    return directory.resolve("log");
  }

  Process process() {
    return process;
  }

  boolean isAlive() {
    return process != null && process.isAlive();
  }

  void kill() {
    if (isAlive()) {
      process.destroyForcibly().onExit().join();
    }
  }

  void shutDown() throws IOException {
    signal("TERM");
    process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }

  void signal(String name) throws IOException {
    String command = "kill -" + name + " " + process.pid();
    if (new ProcessBuilder("sh", "-c", command).start().onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed");
    }
  }

  Reply call(String... command) throws IOException {
    try (RedisConnection connection =
        RedisConnection.open(new Address.Tcp(ip, ownPort), TIMEOUT_MS)) {
      return connection.call(command);
    }
  }

  /** The fields of INFO replication. */
  Map<String, String> info() throws IOException {
    return info("replication");
  }

  Map<String, String> info(String section) throws IOException {
    Map<String, String> fields = new HashMap<>();
    call("INFO", section)
        .utf8()
        .lines()
        .map(line -> line.split(":", 2))
        .filter(field -> field.length == 2)
        .forEach(field -> fields.put(field[0], field[1]));
    return fields;
  }

  @Override
  public String toString() {
    return address();
  }
}
