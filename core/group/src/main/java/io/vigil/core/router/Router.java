package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Crc64;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes the shards look like one server to the clients of a node or proxy. For each client and
 * shard it opens a {@link Lane}, which keeps a command exactly once through that shard's failovers.
 * A command is sent again only if its lane has closed with the promise that it did not run.
 */
public final class Router implements CommandRunner {
  private static final long TICK_MS = 1_000;
  private static final int MAX_SHARED_SCRIPTS = 4096;
  private static final BitSet ALL_SLOTS = SlotRanges.parse("0-" + (KeySlot.COUNT - 1));

  final Env env;
  final Sessions sessions;
  final CommandTable commands;
  final Directory directory;
  final Home home;
  final Backend homeBackend;
  final boolean isNode;
  final Gate gate = new Gate(this);

  /** Those of the directory's shards, the first group first. */
  List<Backend> backends;

  /** The one that is spread. */
  int database;

  /** Changes whenever a slot's owner does. */
  long version;

  private final Backend[] owners = new Backend[KeySlot.COUNT];

  /** The backends whose shard has left, until their last lane has closed. */
  private final List<Backend> leaving = new ArrayList<>();

  private final ArrayDeque<RoutedClient> ready = new ArrayDeque<>();
  private final ArrayDeque<RoutedClient> due = new ArrayDeque<>();
  private final KeyPositions positions = new KeyPositions();

  /** Checksums of the scripts that all shards were sent since the last tick. */
  private final Set<Long> sharedScripts = new HashSet<>();

  CommandRunner inner;
  private long unownedSinceMs = Long.MAX_VALUE;
  private boolean stepScheduled;
  private Timer timer;

  /** The process's own way to one shard: a node's to its group, and a proxy's to the first. */
  public interface Home {
    Relay relay();

    Relay.Site site();

    /** True if {@link #relay} leads to that shard. */
    boolean is(KnownShard shard);

    /** Unlike {@code !is(shard)}, false while this process does not know its own shard. */
    default boolean isCertainlyNot(KnownShard shard) {
      return !is(shard);
    }

    /** The map that its primary has sent a node without data; otherwise null. */
    default ShardMap primaryMap() {
      return null;
    }

    /** Its group's id; empty if a node that lacks its data is unsure that the group is a shard. */
    default String shardId(boolean hasData) {
      return "";
    }

    /** True if the client's user has that password now. */
    default boolean accepts(Session client, String password) {
      return true;
    }

    /** True while this process is that shard's primary. */
    default boolean serves() {
      return false;
    }

    /** True if it serves the slot by its own ledger; a negative one stands for the first group. */
    default boolean runsAtOnce(int slot) {
      return false;
    }

    /** True while the client may be about to leave and resend; see {@link Relay#awaitSwitch}. */
    default boolean holdsWrites(Session client) {
      return false;
    }

    /** Attaches a {@link Bypass}, for a command that {@link #runsAtOnce}. */
    default void bypass(Session session, Bypass.Client client) {
      throw new IllegalStateException("only a primary runs commands");
    }

    /** False for a new connection that must not be routed. */
    boolean routes(Session session);

    /** Gives up a connection that began without a router, if it can do so now. */
    default boolean yields(Session session) {
      return false;
    }

    /** Starts a lane's session; see {@link Relay#begin}. */
    default void open(Session lane, ConnectionState state, String password) {
      relay().begin(lane, state, password);
    }

    /** True for the command with which another node or a proxy logs in. */
    default boolean opensLink(Arguments command) {
      return false;
    }

    /** True for a CONFIG SET with a directive of this node, or a request for its own SLOWLOG. */
    default boolean staysOnNode(Session session, Arguments command) {
      return false;
    }

    default boolean isSentinelEvent(String channel) {
      return false;
    }
  }

