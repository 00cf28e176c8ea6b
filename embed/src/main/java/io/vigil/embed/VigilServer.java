package io.vigil.embed;

import io.vigil.core.base.Address;
import io.vigil.core.node.Node;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.role.Cause;
import io.vigil.core.service.ServedNode;
import io.vigil.embed.Waiting.Deadline;
import io.vigil.transport.GuestHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An in-process server that any Redis client can reach over TCP.
 *
 * <pre>{@code
 * try (VigilServer server = VigilServer.start()) {
 *   Jedis jedis = new Jedis(server.host(), server.port());
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class VigilServer extends VigilNode {
  private final Life first;

  /** Null if it has a directory. */
  private final MemoryDisk disk;

  /** Null unless it is in a self-managed group, where any server stands for all the data. */
  volatile GroupManager group;

  VigilServer(Blueprint blueprint, Life life) {
    super(blueprint, life);
    first = life;
    disk = blueprint.disk();
  }

  /** Starts an empty server on a free loopback port, without persistence. */
  public static VigilServer start() {
    return builder().start();
  }

  /** Returns a builder for a server with custom settings. */
  public static Builder builder() {
    return new Builder();
  }

  /** {@code redis://host:port}. */
  public String uri() {
    return "redis://" + address();
  }

  /**
   * {@code redis://default:password@host:port} if {@code requirepass} is set, or else {@link #uri}.
   */
  public String uriWithPassword() {
    return Blueprint.uri(address(), life().password());
  }

  /**
   * Advances the wall clock, so that keys and hash fields expire without waiting. TIME, stream IDs
   * and idle times follow; timeouts and failure detection do not. The nodes of a group or cluster
   * share one clock, near caches are emptied, and write leases lapse until their next renewal.
   * {@link #clear} resets it.
   *
   * @throws IllegalArgumentException if {@code amount} is negative
   */
  public void advanceClock(Duration amount) {
    life().faults().advanceClock(amount);
  }

  /** Undoes {@link #advanceClock}. The keys stay, with their absolute expiry times. */
  public void resetClock() {
    life().faults().resetClock();
  }

  /**
   * Deletes all keys, functions and cached scripts, and resets the clock. The configuration is
   * unchanged. In a self-managed group, it deletes those of the whole group.
   *
   * @throws VigilException if the server refuses, as a read-only replica does
   */
  public void clear() {
    if (group == null || !isRunning()) {
      clear(List.of());
    } else {
      group.clear(List.of(this));
    }
  }

  /**
   * Prepares the server for another test class, without closing connections. It {@linkplain #clear
   * clears} the data and statistics, and restores the initial users and settings. Keyspace events
   * stay on while a client subscribes to a pattern. For a member of a group, use {@link
   * VigilGroup#reset}.
   */
  public void reset() {
    reset(List.of(this), this::clear);
  }

  static void reset(List<VigilServer> servers, Runnable clear) {
    servers.forEach(VigilServer::resetSettings);
    clear.run();
    for (VigilServer server : servers) {
      server.resetFiles();
      server.tell(VigilServer::resetStatistics);
    }
  }

  private static void resetStatistics(Node node) {
    node.observed().reset();
    node.observed().slowLog.reset();
    node.observed().latency.reset();
    node.access().log().clear();
  }

  void resetSettings() {
    initialSettings().restore(this, ownsSharedSettings());
  }

  private boolean ownsSharedSettings() {
    return group == null || group.primary() == this;
  }

  /** Otherwise a restart would bring back what an earlier test has saved. */
  private void resetFiles() {
    if (disk == null) {
      return;
    }
    if (disk.wasReplaced(Blueprint.FILE)) {
      callUnlessRenamed("CONFIG", "REWRITE");
    }
    if (disk.exists(initialSettings().values().get("aclfile")) && ownsSharedSettings()) {
      callUnlessRenamed("ACL", "SAVE");
    }
    disk.delete(initialSettings().values().get("dbfilename"));
  }

  private void callUnlessRenamed(String... words) {
    if (Waiting.answer(ask(node -> node.services().table().named(words[0]) != null))) {
      call(words);
    }
  }

  InitialSettings initialSettings() {
    return first.initialSettings();
  }

  /** Runs a command. If clients are paused, it ends that pause or else waits for its end. */
  void call(String... words) {
    Deadline deadline = new Deadline(Waiting.LONGEST_ANSWER);
    while (!Waiting.answer(ask(node -> Calls.run(node, words)))) {
      tell(node -> Calls.run(node, "CLIENT", "UNPAUSE"));
      if (!Waiting.mayRetry(deadline)) {
        throw new VigilException("node " + this + " is paused, and did not run " + words[0]);
      }
    }
  }

  /**
   * Waits until {@code replicas} have all data of this primary. One that has given up for a while,
   * or keeps what it has since this primary came back empty, is ordered to follow.
   */
  void awaitReplicas(List<VigilServer> replicas, Deadline deadline) {
    List<CompletableFuture<Void>> inSync = new ArrayList<>();
    for (VigilServer replica : replicas) {
      replica.tell(this::encourage);
      inSync.add(replica.when(this::isFollowedBy));
    }
    inSync.add(when(node -> node.primary().goodReplicas() >= replicas.size()));
    Waiting.all(inSync, deadline, "the replicas of " + this);
  }

  /** In strong mode, these complete once this primary serves and all its replicas vote. */
  List<CompletableFuture<Void>> whenAllVote(List<VigilServer> replicas) {
    List<CompletableFuture<Void>> voting = new ArrayList<>();
    voting.add(when(node -> node.replication().consensus().servesWithAllOf(1 + replicas.size())));
    voting.addAll(whenFollowedBy(replicas));
    return voting;
  }

  List<CompletableFuture<Void>> whenFollowedBy(List<VigilServer> replicas) {
    return replicas.stream().map(replica -> replica.when(this::isFollowedBy)).toList();
  }

  /** Completes once this node is a primary, and in strong mode an elected one. */
  CompletableFuture<Void> whenPrimary() {
    return when(
        node -> !node.role().isReplica() && !node.replication().consensus().refusesClients());
  }

  List<VigilServer> othersIn(List<VigilServer> servers) {
    return servers.stream().filter(server -> server != this).toList();
  }

  private boolean isFollowedBy(Node node) {
    return node.replica().isConnected() && node.role().primary().port() == port();
  }

  private void encourage(Node node) {
    if (node.replica().state() == LinkState.CONNECT) {
      node.role().follow(Cause.MANAGER_REPLICAOF, new Address(host(), port()));
    }
  }

  /** In the core of {@code node}: it follows this primary from now on, if it did not before. */
  void takeIn(Node node) {
    if (!node.role().isReplica() || node.role().primary().port() != port()) {
      node.role().follow(Cause.MANAGER_REPLICAOF, new Address(host(), port()));
    }
  }

  /** As {@link #clear}; when it returns, {@code replicas} are empty too. */
  void clear(List<VigilServer> replicas) {
    call("FLUSHALL", "SYNC");
    call("FUNCTION", "FLUSH", "SYNC");
    call("SCRIPT", "FLUSH", "SYNC");
    life().faults().resetClock();
    awaitApplied(replicas);
  }

  /** Waits until {@code replicas} have applied all writes of this primary. */
  void awaitApplied(List<VigilServer> replicas) {
    long offset = Waiting.answer(ask(node -> node.stream().offset()));
    for (VigilServer replica : replicas) {
      Waiting.answer(replica.when(node -> node.replica().appliedOffset() >= offset));
    }
  }

  /** Asks the node something, in its own thread. */
  <T> CompletableFuture<T> ask(Function<Node, T> question) {
    return life().ask(served -> question.apply(((ServedNode) served).node()));
  }

  /** Has the node do something, in its own thread, and waits for it. */
  void tell(Consumer<Node> order) {
    Waiting.answer(life().tell(served -> order.accept(((ServedNode) served).node())));
  }

  /** Completes as soon as {@code condition} holds for the node. */
  CompletableFuture<Void> when(Predicate<Node> condition) {
    return life().when(served -> condition.test(((ServedNode) served).node()));
  }

  /** Configures and starts servers. Reusable, but not thread-safe. */
  public static final class Builder {
    private static final Map<String, String> OWN_METHODS =
        Map.of("port", "use port(...)", "dir", "use directory(...)", "bind", "use bind(...)");

    private final Directives directives = new Directives();
    private String bind = Blueprint.LOOPBACK;
    private int port;
    private Path directory;
    private long maxMemoryBytes = GuestHost.defaultMaxMemoryBytes(1);
    private Consumer<String> log;

    private Builder() {}

    /** Sets the port; by default a free one is chosen. */
    public Builder port(int value) {
      port = Ports.checked(value);
      return this;
    }

    /**
     * Sets the IP address to listen on, or {@code 0.0.0.0} for all interfaces; default loopback.
     */
    public Builder bind(String address) {
      bind = Objects.requireNonNull(address);
      return this;
    }

    /**
     * Sets the data directory, creating it if needed. The server loads its files at startup and
     * persists as configured, including at shutdown. By default nothing is written to disk.
     */
    public Builder directory(Path path) {
      directory = Objects.requireNonNull(path);
      return this;
    }

    /**
     * Sets a {@code redis.conf} directive, such as {@code set("appendonly", "yes")}. Each value is
     * one argument.
     *
     * @throws IllegalArgumentException if the directive has its own builder method or does not
     *     apply to an embedded server
     */
    public Builder set(String directive, String... values) {
      directives.add(directive, values, OWN_METHODS);
      return this;
    }

    /**
     * Sets {@code maxmemory}, which covers data, client buffers and the replication backlog. The
     * default is an eighth of the heap, and at least 32 MiB.
     */
    public Builder maxMemoryBytes(long bytes) {
      maxMemoryBytes = bytes;
      return this;
    }

    /** Sets {@code requirepass}. */
    public Builder password(String value) {
      return set("requirepass", value);
    }

    /** True if it names a port, socket or directory, which only one server at a time can use. */
    public boolean isExclusive() {
      return port != 0 || directory != null || directives.has("tls-port|cluster-port|unixsocket");
    }

    /**
     * Sends log lines to {@code lines}, on the server's threads. By default they are discarded. The
     * callback must not wait for this server.
     */
    public Builder log(Consumer<String> lines) {
      log = Objects.requireNonNull(lines);
      return this;
    }

    /**
     * Starts the server and waits until it is ready.
     *
     * @throws VigilException if startup fails; all resources are released
     */
    public VigilServer start() {
      return port == 0 ? Ports.startAtFree(1, free -> startAt(free.get(0))) : startAt(port);
    }

    private VigilServer startAt(int chosenPort) {
      Blueprint blueprint = blueprint(chosenPort);
      Life life = Life.begin(blueprint, new Faults());
      life.awaitReady();
      int actualPort = Integer.parseInt(life.initialSettings().values().get("port"));
      if (actualPort != chosenPort && actualPort != 0) { // An included file has set it.
        Ports.letGo(chosenPort);
        blueprint = blueprint(actualPort);
      }
      return new VigilServer(blueprint, life);
    }

    private Blueprint blueprint(int chosenPort) {
      List<String> lines = new ArrayList<>();
      lines.add(Blueprint.line("bind", bind));
      lines.add(Blueprint.line("port", chosenPort));
      lines.add(Blueprint.line("maxmemory", maxMemoryBytes));
      lines.add(directory == null ? "save \"\"" : Blueprint.line("dir", made(directory)));
      lines.addAll(directives.lines());
      return directory == null
          ? Blueprint.inMemory(false, reachable(), chosenPort, lines, log)
          : new Blueprint(false, reachable(), chosenPort, lines, null, log, null);
    }

    private static Path made(Path directory) {
      try {
        return Files.createDirectories(directory).toAbsolutePath();
      } catch (IOException e) {
        throw new VigilException("the directory " + directory + " cannot be created: " + e, e);
      }
    }

    private String reachable() {
      return switch (bind) {
        case "0.0.0.0", "*" -> Blueprint.LOOPBACK;
        case "::", "::*" -> "::1";
        default -> bind;
      };
    }
  }
}
