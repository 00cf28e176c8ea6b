package io.vigil.it.consistency;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The processes of a {@link Soak}. Nodes, tools and the workload connect with TLS. A {@link
 * SaturatingSoak} has one group instead, whose links pass through a {@link ProxyNetwork}.
 */
final class SoakDeployment implements AutoCloseable {
  /** Clients should see a failover as a pause on a busy machine too. */
  private static final int CLIENT_TIMEOUT_MS = 20_000;

  /** The first two stay. Each lists the nodes of the site east, and then its standby, if any. */
  final List<List<Member>> shards = new CopyOnWriteArrayList<>();

  Member proxy;
  Member backup;

  private final Options options;
  private final Path programs;
  private final Path directory;
  private final Set<Member> running = ConcurrentHashMap.newKeySet();

  /** Random, so that concurrent runs do not meet. */
  private final InetAddress host =
      InetAddress.ofLiteral(
          "127.63.%d.%d".formatted(new Random().nextInt(256), new Random().nextInt(1, 255)));

  private final ProxyNetwork network = new ProxyNetwork();
  private int lastPort = 7_000;
  private TlsClient tls;
  private volatile String password;
  private volatile boolean closed;

  SoakDeployment(Options options, Path programs, Path directory) {
    this.options = options;
    this.programs = programs;
    this.directory = directory;
  }

  void start() throws IOException {
    usePassword(UUID.randomUUID().toString());
    run(
        Path.of("openssl"),
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=soak"
            + " -keyout ../key -out ../cert -addext subjectAltName=IP:"
            + host.getHostAddress());
    tls =
        new TlsClient(
            new TlsClient.Options(
                null, directory.resolve("cert").toString(), null, false, null, null, null));
    addShard();
    if (!options.saturate()) {
      addShard();
    }
    proxy = newMember("proxy");
    launch(
        proxy,
        "proxy --group %s --bind %s --port %d --%s"
            .formatted(
                addresses(shards.getFirst()),
                proxy.ip,
                proxy.ownPort,
                String.join(" --", commonDirectives(proxy, "../"))));
    Poll.patiently("the proxy", () -> ask(proxy, "PING"));
  }

  void startBackup() throws IOException {
    backup = newMember("backup");
    // The archive reaches its full size within the warm-up.
    launch(
        backup,
        "backup run --to archive --spool . --retention 1m --snapshot-interval 1m " + toolOptions());
  }

  Member newMember(String name) throws IOException {
    return new Member(
        programs.resolve("launch"), directory.resolve(name), host, freePort(), freePort());
  }

  private int freePort() throws IOException {
    while (++lastPort < 32_000) {
      if (Deployment.canListen(host, lastPort)) {
        return lastPort;
      }
    }
    throw new IOException("cannot listen on " + host.getHostAddress());
  }

  /** Its addresses are new, so that whatever is kept for each former peer adds up. */
  void addShard() throws IOException {
    List<Member> shard = new ArrayList<>();
    for (int i = 0; i < options.nodes() + (options.sites() ? 1 : 0); i++) {
      Member node = newMember("shard" + (shards.size() + 1) + (char) ('a' + i));
      if (options.saturate()) {
        network.expose(host, node.port, new InetSocketAddress(host, node.ownPort));
      }
      shard.add(node);
    }
    shards.add(shard);
    for (Member node : shard) {
      startNode(shard, node);
    }
    awaitWhole(shard);
    if (!options.saturate()) {
      awaitBalanced(shards.size());
    }
  }

  void removeShard() throws IOException {
    order("SHARDS", "REMOVE", shards.getLast().getFirst().address());
    awaitBalanced(shards.size() - 1);
    for (Member node : shards.removeLast()) {
      wipe(node);
    }
  }

  void startNode(List<Member> shard, Member node) throws IOException {
    List<String> lines = new ArrayList<>(commonDirectives(node, "../../"));
    lines.add("vigil-group " + addresses(shard));

    lines.add("vigil-group-timeout " + options.downAfterMs());
    lines.add("requirepass " + password);
    lines.add("dir \"" + Files.createDirectories(node.directory.resolve("data")) + '"');
    if (options.saturate()) {
      lines.add("maxmemory-policy volatile-lru");
      lines.add("repl-backlog-size 64mb");
    } else {
      lines.add("vigil-shards " + addresses(shards.getFirst()));
      // Keeps the AOF's sawtooth within the tolerance for disk use.
      lines.add("auto-aof-rewrite-min-size 256kb");
      // This light load would fill the automatic backlog so slowly that it looked like a leak.
      lines.add("repl-backlog-size 1mb");
    }
    if (options.sites()) {
      lines.add("vigil-group-site " + (node == shard.getLast() ? "west" : "east"));
    }
    node.configure(String.join("\n", lines) + "\n");
    launch(node, "server vigil.conf");
  }

  void limitLinks(int bytesPerSecond) {
    network.limit(host, bytesPerSecond);
  }

  private List<String> commonDirectives(Member member, String root) {
    if (options.saturate()) {
      return List.of(
          "bind-source-addr " + member.ip, "vigil-group-client-timeout " + CLIENT_TIMEOUT_MS);
    }
    return List.of(
        "tls-port " + member.port,
        "tls-cert-file " + root + "cert",
        "tls-key-file " + root + "key",
        "tls-ca-cert-file " + root + "cert",
        "tls-auth-clients no",
        "vigil-group-client-timeout " + CLIENT_TIMEOUT_MS);
  }

  private static String addresses(List<Member> shard) {
    return shard.stream().map(Member::address).collect(Collectors.joining(" "));
  }