  /** {@code database} counts as the spread one until there is a map. */
  public Router(
      Env env,
      Sessions sessions,
      CommandTable commands,
      Directory directory,
      Home home,
      int database) {
    this.env = env;
    this.sessions = sessions;
    this.commands = commands;
    this.directory = directory;
    this.home = home;
    this.database = database;
    this.isNode = home.site().isNode();
    this.homeBackend = new Backend(this);
    this.backends = List.of(homeBackend);
    Arrays.fill(owners, homeBackend);
    home.relay().onWelcome(() -> env.timers().schedule(0, this::welcomed));
  }

  /** An empty node learns its shard that way, and with closed discovery also the map. */
  private void welcomed() {
    ShardMap map = home.primaryMap();
    if (map != null) {
      directory.offer(map);
    }
    if (!gate.isKnown()) {
      refresh();
    }
  }

  /** A router needs no data. Until {@link #start}, it ticks the directory for its node. */
  public void startWhileLoading() {
    refresh();
    timer =
        env.timers()
            .schedule(
                Directory.TICK_MS,
                () -> {
                  directory.tick();
                  startWhileLoading();
                });
  }

  public void start() {
    Timer.cancelIfSet(timer);
    tick();
  }

  /** Takes the place of {@code runner}, which goes on to run home lanes and links. */
  public CommandRunner before(CommandRunner runner) {
    inner = runner;
    return this;
  }

  // ---- commands

  @Override
  public long beginBurst() {
    return inner.beginBurst();
  }

  @Override
  public void run(Session session, Arguments command) {
    if (session.attachment() instanceof Bypass bypass
        && bypass.routed() instanceof RoutedClient routed) {
      if (routed.intake.staysInBypass(command)) {
        inner.run(session, command);
      } else if (routed.endBypass(bypass, command)) {
        routed.intake.run(command);
      }
      return;
    }
    RoutedClient client = clientOf(session);
    if (client == null) {
      runnerOf(session).run(session, command);
    } else {
      client.intake.run(command);
    }
  }

  /** Null for a session whose commands are not routed. */
  private RoutedClient clientOf(Session session) {
    Attachment attachment = session.attachment();
    if (attachment instanceof RoutedClient client) {
      return client;
    }
    if (attachment == null ? isClient(session) : !isNode && home.yields(session)) {
      RoutedClient client = new RoutedClient(this, session);
      session.attach(client);
      return client;
    }
    return null;
  }

  private boolean isClient(Session session) {
    return session.client() == null
        && session.origin() == Origin.CLIENT
        && session.peer() == null
        && !session.isGroupPeer()
        && !session.isSubscribed()
        && home.routes(session);
  }

  boolean opensLink(Kind kind, Arguments command) {
    return isNode && (kind == Kind.LINK || home.opensLink(command));
  }

  /** Hands over a connection that has turned out to be no client. */
  void release(RoutedClient client, Arguments command) {
    client.left();
    client.session.attach(null);
    if (client.lanes.password != null && !home.opensLink(command)) {
      // A replica may have checked it against outdated users.
      home.open(client.session, client.lanes.state, client.lanes.password);
    }
    if (!client.session.isClosing()) {
      inner.run(client.session, command);
    }
  }

  @Override
  public RequestStream stream(Session session, Arguments outline) {
    if (session.attachment() instanceof Bypass bypass
        && bypass.routed() instanceof RoutedClient routed
        && !routed.endBypass(bypass, null)) {
      return null;
    }
    RoutedClient client = clientOf(session);
    return client == null
        ? runnerOf(session).stream(session, outline)
        : client.intake.stream(outline);
  }

  @Override
  public boolean refuses(Session session, String error, boolean closes) {
    if (!(session.attachment() instanceof RoutedClient client)) {
      return runnerOf(session).refuses(session, error, closes);
    }
    client.intake.refuse(error, closes);
    return true;
  }

  @Override
  public void prepare(Session session, RequestIndex requests) {
    if (!(session.attachment() instanceof RoutedClient)) {
      runnerOf(session).prepare(session, requests);
    }
  }

