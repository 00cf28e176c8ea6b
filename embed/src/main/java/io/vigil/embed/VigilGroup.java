package io.vigil.embed;

import io.vigil.core.router.ShardMap;
import io.vigil.embed.Waiting.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An in-process, in-memory replication group: a primary, its replicas, and Sentinels for automatic
 * failover. A {@linkplain Builder#selfManaged self-managed} group fails over without Sentinels.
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

  private final GroupPlan plan;
  private final Faults faults = new Faults();
  private final List<VigilServer> servers = new ArrayList<>();
  private final List<VigilSentinel> sentinels = new ArrayList<>();
  private final GroupManager manager;
  private VigilProxy proxy;
  private boolean closed;

  private VigilGroup(GroupPlan plan) {
    this.plan = plan;
    manager =
        plan.shards() > 0
            ? new ShardsManager(plan, faults, servers)
            : plan.isSelfManaged()
                ? new SelfManager(plan, faults, servers)
                : new SentinelManager(plan, faults, servers, sentinels);
    try {
      manager.start(new Deadline(LONGEST_START.multipliedBy(Math.max(1, plan.shards()))));
    } catch (VigilException e) {
      close();
      throw e;
    }
    if (plan.isSelfManaged()) {
      servers.forEach(server -> server.group = manager);
    }
  }

  /** Starts a primary, two replicas and three Sentinels, as a group named {@code mymaster}. */
  public static VigilGroup start() {
    return builder().start();
  }

  /** Starts three servers as a {@linkplain Builder#selfManaged self-managed} group. */
  public static VigilGroup selfManaged() {
    return builder().selfManaged().start();
  }

  /** Returns a builder for a group with custom settings. */
  public static Builder builder() {
    return new Builder();
  }

  // ---- who is there

  /** The master name that Sentinel clients use. */
  public String name() {
    return plan.name();
  }

  /**
   * The {@code host:port} of each Sentinel, for configuring a client. In a self-managed group, the
   * servers reply to Sentinel clients, and these are their addresses.
   */
  public Set<String> sentinelAddresses() {
    Set<String> addresses = new LinkedHashSet<>();
    (sentinels.isEmpty() ? servers : sentinels).forEach(node -> addresses.add(node.address()));
    return addresses;
  }

  /**
   * A proxy for a self-managed group, whose clients keep their connections whichever server is
   * killed. It starts at the first call, and closes with the group.
   *
   * @throws IllegalStateException if the group has Sentinels, or is closed
   */
  public synchronized VigilProxy proxy() {
    if (closed || !plan.isSelfManaged()) {
      throw new IllegalStateException(
          closed ? "the group is closed" : "a proxy needs a group that is selfManaged()");
    }
    if (proxy == null || proxy.supervisor.isStopped()) {
      VigilProxy.Builder builder =
          VigilProxy.builder(
              servers.stream().limit(plan.groupSize()).map(VigilNode::address).toList());
      InitialSettings settings = servers.get(0).initialSettings();
      if (settings.hasClientTimeout()) {
        String timeout = "vigil-group-client-timeout";
        builder.set(timeout, settings.values().get(timeout));
      }
      String errors = "vigil-group-outage-errors";
      proxy = builder.set(errors, settings.values().get(errors)).start();
    }
    return proxy;
  }

  /** The URI of the {@link #proxy}, with the password if the servers require one. */
  public String uriWithPassword() {
    VigilServer any =
        servers.stream().filter(VigilNode::isRunning).findFirst().orElse(servers.get(0));
    return Blueprint.uri(proxy().address(), any.life().password());
  }

  /** All servers, whatever their role, including a {@link #witness}. */
  public List<VigilServer> servers() {
    return List.copyOf(servers);
  }

  /** All Sentinels; none in a self-managed group. */
  public List<VigilSentinel> sentinels() {
    return List.copyOf(sentinels);
  }

  /**
   * The primary according to most Sentinels, or the last one that a self-managed group elected. A
   * failed primary is returned until the failover completes. With shards, it is that of the first
   * group.
   */
  public VigilServer primary() {
    return manager.primary();
  }

  /** The primary of each {@linkplain Builder#shards shard}; without shards, the only one. */
  public List<VigilServer> primaries() {
    return manager.primaries();
  }

  /**
   * The primary of the shard that has {@code key} in the spread database.
   *
   * @throws VigilException if no server of that shard is running
   */
  public VigilServer primaryOf(String key) {
    return manager.primaryOf(key);
  }

  /** All servers but the {@link #primaries} and a {@link #witness}. */
  public List<VigilServer> replicas() {
    List<VigilServer> primaries = primaries();
    return plan.withData(servers).stream().filter(server -> !primaries.contains(server)).toList();
  }

  /**
   * The server that votes, but stores no data. It forwards its clients to the primary.
   *
   * @throws IllegalStateException if the group was started without {@link Builder#witness}
   */
  public VigilServer witness() {
    return servers.stream()
        .filter(plan::isWitness)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the group was started without witness()"));
  }

  /**
   * The servers of the site {@code east} or {@code west}; see {@link Builder#standby}.
   *
   * @throws IllegalArgumentException if the group has no such site
   */
  public List<VigilServer> site(String site) {
    List<VigilServer> found = plan.inSite(site, servers);
    if (site.isEmpty() || found.isEmpty()) {
      throw new IllegalArgumentException(
          "no site '" + site + "': standby(...) creates east and west");
    }
    return found;
  }

  /** The site of the {@link #primary}; empty without a {@linkplain Builder#standby standby}. */
  public String activeSite() {
    return plan.siteOf(primary().port());
  }

  // ---- what happens to it

  /**
   * Waits until {@code former} has been replaced: all running Sentinels, or servers of a
   * self-managed group, report the new primary, and it accepts writes. Returns immediately if that
   * has already happened.
   *
   * @throws VigilException on timeout
   */
  public VigilServer awaitFailover(VigilServer former, Duration atMost) {
    return manager.awaitFailover(former, new Deadline(atMost));
  }

  /**
   * Runs a planned failover ({@code SENTINEL FAILOVER}) and returns the new primary. No
   * acknowledged write is lost.
   */
  public VigilServer failover() {
    Deadline deadline = new Deadline(LONGEST_START);
    VigilServer former = primary();
    manager.requestFailover(former, deadline);
    return manager.awaitFailover(former, deadline);
  }

  /**
   * Cuts {@code nodes} off from the rest of the group until {@link #heal}. They still reach each
   * other, and clients reach every node. Meanwhile, queries such as {@link #awaitFailover} use the
   * view of the largest side; a standby site does not count.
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
    manager.heal(new Deadline(atMost));
  }

  /** Deletes all keys, functions and scripts, and waits for the replicas to catch up. */
  public void clear() {
    manager.clear(servers);
  }

  /**
   * {@linkplain VigilServer#reset Resets} every server of a healed group. With Sentinels, the first
   * server becomes the primary again.
   *
   * @throws VigilException if that fails, or the group has switched sites
   */
  public void reset() {
    if (activeSite().equals("west")) {
      throw new VigilException("a reset cannot undo a switch of sites");
    }
    if (!plan.isSelfManaged() && primary() != servers.get(0)) {
      failBack();
    }
    VigilServer.reset(servers, this::clear);
  }

  private void failBack() {
    servers.forEach(VigilServer::resetSettings);
    servers.get(0).call("CONFIG", "SET", "replica-priority", "1");
    // The Sentinels may choose before they have read the new priority.
    for (int attempt = 0; attempt < 3; attempt++) {
      sentinels.forEach(each -> each.tell(node -> node.sentinel().lookNow(name())));
      failover();
      heal(LONGEST_START);
      if (primary() == servers.get(0)) {
        return;
      }
    }
    throw new VigilException("the first server of " + name() + " did not become the primary");
  }

  /** Stops all nodes and discards their data. Idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (proxy != null) {
        proxy.supervisor.stop(Life::kill);
      }
    }
    sentinels.forEach(VigilNode::discard);
    servers.forEach(VigilNode::discard);
  }

  @Override
  public String toString() {
    return name() + " " + servers;
  }

  /** What a self-managed group keeps when most of its servers are killed together. */
  public enum Durability {
    /** Everything; the default. */
    ALWAYS,
    /** Everything too, since {@link VigilServer#kill} is no power cut. */
    EVERYSEC,
    /** Users, scripts and settings. The data are those of a surviving server, or none. */
    MEMORY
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
            "cluster-enabled", "use VigilCluster",
            "vigil-group", "use selfManaged()",
            "vigil-group-name", "use name(...)");

    private final MemberOptions members = new MemberOptions();
    private String name = "mymaster";

    /** 0 for the default. */
    private int replicas;

    private boolean witness;
    private int sentinels = 3;
    private boolean sentinelsChosen;
    private int shards;
    private int standby;
    private long downAfterMs = 1000;
    private Durability durability = Durability.ALWAYS;

    private Builder() {}

    /** Sets the master name; default {@code mymaster}. */
    public Builder name(String value) {
      name = Objects.requireNonNull(value);
      return this;
    }

    /** Sets the number of replicas: at least 1; default 2, or 1 with a {@link #witness}. */
    public Builder replicas(int count) {
      replicas = MemberOptions.atLeast(1, "replicas", count);
      return this;
    }

    /** Sets the number of Sentinels: at least 1, default 3. */
    public Builder sentinels(int count) {
      if (sentinels == 0) {
        GuestLog.noEffect(
            "selfManaged(), shards(...), standby(...), witness() or durability(...)",
            "sentinels(...) follows it");
      }
      sentinels = MemberOptions.atLeast(1, "sentinels", count);
      sentinelsChosen = true;
      shards = 0;
      standby = 0;
      witness = false;
      return this;
    }

    /**
     * Runs the servers as a self-managed group ({@code vigil-group}): they elect their primary
     * without Sentinels, with strong consistency and an in-memory AOF. A failover needs at least
     * two replicas. A later call of {@link #sentinels} undoes this.
     */
    public Builder selfManaged() {
      if (sentinelsChosen && sentinels > 0) {
        GuestLog.noEffect("sentinels(...)", "a later call makes the group self-managed");
      }
      sentinels = 0;
      return this;
    }

    /**
     * Runs 1 to 16 groups that share the keys ({@code vigil-shards}), each with its own {@link
     * #replicas}. Any server serves every key. Implies {@link #selfManaged}.
     */
    public Builder shards(int count) {
      if (count < 1 || count > ShardMap.MAX_SHARDS) {
        throw new IllegalArgumentException(
            "shards " + count + ": must be from 1 to " + ShardMap.MAX_SHARDS);
      }
      shards = count;
      return selfManaged();
    }

    /**
     * Adds the standby site {@code west} with this many servers, usually 3 or 1, to each group. The
     * primary and its {@link #replicas} form the site {@code east}, which must not be smaller.
     * Clients switch sites with {@code CONSISTENCY SWITCH}. Implies {@link #selfManaged}.
     */
    public Builder standby(int count) {
      standby = MemberOptions.atLeast(1, "standby", count);
      return selfManaged();
    }

    /**
     * Adds a witness ({@code vigil-group-witness}), a server that votes but stores no data, so that
     * one replica is enough for a failover. Implies {@link #selfManaged}, and excludes {@link
     * #shards} and {@link #standby}.
     */
    public Builder witness() {
      witness = true;
      return selfManaged();
    }

    /** Sets {@code vigil-group-durability}, and implies {@link #selfManaged}. */
    public Builder durability(Durability value) {
      durability = Objects.requireNonNull(value, "durability");
      return selfManaged();
    }

    /**
     * Sets {@code down-after-milliseconds}, or {@code vigil-group-timeout} in a self-managed group;
     * default 1000.
     */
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

    /** Sets the password that the servers require. Sentinels require none. */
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
      members.maxMemory(bytes);
      return this;
    }

    /** Sends all nodes' log lines to {@code lines}, which must be thread-safe. */
    public Builder log(Consumer<String> lines) {
      members.log = Objects.requireNonNull(lines);
      return this;
    }

    /**
     * Starts the group and waits until it can fail over: the replicas are in sync and the
     * Sentinels, if any, have discovered every node. Shards have received their slots.
     *
     * @throws VigilException if startup fails; all resources are released
     */
    public VigilGroup start() {
      if (witness && (shards > 0 || standby > 0)) {
        throw new VigilException(
            "witness() cannot be combined with " + (shards > 0 ? "shards(...)" : "standby(...)"));
      }
      int copies = replicas > 0 ? 1 + replicas : witness ? 2 : 3;
      if (standby > copies) {
        throw new VigilException(
            "standby " + standby + ": the active site has only " + copies + " servers");
      }
      // Of two equal sites, that with the lowest address becomes active.
      return Ports.startAtFree(
          Math.max(1, shards) * (copies + standby) + (witness ? 1 : 0) + sentinels,
          ports ->
              new VigilGroup(
                  new GroupPlan(
                      name,
                      copies - 1,
                      witness,
                      standby,
                      sentinels,
                      shards,
                      downAfterMs,
                      durability,
                      members,
                      ports.stream().sorted().toList())));
    }
  }
}
