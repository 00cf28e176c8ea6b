package io.vigil.embed;

import io.vigil.core.base.KeySlot;
import io.vigil.core.node.Node;
import io.vigil.embed.Waiting.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An in-process, in-memory Redis Cluster: primaries that share the hash slots, each with replicas.
 *
 * <pre>{@code
 * try (VigilCluster cluster = VigilCluster.start()) {
 *   VigilServer first = cluster.primaryOf("name");
 *   first.kill();
 *   VigilServer next = cluster.awaitFailover(first, Duration.ofSeconds(20));
 * }
 * }</pre>
 *
 * <p>Thread-safe. A shard is identified by the first slot it was created with; if you migrate that
 * slot, these methods no longer find the shard.
 */
public final class VigilCluster implements AutoCloseable {
  private static final Duration LONGEST_START = Duration.ofSeconds(30);

  /** Nodes that have not agreed for so long are asked anew whom they name. */
  private static final Duration LONGEST_DOUBT = Duration.ofSeconds(1);

  /** A primary and its replicas, whoever leads. */
  private record Shard(int firstSlot, List<VigilServer> servers) {
    List<VigilServer> others(VigilServer primary) {
      return servers.stream().filter(server -> server != primary).toList();
    }
  }

  private final Faults faults = new Faults();
  private final List<Shard> shards = new ArrayList<>();
  private final List<Integer> busPorts;
  private final boolean strong;

  private VigilCluster(ClusterPlan plan) {
    busPorts = plan.busPorts();
    strong = plan.members().directives.areStrong();
    try {
      start(plan);
    } catch (VigilException e) {
      close();
      throw e;
    }
  }

  /** Starts three primaries with a replica each. */
  public static VigilCluster start() {
    return builder().start();
  }

  /** Returns a builder for a cluster with custom settings. */
  public static Builder builder() {
    return new Builder();
  }

  private void start(ClusterPlan plan) {
    Deadline deadline = new Deadline(LONGEST_START);
    for (int shard = 0; shard < plan.primaries(); shard++) {
      shards.add(new Shard(plan.firstSlot(shard), new ArrayList<>()));
    }
    for (int node = 0; node < plan.nodes(); node++) {
      Blueprint blueprint = plan.node(node);
      VigilServer server = new VigilServer(blueprint, Life.begin(blueprint, faults));
      shards.get(plan.shardOf(node)).servers().add(server);
    }
    for (VigilServer server : servers()) {
      server.life().awaitReady();
      server.tell(node -> node.cluster().serveAtOnce());
    }
    awaitAll(node -> node.cluster().isWhole(), deadline, "the nodes of the cluster");
    for (Shard shard : shards) {
      VigilServer primary = strong ? awaitAgreement(shard, deadline) : shard.servers().get(0);
      primary.awaitReplicas(shard.others(primary), deadline);
    }
  }

  // ---- who is there

  /** All nodes, whatever their role. */
  public List<VigilServer> servers() {
    return shards.stream().flatMap(shard -> shard.servers().stream()).toList();
  }

  /** The {@code host:port} of each node, for use as a client's seed nodes. */
  public Set<String> addresses() {
    Set<String> addresses = new LinkedHashSet<>();
    servers().forEach(server -> addresses.add(server.address()));
    return addresses;
  }

  /** The current primaries, in slot order. */
  public List<VigilServer> primaries() {
    return shards.stream().map(shard -> ownerOf(shard.firstSlot())).toList();
  }

  /** The primary that owns the key's hash slot. */
  public VigilServer primaryOf(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return ownerOf(KeySlot.of(bytes, 0, bytes.length));
  }

  /** As the first node says that serves clients, or else any that runs. */
  private VigilServer ownerOf(int slot) {
    int port = 0;
    for (VigilServer server : responsive()) {
      int named = Waiting.answer(server.ask(node -> node.cluster().ownerPort(slot)));
      port = port == 0 ? named : port;
      if (Waiting.answer(server.ask(node -> node.cluster().isOk()))) {
        port = named;
        break;
      }
    }
    for (VigilServer server : servers()) {
      if (server.port() == port) {
        return server;
      }
    }
    throw new VigilException("no node of the cluster serves slot " + slot);
  }

  private List<VigilServer> responsive() {
    return faults.largestSide(
        servers().stream()
            .filter(server -> server.isRunning() && !server.life().isSuspended())
            .toList());
  }