  @Override
  public void endBurst(Session session) {
    if (session.attachment() instanceof RoutedClient client) {
      if (client.hasLeftBypass) {
        client.hasLeftBypass = false;
        inner.endBurst(session);
      }
      client.step();
      return;
    }
    if (session.connection() instanceof Lane lane) {
      lane.burstEnded();
    }
    runnerOf(session).endBurst(session);
  }

  private CommandRunner runnerOf(Session session) {
    return session.connection() instanceof Lane lane && !lane.backend.isHome()
        ? lane.backend.relay
        : inner;
  }

  Kind kindOf(Command command) {
    return command.routing().kind();
  }

  /** Where the first key is; 0 if there is none. */
  int firstKey(Command command, Arguments words) {
    if (command.spec().hasOneKey()) {
      return command.spec().keyRange().first();
    }
    if (!command.spec().namesKeys()) {
      return 0;
    }
    command.findJudgedKeys(words, 0, positions);
    return positions.count() == 0 ? 0 : positions.position(0);
  }

  /** What a relay must know of a lane's command, which never runs in this process. */
  public Route route(Session lane, Arguments words) {
    boolean isPart = isOwnWord(words, LocalSlots.PART) && words.count() > 2;
    Command command = commands.find(words, isPart ? 2 : 0);
    lane.lastCommand(command);
    if (command == null) {
      boolean harmless = isOwnWord(words, LocalSlots.SCRIPT) || isOwnWord(words, Relay.REFUSED);
      return harmless ? Route.READ : Route.WRITE;
    }
    return Route.toPrimary(command);
  }

  private static boolean isOwnWord(Arguments command, String word) {
    return command.length(0) == word.length() && command.text(0).equals(word);
  }

  boolean isNewScript(Arguments eval) {
    if (sharedScripts.size() == MAX_SHARED_SCRIPTS) {
      forgetScripts();
    }
    return sharedScripts.add(Crc64.update(0, eval.array(1), eval.offset(1), eval.length(1)));
  }

  void forgetScripts() {
    sharedScripts.clear();
  }

  // ---- when clients go on

  void collectLater(RoutedClient client) {
    if (!client.isReady) {
      client.isReady = true;
      ready.add(client);
    }
  }

  /** Passes on what the lanes have been sent. Call each time before the transport takes output. */
  public void collect() {
    for (RoutedClient client = ready.poll(); client != null; client = ready.poll()) {
      client.isReady = false;
      client.collect();
    }
  }

  void stepSoon(RoutedClient client) {
    if (!client.isDue) {
      client.isDue = true;
      due.add(client);
    }
    if (!stepScheduled) {
      stepScheduled = true;
      env.timers().schedule(0, this::stepAll);
    }
  }

  private void stepAll() {
    stepScheduled = false;
    for (int left = due.size(); left > 0; left--) {
      RoutedClient client = due.remove();
      client.isDue = false;
      client.step();
    }
  }

  void retry(RoutedClient client, long delayMs) {
    if (!client.retries) {
      client.retries = true;
      env.timers()
          .schedule(
              delayMs,
              () -> {
                client.retries = false;
                client.step();
              });
    }
  }

  // ---- the shards

  Backend first() {
    return backends.get(0);
  }

  /** Null while nobody owns it. What is no slot belongs to the first group. */
  Backend ownerOf(int slot) {
    return slot < 0 ? first() : owners[slot];
  }

  /** The home shard, unless only another one has a primary. */
  Backend anyUp() {
    if (homeBackend.isUp() && homeBackend.isNeeded()) {
      return homeBackend;
    }
    return backends.stream()
        .filter(each -> each.isUp() && each.isNeeded())
        .findFirst()
        .orElse(homeBackend);
  }

  boolean knowsOwnShard() {
    return backends.stream().allMatch(each -> each.isHome() || home.isCertainlyNot(each.shard));
  }

