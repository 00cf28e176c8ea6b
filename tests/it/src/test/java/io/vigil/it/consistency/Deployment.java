package io.vigil.it.consistency;

import io.vigil.core.cluster.NewCluster;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes under test: one replicated shard, and the managers that fail it over. */
final class Deployment implements AutoCloseable {
  static final String NAME = "mymaster";

  /** A hash tag of a cluster's first shard. */
  static final String TAG = "b";

  final Options options;
  final ProxyNetwork network = new ProxyNetwork();
  final List<Member> servers = new ArrayList<>();

  /** Three Sentinels, or the single nodes of two more shards; none in a self-managed group. */
  final List<Member> managers = new ArrayList<>();

  /** With {@code --shards}, the groups that have been started, {@link #servers} first. */
  final List<List<Member>> shards = new CopyOnWriteArrayList<>(List.of(servers));

  /** With {@code --near-cache}, the two proxies that all clients use. */
  final List<Member> proxies = new CopyOnWriteArrayList<>();

  private final Path programs;
  private final Path directory;
  private int lastHost;

  /** Below the ephemeral ports, so that no connection takes one during a restart. */
  private int nextPort = 7_000;

  /** Random, so that concurrent runs do not meet. */
  private final String subnet =
      "127.%d.%d."
          .formatted(
              ThreadLocalRandom.current().nextInt(64, 255),
              ThreadLocalRandom.current().nextInt(256));

  /** Partitions need an address for each process, and a Mac's loopback has only one. */
  final boolean canPartition = canListen(InetAddress.ofLiteral(subnet + 1), 0);

  Deployment(Options options, Path programs, Path directory) {
    this.options = options;
    this.programs = programs;
    this.directory = directory;
  }

  void start() throws IOException {
    for (int i = 0; i < options.nodes(); i++) {
      servers.add(newMember("vigil-server"));
    }
    for (int i = 0; i < (options.group() ? 0 : options.cluster() ? 2 : 3); i++) {
      managers.add(newMember(options.cluster() ? "vigil-server" : "vigil-sentinel"));
    }
    if (options.cluster()) {
      configureCluster();
    } else if (options.group()) {
      configureGroup(servers);
    } else {
      configureSentinels();
    }
    for (Member member : members()) {
      member.start();
    }
  }

  void startProxy() throws IOException {
    Member proxy = newMember("launch");
    proxies.add(proxy);
    String arguments =
        "proxy --bind %s --bind-source-addr %s --port %d --group %s"
            .formatted(proxy.ip, proxy.ip, proxy.ownPort, list(servers));
    proxy.start(Map.of("VIGIL_HEAP", ""), arguments.split(" "));
    Poll.value("the proxy " + proxy, () -> proxy.call("PING"));
  }

  /** The near caches' hits since the last call, without those that an ended node has counted. */
  long takeHits() throws IOException {
    long hits = 0;
    for (Member node : members()) {
      if (options.nearCache() && node.isAlive()) {
        hits += Long.parseLong(node.info("stats").getOrDefault("vigil_near_cache_hits", "0"));
        node.call("CONFIG", "RESETSTAT");
      }
    }
    return hits;
  }

  /** Starts a group that joins as a shard. */
  List<Member> addShard() throws IOException {
    List<Member> group = new ArrayList<>();
    for (int i = 0; i < options.nodes(); i++) {
      group.add(newMember("vigil-server"));
    }
    configureGroup(group);
    shards.add(group);
    for (Member member : group) {
      member.start();
    }
    return group;
  }

  private Member newMember(String program) throws IOException {
    InetAddress host = InetAddress.ofLiteral(canPartition ? subnet + ++lastHost : "127.0.0.1");
    int ownPort = freePort(host);
    int port = network.expose(host, ownPort);
    Path home = directory.resolve(host.getHostAddress() + "-" + port);
    return new Member(programs.resolve(program), home, host, ownPort, port);
  }

  private int freePort(InetAddress host) throws IOException {
    while (!canListen(host, ++nextPort)) {
      if (nextPort >= 8_000) {
        throw new IOException("cannot listen on " + host.getHostAddress());
      }
    }
    return nextPort;
  }

  static boolean canListen(InetAddress host, int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, host)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private String serverConfig(Member server) {
    return """
    vigil-consistency %s
    appendonly yes
    appendfsync always
    save ""
    repl-diskless-sync-delay 0
    replica-announce-ip %s
    replica-announce-port %d
    """
        .formatted(options.strong() ? "strong" : "async", server.ip, server.port);
  }

  private void configureGroup(List<Member> group) throws IOException {
    for (Member server : group) {
      server.configure(
          "vigil-group %s\nvigil-group-timeout %d\n".formatted(list(group), options.downAfterMs())
              + (options.nearCache() ? "vigil-group-near-cache {\n" : "")
              + (options.witness() ? "vigil-group-witness " + group.getLast().address() + "\n" : "")
              + (options.shards() ? "vigil-shards " + list(servers) + "\n" : ""));
    }
  }

  private static String list(List<Member> group) {
    return group.stream().map(Member::address).collect(Collectors.joining(" "));
  }

