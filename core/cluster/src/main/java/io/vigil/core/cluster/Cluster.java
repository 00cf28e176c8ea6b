package io.vigil.core.cluster;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.commands.ClusterCommands;
import io.vigil.core.cluster.commands.SlotUsage;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.migration.OpenSlotReplication;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.ownership.OwnershipPolicy;
import io.vigil.core.cluster.ownership.RoleChanges;
import io.vigil.core.cluster.ownership.Routing;
import io.vigil.core.cluster.ownership.SlotClaims;
import io.vigil.core.cluster.strong.ShardManager;
import io.vigil.core.cluster.strong.StrongMode;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.cluster.topology.NodesText;
import io.vigil.core.command.data.server.DebugCommands;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.keyspace.Keyspace;
import java.io.IOException;
import java.util.BitSet;
import java.util.function.Predicate;

/**
 * This node's part in a cluster that shares 16,384 slots of keys among its primaries, heals itself
 * and speaks the protocol of Redis Cluster.
 *
 * <p>This class creates the parts, starts and stops them and drives their periodic tasks. Each
 * package uses only those below it:
 *
 * <pre>
 *   strong       the policies for strong consistency
 *   commands     CLUSTER and its subcommands
 *   ownership    slot claims, this node's role changes, routing
 *   migration    moving slots with their keys
 *   failover     elections, fencing, manual failover
 *   gossip       membership, failure detection, cluster state
 *   bus          links and messages
 *   local        the local server, and the context that all parts share
 *   topology     the node table, the slot map and nodes.conf
 * </pre>
 *
 * <p>What decides is the epoch: a counter that all nodes keep in step by telling it with every
 * message. A slot belongs to whoever claims it under the greatest epoch, and a new epoch is won by
 * the votes of more than half of the primaries.
 *
 * <p>Limits: with stock nodes, writes are acknowledged before replicas have them, so a failover may
 * lose the last of them; a primary cut off from the majority goes on for {@code
 * cluster-node-timeout}.
 */
public final class Cluster implements DebugCommands.Bus {
  final ClusterContext context;
  final ClusterMap map;
  final Bus bus;
  final Membership membership;
  final Health health;
  final Failover failover;
  final SlotMigrations migrations;
  final RoleChanges roles;
  final SlotClaims claims;

  private final Env env;
  private final Log log;
  private final Settings settings;
  private final LocalServer server;
  private final OwnershipPolicy policy;
  private final MessageDispatcher dispatcher;
  private final ClusterCommands commands;
  private final ShardManager shardManager;
  private final SlotUsage usage = new SlotUsage();
  private Timer timer;
  private boolean started;

  /** When this node last looked after the others. */
  private long lookedMs;

  /** Slots that this node's shard has lost in this turn of the loop. */
  private final BitSet released = new BitSet(KeySlot.COUNT);

  /** The slots whose shard channels could be subscribed to here at the last review. */
  private BitSet carried = new BitSet();

  /**
   * A node that is yet to read its configuration: see {@link #open}.
   *
   * @param server the server that it is part of
   */
  public Cluster(Env env, Settings settings, LocalServer server) {
    this.env = env;
    this.log = env.log();
    this.settings = settings;
    this.server = server;
    Rng rng = Rng.stream(env.entropy().nextLong(), "cluster");
    this.context = new ClusterContext(env, settings, server);
    this.map = context.map();
    StrongMode strong = new StrongMode(context);
    this.policy = strong.ownership();
    // The suppliers let a part call back into one that is created after it.
    this.bus = new Bus(context, this::dispatcher);
    this.membership = new Membership(context, bus, rng, this::failover);
    this.health = membership.health();
    this.failover = new Failover(context, bus, membership, strong.elections(), this::roles, rng);
    this.migrations = new SlotMigrations(context, strong.migration(), membership);
    this.roles = new RoleChanges(context, membership, failover, migrations, policy);
    this.claims =
        new SlotClaims(context, bus, membership.outbox(), roles, failover, migrations, policy);
    this.dispatcher =
        new MessageDispatcher(context, membership.greetings(), claims, failover, policy);
    this.commands =
        new ClusterCommands(
            context,
            bus,
            membership,
            failover,
            roles,
            migrations,
            strong.commands(migrations),
            usage);
    this.shardManager = strong.newManager(membership, failover, roles, migrations);
    map.onRelease(this::released);
  }

  /** Counts arriving messages against the node's budget; once, before the start. */
  public void budget(MemoryBudget budget) {
    bus.budget(budget);
  }

  private MessageDispatcher dispatcher() {
    return dispatcher;
  }

