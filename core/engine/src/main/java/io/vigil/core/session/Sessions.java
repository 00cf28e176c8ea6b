package io.vigil.core.session;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Quote;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.config.OutputLimits.Limit;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.ProtocolError;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.resp.SpareArrays;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Identity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** All clients of a node, in the order in which they connected, and what they share. */
public final class Sessions {
  public static final long COSTLY_BURST_NANOS = 2_000_000;

  private static final String TOO_MANY = "-ERR max number of clients reached\r\n";
  private static final String TOO_MANY_IN_CLUSTER =
      "-" + Phrase.TOO_MANY_CLIENTS.error(" + cluster connections reached\r\n");
  public static final String NO_MEMORY =
      "-" + Phrase.TOO_MANY_CLIENTS.error(" reached: no room in vigil_memory_budget\r\n");
  private static final int LOGGED_QUERY_BYTES = 64;
  private static final int SPARE_ARRAYS = 16;

  private final Clock clock;
  private final Timers timers;
  final Log log;
  private final InDoubt inDoubt;
  private final Settings settings;
  private final SessionCounters counters = new SessionCounters();
  private final MemoryBudget budget = new MemoryBudget();
  private final Backpressure backpressure = new Backpressure(this, budget);
  private final ClientMemory memory = new ClientMemory(budget);
  private boolean evictionScheduled;
  private final Watches watches = new Watches();
  private final ClientPause pause;
  private final ConnectionReserve reserve;
  private final WaitingLine delayedWriters = new WaitingLine();
  private final WaitingLine awaitingData = new WaitingLine();
  private final Exclusive exclusive = new Exclusive();

  /**
   * The time that commands have spent searching and indexing. Each can take milliseconds, so a
   * burst ends after {@link #COSTLY_BURST_NANOS} of it, lest one pipeline hold up all other
   * clients.
   */
  public long costlyNanos;

  private final Arguments arguments = new Arguments();
  private final RequestIndex requestIndex = new RequestIndex();
  private final SpareArrays spareArrays = new SpareArrays(SPARE_ARRAYS);
  private final RequestParser silentParser = new RequestParser();
  private final InputRoom silentRoom = new InputRoom();
  private final ReplyWriter discarding = new ReplyWriter(OutputBuffer.discarding());
  private final MisdirectedReplies misdirected;
  private final List<Departure> departures = new ArrayList<>();
  private final int[] blockedByReason = new int[BlockedReason.values().length];
  private int blockedWithTimeout;
  private Consumer<Command> cutShortListener = command -> {};

  /** Null where this node is in no cluster. */
  private IntSupplier clusterConnections;

  private CommandRunner runner;
  private CommandRunner guardedRunner;
  private RemoteClients remote = RemoteClients.NONE;
  private Identity defaultIdentity = Identity.ANYTHING;
  private ReplyWriter.ErrorListener errorListener = unused -> {};
  private Consumer<Session> securedListener = unused -> {};
  private Consumer<Predicate<String>> revocationListener = unused -> {};
  private Session first;
  private Session last;
  private int count;
  private long nextId = 1;

  /** Told when a client is gone, to forget it. */
  @FunctionalInterface
  public interface Departure {
    void left(Session session);
  }

  public Sessions(Settings settings, Clock clock, Timers timers, Log log) {
    this.settings = settings;
    this.clock = clock;
    this.timers = timers;
    this.log = log;
    this.inDoubt = new InDoubt(this, log);
    this.misdirected = new MisdirectedReplies(log, clock);
    this.pause = new ClientPause(clock, timers);
    this.reserve = new ConnectionReserve(this, timers);
  }

  /** Replies that commands of a replica of ours made. */
  MisdirectedReplies misdirected() {
    return misdirected;
  }

  /** Says who runs commands; once, before the first connection. */
  public void runner(CommandRunner value) {
    runner = value;
    guardedRunner = reserve.guard(value);
  }

  /** Says what a group's node runs above its limits; once, before the first connection. */
  public void reserveFor(ConnectionReserve.Rules rules) {
    reserve.rules(rules);
  }

  public void remote(RemoteClients value) {
    remote = value;
  }

  public RemoteClients remote() {
    return remote;
  }

  /** Says how many connections a cluster takes: they count against {@code maxclients}. */
  public void clusterConnections(IntSupplier value) {
    clusterConnections = value;
  }

