import io.vigil.server.SampleLoad;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the AOT caches of a build: starts each program once through its own launcher, with the
 * flags it will really have, lets it do a little of its work and ends it; the JVM then writes which
 * classes it loaded, linked and how it ran them.
 *
 * <p>Usage: {@code java -cp server.jar Train.java FOLDER}, from the root of a built clone or an
 * installation. FOLDER gets PROGRAM.aot, and PROGRAM.done once that is whole. The exit status is 1
 * if any part of the training failed.
 */
final class Train {
  private static final int PATIENCE_SECONDS = 60;

  /** Enough for the JVM to keep a picture of how the loops over keys run. */
  private static final int SYNCHRONISED_KEYS = 40_000;

  private static final int BIG_ELEMENTS = 20_000;

  /** Enough for the optimizing compiler to reach the common commands. */
  private static final int LOAD_ROUNDS = 4_000;

  /** Enough for what each commit runs to be compiled. */
  private static final int GROUP_ROUNDS = 2_000;

  /** A word of a command, or one in quotes. */
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");

  private final Path jars;
  private final Path data;
  private final int serverPort = freePort();
  private final int proxyPort = freePort();
  private final List<Integer> groupPorts = List.of(freePort(), freePort(), freePort());
  private final List<Process> started = new CopyOnWriteArrayList<>();
  private boolean complete = true;

  private Train(Path jars) throws IOException {
    this.jars = jars.toAbsolutePath();
    this.data = Files.createTempDirectory("vigil-train");
  }

  public static void main(String[] args) throws Exception {
    Train train = new Train(Path.of(args[0]));
    Runtime.getRuntime().addShutdownHook(new Thread(train::cleanUp));
    try {
      train.run();
    } catch (IOException e) {
      train.fail("not every AOT cache could be made", e);
    }
    System.exit(train.complete ? 0 : 1);
  }

  private void fail(String what, Exception cause) {
    complete = false;
    System.err.println("vigil: " + what + ": " + cause.getMessage());
  }