  private Failover failover() {
    return failover;
  }

  private RoleChanges roles() {
    return roles;
  }

  public ShardManager shardManager() {
    return shardManager;
  }

  public ClusterCommands commands() {
    return commands;
  }

  public OpenSlotReplication marks() {
    return migrations.marks();
  }

  public Routing newRouting(Keyspace keyspace) {
    return new Routing(context, health, migrations, policy, keyspace);
  }

  // ---- start and end

  /**
   * Reads the file of the configuration, or becomes a node of its own where there is none. Blocks.
   *
   * @throws ConfigError when the file cannot be used: the process must not start
   */
  public void open() throws ConfigError {
    if (map.myself() != null) {
      return;
    }
    String path = settings.clusterConfigFile.get();
    String content;
    try {
      content = context.file().open();
    } catch (IOException e) {
      throw new ConfigError(e.getMessage());
    }
    if (content == null) {
      ClusterNode self = context.newNode(NodeFlag.PRIMARY.bit());
      self.shardId(env.entropy().nextId());
      map.add(self);
      map.myself(self);
      log.notice("No cluster configuration found, I'm " + self);
    } else {
      read(path, content);
      log.notice("Node configuration loaded, I'm " + map.myself());
    }
    membership.announcement().follow();
    context.changed();
  }

  private void read(String path, String content) throws ConfigError {
    try {
      context.nodesText().read(content);
    } catch (NodesText.Damaged damaged) {
      throw new ConfigError(
          "Unrecoverable error: corrupted cluster config file "
              + path
              + ": "
              + damaged.getMessage());
    }
    ClusterNode self = map.myself();
    if (self.shardId().isEmpty()) {
      self.shardId(self.primary() == null ? env.entropy().nextId() : self.primary().shardId());
    }
  }

  /** Makes the server what it was before it stopped; to be called before the data are loaded. */
  public void restoreRole() {
    ClusterNode primary = map.myself().primary();
    if (primary != null && !primary.address().host().isEmpty()) {
      Address link = primary.address().forReplication(context.settings());
      server.resume(link.host(), link.port());
    }
  }

  /** Takes part from now on; the data have been loaded. */
  public void start() {
    health.update();
    started = true;
    context.afterChanges(this::review);
    lookedMs = context.nowMs();
    membership.start();
    roles.start();
    failover.start();
    claims.adoptKeys();
    migrations.cleaner().resume();
    policy.slotsChanged();
    reviewShardChannels();
    timer = env.timers().schedule(ClusterContext.TICK_MS, this::tick);
    context.running(true);
  }

  /**
   * The cluster has just been made, of nodes that were told everything: nobody can have taken this
   * node's place, so it need not wait to hear of that before it serves.
   */
  public void serveAtOnce() {
    health.serveAtOnce();
  }

  /** Slots whose keys are here although another shard serves them; it changes as they do. */
  public BitSet unservedSlots() {
    return map.unserved();
  }

  /** The port of the node that serves {@code slot}; 0 where nobody is known to. */
  public int ownerPort(int slot) {
    ClusterNode owner = map.owner(slot);
    return owner == null ? 0 : owner.address().port();
  }

  /** True where clients are served: all slots are, and most primaries can be reached. */
  public boolean isOk() {
    return health.isOk();
  }

  /** True if this node has slots but cannot reach a majority of the primaries. */
  public boolean isInMinority() {
    return !health.isOk() && ownsSlots() && !health.hasMajority();
  }

  /** True where the cluster is up, and all nodes answer this one. */
  public boolean isWhole() {
    return health.isOk() && map.nodes().stream().allMatch(Health::answers);
  }

  /** Has a replica take this primary's place, if there is one that can; false where not. */
  public boolean offerPlace(Predicate<String> acceptsNodeId) {
    return ownsSlots() && failover.offerHandover(acceptsNodeId);
  }

  /** Has the replicas elect a successor as if this primary were unreachable. */
  public void declareFailed() {
    membership.outbox().broadcast(BusMessage.Type.FAIL, 0, new BusMessage.Failure(nodeId()));
  }

  public String nodeId() {
    return map.myself().id();
  }

  public boolean hasReplicas() {
    return !map.myself().replicas().isEmpty();
  }

  public boolean ownsSlots() {
    return map.myself().slotCount() > 0;
  }

  /** True while it may still come to that. */
  public boolean awaitsSuccessor() {
    return failover.isHandoverPending();
  }