  /** Connections to and from other nodes of a cluster. */
  public int clusterConnections() {
    return clusterConnections == null ? 0 : clusterConnections.getAsInt();
  }

  /** Says whom clients are before they show who they are; once, before the first connection. */
  public void defaultIdentity(Identity identity) {
    defaultIdentity = identity;
  }

  public Identity defaultIdentity() {
    return defaultIdentity;
  }

  /** Sets what runs when a client completes its TLS handshake. */
  public void onSecured(Consumer<Session> listener) {
    securedListener = listener;
  }

  void secured(Session session) {
    securedListener.accept(session);
  }

  /** Says who counts the errors that clients are answered; once, before the first connection. */
  public void onError(ReplyWriter.ErrorListener listener) {
    errorListener = listener;
    misdirected.writer().onError(listener);
    discarding.onError(listener);
  }

  /** Says who is told of commands whose wait another client ends; once. */
  public void onCutShort(Consumer<Command> listener) {
    cutShortListener = listener;
  }

  /** Tells that the wait of a command has been ended by another client. */
  public void cutShort(Command command) {
    cutShortListener.accept(command);
  }

  /** Says who remembers the logins of clients that have no session at the moment; once. */
  public void onRevocation(Consumer<Predicate<String>> listener) {
    revocationListener = listener;
  }

  /** Ends those logins for the users with these names. */
  public void revokeLogins(Predicate<String> users) {
    revocationListener.accept(users);
  }

  /** Adds one to be told when a client is gone. */
  public void onDeparture(Departure departure) {
    departures.add(departure);
  }

  /**
   * Takes a new connection, or refuses it with an error: too many clients, or protected mode. Null
   * when it was refused.
   */
  public ConnectionEvents accept(Connection connection) {
    String refusal = refusal(connection);
    if (refusal == null) {
      return admit(connection);
    }
    ConnectionEvents held = isProtectedFrom(connection) ? null : reserve.hold(connection, refusal);
    if (held == null) {
      refuse(connection, refusal);
    }
    return held;
  }

  Session admit(Connection connection) {
    counters.connectionsReceived++;
    if (settings.tcpKeepaliveSeconds.getInt() > 0 && !connection.isUnixSocket()) {
      connection.keepAlive(settings.tcpKeepaliveSeconds.getInt());
    }
    Session session = open(connection);
    int clusterPort = settings.vigilShards.isSet() ? settings.vigilShardsClusterPort.getInt() : 0;
    if (clusterPort != 0 && connection.localAddress().endsWith(":" + clusterPort)) {
      session.clusterClient(true);
      session.database(settings.vigilShardsDatabase.getInt());
    }
    int readPort = settings.vigilGroupReadPort.getInt();
    session.onReadPort = readPort != 0 && connection.localAddress().endsWith(":" + readPort);
    session.resetReadOnly();
    return session;
  }

  void refuse(Connection connection, String refusal) {
    counters.connectionsRejected++;
    connection.output().write(Latin1.bytes(refusal));
    connection.flush();
  }

  ConnectionReserve reserve() {
    return reserve;
  }

  /**
   * Counts a forwarded connection; returns the error line that refuses it, or null. Above the
   * limits, {@link #open} leaves that to the reserve.
   */
  public String objectionTo(Connection connection) {
    String refusal =
        reserve.hasRules() && !isProtectedFrom(connection) ? null : refusal(connection);
    if (refusal == null) {
      counters.connectionsReceived++;
    } else {
      counters.connectionsRejected++;
    }
    return refusal;
  }

  private String refusal(Connection connection) {
    String shortage = shortage();
    return shortage == null && isProtectedFrom(connection) ? ProtectedMode.REFUSAL : shortage;
  }

  /** The error line for one more client; null if there is room. */
  String shortage() {
    if (count - reserve.restrictedSessions() + clusterConnections() >= settings.maxClients.get()) {
      return clusterConnections == null ? TOO_MANY : TOO_MANY_IN_CLUSTER;
    }
    // Data stop growing at two floors, so a node that is merely full still accepts connections.
    if (memory.connectionBytes() > budget.capacityBytes() / 3 && budget.availableBytes() < 0) {
      return NO_MEMORY;
    }
    return null;
  }

  private boolean isProtectedFrom(Connection connection) {
    if (!defaultIdentity.hasNoPassword() || isLocal(connection)) {
      return false;
    }
    return settings.protectedMode.refuses(Address.hostOf(connection.remoteAddress()))
        || (connection.carrier() != null && isProtectedFrom(connection.carrier()));
  }

