package io.vigil.embed;

import io.vigil.core.sentinel.SentinelService.GroupView;
import io.vigil.embed.Waiting.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An in-process, in-memory replication group: a primary, its replicas, and Sentinels for automatic
 * failover.
 *
 * <pre>{@code
 * try (VigilGroup group = VigilGroup.start()) {
 *   var pool = new JedisSentinelPool(group.name(), group.sentinelAddresses());
 *   VigilServer first = group.primary();
 *   first.kill();
 *   VigilServer next = group.awaitFailover(first, Duration.ofSeconds(10));
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class VigilGroup implements AutoCloseable {
  private static final Duration LONGEST_START = Duration.ofSeconds(30);

  /** An election may change the primary, so it is looked up again after this long. */
  private static final Duration RECHECK = Duration.ofMillis(500);

  private final String name;
  private final boolean strong;
  private final Faults faults = new Faults();
  private final List<VigilServer> servers = new ArrayList<>();
  private final List<VigilSentinel> sentinels = new ArrayList<>();

  private VigilGroup(GroupPlan plan) {
    name = plan.name();
    strong = plan.members().directives.areStrong();
    try {
      start(plan);
    } catch (VigilException e) {
      close();
      throw e;
    }
  }

  /** Starts a primary, two replicas and three Sentinels, as a group named {@code mymaster}. */
  public static VigilGroup start() {
    return builder().start();
  }

  /** Returns a builder for a group with custom settings. */
  public static Builder builder() {
    return new Builder();
  }

  private void start(GroupPlan plan) {
    Deadline deadline = new Deadline(LONGEST_START);
    for (int i = 0; i <= plan.replicas(); i++) {
      Blueprint blueprint = plan.server(i);
      servers.add(new VigilServer(blueprint, Life.begin(blueprint, faults)));
      if (i == 0) {
        servers.getFirst().life().awaitReady(); // Else the replicas would look for it in vain.
      }
    }
    servers.forEach(server -> server.life().awaitReady());
    servers.getFirst().awaitReplicas(servers.subList(1, servers.size()), deadline);
    for (Blueprint blueprint : plan.sentinelNodes()) {
      sentinels.add(new VigilSentinel(blueprint, Life.begin(blueprint, faults), name));
    }
    sentinels.forEach(sentinel -> sentinel.life().awaitReady());
    if (strong) {
      awaitVoters(deadline);
    } else {
      awaitSentinels(view -> isWhole(view, servers.getFirst()), deadline);
    }
  }

  /** In strong mode the servers find their primary by themselves, and take no orders. */
  private void awaitVoters(Deadline deadline) {
    while (!deadline.left().isZero()) {
      VigilServer primary = primary();
      List<CompletableFuture<Void>> ready = new ArrayList<>(primary.whenAllVote(others(primary)));
      for (VigilSentinel sentinel : sentinels) {
        sentinel.tell(node -> node.sentinel().lookNow(name));
        ready.add(sentinel.when(view -> isWhole(view, primary)));
      }
      if (Waiting.allWithin(ready, RECHECK)) {
        return;
      }
    }
    throw new VigilException("timed out waiting for all servers of " + name + " to vote");
  }

  // ---- who is there

  /** The master name that Sentinel clients use. */
  public String name() {
    return name;
  }

  /** The {@code host:port} of each Sentinel, for configuring a client. */
  public Set<String> sentinelAddresses() {
    Set<String> addresses = new LinkedHashSet<>();
    sentinels.forEach(sentinel -> addresses.add(sentinel.address()));
    return addresses;
  }

  /** All servers, whatever their role. */
  public List<VigilServer> servers() {
    return List.copyOf(servers);
  }

  /** All Sentinels. */
  public List<VigilSentinel> sentinels() {
    return List.copyOf(sentinels);
  }

  /**
   * The primary according to most Sentinels. A failed primary is returned until the failover
   * completes.
   */
  public VigilServer primary() {
    Map<String, Integer> votes = new HashMap<>();
    String most = null;
    for (VigilSentinel sentinel : responsive()) {
      String named = Waiting.answer(sentinel.ask(node -> node.sentinel().primaryAddress(name)));
      if (votes.merge(named, 1, Integer::sum) > votes.getOrDefault(most, 0)) {
        most = named;
      }
    }
    for (VigilServer server : servers) {
      if (server.address().equals(most)) {
        return server;
      }
    }
    throw new VigilException("the Sentinels of " + name + " report an unknown primary: " + most);
  }

  /** All servers but {@link #primary}. */
  public List<VigilServer> replicas() {
    return others(primary());
  }

  private List<VigilServer> others(VigilServer primary) {
    return servers.stream().filter(server -> server != primary).toList();
  }

  private List<VigilSentinel> responsive() {
    List<VigilSentinel> found =
        sentinels.stream().filter(each -> each.isRunning() && !each.life().isSuspended()).toList();
    if (found.isEmpty()) {
      throw new VigilException("no Sentinel of " + name + " is running");
    }
    return faults.largestSide(found);
  }

  // ---- what happens to it

  /**
   * Waits until {@code former} has been replaced: all running Sentinels report the new primary, and
   * it accepts writes. Returns immediately if that has already happened.
   *
   * @throws VigilException on timeout
   */
  public VigilServer awaitFailover(VigilServer former, Duration atMost) {
    Deadline deadline = new Deadline(atMost);
    String old = former.address();
    String what = "a failover of " + name + " from " + old;
    List<CompletableFuture<Void>> switched = new ArrayList<>();
    for (VigilSentinel sentinel : responsive()) {
      switched.add(sentinel.when(view -> !view.primary().equals(old)));
    }
    Waiting.all(switched, deadline, what);
    VigilServer next = primary();
    Waiting.all(List.of(next.whenPrimary()), deadline, what);
    return next;
  }

  /**
   * Runs a planned failover ({@code SENTINEL FAILOVER}) and returns the new primary. No
   * acknowledged write is lost.
   */
  public VigilServer failover() {
    Deadline deadline = new Deadline(LONGEST_START);
    VigilServer former = primary();
    VigilSentinel leader = responsive().getFirst();
    Waiting.all(
        List.of(leader.when(view -> view.fitReplicas() > 0 && !view.changing())),
        deadline,
        "a replica that can take over");
    leader.tell(node -> Calls.run(node, "SENTINEL", "FAILOVER", name));
    return awaitFailover(former, deadline.left());
  }

  /**
   * Cuts {@code nodes} off from the rest of the group until {@link #heal}. They still reach each
   * other, and clients reach every node. Meanwhile, queries such as {@link #awaitFailover} use the
   * view of the largest side.
   *
   * @throws IllegalArgumentException if there is no node, or one from another group
   */
  public void partition(VigilNode... nodes) {
    faults.partition(nodes);
  }

  /**
   * Delays traffic between two nodes by {@code oneWay} in each direction, until {@link #heal} or
   * the next call for the same pair. Client traffic is not delayed.
   *
   * @throws IllegalArgumentException if the delay is negative, or a node is from another group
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
   * replicas are in sync. A running primary keeps its role; a failed one is first replaced by a
   * replica, if one is left. With strong consistency, the servers elect the primary.
   *
   * @throws VigilException on timeout
   */
  public void heal(Duration atMost) {
    faults.healNetwork();
    Deadline deadline = new Deadline(atMost);
    VigilNode.revive(sentinels);
    if (strong) {
      VigilNode.revive(servers);
      awaitVoters(deadline);
      return;
    }
    servers.forEach(VigilNode::resume);
    VigilServer last = primary();
    if (!last.isRunning() && servers.stream().anyMatch(VigilNode::isRunning)) {
      awaitFailover(last, deadline.left());
    }
    VigilNode.revive(servers);
    awaitSentinels(view -> view.primaryAnswers() && !view.changing(), deadline);
    VigilServer primary = primary();
    for (VigilServer server : others(primary)) {
      // The Sentinels would tell them whom to follow, in the course of ten seconds.
      server.tell(primary::takeIn);
    }
    primary.awaitReplicas(others(primary), deadline);
    awaitSentinels(view -> isWhole(view, primary), deadline);
  }

  private void awaitSentinels(Predicate<GroupView> condition, Deadline deadline) {
    List<CompletableFuture<Void>> agreed = new ArrayList<>();
    for (VigilSentinel sentinel : sentinels) {
      sentinel.tell(node -> node.sentinel().lookNow(name));
      agreed.add(sentinel.when(condition));
    }
    Waiting.all(agreed, deadline, "the Sentinels of " + name);
  }

  private boolean isWhole(GroupView view, VigilServer primary) {
    return view.primary().equals(primary.address())
        && view.primaryAnswers()
        && view.fitReplicas() == servers.size() - 1
        && view.reachableSentinels() == sentinels.size() - 1
        && !view.changing();
  }

  /** Deletes all keys, functions and scripts, and waits for the replicas to catch up. */
  public void clear() {
    VigilServer primary = primary();
    primary.clear(others(primary));
  }

  /** Stops all nodes and discards their data. Idempotent. */
  @Override
  public void close() {
    sentinels.forEach(VigilNode::discard);
    servers.forEach(VigilNode::discard);
  }

  @Override
  public String toString() {
    return name + " " + servers;
  }

  /** Configures and starts a group. Not thread-safe. */
  public static final class Builder {
    private static final Map<String, String> OWN_METHODS =
        Map.of(
            "port", "each server has a free port",
            "bind", "a group listens on loopback",
            "dir", "a group keeps its files in memory",
            "requirepass", "use password(...)",
            "masterauth", "use password(...)",
            "replicaof", "use replicas(...)",
            "slaveof", "use replicas(...)",
            "cluster-enabled", "use VigilCluster");

    private final MemberOptions members = new MemberOptions();
    private String name = "mymaster";
    private int replicas = 2;
    private int sentinels = 3;
    private long downAfterMs = 1000;

    private Builder() {}

    /** Sets the master name; default {@code mymaster}. */
    public Builder name(String value) {
      name = Objects.requireNonNull(value);
      return this;
    }

    /** Sets the number of replicas: at least 1, default 2. */
    public Builder replicas(int count) {
      replicas = MemberOptions.atLeast(1, "replicas", count);
      return this;
    }

    /** Sets the number of Sentinels: at least 1, default 3. */
    public Builder sentinels(int count) {
      sentinels = MemberOptions.atLeast(1, "sentinels", count);
      return this;
    }

    /** Sets {@code down-after-milliseconds}; default 1000. */
    public Builder downAfterMs(int value) {
      downAfterMs = MemberOptions.atLeast(1, "downAfterMs", value);
      return this;
    }

    /**
     * Sets {@code vigil-consistency strong}, with an in-memory AOF under {@code appendfsync
     * always}. A failover then needs at least two replicas.
     */
    public Builder strongConsistency() {
      members.directives.addStrongConsistency();
      return this;
    }

    /** Sets the password that the servers require. The Sentinels themselves require none. */
    public Builder password(String value) {
      members.password = Objects.requireNonNull(value);
      return this;
    }

    /**
     * Sets any directive of {@code redis.conf}, on each server; see {@link VigilServer.Builder}.
     */
    public Builder set(String directive, String... values) {
      members.directives.add(directive, values, OWN_METHODS);
      return this;
    }

    /** Sets each server's {@code maxmemory}. By default the servers share a quarter of the heap. */
    public Builder maxMemoryBytes(long bytes) {
      members.maxMemoryBytes = bytes;
      return this;
    }

    /** Sends all nodes' log lines to {@code lines}, which must be thread-safe. */
    public Builder log(Consumer<String> lines) {
      members.log = Objects.requireNonNull(lines);
      return this;
    }

    /**
     * Starts the group and waits until it can fail over: the replicas are in sync and the Sentinels
     * have discovered every node.
     *
     * @throws VigilException if startup fails; all resources are released
     */
    public VigilGroup start() {
      return Ports.startAtFree(
          1 + replicas + sentinels,
          ports ->
              new VigilGroup(
                  new GroupPlan(name, replicas, sentinels, downAfterMs, members, ports)));
    }
  }
}