  private void configureSentinels() throws IOException {
    Member primary = servers.getFirst();
    String address = primary.ip + " " + primary.port;
    for (Member server : servers) {
      server.configure(
          serverConfig(server) + (server == primary ? "" : "replicaof " + address + "\n"));
    }
    for (Member sentinel : managers) {
      StringBuilder lines =
          new StringBuilder(
              """
              sentinel myid %s
              sentinel announce-ip %s
              sentinel announce-port %d
              sentinel monitor mymaster %s 2
              sentinel down-after-milliseconds mymaster %d
              sentinel failover-timeout mymaster %d
              """
                  .formatted(
                      sentinel.id(),
                      sentinel.ip,
                      sentinel.port,
                      address,
                      options.downAfterMs(),
                      2_000 + options.downAfterMs()));
      for (Member replica : except(servers, primary)) {
        lines.append("sentinel known-replica mymaster %s %d\n".formatted(replica.ip, replica.port));
      }
      for (Member peer : except(managers, sentinel)) {
        lines.append(
            "sentinel known-sentinel mymaster %s %d %s\n".formatted(peer.ip, peer.port, peer.id()));
      }
      sentinel.configure(lines.toString());
    }
  }

  private void configureCluster() throws IOException {
    List<NewCluster.Member> nodes = new ArrayList<>();
    for (Member node : members()) {
      int ownBusPort = freePort(node.host);
      int busPort = network.expose(node.host, ownBusPort);
      nodes.add(
          new NewCluster.Member(
              node.id(), managers.indexOf(node) + 1, null, node.ip, node.port, busPort));
      node.configure(
          serverConfig(node)
              + """
              cluster-enabled yes
              cluster-allow-replica-migration no
              cluster-node-timeout %d
              cluster-port %d
              cluster-announce-ip %s
              cluster-announce-port %d
              cluster-announce-bus-port %d
              """
                  .formatted(options.downAfterMs(), ownBusPort, node.ip, node.port, busPort));
    }
    NewCluster cluster = new NewCluster(1 + managers.size(), nodes);
    for (int i = 0; i < nodes.size(); i++) {
      Files.write(members().get(i).directory.resolve("nodes.conf"), cluster.fileOf(i));
    }
  }

  List<Member> members() {
    return Stream.concat(shards.stream().flatMap(List::stream), managers.stream()).toList();
  }

  /** Whether clients connect to {@link #anyEntry} instead of looking for the primary. */
  boolean forwards() {
    return options.shards() || options.nearCache();
  }

  Member anyEntry() {
    List<Member> all = options.nearCache() ? proxies : members();
    return all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  /** Those that clients ask for the primary. */
  List<Member> seeds() {
    return options.group() ? servers : managers;
  }

  static List<Member> except(List<Member> members, Member excluded) {
    return members.stream().filter(member -> member != excluded).toList();
  }

  /** The primary according to one of the {@link #seeds}. */
  Member primaryOf(Member manager) throws IOException {
    for (String line : namedPrimaries(manager)) {
      for (Member server : servers) {
        if (line.contains(server.address() + "@")) {
          return server;
        }
      }
    }
    throw new IOException(manager + " names no primary");
  }

  private List<String> namedPrimaries(Member manager) throws IOException {
    if (options.cluster()) {
      return manager
          .call("CLUSTER", "NODES")
          .utf8()
          .lines()
          .filter(line -> line.contains("connected 0-"))
          .toList();
    }
    return manager.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME) instanceof Reply.Array address
        ? List.of(
            address.elements().getFirst().utf8() + ":" + address.elements().getLast().utf8() + "@")
        : List.of();
  }

  /** Returns the primary if all agree on it and every node votes; otherwise throws the reason. */
  Member healthyPrimary() throws IOException {
    for (Member member : members()) {
      if (!member.isAlive()) {
        throw new IllegalStateException(member + " has exited");
      }
    }
    Member primary = primaryOf(seeds().getFirst());
    Map<String, String> info = primary.info();
    expect(primary, info, "role", "master");
    if (options.strong()) {
      expect(primary, info, "vigil_consensus_state", "serving");
      expect(primary, info, "vigil_voters", Integer.toString(servers.size()));
      expect(primary, info, "vigil_voters_online", Integer.toString(servers.size()));
    }
    for (Member replica : except(servers, primary)) {
      info = replica.info();
      expect(replica, info, "master_host", primary.ip);
      expect(replica, info, "master_port", Integer.toString(primary.port));
      expect(replica, info, "master_link_status", "up");
    }
    for (Member manager : seeds()) {
      if (primaryOf(manager) != primary) {
        throw new IOException(manager + " does not name " + primary);
      }
    }
    return primary;
  }

  private static void expect(Member server, Map<String, String> info, String field, String value)
      throws IOException {
    if (!value.equals(info.get(field))) {
      throw new IOException(server + " has no " + field + ":" + value + " in " + info);
    }
  }

  void killAll() {
    proxies.forEach(Member::kill);
    members().forEach(Member::kill);
  }

  @Override
  public void close() throws IOException {
    killAll();
    network.close();
  }
}