  /** True for a unix socket and for a connection over the loopback device. */
  public static boolean isLocal(Connection connection) {
    if (connection.carrier() != null && !isLocal(connection.carrier())) {
      return false;
    }
    String address = connection.remoteAddress();
    return connection.isUnixSocket()
        || address.startsWith("/")
        || address.startsWith("127.")
        || address.startsWith("[::1]")
        || address.startsWith("::1");
  }

  /**
   * The address by which operators know a client. One on its relay's machine gets that machine's
   * host with its own port, which is 0 for a unix socket. Access never depends on this address.
   */
  public static String shownAddress(Connection connection) {
    String own = connection.remoteAddress();
    Connection relay = connection.carrier();
    if (relay == null || !namesNoMachine(connection) || namesNoMachine(relay)) {
      return own;
    }
    String machine = relay.remoteAddress();
    int colon = own.lastIndexOf(':'); // A relay may report any text.
    return machine.substring(0, machine.lastIndexOf(':'))
        + (colon < 0 ? ":0" : own.substring(colon));
  }

  /** Another loopback address, such as 127.0.0.2, has been chosen to tell a client apart. */
  private static boolean namesNoMachine(Connection connection) {
    String address = connection.remoteAddress();
    return connection.isUnixSocket()
        || address.startsWith("127.0.0.1:")
        || address.startsWith("[::1]");
  }

  /**
   * Makes a session of a connection without asking any limit: the link to our primary, or a loader.
   */
  public Session open(Connection connection) {
    return open(connection, 0);
  }

  /** The same for a client that keeps the id that its relay has given it, unless that is 0. */
  public Session open(Connection connection, long id) {
    String shortage = reserve.hasRules() && connection.carrier() != null ? shortage() : null;
    Session session = new Session(this, id == 0 ? nextId++ : id, connection, clock.monotonicMs());
    link(session);
    count++;
    if (shortage != null) {
      reserve.hold(session, shortage);
    }
    memory.update(session);
    return session;
  }

  private void link(Session session) {
    session.previous = last;
    if (last == null) {
      first = session;
    } else {
      last.next = session;
    }
    last = session;
  }

  /**
   * Makes the session of a router's lane, which does not count as another client.
   *
   * @param listed true for a lane to this process's own shard, which {@link #forEach} visits
   */
  public Session openLane(Connection lane, Session client, boolean listed) {
    return openLane(lane, client, client.id(), listed);
  }

  /** The same for an unlisted lane that must get nothing which is addressed to the client's id. */
  public Session openAnonymousLane(Connection lane, Session client) {
    return openLane(lane, client, nextId++, false);
  }

  private Session openLane(Connection lane, Session client, long id, boolean listed) {
    Session session = new Session(this, id, lane, client.createdMs());
    session.client = client;
    session.onReadPort = client.onReadPort;
    session.input().noteInteraction();
    if (listed) {
      link(session);
      client.listedLanes++;
    }
    memory.update(session);
    return session;
  }

  private void leaveLane(Session lane, String reason) {
    if (isLinked(lane)) {
      unlink(lane);
      lane.client.listedLanes--;
    }
    memory.forget(lane);
    release(lane, reason);
  }

  /** Numbers the clients from {@code id} on; once, before the first connection. */
  public void firstId(long id) {
    nextId = id;
  }

  public MemoryBudget budget() {
    return budget;
  }

  public InDoubt inDoubt() {
    return inDoubt;
  }

  public Backpressure backpressure() {
    return backpressure;
  }

  /** Makes a session that is no client and stands in no list: in it run the calls of scripts. */
  public Session detached(Connection connection) {
    return new Session(this, 0, connection, clock.monotonicMs());
  }

  /** The same for one of the {@link RemoteClients}, which has an id. */
  public Session standIn(Connection connection, long id) {
    return new Session(this, id, connection, clock.monotonicMs());
  }

  private boolean isLinked(Session session) {
    return session.previous != null || session == first;
  }

  private void unlink(Session session) {
    if (session.previous == null) {
      first = session.next;
    } else {
      session.previous.next = session.next;
    }
    if (session.next == null) {
      last = session.previous;
    } else {
      session.next.previous = session.previous;
    }
  }