  private void cleanUp() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
    try {
      deleteData();
    } catch (IOException e) {
      System.err.println("vigil: cannot delete " + data + ": " + e);
    }
  }

  private void run() throws Exception {
    // On all addresses, as servers are by default; protected mode lets only this machine in.
    Process server = startServer(jars, "server", "* -::*", serverPort);
    Process proxy = startProxy();
    try {
      trainGroup(server, proxy);
      train(server);
      failOver();
    } catch (IOException e) {
      // A cache from part of the training still makes every start several times faster.
      fail("the training of the AOT caches is incomplete", e);
    }
    server.destroy();
    end(server, "server");
    end(proxy, "proxy");
  }

  private Process startProxy() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("proxy", "--port", "" + proxyPort, "--group"));
    arguments.addAll(groupAddresses());
    return start(jars, "proxy", "launch", arguments);
  }

  private List<String> groupAddresses() {
    return groupPorts.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  private void train(Process server) throws Exception {
    try (Socket client = connect(server, serverPort)) {
      end(start(jars, "cli", "vigil-cli", List.of("-p", "" + serverPort, "PING")), "cli");
      exercise(client);
      load(serverPort, LOAD_ROUNDS * 3 / 4);
      send(client, "CONFIG SET appendonly yes", "PING");
      drain(client);
      load(serverPort, LOAD_ROUNDS / 4);
      send(client, "CONFIG SET appendonly no", "FLUSHALL", "PING");
      drain(client);
      growAndDelete(client);
      synchronise(client);
    }
  }

  /**
   * The server also runs the three nodes of a self-managed group. They form it, hand over, serve,
   * and replace a primary that has ended. A failure here must not cost the rest of the training.
   */
  private void trainGroup(Process server, Process proxy) throws Exception {
    try (Socket proxied = connect(proxy, proxyPort)) {
      connect(server, serverPort).close();
      int primary = awaitGroupPrimary(server, 0, 3);
      // The writer stays connected while its node's role changes.
      try (Socket subscriber = connect(server, primary);
          Socket writer = connect(server, primary)) {
        send(subscriber, "SUBSCRIBE +switch-master");
        for (int port : groupPorts) {
          ask(port, "INCR counter", "GET counter");
          boolean begun = ask(port, "SENTINEL FAILOVER mymaster").startsWith("+OK");
          send(writer, "INCR counter", "GET counter", "PING");
          drain(writer);
          send(proxied, "INCR counter", "GET counter", "PING");
          drain(proxied);
          primary = awaitGroupPrimary(server, begun ? primary : 0, 3);
        }
      }
      serveAsGroup(primary);
      ask(primary, "SHUTDOWN NOW NOSAVE");
      send(proxied, "INCR counter", "GET counter", "PING");
      int successor = awaitGroupPrimary(server, primary, 2);
      drain(proxied);
      ask(successor, "SHUTDOWN NOSAVE");
    } catch (IOException e) {
      fail("the AOT cache lacks a group's failover", e);
    } finally {
      proxy.destroy();
      for (int port : groupPorts) {
        ask(port, "SHUTDOWN NOW NOSAVE");
      }
    }
  }

  /** What applications send, at both usual levels, and on each path to the primary. */
  private void serveAsGroup(int primary) throws IOException {
    int replica = groupPorts.get(groupPorts.getFirst() == primary ? 1 : 0);
    load(primary, load -> load.runSingly(GROUP_ROUNDS));
    load(primary, LOAD_ROUNDS / 20);
    ask(primary, "CONFIG SET vigil-group-durability memory");
    for (int port : List.of(primary, replica, proxyPort)) {
      load(port, load -> load.runSingly(GROUP_ROUNDS));
      load(port, LOAD_ROUNDS / 15);
      ask(port, "HELLO 3", "CLIENT SETINFO lib-name training", "SELECT 0", "INFO");
    }
  }

  /** The port of a node other than {@code former} that writes with {@code online} voters. */
  private int awaitGroupPrimary(Process server, int former, int online) throws Exception {
    for (int i = 0; i < PATIENCE_SECONDS * 30 && server.isAlive(); i++) {
      int port = groupPorts.get(i % 3);
      if (port != former
          && ask(port, "INFO replication").contains("vigil_voters_online:" + online)
          && ask(port, "SET key value", "GET key", "ROLE").startsWith("+OK")) {
        ask(port, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", "SENTINEL REPLICAS mymaster");
        return port;
      }
      server.waitFor(10, TimeUnit.MILLISECONDS);
    }
    throw new IOException("the group has no primary");
  }

  /** The replies on a new connection; empty if the node is down or closes it, as in a failover. */
  private static String ask(int port, String... commands) throws IOException {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      client.setSoTimeout(PATIENCE_SECONDS * 1000);
      send(client, String.join("\r\n", commands), "PING");
      return drain(client);
    } catch (SocketException | EOFException gone) {
      return "";
    }
  }

  private interface Traffic {
    void send(SampleLoad load) throws IOException;
  }

  private static void load(int port, int rounds) throws IOException {
    load(port, load -> load.run(rounds));
  }

  private static void load(int port, Traffic traffic) throws IOException {
    // An interrupt ends a blocked read, so a server that hangs cannot hang the build.
    CompletableFuture<Void> watchdog =
        CompletableFuture.runAsync(
            Thread.currentThread()::interrupt,
            CompletableFuture.delayedExecutor(10L * PATIENCE_SECONDS, TimeUnit.SECONDS));
    try (SampleLoad load =
        new SampleLoad(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      traffic.send(load);
    } finally {
      watchdog.cancel(false);
    }
  }

  private Process startServer(Path results, String program, String bind, int port)
      throws IOException {
    String lines = "bind " + bind + "\nsave \"\"\nrepl-diskless-sync-delay 0\n";
    return startConfigured(results, program, "vigil-server", port, lines);
  }

  /** Starts a program with a file that it may rewrite, in a folder of its own. */
  private Process startConfigured(
      Path results, String program, String launcher, int port, String lines) throws IOException {
    Path folder = Files.createDirectory(data.resolve("port-" + port));
    Path configuration = folder.resolve("vigil.conf");
    Files.writeString(configuration, "port " + port + "\ndir " + folder + "\n" + lines);
    return start(results, program, launcher, List.of(configuration.toString()));
  }

  /**
   * One big collection of each type, from its growth to the end of its memory. That end comes in
   * steps of a fraction of a millisecond, but only where the code is known: the first ones would
   * otherwise take ten.
   */
  private static void growAndDelete(Socket client) throws Exception {
    Map<String, String> forms = new LinkedHashMap<>();
    forms.put("HSET big %d v", "HDEL big %d");
    forms.put("SADD big m%d", "SREM big m%d");
    forms.put("ZADD big %d m%1$d", "ZREM big m%d");
    forms.put("RPUSH big %d", "LREM big 1 %d");
    forms.put("XADD big * f %d", "XTRIM big MAXLEN 10000");
    for (Map.Entry<String, String> form : forms.entrySet()) {
      sendForElements(client, form.getKey(), 1);
      // Writers that take more memory then move what lies between the holes.
      sendForElements(client, form.getValue(), 3);
      send(client, "MEMORY PURGE", "PING");
      drain(client);
      sendForElements(client, form.getKey(), 3);
      send(client, "UNLINK big", "PING");
      drain(client);
      awaitInfo(client, "memory", "lazyfree_pending_objects:0");
    }
  }

  /** A command for every {@code step}th element. */
  private static void sendForElements(Socket client, String form, int step) throws IOException {
    for (int i = 0; i < BIG_ELEMENTS; i += 100 * step) {
      StringBuilder writes = new StringBuilder();
      for (int element = i; element < Math.min(BIG_ELEMENTS, i + 100 * step); element += step) {
        writes.append(form.formatted(scattered(element))).append("\r\n");
      }
      send(client, writes + "PING");
      drain(client);
    }
  }

  private static void awaitInfo(Socket client, String section, String line) throws IOException {
    do {
      send(client, "INFO " + section, "PING");
    } while (!drain(client).contains(line));
  }

  /**
   * The first half in order, the second across each other: code that has only seen the one is
   * compiled anew, with its users waiting, when it meets the other.
   */
  private static int scattered(int element) {
    int half = BIG_ELEMENTS / 2;
    return element < half ? element : half + (int) (element * 7919L % half);
  }

  /**
   * One full synchronisation in each role, with other servers, of which nothing is kept, and a
   * background save in between. What is known of them from here on is compiled early when it
   * counts: while clients wait.
   */
  private void synchronise(Socket server) throws Exception {
    int primaryPort = freePort();
    int replicaPort = freePort();
    Process primary = startOther(primaryPort);
    Process replica = startOther(replicaPort);
    try (Socket primaryClient = connect(primary, primaryPort);
        Socket replicaClient = connect(replica, replicaPort)) {
      for (int i = 0; i < SYNCHRONISED_KEYS; i += 100) {
        StringBuilder sets = new StringBuilder();
        for (int key = i; key < i + 100; key++) {
          sets.append("SET key:").append(key).append(' ').append("v".repeat(100)).append("\r\n");
        }
        send(primaryClient, sets + "PING");
        drain(primaryClient);
      }
      send(server, "REPLICAOF 127.0.0.1 " + primaryPort, "PING");
      drain(server);
      awaitReplica(primaryClient);
      load(primaryPort, LOAD_ROUNDS / 20);
      send(server, "REPLICAOF NO ONE", "BGSAVE", "PING"); // The replica waits until that has ended.
      drain(server);
      send(replicaClient, "REPLICAOF 127.0.0.1 " + serverPort, "PING");
      drain(replicaClient);
      awaitReplica(server);
      load(serverPort, LOAD_ROUNDS / 20);
      verify(server);
    } finally {
      primary.destroyForcibly();
      replica.destroyForcibly();
    }
  }

  /** The primary's part in {@code vigil-cli --verify}, for a few buckets. */
  private static void verify(Socket primary) throws IOException {
    send(primary, "REPLCONF VERIFY PREPARE training buckets", "REPLCONF VERIFY START");
    do {
      send(primary, "REPLCONF VERIFY RESULT", "PING");
    } while (drain(primary).contains("RUNNING"));
  }

  /** Returns once a replica has acknowledged a write. */
  private static void awaitReplica(Socket primary) throws IOException {
    send(primary, "SET synchronised 1", "WAIT 1 " + PATIENCE_SECONDS * 1000, "PING");
    drain(primary);
  }

  /** A server whose work is not recorded: it is killed. */
  private Process startOther(int port) throws IOException {
    return startServer(data, "other-" + port, "127.0.0.1", port);
  }

  /**
   * What a server does in its first minute: every kind of command once, then a save. The first
   * command of a kind would keep all others waiting for 10 ms and more while its classes are made.
   */
  private static void exercise(Socket client) throws IOException {
    for (int i = 0; i < 200; i++) {
      send(
          client,
          "SET key:" + i + " value",
          "GET key:" + i,
          "INCR counter",
          "EXPIRE key:" + i + " 100");
    }
    send(
        client,
        "INFO everything",
        "CONFIG GET *",
        "CLIENT LIST",
        "COMMAND COUNT",
        "SCAN 0",
        "MULTI",
        "PING",
        "EXEC");
    send(
        client,
        "HSET hash field value",
        "HGETALL hash",
        "RPUSH list a b",
        "LRANGE list 0 -1",
        "SORT list ALPHA",
        "SADD set a b",
        "SADD other b c",
        "SMEMBERS set",
        "SINTER set other",
        "ZADD scores 1 a 2 b",
        "ZRANGE scores 0 -1 WITHSCORES",
        "XADD stream * field value",
        "XRANGE stream - +",
        "PFADD visitors a",
        "GEOADD places 13.36 38.11 here",
        "KEYS h*",
        "EVAL \"if redis.call('GET', KEYS[1]) ~= '0' then return nil end\" 1 counter");
    send(client, "HELLO 3", "SUBSCRIBE news", "UNSUBSCRIBE news", "ROLE", "SAVE", "PING");
    drain(client);
  }

  /**
   * A primary dies, and a Sentinel puts the server in its place, by the vote of another: all of
   * them have to be quick at what they then do for the first time.
   */
  private void failOver() throws Exception {
    int primaryPort = freePort();
    int port = freePort();
    Process primary = startOther(primaryPort);
    try (Socket client = connect(primary, primaryPort);
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      send(server, "REPLICAOF 127.0.0.1 " + primaryPort, "PING");
      drain(server);
      awaitReplica(client);
    }
    Process voter = startSentinel(data, "voter", freePort(), primaryPort);
    Process sentinel = startSentinel(jars, "sentinel", port, primaryPort);
    try (Socket client = connect(sentinel, port)) {
      send(client, "INFO", "SENTINEL masters", "PING");
      drain(client);
      awaitReply(sentinel, client, "SENTINEL CKQUORUM mymaster", "+OK 2 usable");
      // Only the primary can tell the Sentinel of its replica.
      awaitReply(sentinel, client, "SENTINEL REPLICAS mymaster", "master-link-status\r\n$2\r\nok");
      primary.destroyForcibly();
      awaitReply(sentinel, client, "SENTINEL SET mymaster down-after-milliseconds 500", "+OK");
      awaitReply(sentinel, client, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", "" + serverPort);
    } finally {
      voter.destroyForcibly();
      sentinel.destroy();
      end(sentinel, "sentinel");
    }
  }

  /** It suspects nobody while the programs start, and repeats a failed attempt soon. */
  private Process startSentinel(Path results, String program, int port, int primaryPort)
      throws IOException {
    String lines =
        """
        sentinel monitor mymaster 127.0.0.1 %d 1
        sentinel down-after-milliseconds mymaster 60000
        sentinel failover-timeout mymaster 5000
        """
            .formatted(primaryPort);
    return startConfigured(results, program, "vigil-sentinel", port, lines);
  }

  /** Asks the process until its reply contains what is expected. */
  private static void awaitReply(Process process, Socket client, String command, String expected)
      throws Exception {
    for (int i = 0; i < PATIENCE_SECONDS * 20 && process.isAlive(); i++) {
      send(client, command, "PING");
      if (drain(client).contains(expected)) {
        return;
      }
      process.waitFor(50, TimeUnit.MILLISECONDS);
    }
    throw new IOException(command + " never answered " + expected);
  }

  private Process start(Path folder, String program, String launcher, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("bin/" + launcher));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(folder.resolve(program + ".log").toFile());
    builder.environment().put("VIGIL_TRAIN", folder.resolve(program + ".aot").toString());
    if (program.equals("server")) {
      builder.environment().put("VIGIL_TRAIN_GROUP", String.join(" ", groupAddresses()));
    }
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /**
   * Connects as soon as the process listens; a refused connection is tried again until it does or
   * ends.
   */
  private Socket connect(Process process, int port) throws Exception {
    for (int i = 0; i < PATIENCE_SECONDS * 10 && process.isAlive(); i++) {
      try {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(PATIENCE_SECONDS * 1000);
        return socket;
      } catch (IOException notYet) {
        process.waitFor(100, TimeUnit.MILLISECONDS);
      }
    }
    throw new IOException("nothing listens on port " + port + "; see the logs in " + jars);
  }

  /** Sends commands, each a line or several, as client libraries do: word by word, with lengths. */
  private static void send(Socket client, String... commands) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String command : String.join("\r\n", commands).split("\r\n")) {
      List<String> words = new ArrayList<>();
      Matcher matcher = WORD.matcher(command);
      while (matcher.find()) {
        words.add(matcher.group(1) == null ? matcher.group() : matcher.group(1));
      }
      text.append('*').append(words.size()).append("\r\n");
      for (String word : words) {
        text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    client.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Reads until the PING that was sent last is answered; returns all replies. */
  private static String drain(Socket client) throws IOException {
    InputStream replies = new BufferedInputStream(client.getInputStream());
    String last = "+PONG\r\n";
    StringBuilder text = new StringBuilder();
    while (text.indexOf(last, text.length() - last.length()) < 0) {
      int octet = replies.read();
      if (octet < 0) {
        throw new EOFException("the connection ended before the last reply");
      }
      text.append((char) octet);
    }
    return text.toString();
  }

  private void end(Process process, String program) throws Exception {
    // It assembles its cache before it exits.
    if (!process.waitFor(5L * PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException(program + " did not end; see " + jars.resolve(program + ".log"));
    }
    if (process.exitValue() != 0 || !Files.exists(jars.resolve(program + ".aot"))) {
      throw new IOException(program + " left no cache; see " + jars.resolve(program + ".log"));
    }
    Files.writeString(jars.resolve(program + ".done"), "");
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private void deleteData() throws IOException {
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