  boolean hasLongLackedOwners() {
    return unownedSinceMs != Long.MAX_VALUE && nowMs() - unownedSinceMs >= timeoutMs();
  }

  /** The reply that says why some commands find no primary; null if all do. */
  String outageError() {
    for (Backend backend : backends) {
      if (backend.isNeeded() && backend.isDown()) {
        return Replies.error(backend.relay.outageError());
      }
    }
    return hasLongLackedOwners() ? Replies.error(Dispatch.unserved(Request.NONE)) : null;
  }

  boolean isSpread() {
    return directory.isSpread() && !gate.isClosed();
  }

  /** Only for a node. */
  public void membership(Membership membership) {
    gate.update(membership);
  }

  /** Call when the directory has changed. */
  public void refresh() {
    List<Backend> before = backends;
    backends =
        gate.isClosed()
            ? List.of(homeBackend)
            : directory.shards().stream().map(this::backendOf).toList();
    backends.forEach(each -> each.hasLeft = false);
    leaving.removeAll(backends);
    for (Backend backend : before) {
      if (!backends.contains(backend)) {
        backend.slots = new BitSet();
        backend.hasLeft = !backend.isHome();
        if (backend.hasLeft) {
          leaving.add(backend);
        }
      }
    }
    database = directory.map() == null ? database : directory.database();
    assignOwners(!backends.equals(before));
    backends.stream().filter(each -> !each.isHome()).forEach(each -> each.relay.review());
    forEachClient(RoutedClient::review);
  }

  private void assignOwners(boolean shardsChanged) {
    boolean changed = shardsChanged;
    for (Backend backend : backends) {
      BitSet slots = gate.isClosed() ? ALL_SLOTS : directory.slotsOf(backend.shard);
      changed |= !slots.equals(backend.slots);
      backend.slots = slots;
    }
    if (!changed) {
      return;
    }
    version++;
    forgetScripts();
    Arrays.fill(owners, null);
    for (Backend each : backends) {
      SlotRanges.forEach(each.slots, (from, to) -> Arrays.fill(owners, from, to + 1, each));
    }
    int owned = backends.stream().mapToInt(each -> each.slots.cardinality()).sum();
    unownedSinceMs = owned == KeySlot.COUNT ? Long.MAX_VALUE : nowMs();
  }

  private Backend backendOf(KnownShard shard) {
    if (home.is(shard)) {
      homeBackend.shard = shard;
      return homeBackend;
    }
    return Stream.concat(backends.stream(), leaving.stream())
        .filter(each -> each.shard == shard && !each.isHome())
        .findFirst()
        .orElseGet(() -> new Backend(this, shard));
  }

  private void tick() {
    timer = env.timers().schedule(TICK_MS, this::tick);
    forgetScripts(); // Another router's client may have flushed them.
    refresh(); // This node may have learned which group it belongs to.
    forEachClient(RoutedClient::tick);
    leaving.stream().filter(each -> each.lanes == 0).forEach(each -> each.relay.stop());
    leaving.removeIf(each -> each.lanes == 0);
  }

  void forEachClient(Consumer<RoutedClient> visitor) {
    List<RoutedClient> clients = new ArrayList<>();
    sessions.forEach(
        session -> {
          Attachment attachment =
              session.attachment() instanceof Bypass bypass
                  ? bypass.routed()
                  : session.attachment();
          if (attachment instanceof RoutedClient client) {
            clients.add(client);
          }
        });
    clients.stream().filter(client -> !client.session.isClosing()).forEach(visitor);
  }

  /** The clients that a shutdown has to drain. */
  public List<Session> drainable() {
    List<Session> clients = new ArrayList<>();
    forEachClient(
        client -> {
          if (!client.awaitsShutdown()) {
            clients.add(client.session);
          }
        });
    return clients;
  }

  long timeoutMs() {
    return home.site().timeoutMs();
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }
}