  void leave(Session session, String reason) {
    if (session.client != null) {
      leaveLane(session, reason);
      return;
    }
    if (!isLinked(session)) {
      return;
    }
    unlink(session);
    count--;
    reserve.left(session);
    memory.forget(session);
    long sent = session.connection().written().consumedBytes();
    if (session.isReplicationLink()) {
      counters.departedReplicationOutputBytes += sent;
    } else {
      counters.departedOutputBytes += sent;
    }
    release(session, reason);
  }

  private void release(Session session, String reason) {
    session.release(reason);
    for (Departure departure : departures) {
      departure.left(session);
    }
  }

  /** Calls {@code visitor} for every client; the one it is called for may be closed meanwhile. */
  public void forEach(Consumer<Session> visitor) {
    Session session = first;
    while (session != null) {
      Session following = session.next;
      if (!session.isClosing()) { // A client takes its lanes with it.
        visitor.accept(session);
      }
      session = following;
    }
  }

  /** True if a pause may precede a Sentinel failover while workers take jobs with blocking pops. */
  public boolean hasConsumersToDrain() {
    boolean sentinel = false;
    boolean consumer = false;
    for (Session session = first; session != null; session = session.next) {
      Command last = session.lastCommand();
      sentinel |= session.isSentinel();
      consumer |= last != null && last.spec().has(CommandFlag.BLOCKING);
    }
    return sentinel && consumer && !pause.isActive();
  }

  /** The client with this id, or null. */
  public Session byId(long id) {
    for (Session session = first; session != null; session = session.next) {
      if (session.id() == id && !session.isRepresented()) {
        return session;
      }
    }
    return null;
  }

  public int count() {
    return count;
  }

  public Settings settings() {
    return settings;
  }

  /** {@code client-output-buffer-limit}; a primary counts as a normal client. */
  public Limit outputLimit(ClientType type) {
    OutputLimits limits = settings.outputLimits;
    return type == ClientType.REPLICA
        ? limits.replica()
        : type == ClientType.PUBSUB ? limits.pubsub() : limits.normal();
  }

  public SessionCounters counters() {
    return counters;
  }

  /** The memory that clients hold. */
  public ClientMemory memory() {
    return memory;
  }

  public Watches watches() {
    return watches;
  }

  public ClientPause pause() {
    return pause;
  }

  /** Clients whose writes wait for the open snapshot. */
  public WaitingLine delayedWriters() {
    return delayedWriters;
  }

  /** Clients whose command waits for a load that may be short. */
  public WaitingLine awaitingData() {
    return awaitingData;
  }

  /** Who has the core to itself, and who waits for it. */
  public Exclusive exclusive() {
    return exclusive;
  }

  /** Clients that wait for {@code reason}. */
  public int blockedCount(BlockedReason reason) {
    return blockedByReason[reason.ordinal()];
  }

  void countBlocked(BlockedReason reason, int change) {
    blockedByReason[reason.ordinal()] += change;
  }

  /** Clients that wait and will be given up by a timer. */
  public int blockedWithTimeout() {
    return blockedWithTimeout;
  }

  void countBlockedWithTimeout(int change) {
    blockedWithTimeout += change;
  }

  void countInput(Session session, int bytes) {
    if (session.client != null) {
      return;
    }
    counters.reads++;
    if (session.isReplicationLink()) {
      counters.replicationInputBytes += bytes;
    } else {
      counters.inputBytes += bytes;
    }
  }

  /** Bytes sent so far, to replicas and our primary or to everyone else. */
  public long outputBytes(boolean replication) {
    long total =
        replication ? counters.departedReplicationOutputBytes : counters.departedOutputBytes;
    for (Session session = first; session != null; session = session.next) {
      if (session.isReplicationLink() == replication && session.client == null) {
        total += session.connection().written().consumedBytes();
      }
    }
    return total;
  }

  CommandRunner runner() {
    return reserve.restrictedSessions() == 0 ? runner : guardedRunner;
  }

  Arguments arguments() {
    return arguments;
  }

  RequestIndex requestIndex() {
    return requestIndex;
  }

  ReplyWriter writerTo(Connection connection) {
    ReplyWriter writer = new ReplyWriter(connection.output());
    writer.onError(errorListener);
    return writer;
  }

  /** The parser of clients that have said nothing yet: it never gets a byte. */
  RequestParser silentParser() {
    return silentParser;
  }

  InputRoom silentRoom() {
    return silentRoom;
  }

  SpareArrays spareArrays() {
    return spareArrays;
  }

