package io.vigil.core.cluster;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.base.Rng;
import io.vigil.core.cluster.BusMessage.Body;
import io.vigil.core.cluster.BusMessage.Header;
import io.vigil.core.cluster.BusMessage.Plain;
import io.vigil.core.cluster.BusMessage.Type;
import io.vigil.core.cluster.SlotMigration.State;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.propagation.Position;
import io.vigil.core.session.ClientPause.Purpose;
import io.vigil.core.session.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * This node's part in a cluster that shares 16,384 slots of keys among its primaries, heals itself
 * and speaks the protocol of Redis Cluster.
 *
 * <pre>
 *                       ClusterMap: nodes, slots, epochs ---- NodesFile
 *                                 ^
 *   Bus --messages--> Greetings --+-- Gossip, FailureDetector   who is there, and who is gone
 *                     Locator ----+                             where each node is
 *                     SlotClaims -+                             who serves a slot
 *                     Voting -----+-- Candidacy, Handover       who takes the place of a primary
 *                                 |-- Fencing, RestartRecovery  that the successor has the data
 *                                 |-- Upstream                  whom a replica syncs from
 *                                 |-- ReplicaMigration          who guards which primary
 *                                 |-- SlotMigrations            slots that change hands with their keys
 *                                 '-- Health                    whether clients are served
 * </pre>
 *
 * <p>{@link Routing} places commands by slot; {@link ClusterCommands} and {@link SlotCommands} are
 * what operators say.
 *
 * <p>What decides is the epoch: a counter that all nodes keep in step by telling it with every
 * message. A slot belongs to whoever claims it under the greatest epoch, and a new epoch is won by
 * the votes of more than half of the primaries.
 *
 * <p>Limits: writes are acknowledged before replicas have them, so a failover may lose the last of
 * them; a primary cut off from the majority goes on for {@code cluster-node-timeout}.
 */
public final class Cluster {
  static final int TICK_MS = 100;
  private static final int FREE_CHECK_MS = 5;

  final Env env;
  final Log log;
  final Settings settings;
  final LocalServer server;
  final ClusterMap map = new ClusterMap();
  final ForgottenNodes forgotten = new ForgottenNodes();
  final NodesFile file;
  final Bus bus;
  final Health health;
  final FailureDetector failures;
  final Gossip gossip;
  final Locator locator;
  final Handshakes handshakes;
  final SlotClaims claims;
  final Candidacy candidacy;
  final Handover handover;
  final Upstream upstream;
  final Fencing fencing;
  final ReplicaFence fence;
  final PendingElections elections;
  final RestartRecovery recovery;
  final SlotCleaner cleaner;
  final StrongShard strong;
  final SlotMigrations migrations;
  final SlotUsage usage = new SlotUsage();
  private final Announcement announcement;
  private final Heartbeat heartbeat;
  private final Greetings greetings;
  private final Voting voting;
  private final ReplicaMigration migration;
  private Timer timer;
  private boolean started;
  private boolean reviewScheduled;

  /** When this node last looked after the others. */
  private long lookedMs;