  /** Synchronized with {@link #close}, so that nothing starts after a signal has ended the rest. */
  synchronized void launch(Member member, String arguments) throws IOException {
    if (closed) {
      throw new IllegalStateException("The run was interrupted");
    }
    member.start(
        member == backup
            ? Map.of("REDISCLI_AUTH_FILE", "../password")
            : Map.of("VIGIL_HEAP", member == proxy ? "" : "240", "REDISCLI_AUTH", password),
        arguments.split(" "));
    running.add(member);
  }

  void kill(Member member) {
    member.kill();
    running.remove(member);
  }

  void wipe(Member node) throws IOException {
    kill(node);
    ConsistencyCheck.deleteTree(node.directory.resolve("data"));
  }

  void shutDown(Member member) throws IOException {
    member.signal("TERM");
    if (awaitExit(member) != 0) {
      throw new IOException("SIGTERM ended in an error; see " + member.log());
    }
  }

  private int awaitExit(Member member) throws IOException {
    Poll.patiently("the exit of " + member.directory, () -> member.isAlive() ? null : member);
    running.remove(member);
    return member.process().exitValue();
  }

  /** Runs a tool to its end. Its output is the result, or part of the exception if it fails. */
  String run(Path program, String arguments) throws IOException {
    Member tool = new Member(program, directory.resolve("tool"), host, 0, 0);
    Files.deleteIfExists(tool.log());
    launch(tool, arguments);
    int status = awaitExit(tool);
    String output = Files.readString(tool.log());
    if (status != 0) {
      throw new IOException("'%s' exited with %d:%n%s".formatted(arguments, status, output));
    }
    return output;
  }

  String vigil(String arguments) throws IOException {
    return run(programs.resolve("launch"), arguments);
  }

  String toolOptions() {
    return (options.saturate() ? "-h " : "--tls --cacert ../cert -h ")
        + entry().ip
        + " -p "
        + entry().port;
  }

  private Member entry() {
    return shards.getFirst().getFirst();
  }

  /** The processes that are never ended, so that their leaks add up. */
  List<Member> survivors() {
    List<Member> all = new ArrayList<>(List.of(proxy, backup, entry(), shards.get(1).getFirst()));
    if (options.sites()) {
      all.add(shards.getFirst().getLast());
    }
    return all;
  }

  String password() {
    return password;
  }

  void changePassword() throws IOException {
    String next = UUID.randomUUID().toString();
    ask(entry(), "CONFIG", "SET", "requirepass", next);
    usePassword(next);
  }

  private void usePassword(String next) throws IOException {
    password = next;
    Files.move(
        Files.writeString(directory.resolve("password.new"), next),
        directory.resolve("password"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  RedisConnection connect(Member member) throws IOException {
    if (options.saturate()) {
      return logIn(connectPlainly(member));
    }
    return logIn(
        RedisConnection.open(new Address.Tcp(member.ip, member.port), tls, 3 * CLIENT_TIMEOUT_MS));
  }

  static RedisConnection connectPlainly(Member member) throws IOException {
    return RedisConnection.open(new Address.Tcp(member.ip, member.ownPort), 3 * CLIENT_TIMEOUT_MS);
  }

  private RedisConnection logIn(RedisConnection connection) throws IOException {
    try {
      textOf(connection.call("AUTH", password));
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private String ask(Member member, String... command) throws IOException {
    for (Member each : running) {
      if (!each.isAlive()) {
        throw new IllegalStateException("A process has exited; see " + each.log());
      }
    }
    try (RedisConnection connection = logIn(connectPlainly(member))) {
      return textOf(connection.call(command));
    }
  }

  private static String textOf(Reply reply) throws IOException {
    if (reply instanceof Reply.Failure) {
      throw new IOException(reply.utf8());
    }
    return reply.utf8();
  }

  long number(Member node, String field) throws IOException {
    return InfoFields.parse(ask(node, "INFO")).number(field);
  }

  /** Repeats a command until it is accepted. */
  void order(String... command) throws IOException {
    Poll.patiently(String.join(" ", command), () -> ask(entry(), command));
  }

  private void awaitBalanced(int count) throws IOException {
    Poll.patiently(
        count + " balanced shards",
        () -> expect(entry(), "SHARDS STATUS", "state:balanced", "shards:" + count));
  }

  private Member expect(Member node, String command, String... lines) throws IOException {
    String reply = ask(node, command.split(" "));
    if (!reply.lines().toList().containsAll(List.of(lines))) {
      throw new IOException(node.directory + " lacks " + List.of(lines) + " in\n" + reply);
    }
    return node;
  }

  /** Throws unless one of these nodes serves as the primary. */
  Member primaryAmong(List<Member> nodes) throws IOException {
    for (Member node : nodes) {
      InfoFields info = InfoFields.parse(ask(node, "INFO", "replication"));
      if (info.is("role", "master") && info.is("vigil_consensus_state", "serving")) {
        return node;
      }
    }
    throw new IOException("no primary among " + nodes);
  }

  /** Waits until the shard can lose a node of the east. */
  void awaitWhole(List<Member> shard) throws IOException {
    Poll.patiently(
        "all nodes to be ready",
        () -> {
          for (Member node : shard) {
            expect(node, "INFO replication", "vigil_ready:1");
          }
          return expect(
              primaryAmong(shard), "INFO replication", "vigil_voters_online:" + options.nodes());
        });
  }

  void makePrimary(List<Member> shard, Member node) throws IOException {
    Poll.patiently(
        "a hand-over to " + node.directory,
        () -> {
          Member primary = primaryAmong(shard);
          if (primary == node) {
            return node;
          }
          ask(primary, "FAILOVER", "TO", node.ip, Integer.toString(node.port));
          return null;
        });
    awaitWhole(shard);
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    running.forEach(Member::kill);
  }
}
