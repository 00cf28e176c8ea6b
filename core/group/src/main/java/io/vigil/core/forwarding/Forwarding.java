package io.vigil.core.forwarding;

import io.vigil.core.acl.AclLog;
import io.vigil.core.acl.User;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.group.Group;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.link.Dialer;
import io.vigil.core.observe.Observations;
import io.vigil.core.propagation.KeyspaceEvents;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.ConsumerDrain;
import io.vigil.core.relay.Drain;
import io.vigil.core.relay.EpochEnd;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.relay.Welcome;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.role.Replication;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.shared.SharedState;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stands between the sessions and the core of a group's node. A session's attachment says how its
 * commands run.
 *
 * <pre>
 *   Journal             a client of this node while it serves: here
 *   Channel             a client of this node otherwise: on the primary, through the Relay
 *   RelayedConnection   a client of another node or a proxy: here, with records of its replies
 *   PINNED              another node's link: here
 * </pre>
 */
public final class Forwarding
    implements CommandRunner, ReplyGate.Observer, Relay.Site, LoadedScripts.Watcher {
  private static final long TICK_MS = 1_000;
  private static final Attachment PINNED = () -> 0;

  final Env env;
  final Services services;
  final Sessions sessions;
  final Replication replication;
  final Propagation propagation;
  final Group group;
  final CommandRunner core;
  final String relayId;
  final Relay relay;
  final Routes routes;
  final ReplyTable table;
  final Recorder recorder;
  final Restorer restorer;
  final Trackers trackers;
  public final NearCaches caches;
  final CacheFills fills;
  final Subscribers subscribers;
  final RelayedClients relayed = new RelayedClients(this);
  final RollCall rollCall = new RollCall(this);
  final LatePops latePops = new LatePops();
  private final ConfigRegistry config;
  final OwnClients own;
  final Watchers watchers;
  private final Settings settings;
  private final ConsumerDrain consumers;
  private final LoadedScripts scripts;
  private final CachedPrefixes cached = new CachedPrefixes(this::nowMs);

  /** The epoch that this node serves in, as of the last look; otherwise null. */
  private Leadership serving;

  /** The last one for which the end of the previous epoch has been recorded. */
  private Leadership announced;

  /** The replication id with which it began to serve. */
  private String servingId;

  private long frozenEpoch;
  private long frozenOffset;
  private long sweptOffset;
  private boolean draining;

  private Timer timer;

  /** The parts of the node. The run id in {@code services} is the hash of {@code secret}. */
  public record Parts(
      Services services,
      ConfigRegistry config,
      Replication replication,
      Propagation propagation,
      KeyspaceEvents events,
      SharedState shared,
      LoadedScripts scripts,
      Group group,
      Keyspace keyspace,
      Clock clock,
      CommandRunner core,
      String secret) {}

  public Forwarding(Parts parts) {
    services = parts.services;
    env = services.env();
    sessions = services.sessions();
    consumers = new ConsumerDrain(env, sessions);
    config = parts.config;
    settings = config.settings();
    replication = parts.replication;
    propagation = parts.propagation;
    group = parts.group;
    core = parts.core;
    relayId = Greeting.idOf(parts.secret);
    CachedWrites writes = new CachedWrites(cached, services.tracking(), this::nowMs);
    routes =
        new Routes(
            services.table(),
            parts.config,
            new LocalReads(
                group.copy(),
                parts.scripts,
                this::lagsBehindMessages,
                this::cachedPrefixes,
                writes));
    subscribers = new Subscribers(this);
    table =
        new ReplyTable(
            sessions.budget(), env.log(), propagation::transactionStart, subscribers::closeLocal);
    recorder = new Recorder(propagation, table);
    restorer = new Restorer(services);
    trackers = new Trackers(services);
    caches = new NearCaches(this, parts.clock);
    fills = new CacheFills(this, parts.keyspace);
    config.follow(() -> cached.configure(settings.vigilGroupNearCache.get()));
    config.follow(writes::review);
    own = new OwnClients(this);
    watchers = new Watchers(this, settings);
    relay = new Relay(env, sessions, this, parts.secret);
    parts.group.health().bindForwarding(relay::replyDelayMs);
    scripts = parts.scripts;
    scripts.watch(this);
    parts.shared.relayRecords(table);
    parts.events.recorder(subscribers);
    replication.primary.stream().onGap(subscribers::restartAt);
    replication.gate.observer(this);
    sessions.remote(rollCall);
    services.access().log().onClear(rollCall::resetAclLogs);
    sessions.onRevocation(relayed::logOutAbsent);
    sessions.exclusive().onChange(this::exclusiveChanged);
  }

  /** The command table's contents, with some commands as a group needs them. */
  public List<CommandSpec> adapt(List<CommandSpec> commands) {
    return commands.stream().map(this::adapt).toList();
  }

  private CommandSpec adapt(CommandSpec spec) {
    return switch (spec.name()) {
      case "auth" -> auth(spec);
      case "ping", "publish", "spublish" -> subscribers.adapt(spec);
      case "config" ->
          spec.withSubcommands(
              each -> each.name().equals("set") ? MixedConfigSet.adapt(this, config, each) : each);
      default -> latePops.adapt(spec);
    };
  }

  private CommandSpec auth(CommandSpec plain) {
    return plain.withHandler(
        context -> {
          Invocation in = (Invocation) context;
          if (in.count() != 3 || !in.text(1).equals(Greeting.USER)) {
            plain.handler().run(context);
          } else if (in.text(2).equals(NodeReport.REQUEST)) {
            watchers.accept(in);
          } else {
            relayed.accept(in);
          }
        });
  }

  /** True for a client that stays connected when this node's role changes. */
  public static boolean outlivesRole(Session session) {
    return session.attachment() != PINNED;
  }

  // ---- commands

  @Override
  public long beginBurst() {
    return core.beginBurst();
  }

  @Override
  public void run(Session session, Arguments command) {
    Attachment attachment = session.attachment();
    if (attachment instanceof Journal journal) {
      journal.run(command);
    } else if (attachment instanceof RelayedConnection connection) {
      relayed.run(connection, command);
    } else if (attachment == PINNED || session.peer() != null) {
      core.run(session, command);
    } else if (attachment == null
        || (Routes.opensLink(command) && !attachment.isForwarded() && !attachment.isBusy())) {
      runFirst(session, command);
    } else {
      relay.run(session, command);
    }
  }

  private void runFirst(Session session, Arguments command) {
    if (followsOutsider() || Routes.opensLink(command)) {
      session.attach(PINNED);
      core.run(session, command);
    } else if (draining) {
      runWhileDraining(session, command);
    } else if (serving != null) {
      own.begin(session).run(command);
    } else if (session.isSubscribed()) {
      core.run(session, command); // It has heard Sentinel events since this node served.
    } else {
      relay.run(session, command);
    }
  }

  private boolean followsOutsider() {
    return group.primary() == null && group.primaryForClients() != null;
  }

  /** Starts a router's lane; see {@link Relay#begin}. */
  void open(Session lane, ConnectionState state, String password) {
    if (followsOutsider()) {
      relay.mirror(lane, state);
    } else if (serving == null) {
      relay.begin(lane, state, password);
    } else if (password != null
        && state.user() != null
        && !services.access().authenticate(lane, state.user(), password, "AUTH")) {
      lane.dismiss("its password is no longer valid");
    } else {
      relay.mirror(lane, state);
      own.begin(lane);
      trackers.restore(lane, state);
    }
  }

  /** An operator can still look at this node, or abort its shutdown. */
  private void runWhileDraining(Session session, Arguments command) {
    switch (routes.of(session, command)) {
      case LOCAL, PROBE, EITHER, DIAGNOSTIC -> core.run(session, command);
      default -> session.dismiss("shutdown");
    }
  }

  @Override
  public RequestStream stream(Session session, Arguments outline) {
    boolean forwards =
        session.attachment() == null
            ? serving == null && !draining && !followsOutsider()
            : session.attachment() instanceof Channel;
    return forwards && session.peer() == null && !session.isSubscribed()
        ? relay.stream(session, outline)
        : null;
  }

  @Override
  public boolean refuses(Session session, String error, boolean closes) {
    if (session.attachment() instanceof Journal journal && !closes) {
      return journal.refuses(error);
    }
    return relay.refuses(session, error, closes);
  }

  @Override
  public void prepare(Session session, RequestIndex requests) {
    if (serving != null || session.isReadOnly()) {
      core.prepare(session, requests);
    }
  }

  @Override
  public void endBurst(Session session) {
    core.endBurst(session);
    if (session.attachment() instanceof RelayedConnection connection) {
      relayed.endBurst(connection);
    } else if (session.attachment() instanceof Channel) {
      relay.endBurst(session);
    }
  }

  /**
   * Closes a client whose command is suspended or blocked, after the replies to all earlier ones.
   * That command stays unanswered, so after a failover meanwhile the next primary decides on it.
   */
  public static void closeBeforeCommand(Session session, CloseCode reason) {
    if (session.attachment() instanceof Journal journal && journal.defersClosing(reason)) {
      return;
    }
    reason.declareFor(session);
    session.closeAfterReply(reason.text);
    if (session.blockedReason() == BlockedReason.KEYS) {
      session.cancelWait();
      session.input().suspend(null, false); // Its input must not count as done.
    }
  }

  /** A shard's replica forwards all reads while the condition is false. */
  public void readLocallyIf(BooleanSupplier knowsItsSlots) {
    routes.localReads.knowsItsSlots = knowsItsSlots;
  }

  /** Without a primary, READONLY on the main port still reads the copy, however old it is. */
  private boolean lagsBehindMessages(Session reader) {
    return !relay.readFloor().isReachedAt(epoch(), offset())
        && (reader.isOnReadPort() || relay.welcome() != null);
  }

  private List<ByteString> cachedPrefixes(Session reader) {
    return reader.isOnReadPort() || relay.welcome() != null || replication.replica.isConnected()
        ? cached.get()
        : List.of();
  }

  /** A READONLY client's scan changes nodes whenever {@link #cachedPrefixes} changes. */
  public boolean sharesScans() {
    return cached.wasEverSet() && replication.consensus().leadership() != null;
  }

  /** The function gives the error for a proxy or another group's node, or null to accept it. */
  public void restrictRelays(Function<Greeting, String> objection) {
    relayed.objectionToOutsider = objection;
    relayed.reviewOutsiders();
  }

  /** Where a relayed connection continues; null if that is unknown. */
  Resumption resume(String relay, long channel, Opening opening) throws Malformed {
    ReplyTable.Entry entry = table.entry(relay, channel);
    Resumption from = Resumption.of(opening, entry);
    return from == null || subscribers.isAmbiguous(opening, from, entry) ? null : from;
  }

  /** Restores a connection's state after its login; returns why it cannot, or null. */
  String restore(Session session, Resumption from) {
    String objection = subscribers.objectionTo(from);
    objection = objection == null ? restorer.restore(session, from.state()) : objection;
    if (objection == null) {
      subscribers.resume(session, from);
    }
    return objection;
  }

  // ---- the reply gate

  @Override
  public void beforeMessage(Session receiver) {
    if (receiver.attachment() instanceof Journal journal) {
      journal.beforeMessage(subscribers.offsetOfNextMessage(receiver));
    }
  }

  @Override
  public void scopeBegins(Session relayedClient) {
    relayed.scopeBegins(relayedClient);
  }

  @Override
  public void scopeEnds(boolean hadEffect, boolean wrote) {
    relayed.scopeEnds(hadEffect, wrote);
  }

  private void exclusiveChanged() {
    if (!sessions.exclusive().isActive()) {
      relayed.longCommandEnds();
    }
  }

  @Override
  public void beforeFlush() {
    Leadership leadership = replication.consensus().leadership();
    if (leadership != null && leadership != announced) {
      announced = leadership;
      if (relay.hasTimedOut()) {
        relay.restartTimeout(); // Clients that come now wait until this node serves.
      }
      subscribers.announce();
      ReplicationStream stream = replication.primary.stream();
      EpochEnd end = new EpochEnd(leadership.inheritedOffset(), stream.id(), stream.secondId());
      ReplyTable.epochEnded(recorder.operation(), leadership.inheritedEpoch(), end);
      recorder.flush();
      table.scripts().forEach(this::cacheScript);
    }
    watchers.review();
    caches.review();
    boolean serves = replication.consensus().isServing();
    if (serving != null && !serves) {
      stopServing();
    } else if (leadership == null && relayed.hasLinks()) {
      relayed.closeAll();
    }
    if (serving == null) {
      if (followsOutsider()) {
        relay.restartTimeout(); // Clients have a primary until that one hands over.
      }
      // In the same epoch, the effects that were in doubt have to commit first. A later one may
      // have a shorter log.
      boolean settled =
          serves
              && (!own.hasFrozen()
                  || leadership.epoch() != frozenEpoch
                  || leadership.committedOffset() >= frozenOffset);
      relay.review();
      thaw(settled);
      if (settled) {
        beginServing(leadership);
      }
    }
  }

  @Override
  public void afterRelease() {
    if (serving == null) {
      return;
    }
    caches.chargeDelays();
    long committed = serving.committedOffset();
    relayed.send(committed);
    if (committed != sweptOffset || committed == offset()) {
      sweptOffset = committed;
      own.sweep(committed);
    }
  }

  @Override
  public void abandons() {
    if (serving != null) {
      stopServing();
    }
  }

  private void stopServing() {
    Leadership ended = serving;
    serving = null;
    timer.cancel();
    relayed.closeAll();
    frozenEpoch = ended.epoch();
    frozenOffset = offset();
    own.freeze(frozenEpoch, servingId, ended.committedOffset());
    relay.restartTimeout();
  }

  private void thaw(boolean serves) {
    if (!own.hasFrozen()) {
      return;
    }
    Welcome welcome = relay.welcome();
    if (serves) {
      own.thaw(epoch(), table.epochEnds(), lossEpoch());
    } else if (welcome != null) {
      own.thaw(welcome.epoch(), welcome.epochEnds(), welcome.lossEpoch());
    } else {
      own.thaw(0, Collections.emptySortedMap(), 0);
    }
  }

  private void beginServing(Leadership leadership) {
    serving = leadership;
    servingId = replication.primary.stream().id();
    rollCall.awaitRelays();
    own.adopt();
    relay.review();
    timer = env.timers().schedule(TICK_MS, this::tick);
  }

  private void tick() {
    timer = env.timers().scheduleTick(TICK_MS, this::tick);
    relayed.tick();
    own.tick(serving.committedOffset());
  }

  // ---- scripts

  @Override
  public void cached(byte[] source) {
    if (mayRecord() && source.length <= EvalScripts.MAX_SCRIPT_BYTES) {
      ReplyTable.script(recorder.operation(), source);
      recorder.write();
    }
  }

  @Override
  public void flushed() {
    if (mayRecord()) {
      ReplyTable.flushScripts(recorder.operation());
      recorder.write();
    }
  }

  private void cacheScript(ByteString source) {
    String error = scripts.cache(source.array());
    if (error != null) {
      env.log().warning("Cannot cache a script of the previous primary: " + error);
    }
  }

  /** A pause promises that the stream stands still. */
  boolean mayRecord() {
    return serving != null && !sessions.pause().isActive() && !sessions.exclusive().isActive();
  }

  // ---- for the relay

  @Override
  public Address primary() {
    Address primary = group.primaryToForwardTo();
    return leads() || (primary != null && primary.equals(group.self())) ? null : primary;
  }

  @Override
  public Dialer dialer() {
    return replication.links.dialer();
  }

  @Override
  public long timeoutMs() {
    return settings.vigilGroupClientTimeoutMs.get();
  }

  @Override
  public long silenceMs() {
    return Math.max(Relay.Site.super.silenceMs(), 3 * settings.vigilGroupTimeoutMs.get());
  }

  @Override
  public boolean isPrimaryBusy() {
    return group.isPrimaryBusy();
  }

  @Override
  public boolean isNetworkSilent() {
    return group.isNetworkSilent();
  }

  @Override
  public String problem() {
    return group.waitingFor();
  }

  @Override
  public Route route(Session session, Arguments command) {
    Route route = routes.of(session, command);
    if (route == Route.DIAGNOSTIC && relay.welcome() == null) {
      return Route.LOCAL;
    }
    // Until the load ends, this node knows only the users of its configuration.
    boolean needsPrimary =
        route == Route.EITHER
            && group.isLoading()
            && Routes.failsToLogIn(session.lastCommand(), command, services.access());
    return needsPrimary ? Route.READ : route;
  }

  @Override
  public Routing.Kind kindOf(Arguments arguments) {
    Command command = services.table().find(arguments, 0);
    return command == null ? Routing.Kind.NODE : command.routing().kind();
  }

  /** With no primary to ask, the copy may have a write that a near cache has not heard of. */
  @Override
  public boolean postponesRead(Session session, Arguments command) {
    if (!routes.localReads.mayShowKey(cached.get(), session.lastCommand(), command)) {
      return false;
    }
    long waitMs = routes.localReads.msUntilLeasesEnd(offset(), nowMs());
    if (waitMs > 0) {
      env.timers().schedule(waitMs, session.input().suspend(command));
    }
    return waitMs > 0;
  }

  @Override
  public void runLocally(Session session, Arguments command) {
    core.run(session, command);
  }

  @Override
  public Identity identity(String name) {
    User user = services.access().user(name);
    return user == null ? services.access().withoutRights(name) : user;
  }

  @Override
  public boolean isNode() {
    return true;
  }

  @Override
  public boolean isClient(Session session) {
    return session.attachment() != PINNED && !session.isGroupPeer();
  }

  @Override
  public AclLog aclLog() {
    return services.access().log();
  }

  @Override
  public boolean awaitsWelcome() {
    return own.hasFrozen();
  }

  // ---- the node

  boolean serves() {
    return serving != null;
  }

  boolean isDraining() {
    return draining;
  }

  boolean leads() {
    return replication.consensus().leadership() != null;
  }

  long epoch() {
    return replication.consensus().view().epoch();
  }

  /** The public name of this node's group; empty until it has a view. */
  String groupHash() {
    String id = replication.consensus().view().group();
    return id == null || id.isEmpty() ? "" : Greeting.idOf(id);
  }

  long lossEpoch() {
    return replication.consensus().view().loss().epoch();
  }

  long offset() {
    return replication.primary.stream().offset();
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  /** Call before and after the files are loaded: until then this node could not find a primary. */
  public void restartTimeout() {
    if (relay.welcome() == null) {
      relay.restartTimeout();
    }
  }

  /** Tells the routers that watch this node about its shard, if that is news. */
  public void announce(NodeReport.Sharding sharding) {
    watchers.announce(sharding);
  }

  /** Gives a message to the forwarded clients whose patterns match its channel. */
  public void publish(ByteString channel, ByteString message) {
    relay.channels().forEach(each -> each.publish(channel, message));
  }

  /** Closes the clients between commands, and those of a router, and then runs {@code done}. */
  public void drain(Supplier<List<Session>> routed, long timeoutMs, Runnable done) {
    consumers.start(timeoutMs, leftMs -> closeClients(routed.get(), leftMs, done));
  }

  private void closeClients(List<Session> routed, long timeoutMs, Runnable done) {
    draining = true;
    List<Session> clients = new ArrayList<>(routed);
    sessions.forEach(
        session -> {
          if (session.blockedReason() == BlockedReason.RUNNING
              && session.attachment() instanceof Journal) {
            relay.warnOfStop(session);
          }
          boolean isClient =
              (session.attachment() instanceof Journal journal && journal.routed == null)
                  || session.attachment() instanceof Channel;
          if ((isClient || (session.attachment() == null && session.isClosingAfterReply()))
              && session.peer() == null
              && session.client() == null
              && session.blockedReason() != BlockedReason.SHUTDOWN) {
            clients.add(session);
          }
        });
    Drain.start(env, clients, timeoutMs, done);
  }

  /** Before an exit: true if it has ended links, whose last frames have yet to leave. */
  public boolean releaseRelays() {
    boolean hadLinks = relayed.hasLinks();
    relayed.isExiting = true;
    relayed.closeLinks();
    return hadLinks;
  }

  /** The shutdown has been given up. */
  public void endDrain() {
    relayed.isExiting = false;
    draining = false;
    consumers.cancel();
  }

  /** Adds what this node has forwarded to INFO stats. */
  public void addStatistics(Observations observed) {
    observed.info.section(
        "stats", out -> out.field("vigil_forwarded_commands", relay.forwardedCommands()));
    observed.onReset(relay::resetStatistics);
    observed.info.section("stats", out -> caches.writeInfo(out::field));
    observed.onReset(caches::resetStatistics);
  }

  /** Adds to INFO clients. */
  public void writeInfo(InfoLines out) {
    out.field("vigil_forwarded_clients", relay.forwardedClients());
    out.field("vigil_relayed_clients", relayed.clientCount());
    out.field("vigil_relay_buffer_bytes", relay.bufferBytes() + relayed.bufferBytes());
    out.field("vigil_reply_table_entries", table.entries());
    out.field("vigil_reply_table_bytes", table.heapBytes());
    out.field("vigil_message_log_bytes", subscribers.heapBytes());
  }
}