  /** Slots that this node's shard has lost in this turn of the loop. */
  private final BitSet released = new BitSet(KeySlot.COUNT);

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
    this.file = new NodesFile(env, settings.clusterConfigFile.get(), () -> nodesText().forFile());
    this.bus = new Bus(env, settings, new Arrivals());
    this.health = new Health(this);
    this.failures = new FailureDetector(this);
    this.gossip = new Gossip(this, rng);
    this.locator = new Locator(this);
    this.handshakes = new Handshakes(this);
    this.claims = new SlotClaims(this);
    this.announcement = new Announcement(this);
    this.heartbeat = new Heartbeat(this, rng);
    this.greetings = new Greetings(this);
    this.voting = new Voting(this);
    this.candidacy = new Candidacy(this, rng);
    this.handover = new Handover(this);
    this.upstream = new Upstream(this);
    this.fencing = new Fencing(this);
    this.fence = new ReplicaFence(this);
    this.elections = new PendingElections(this);
    this.recovery = new RestartRecovery(this);
    this.migration = new ReplicaMigration(this);
    this.migrations = new SlotMigrations(this);
    this.cleaner = new SlotCleaner(this);
    this.strong = new StrongShard(this);
    map.onRelease(this::released);
  }

  /** Counts arriving messages against the node's budget; once, before the start. */
  public void budget(MemoryBudget budget) {
    bus.budget = budget;
  }

  public StrongShard strongShard() {
    return strong;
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
      content = file.open();
    } catch (IOException e) {
      throw new ConfigError(e.getMessage());
    }
    if (content == null) {
      ClusterNode self = newNode(NodeFlag.PRIMARY.bit());
      self.shardId = env.entropy().nextId();
      map.add(self);
      map.myself(self);
      log.notice("No cluster configuration found, I'm " + self);
    } else {
      read(path, content);
      log.notice("Node configuration loaded, I'm " + map.myself());
    }
    announcement.follow();
    changed();
  }

  private void read(String path, String content) throws ConfigError {
    try {
      nodesText().read(content);
    } catch (NodesText.Damaged damaged) {
      throw new ConfigError(
          "Unrecoverable error: corrupted cluster config file "
              + path
              + ": "
              + damaged.getMessage());
    }
    ClusterNode self = map.myself();
    if (self.shardId.isEmpty()) {
      self.shardId = self.primary == null ? env.entropy().nextId() : self.primary.shardId;
    }
  }

  /** Makes the server what it was before it stopped; to be called before the data are loaded. */
  public void restoreRole() {
    ClusterNode primary = map.myself().primary;
    if (primary != null && !primary.address.host().isEmpty()) {
      server.resume(primary.address.host(), primary.address.port());
    }
  }

  /** Takes part from now on; the data have been loaded. */
  public void start() {
    health.update();
    started = true;
    lookedMs = nowMs();
    locator.start();
    recovery.tick();
    adoptKeys();
    cleaner.resume();
    strong.slotsChanged();
    timer = env.timers().schedule(TICK_MS, this::tick);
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
    return map.unserved;
  }

  /** The port of the node that serves {@code slot}; 0 where nobody is known to. */
  public int ownerPort(int slot) {
    ClusterNode owner = map.owner(slot);
    return owner == null ? 0 : owner.address.port();
  }

  /** True where clients are served: all slots are, and most primaries can be reached. */
  public boolean isOk() {
    return health.isOk();
  }

  /** True where that is so, and all nodes answer this one. */
  public boolean isWhole() {
    return health.isOk() && map.nodes().stream().allMatch(Health::answers);
  }

  /** Has a replica take this primary's place, if there is one that can; false where not. */
  public boolean offerPlace() {
    return ownsSlots() && handover.offer();
  }

  public boolean hasReplicas() {
    return !map.myself().replicas.isEmpty();
  }

  public boolean ownsSlots() {
    return map.myself().slotCount > 0;
  }

  /** True while it may still come to that. */
  public boolean awaitsSuccessor() {
    return handover.isAwaited();
  }

  /** Takes part no more. */
  public void stop() {
    migrations.endAll(State.FAILED, "This node is shutting down");
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    locator.clear();
    handshakes.clear();
    for (ClusterNode node : map.nodes()) {
      bus.drop(node.link, "shutdown");
      bus.drop(node.inboundLink, "shutdown");
    }
    bus.closeStrangers();
  }

  boolean isRunning() {
    return timer != null;
  }

  /** Keeps what others are told of this node in step with its configuration. */
  public void announceFrom(ConfigRegistry config) {
    Announcement.DIRECTIVES.forEach(name -> config.afterChange(name, announcement::follow));
  }

  /** What CLUSTER INFO answers. */
  public String info() {
    return ClusterReplies.info(this);
  }

  /** The port that this node's bus listens on. */
  public int busPort() {
    return announcement.busPort();
  }

  /** Takes the connections that other nodes make; none while the data are being loaded. */
  public ConnectionEvents accept(Connection connection) {
    return started ? bus.accept(connection) : null;
  }

  /**
   * Keys that were loaded must belong somewhere: their slot is this node's if nobody has it, or is
   * flagged as on its way, so that tools see what has to be mended.
   */
  private void adoptKeys() {
    if (map.myself().isReplica() || strong.isActive()) {
      return;
    }
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      ClusterNode owner = map.owner(slot);
      boolean known =
          owner == map.myself()
              || map.importingFrom(slot) != null
              || owner != null && map.unserved.get(slot);
      if (known || server.keysIn(slot) == 0) {
        continue;
      }
      if (owner == null) {
        log.warning("I have keys for unassigned slot " + slot + ". Taking responsibility for it.");
        map.assign(slot, map.myself());
      } else {
        log.warning(
            "I have keys for slot "
                + slot
                + ", but the slot is assigned to another node. Setting it to importing state.");
        map.importingFrom(slot, owner);
      }
      changed();
    }
  }

  ClientRoute routeOf(Session session) {
    boolean ipv6 = session.connection().remoteAddress().startsWith("[");
    return new ClientRoute(settings.tlsCluster.get(), session.connection().isEncrypted(), ipv6);
  }

  // ---- time

  long nowMs() {
    return env.clock().monotonicMs();
  }

  long timeoutMs() {
    return settings.clusterNodeTimeoutMs.get();
  }

  /** The node timeout, with a floor for waits that must outlast a few round trips. */
  long exchangeTimeoutMs() {
    return Math.max(timeoutMs(), LinkPolicy.MIN_BUS_TIMEOUT_MS);
  }

  /** A monotonic time as seconds of the Unix epoch, 0 for never. */
  long wallSeconds(long timeMs) {
    return timeMs == ClusterNode.NEVER ? 0 : (timeMs + env.clock().wallMs() - nowMs()) / 1000;
  }

  /** Seconds of the Unix epoch as a monotonic time. */
  long monotonicMs(long wallSeconds) {
    return wallSeconds * 1000 - env.clock().wallMs() + nowMs();
  }

  /**
   * To be called before commands run. A node that has stood still for so long that others may have
   * replaced it must hear from them before it serves again: a suspended process, or a very long
   * command.
   */
  public void noticeTime(long nowMs) {
    long stillMs = nowMs - lookedMs;
    if (started && stillMs > Math.max(timeoutMs(), 2 * TICK_MS)) {
      log.warning("This node was paused for " + stillMs + " ms: others may have replaced it.");
      lookedMs = nowMs;
      health.hearAnew();
    }
  }

  private void tick() {
    timer = env.timers().schedule(TICK_MS, this::tick);
    noticeTime(nowMs());
    lookedMs = nowMs();
    boolean suspicion = heartbeat.tick();
    if (server.isOccupied()) {
      return;
    }
    locator.tick();
    claims.leaveReplica();
    recovery.tick();
    elections.tick();
    fence.tick();
    fencing.tick();
    upstream.update();
    handover.tick();
    candidacy.step();
    migration.tick();
    migrations.tick();
    if (suspicion || !health.isOk()) {
      health.update();
    }
  }

  // ---- replication

  /** Runs {@code sync} once the server at {@code peerAddress} is known to be the right node. */
  public void verifySyncSource(String peerAddress, Runnable sync) {
    upstream.verify(peerAddress, sync);
  }

  /** True if this node holds a complete copy of its shard's data, however old. */
  boolean isSynced() {
    return server.position().has(Position.SYNCED)
        || env.hasBug(PlantedBug.CLUSTER_UNSYNCED_REPLICA_PROMOTED);
  }

  boolean waitsForReplicas() {
    return settings.vigilMinReplicasToAnswer.get() > 0;
  }

  // ---- messages

  /** A message of this node that says all by its type. */
  BusMessage message(Type type, int marks) {
    return message(type, marks, Plain.PLAIN);
  }

  BusMessage message(Type type, int marks, Body body) {
    ClusterNode self = map.myself();
    ClusterNode shard = self.isReplica() && self.primary != null ? self.primary : self;
    Header header =
        new Header(
            self.id,
            map.currentEpoch,
            shard.configEpoch,
            server.offset(),
            (BitSet) shard.slots.clone(),
            self.primary == null ? null : self.primary.id,
            announcement.address(),
            self.flags,
            !health.isOk(),
            marks | stateMarks());
    return new BusMessage(type, header, body);
  }

  private int stateMarks() {
    return BusMessage.READS_POSITION
        | (map.myself().isPrimary() && handover.isActive() ? BusMessage.PAUSED : 0)
        | (strong.isMember() ? BusMessage.STRONG : 0)
        | (fencing.isActive() ? BusMessage.FENCING : 0)
        | (fencing.isActive() && handover.isForced() ? BusMessage.FORCED : 0)
        | (recovery.isSteppingDown() ? BusMessage.STEPPING_DOWN : 0)
        | (waitsForReplicas() ? BusMessage.WAITS_FOR_REPLICAS : 0);
  }

  void broadcast(Type type, int marks, Body body) {
    bus.broadcast(map.nodes(), message(type, marks, body));
  }

  /** Sends a message of a client of this node to the clients of others. */
  public void publish(byte[] channel, byte[] message, boolean toShard) {
    ClusterNode self = map.myself();
    ClusterNode primary = self.shardPrimary();
    List<ClusterNode> receivers = toShard ? List.of() : map.nodes();
    if (toShard && primary != null) {
      receivers = new ArrayList<>(primary.replicas);
      receivers.add(primary);
    }
    Type type = toShard ? Type.PUBLISH_SHARD : Type.PUBLISH;
    bus.broadcast(receivers, message(type, 0, new BusMessage.Publication(channel, message)));
  }

  /** What comes over the bus. */
  private final class Arrivals implements Bus.Listener {
    @Override
    public void connected(ClusterNode node) {
      gossip.greet(node.link, node.is(NodeFlag.MEET) ? Type.MEET : Type.PING);
      node.set(NodeFlag.MEET, false);
    }

    @Override
    public void received(BusLink link, BusMessage message) {
      boolean dialedById = !link.isInbound() && !link.node.is(NodeFlag.HANDSHAKE);
      if (dialedById && !link.node.id.equals(message.header().sender())) {
        // Nothing else in the message counts: its epochs may be those of another cluster.
        locator.unexpectedReply(link, message.header());
        return;
      }
      ClusterNode sender = senderOf(link, message.header());
      if (sender != null) {
        sender.dataReceivedMs = nowMs();
      }
      if (sender != null && sender != map.myself() && !sender.is(NodeFlag.HANDSHAKE)) {
        learnProgress(sender, message.header());
        elections.heard(sender, message);
        handshakes.heard(sender, link);
      }
      if (message.type().isGreeting()) {
        greetings.received(link, message, sender);
      } else if (sender != null && sender != map.myself()) {
        take(link, sender, message);
      }
    }

    /** Who speaks, if it is known here. */
    private ClusterNode senderOf(BusLink link, Header header) {
      if (link.node != null && !link.node.is(NodeFlag.HANDSHAKE)) {
        return link.node;
      }
      ClusterNode sender = map.find(header.sender());
      if (sender != null && sender != map.myself() && link.node == null) {
        bus.identify(link, sender);
      }
      return sender;
    }

    private void take(BusLink link, ClusterNode sender, BusMessage message) {
      switch (message.body()) {
        case BusMessage.Failure failure -> failures.heard(sender, failure.id());
        case BusMessage.Claim claim -> whenFree(() -> claims.corrected(claim));
        case BusMessage.Publication publication ->
            server.deliver(
                publication.channel(), publication.message(), message.type() == Type.PUBLISH_SHARD);
        case BusMessage.Greeting unused -> {} // Taken elsewhere.
        case Plain unused -> takePlain(link, sender, message);
      }
    }

    private void takePlain(BusLink link, ClusterNode sender, BusMessage message) {
      if (message.type() == Type.VOTE_REQUEST || message.type() == Type.HANDOVER) {
        // Redis says only with its next ping whom it follows now, which may be seconds off.
        greetings.learnRole(sender, message.header());
      }
      if (message.type() == Type.VOTE_REQUEST) {
        voting.asked(sender, message.header());
      } else if (message.type() == Type.VOTE) {
        candidacy.voted(sender, message.header().currentEpoch());
      } else if (message.type() == Type.HANDOVER && sender.primary == map.myself()) {
        whenFree(() -> handover.asked(sender, link));
      } else if (message.type() == Type.HANDOVER && sender == map.myself().primary) {
        log.warning("Our master is shutting down and asks this replica to take over.");
        whenFree(() -> handover.begin(false));
      }
    }
  }

  private void learnProgress(ClusterNode sender, Header header) {
    map.currentEpoch = Math.max(map.currentEpoch, header.currentEpoch());
    if (!server.isOccupied()) {
      claims.learnSuccessor(sender, header);
    }
    // The epoch under which this node is followed is not the sender's.
    if (header.configEpoch() > sender.configEpoch && !claims.hasForgotten(sender, header)) {
      sender.configEpoch = header.configEpoch();
      changed();
    }
    sender.offset = header.offset();
    sender.marks = header.marks();
    if (map.myself().primary == sender && header.has(BusMessage.PAUSED)) {
      handover.stoppedAt(header.offset());
    }
  }

  // ---- figures, and levers of DEBUG

  /** The slots of this node's shard; a copy. */
  public BitSet slots() {
    ClusterNode primary = map.myself().shardPrimary();
    return primary == null ? new BitSet() : (BitSet) primary.slots.clone();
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
    return heartbeat.linkBytes();
  }

  /** Passes over the messages of a type, by its number on the bus; -1 for none. */
  public void dropMessages(int type) {
    bus.dropType(type);
  }

  /** Whether a link over which such a message comes is closed. */
  public void closeLinksOnDrop(boolean value) {
    bus.closeOnDrop(value);
  }

  /**
   * Closes links between this node and another.
   *
   * @param id of the other node
   * @param from whether the one that the other node made goes
   * @param to whether the one that this node made goes
   * @return false where no such node is known
   */
  public boolean closeLinks(String id, boolean from, boolean to) {
    ClusterNode node = map.find(id);
    if (node == null) {
      return false;
    }
    bus.drop(from ? node.inboundLink : null, "closed by DEBUG");
    bus.drop(to ? node.link : null, "closed by DEBUG");
    return true;
  }

  // ---- what parts of the cluster order

  /** Something that is to last, or that decides on the cluster's state, has changed. */
  void changed() {
    file.saveSoon();
    if (started && !reviewScheduled) {
      reviewScheduled = true;
      env.timers().schedule(0, () -> whenFree(this::review));
    }
  }

  private void review() {
    reviewScheduled = false;
    health.update();
    migrations.review();
    letListenersGo();
  }

  /**
   * Runs what changes roles, slots or the cluster's state: not in the middle of a script, whose
   * effects would be torn, nor while a key is here no more and not yet there.
   */
  private void whenFree(Runnable action) {
    if (isFree()) {
      action.run();
    } else {
      env.timers().schedule(FREE_CHECK_MS, () -> whenFree(action));
    }
  }

  boolean isFree() {
    return !server.isOccupied() && !server.isMovingKeys();
  }

  private void letListenersGo() {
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

  /** Forgets a node and lets go of its links. */
  void remove(ClusterNode node) {
    bus.drop(node.link, "the node is forgotten");
    bus.drop(node.inboundLink, "the node is forgotten");
    map.remove(node);
    changed();
  }

  /** Another node has been told to forget somebody: so does this one. */
  void forgottenElsewhere(BusMessage.Forgotten entry) {
    ClusterNode node = map.find(entry.id());
    if (node != null && node != map.myself() && node != map.myself().primary) {
      long limitMs =
          Math.max(ForgottenNodes.STAY_AWAY_MS, settings.clusterBlacklistSeconds.get() * 1000);
      long stayMs = Math.clamp(entry.seconds() * 1000, 0, limitMs);
      forgotten.add(node.id, nowMs() + stayMs);
      remove(node);
    }
  }

  /** This node's shard is served by {@code node} now. */
  void reconfigureAsReplicaOf(ClusterNode node) {
    log.warning("Configuration change detected. Reconfiguring myself as a replica of " + node);
    follow(node);
  }

  /** This node, which serves no slot, becomes a replica of {@code primary}. */
  void follow(ClusterNode primary) {
    ClusterNode self = map.myself();
    boolean demoted = self.isPrimary();
    if (demoted) {
      map.closeSlots();
      migrations.endAll(State.FAILED, "This node has become a replica");
    }
    map.follow(self, primary);
    candidacy.startAnew();
    fencing.end();
    fence.clear();
    if (demoted && !env.hasBug(PlantedBug.CLUSTER_BLOCKED_CLIENTS_NOT_REDIRECTED)) {
      // Blocked clients get MOVED now; the role change would fail them with UNBLOCKED.
      server.reviewWaitingClients();
      server.closeBlockedClients();
    }
    // Only the operator takes a node out of a strong shard.
    boolean sameShard = strong.isMember() || self.shardId.equals(primary.shardId);
    self.shardId = sameShard || primary.shardId.isEmpty() ? self.shardId : primary.shardId;
    upstream.update();
    if (demoted) {
      // A pause that prepared the failover would now hold up redirections and replication.
      server.resumeWrites(Purpose.CLIENT_COMMAND);
    }
    if (!sameShard) {
      strong.leave();
      server.disownData();
      map.unserved.clear();
    }
    handover.end();
    // Nobody votes for a replica that it takes for a primary.
    gossip.announce(map.nodes());
    changed();
  }

  /** This replica takes the place of its primary, under the epoch that it has. */
  void replacePrimary() {
    ClusterNode self = map.myself();
    ClusterNode old = self.primary;
    if (self.isReplica() && old != null) {
      lead((BitSet) old.slots.clone());
    }
  }

  /** This replica is the primary of these slots from now on, under the epoch that it has. */
  void lead(BitSet slots) {
    ClusterNode self = map.myself();
    becomePrimary();
    slots.stream()
        .forEach(
            slot -> {
              map.release(slot);
              map.assign(slot, self);
            });
    strong.slotsChanged();
    health.update();
    handover.end();
    cleaner.resume();
    // Others hear of it once it is on disk, or cannot be: they have elected this node.
    file.save(error -> gossip.announce(map.nodes()));
  }

  private void becomePrimary() {
    map.lead(map.myself());
    fencing.end();
    fence.clear();
    server.lead(map.myself().configEpoch);
  }

  /** Starts to make one cluster of this node's and that of the node at an address. */
  void meet(NodeAddress address) {
    handshakes.start(address);
  }

  /** This replica takes the place of its primary without asking anybody. */
  void takeOver() {
    log.warning("Taking over the master (user request).");
    claims.bumpEpoch();
    replacePrimary();
  }

  /** Forgets all other nodes and all slots; with {@code hard} also who this node was. */
  void reset(boolean hard) {
    ClusterNode self = map.myself();
    if (strong.isActive()) {
      self.shardId = env.entropy().nextId();
    }
    strong.leave();
    if (self.isReplica()) {
      becomePrimary();
      server.deleteAllKeys();
    }
    map.closeSlots();
    migrations.endAll(State.FAILED, "This node has been reset");
    handover.end();
    for (ClusterNode node : map.nodes()) {
      if (node != self) {
        remove(node);
      }
    }
    locator.clear();
    handshakes.clear();
    map.releaseAll(self);
    if (hard) {
      map.currentEpoch = 0;
      map.lastVoteEpoch = 0;
      self.configEpoch = 0;
      log.warning("configEpoch set to 0 via CLUSTER RESET HARD");
      map.rename(self, env.entropy().nextId());
      self.shardId = env.entropy().nextId();
      log.notice("Node hard reset, now I'm " + self);
    }
    strong.slotsChanged();
    changed();
  }

  /** Turns this replica into an empty primary of a new shard. It stays in the cluster. */
  void leaveShard() {
    map.myself().shardId = env.entropy().nextId();
    strong.leave();
    becomePrimary();
    server.deleteAllKeys();
    map.closeSlots();
    handover.end();
    strong.slotsChanged();
    changed();
  }

  ClusterNode newNode(int flags) {
    return new ClusterNode(env.entropy().nextId(), flags, nowMs());
  }

  NodesText nodesText() {
    return new NodesText(map, nowMs(), env.clock().wallMs(), settings.tlsCluster.get());
  }

  /** True if this node's shard has every slot and all their keys. */
  public boolean holdsAllKeys() {
    return map.isOnlyShard();
  }

  /** True while a slot is marked as migrating or importing. */
  public boolean isInTransit(int slot) {
    return map.migratingTo(slot) != null || map.importingFrom(slot) != null;
  }
}
