package io.vigil.it;

import static io.vigil.it.Await.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A server of a replication test, ours or stock Redis, in a process and a folder of its own. */
public final class DataNode implements AutoCloseable {

  private final int port;
  private final Path folder;
  private final ProcessBuilder program;
  private final Path log;
  private Process process;

  private DataNode(int port, Path folder, Path log, ProcessBuilder program) throws IOException {
    this.port = port;
    this.folder = folder;
    this.log = log;
    this.program = program;
    this.process = program.start();
  }

  /** Starts it once more, as it was started first, and waits until it answers. */
  public DataNode startAgain() throws IOException {
    process.onExit().join();
    process = program.start();
    return awaitAnswer();
  }

  /** Starts a server of ours and waits until it answers. */
  public static DataNode ours(Path parent, String... options) throws IOException {
    return oursWith(List.of(), parent, options);
  }

  /** As {@link #ours}, with the heap and the compiler settings of production in every tier. */
  public static DataNode oursWithFullHeap(Path parent, String... options) throws IOException {
    return oursWith(List.of("VIGIL_HEAP="), parent, options);
  }

  /** As {@link #ours}, with variables of the environment as {@code NAME=value}. */
  public static DataNode oursWith(List<String> environment, Path parent, String... options)
      throws IOException {
    return start(environment, program(), parent, options).awaitAnswer();
  }

  /** As {@link #oursWith}, for a node whose port others must know in advance. */
  public static DataNode oursAt(int port, List<String> environment, Path parent, String... options)
      throws IOException {
    return start(port, environment, program(), parent, options).awaitAnswer();
  }

  private static String program() {
    String instead = System.getenv("VIGIL_TEST_SERVER");
    return instead != null ? instead : ServerProcess.script("vigil-server").toString();
  }

  /** Starts a server of ours that is not expected to come up. */
  public static DataNode oursThatFails(Path folder, String... options) throws IOException {
    return start(List.of(), program(), folder, options);
  }

  /** Starts a stock redis-server and waits until it answers. */
  public static DataNode stock(Path parent, String... options) throws IOException {
    return start(List.of(), "redis-server", parent, options).awaitAnswer();
  }

  /** Starts a current Redis or Valkey and waits until it replies. */
  public static DataNode of(Peer peer, Path parent, String... options) throws IOException {
    return start(List.of(), peer.server(), parent, options).awaitAnswer();
  }

  private static DataNode start(
      List<String> environment, String program, Path parent, String... options) throws IOException {
    return start(Ports.block(1), environment, program, parent, options);
  }

  private static DataNode start(
      int port, List<String> environment, String program, Path parent, String... options)
      throws IOException {
    Path folder = Files.createDirectories(parent.resolve("node-" + port));
    Path log = folder.resolve("output.txt");
    List<String> command = new ArrayList<>();
    // A configuration file must be the first argument.
    int files = options.length > 0 && options[0].endsWith(".conf") ? 1 : 0;
    command.add(program);
    command.addAll(List.of(options).subList(0, files));
    command.addAll(List.of("--port", Integer.toString(port), "--dir", folder.toString()));
    command.addAll(List.of("--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"));
    command.addAll(List.of(options).subList(files, options.length));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    for (String variable : environment) {
      int equals = variable.indexOf('=');
      builder.environment().put(variable.substring(0, equals), variable.substring(equals + 1));
    }
    return new DataNode(port, folder, log, builder);
  }

  private DataNode awaitAnswer() {
    Await.until(
        () -> "the server on port " + port + " answers; it said:\n" + output(),
        PATIENCE,
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError("the server on port " + port + " ended:\n" + output());
          }
          return call("PING").contains("PONG");
        });
    return this;
  }

  public int port() {
    return port;
  }

  public long pid() {
    return process.pid();
  }

  public Process process() {
    return process;
  }

  public Path folder() {
    return folder;
  }

  public String output() {
    try {
      return Files.readString(log, java.nio.charset.StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** One command on a connection of its own. */
  public String call(String... words) throws IOException {
    try (Client client = new Client(port)) {
      return client.call(words);
    }
  }

  public String info(String field) throws IOException {
    return Resp.field(call("INFO"), field);
  }

  /** Bytes of the objects that survive a full collection. */
  public long liveHeapBytes() throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process histogram =
        new ProcessBuilder(jcmd.toString(), "" + pid(), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    List<String> lines = histogram.inputReader().lines().toList();
    String[] total = lines.getLast().split(" +");
    if (!total[0].equals("Total")) {
      throw new IOException("jcmd failed: " + lines);
    }
    return Long.parseLong(total[2]);
  }

  public String digest() throws IOException {
    return call("DEBUG", "DIGEST");
  }

  /** Makes this node a replica of {@code primary} and waits until the link is up. */
  public void follow(DataNode primary) throws IOException {
    call("REPLICAOF", "127.0.0.1", Integer.toString(primary.port));
    awaitLink();
  }

  public void awaitLink() {
    Await.until(
        () -> "the link of the replica on port " + port + " is up; it said:\n" + output(),
        PATIENCE,
        () -> info("master_link_status").equals("up"));
  }

  public void awaitOutput(String text) {
    Await.until(
        () -> "'" + text + "' in the output of port " + port + ":\n" + output(),
        PATIENCE,
        () -> output().contains(text));
  }

  /**
   * Waits until this replica has applied all that {@code primary} has sent, and compares the data.
   */
  public void awaitEqualTo(DataNode primary) {
    Await.until(
        () -> "port " + port + " has the data of port " + primary.port + "; it said:\n" + output(),
        PATIENCE,
        () ->
            info("master_repl_offset").equals(primary.info("master_repl_offset"))
                && digest().equals(primary.digest()));
  }

  /** Ends the process at once. */
  public void kill() {
    process.destroyForcibly();
  }

  /** Returns once its files and ports are free. */
  @Override
  public void close() {
    kill();
    process.onExit().join();
  }
}