  private Shard shardOf(VigilServer server) {
    return shards.stream()
        .filter(shard -> shard.servers().contains(server))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(server + " is not in this cluster"));
  }

  // ---- what happens to it

  /**
   * Waits until a replica of {@code former} has been promoted and all running nodes agree. Returns
   * immediately if that has already happened.
   *
   * @throws VigilException on timeout
   */
  public VigilServer awaitFailover(VigilServer former, Duration atMost) {
    Deadline deadline = new Deadline(atMost);
    int slot = shardOf(former).firstSlot();
    Predicate<Node> switched =
        node -> node.cluster().isOk() && node.cluster().ownerPort(slot) != former.port();
    awaitAll(switched, deadline, "a failover from " + former);
    VigilServer next = ownerOf(slot);
    Waiting.all(List.of(next.whenPrimary()), deadline, "a failover from " + former);
    return next;
  }

  private void awaitAll(Predicate<Node> condition, Deadline deadline, String what) {
    Waiting.all(conditions(condition), deadline, what);
  }

  private List<CompletableFuture<Void>> conditions(Predicate<Node> condition) {
    return responsive().stream().map(server -> server.when(condition)).toList();
  }

  /**
   * Cuts {@code nodes} off from the rest of the cluster until {@link #heal}. They still reach each
   * other, and clients reach every node. Meanwhile, queries such as {@link #awaitFailover} use the
   * view of the largest side.
   *
   * @throws IllegalArgumentException if there is no node, or one from another cluster
   */
  public void partition(VigilNode... nodes) {
    faults.partition(nodes);
  }

  /**
   * Delays traffic between two nodes by {@code oneWay} in each direction, until {@link #heal} or
   * the next call for the same pair. Client traffic is not delayed.
   *
   * @throws IllegalArgumentException if the delay is negative, or a node is from another cluster
   */
  public void delay(VigilNode one, VigilNode other, Duration oneWay) {
    faults.delay(one, other, oneWay);
  }

  /** Advances the wall clock of all nodes; see {@link VigilServer#advanceClock}. */
  public void advanceClock(Duration amount) {
    faults.advanceClock(amount);
  }

  /**
   * Ends partitions and delays, restarts killed nodes, resumes suspended ones and waits until all
   * replicas are in sync. A failed primary is first replaced by a replica, if one is left. With
   * strong consistency, each shard elects its primary.
   *
   * @throws VigilException on timeout
   */
  public void heal(Duration atMost) {
    faults.healNetwork();
    Deadline deadline = new Deadline(atMost);
    servers().forEach(server -> server.life().resume());
    if (!strong) {
      shards.forEach(shard -> replaceStopped(shard, deadline));
    }
    VigilNode.revive(servers());
    for (Shard shard : shards) {
      VigilServer primary = awaitAgreement(shard, deadline);
      primary.awaitReplicas(shard.others(primary), deadline);
    }
  }

  /** Waits until all name the same primary; an election that is under way may yet change whom. */
  private VigilServer awaitAgreement(Shard shard, Deadline deadline) {
    while (!deadline.left().isZero()) {
      VigilServer primary = ownerOf(shard.firstSlot());
      Predicate<Node> agrees =
          node ->
              node.cluster().isWhole()
                  && node.cluster().ownerPort(shard.firstSlot()) == primary.port();
      List<CompletableFuture<Void>> ready = new ArrayList<>(conditions(agrees));
      if (strong) {
        ready.addAll(primary.whenAllVote(shard.others(primary)));
      }
      if (Waiting.allWithin(ready, LONGEST_DOUBT)) {
        return primary;
      }
    }
    throw new VigilException("timed out waiting for the nodes of the cluster to agree");
  }

  /** By order, since there may be too few primaries for a vote. */
  private void replaceStopped(Shard shard, Deadline deadline) {
    List<VigilServer> left = shard.servers().stream().filter(VigilNode::isRunning).toList();
    if (left.isEmpty() || ownerOf(shard.firstSlot()).isRunning()) {
      return;
    }
    VigilServer next = left.get(0);
    next.tell(
        node -> {
          if (node.role().isReplica()) {
            Calls.run(node, "CLUSTER", "FAILOVER", "TAKEOVER");
          }
        });
    awaitAll(
        node -> node.cluster().ownerPort(shard.firstSlot()) == next.port(),
        deadline,
        next + " to be promoted");
  }

  /** Deletes all keys, functions and scripts, and waits for the replicas to catch up. */
  public void clear() {
    for (Shard shard : shards) {
      VigilServer primary = ownerOf(shard.firstSlot());
      primary.clear(shard.others(primary));
    }
  }

  /** {@linkplain VigilServer#reset Resets} every node of a healed cluster, and undoes failovers. */
  public void reset() {
    for (Shard shard : shards) {
      VigilServer primary = ownerOf(shard.firstSlot());
      if (primary != shard.servers().get(0)) {
        shard.servers().get(0).call("CLUSTER", "FAILOVER");
        awaitFailover(primary, LONGEST_START);
        heal(LONGEST_START);
      }
    }
    VigilServer.reset(servers(), this::clear);
  }

  /** Stops all nodes and discards their data. Idempotent. */
  @Override
  public void close() {
    servers().forEach(VigilNode::discard);
    busPorts.forEach(Ports::letGo);
  }

  @Override
  public String toString() {
    return servers().toString();
  }

  /** Configures and starts a cluster. Not thread-safe. */
  public static final class Builder {
    private static final int LEAST_PRIMARIES = 3;
    private static final Map<String, String> OWN_METHODS =
        Map.of(
            "port", "each node has a free port",
            "cluster-port", "each node has a free port",
            "bind", "a cluster listens on loopback",
            "dir", "a cluster keeps its files in memory",
            "requirepass", "use password(...)",
            "masterauth", "use password(...)",
            "cluster-enabled", "cluster mode is always enabled",
            "cluster-config-file", "a cluster keeps its files in memory",
            "cluster-node-timeout", "use nodeTimeoutMs(...)");

    private final MemberOptions members = new MemberOptions();
    private int primaries = LEAST_PRIMARIES;
    private int replicas = -1;
    private int nodeTimeoutMs = 2000;

    private Builder() {}

    /** Sets the number of primaries. The default, 3, is also the minimum for automatic failover. */
    public Builder primaries(int count) {
      primaries = MemberOptions.atLeast(LEAST_PRIMARIES, "primaries", count);
      return this;
    }

    /**
     * Sets the number of replicas per primary: 0 or more, default 1, or 2 with strong consistency.
     */
    public Builder replicas(int count) {
      replicas = MemberOptions.atLeast(0, "replicas", count);
      return this;
    }

    /** Sets {@code cluster-node-timeout}; default 2000. */
    public Builder nodeTimeoutMs(int value) {
      nodeTimeoutMs = MemberOptions.atLeast(1, "nodeTimeoutMs", value);
      return this;
    }

    /**
     * Sets {@code vigil-consistency strong}, with an in-memory AOF under {@code appendfsync
     * always}. A failover then needs at least two replicas per primary.
     */
    public Builder strongConsistency() {
      members.directives.addStrongConsistency();
      return this;
    }

    /** Sets the password that all nodes require. */
    public Builder password(String value) {
      members.password = Objects.requireNonNull(value);
      return this;
    }

    /** Sets any directive of {@code redis.conf}, on each node; see {@link VigilServer.Builder}. */
    public Builder set(String directive, String... values) {
      members.directives.add(directive, values, OWN_METHODS);
      return this;
    }

    /** Sets each node's {@code maxmemory}. By default the nodes share a quarter of the heap. */
    public Builder maxMemoryBytes(long bytes) {
      members.maxMemory(bytes);
      return this;
    }

    /** Sends all nodes' log lines to {@code lines}, which must be thread-safe. */
    public Builder log(Consumer<String> lines) {
      members.log = Objects.requireNonNull(lines);
      return this;
    }

    /**
     * Starts the cluster and waits until all slots are served, all nodes know each other and the
     * replicas are in sync.
     *
     * @throws VigilException if startup fails; all resources are released
     */
    public VigilCluster start() {
      int nodes = primaries * (1 + replicaCount());
      List<String> ids = Blueprint.randomIds(nodes + primaries);
      return Ports.startAtFree(
          2 * nodes,
          ports ->
              new VigilCluster(
                  new ClusterPlan(primaries, replicaCount(), nodeTimeoutMs, members, ports, ids)));
    }

    private int replicaCount() {
      int usual = members.directives.areStrong() ? 2 : 1;
      return replicas < 0 ? usual : replicas;
    }
  }
}