  /** Takes part no more. */
  public void stop() {
    migrations.failAll("This node is shutting down");
    Timer.cancelIfSet(timer);
    timer = null;
    context.running(false);
    membership.cancelPending();
    bus.closeAll();
  }

  /** Keeps what others are told of this node in step with its configuration. */
  public void announceFrom(ConfigRegistry config) {
    config.follow(membership.announcement()::followChanges);
  }

  /** What CLUSTER INFO answers. */
  public String info() {
    return commands.infoText();
  }

  /** The port that this node's bus listens on. */
  public int busPort() {
    return membership.announcement().busPort();
  }

  /** Takes the connections that other nodes make; none while the data are being loaded. */
  public ConnectionEvents accept(Connection connection) {
    return started ? bus.accept(connection) : null;
  }

  // ---- time

  /**
   * To be called before commands run. A node that has stood still for so long that others may have
   * replaced it must hear from them before it serves again: a suspended process, or a very long
   * command.
   */
  public void noticeTime(long nowMs) {
    long stillMs = nowMs - lookedMs;
    if (started && stillMs > Math.max(context.timeoutMs(), 2 * ClusterContext.TICK_MS)) {
      log.warning("This node was paused for " + stillMs + " ms: others may have replaced it.");
      lookedMs = nowMs;
      health.hearAnew();
    }
  }

  private void tick() {
    timer = env.timers().schedule(ClusterContext.TICK_MS, this::tick);
    noticeTime(context.nowMs());
    lookedMs = context.nowMs();
    failover.expireTimelines();
    boolean suspicion = membership.heartbeat().tick();
    bus.limitStalledLinks();
    if (server.isOccupied()) {
      return;
    }
    membership.probe();
    claims.leaveReplica();
    roles.tick();
    failover.tick();
    migrations.tick();
    if (suspicion || !health.isOk()) {
      health.update();
    }
  }

  /** Runs {@code sync} once the server at {@code peerAddress} is known to be the right node. */
  public void verifySyncSource(String peerAddress, Runnable sync) {
    failover.verifySyncSource(peerAddress, sync);
  }

  /** Sends this primary's in-sync set to the voters. */
  public void announceInSyncSet() {
    failover.announceInSyncSet();
  }

  /** Sends a message of a client of this node to the clients of others. */
  public void publish(byte[] channel, byte[] message, boolean toShard) {
    membership.outbox().publish(channel, message, toShard);
  }

  // ---- figures, and levers of DEBUG

  /** The slots of this node's shard; a copy. */
  public BitSet slots() {
    return map.shardSlots();
  }

  /** What commands cost by slot, as far as it is told of them. */
  public SlotUsage usage() {
    return usage;
  }

  /** Connections that the bus takes: one to and one from each other node, up or not. */
  public int connectionCount() {
    return 2 * Math.max(0, map.count() - 1);
  }

  /** Bytes of messages, in and out, that links held at the last tick. */
  public long linkBytes() {
    return membership.heartbeat().linkBytes();
  }

  @Override
  public void dropMessages(int type) {
    bus.dropType(type);
  }

  @Override
  public void closeLinksOnDrop(boolean value) {
    bus.closeOnDrop(value);
  }

  @Override
  public boolean closeLinks(String id, boolean from, boolean to) {
    ClusterNode node = map.find(id);
    if (node == null) {
      return false;
    }
    bus.drop(from ? bus.inbound(node) : null, "closed by DEBUG");
    bus.drop(to ? bus.outbound(node) : null, "closed by DEBUG");
    return true;
  }

  private void review() {
    health.update();
    migrations.review();
    reviewShardChannels();
  }

  /**
   * Unsubscribes clients from slots that have left this node's shard, or whose shard it has left.
   */
  private void reviewShardChannels() {
    BitSet now = map.shardSlots();
    if (map.myself().isPrimary()) {
      now.or(map.openSlots()); // SSUBSCRIBE may follow ASKING.
    }
    carried.andNot(now);
    released.or(carried);
    carried = now;
    if (!released.isEmpty()) {
      server.endShardChannels(released);
      released.clear();
    }
  }

  private void released(int slot) {
    ClusterNode shard = map.myself().shardPrimary();
    if (shard != null && map.owner(slot) == shard) {
      released.set(slot);
      usage.forget(slot);
    }
  }

  /** True if this node's shard has every slot and all their keys. */
  public boolean holdsAllKeys() {
    return map.isOnlyShard() && (map.myself().isPrimary() || server.hasSynced());
  }

  /** True while a slot is marked as migrating or importing. */
  public boolean isInTransit(int slot) {
    return map.isInTransit(slot);
  }
}