  ReplyWriter discardingWriter(int protocol) {
    discarding.protocol(protocol);
    return discarding;
  }

  Timers timers() {
    return timers;
  }

  long nowMs() {
    return clock.monotonicMs();
  }

  void nextTurn(Runnable action) {
    timers.schedule(0, action);
  }

  /** One regular look at a client: timeouts and limits. */
  public void inspect(Session session) {
    // It takes two inspections: after a stall of this process, input may be waiting in the socket.
    boolean wasIdle = session.wasIdle;
    session.wasIdle = settings.timeoutSeconds.get() > 0 && isIdle(session);
    if (wasIdle && session.wasIdle) {
      log.verbose("Closing idle client");
      session.close(session.connection().written().isEmpty() ? "idle" : "idle with unread replies");
      return;
    }
    session.output().checkOutputLimits(false);
    if (!session.isClosing()) {
      backpressure.inspect(session);
    }
    noteMemory(session);
  }

  /** As in Redis, receiving counts as activity. A router's lane lasts as long as its client. */
  private boolean isIdle(Session session) {
    return session.output().stalledMs() / 1000 > settings.timeoutSeconds.get()
        && session.type() == ClientType.NORMAL
        && session.client == null
        && !session.isMonitor()
        && !session.isBlocked()
        && !session.connection().written().isHeld()
        && (session.attachment() == null || !session.attachment().isExemptFromTimeout());
  }

  // ---- the memory that clients hold

  /** What a client holds has changed; where all hold too much, some go at the next turn. */
  public void noteMemory(Session session) {
    if (session.isClosing()
        || session.input().isAfterInput()) { // Its command is kept for this turn only.
      return;
    }
    memory.update(session);
    if (memory.exceeds(ClientSettings.memoryLimitBytes(settings)) && !evictionScheduled) {
      evictionScheduled = true;
      nextTurn(this::evictAtNextTurn);
    }
  }

  private void evictAtNextTurn() {
    evictionScheduled = false;
    evict();
  }

  /**
   * Closes clients while all together hold more than they may. Only to be called between bursts.
   */
  void evict() {
    backpressure.update();
    if (memory.exceeds(ClientSettings.memoryLimitBytes(settings))
        && !memory.evict(this, ClientSettings.memoryLimitBytes(settings), this::evictClient)) {
      log.warning("Over client maxmemory after evicting all evictable clients");
    }
  }

  /** Closes a client to free the memory it holds. */
  public void evictClient(Session session) {
    log.notice("Evicting client: " + LoggedClient.of(log, session, nowMs()));
    counters.evictedClients++;
    session.close("evicted");
  }

  // ---- what is said when a client is cut

  void outputExceeded(Session session, boolean async) {
    String line = LoggedClient.of(log, session, nowMs());
    log.warning(
        "Client "
            + line
            + (async ? " scheduled to be closed ASAP" : " closed")
            + " for overcoming of output buffer limits.");
    counters.outputLimitDisconnections++;
    session.close("output buffer limit");
  }

  void inputFindsNoRoom(Session session) {
    log.warning(
        "Closing client that sends more than there is memory for: "
            + LoggedClient.of(log, session, nowMs()));
    session.close("out of memory");
  }

  void queryBufferExceeded(Session session, byte[] query) {
    log.warning(
        "Closing client that reached max query buffer length: "
            + LoggedClient.of(log, session, nowMs())
            + " (qbuf initial bytes: "
            + quoted(query, LOGGED_QUERY_BYTES)
            + ")");
    counters.queryLimitDisconnections++;
    session.close("query buffer limit");
  }

  void protocolError(Session session, ProtocolError error, byte[] query) {
    Log.Level level = session.isPrimary() ? Log.Level.WARNING : Log.Level.VERBOSE;
    if (log.isEnabled(level)) {
      log.log(
          level,
          "Protocol error ("
              + error.logText()
              + ") from client: "
              + LoggedClient.of(log, session, nowMs())
              + ". Query buffer during protocol error: "
              + quoted(query, 128));
    }
  }

  private String quoted(byte[] bytes, int maximum) {
    String text = Quote.of(Arrays.copyOf(bytes, Math.min(bytes.length, maximum)));
    boolean hasPassword = text.matches("(?i).*(auth|pass|setuser|vigil-shared).*");
    return hasPassword ? Log.REDACTED : log.userData(text);
  }
}
