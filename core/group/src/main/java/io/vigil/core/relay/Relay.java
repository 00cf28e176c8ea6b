package io.vigil.core.relay;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs its clients' commands on the primary of a group, each exactly once and in order, through any
 * failover. Every client is a {@link Channel} on one link.
 */
public final class Relay implements CommandRunner {
  /**
   * A request that stands in the input for one that the relay has refused, so that the error comes
   * in order and fails a transaction. Its arguments are the error, and whether to close.
   */
  public static final String REFUSED = "vigil refused";

  /** A request that the primary answers with its argument, and that runs no command. */
  public static final String SPOOL = "vigil spool";

  public static final String DATA_LOST = "the group has lost data that it may have used";

  /** For how long the primary keeps an absent relay's replies and messages, and a proxy waits. */
  public static final long RETENTION_MS = 300_000;

  private static final long FIRST_REDIAL_MS = 5;
  private static final long MAX_REDIAL_MS = 100;
  static final int MIN_OUTPUT_WINDOW = 4 * 1024;
  private static final int MAX_OUTPUT_WINDOW = 512 * 1024;

  public final Failures failures;
  public final SwitchHold switchHold = new SwitchHold(this);
  final Sessions sessions;
  final Roster roster;
  final Reach reach;
  private final Env env;
  private final Site site;
  private final String secret;

  /** The channels that have been opened, or wait to be. */
  private final Map<Long, Channel> channels = new LinkedHashMap<>();

  /** The clients that have left since the last link, for the next primary to count. */
  private final List<Departure> departures = new ArrayList<>();

  private long lastNumber;
  private Uplink link;
  private Address primary;
  private long epoch;
  private long generation;

  /** The group of the last welcome. */
  private String group = "";

  private long knownLossEpoch;
  private Runnable onLoss = () -> {};
  private Runnable onWelcome = () -> {};

  /** Why the last link to {@link #primary} has failed, or null. */
  private String failure;

  private long redialMs = FIRST_REDIAL_MS;
  private int outputWindow = MAX_OUTPUT_WINDOW;
  private Timer redial;
  private Timer tick;
  private boolean stopped;
  private boolean isSibling;
  private final ReadFloor readFloor = new ReadFloor();

  /** The relay to this process's own shard, which counts the commands for all. */
  private Relay home = this;

  private long forwardedCommands;

  /** Null on a node. */
  private NearCache cache;

  /** The process in which a relay runs. */
  public interface Site {
    /** The node to forward to, or null while there is none. See {@link Relay#review}. */
    Address primary();

    Dialer dialer();

    /** True if it has suspended a {@link Route#LOCAL_READ}, which will be routed again. */
    default boolean postponesRead(Session session, Arguments command) {
      return false;
    }

    /** For how long clients wait without a primary. */
    long timeoutMs();

    /** A link that is silent for longer is dialed again. */
    default long silenceMs() {
      return LinkPolicy.RELAY.silenceMs();
    }

    /** True while {@link #primary} is in a slow command. Neither timeout runs then. */
    boolean isPrimaryBusy();

    /** See {@link Outcome#isSilence}. */
    boolean isNetworkSilent();

    /** True for a proxy that is cut off from all nodes. */
    default boolean hearsNoNode() {
      return false;
    }

    /** For the error that they then get: why {@link #primary} is null. */
    String problem();

    Route route(Session session, Arguments command);

    Routing.Kind kindOf(Arguments command);

    /** Runs a command whose route allows that. */
    void runLocally(Session session, Arguments command);

    /** Who a client is for local commands once the primary knows it as {@code user}; not null. */
    Identity identity(String user);

    /** True for a node of the group, which the primary believes when it names a client's user. */
    default boolean isNode() {
      return false;
    }

    /** The group of a node that forwards to another shard; empty if it is unsure; else null. */
    default String shardId() {
      return null;
    }

    /** False for a connection that another node or a proxy has opened. */
    default boolean isClient(Session session) {
      return true;
    }

    /** Visits the sessions that stand for this process's connections on the primary. */
    default void forEachClient(Sessions sessions, Consumer<Session> visitor) {
      sessions.forEach(
          session -> {
            if (!session.isRepresented()) {
              visitor.accept(session);
            }
          });
    }

    /** Null where no command is ever denied. */
    default AclLog aclLog() {
      return null;
    }

    /** True if it needs a {@link Relay#welcome} even without channels. */
    default boolean awaitsWelcome() {
      return false;
    }
  }

  /** {@code secret} must be unguessable, and new at each start. */
  public Relay(Env env, Sessions sessions, Site site, String secret) {
    this(env, sessions, secret, site);
    sessions.firstId(Greeting.firstClientId(Greeting.idOf(secret)));
  }

  /** This process's relay to another shard. */
  public Relay sibling(Site other) {
    Relay sibling = new Relay(env, sessions, secret, other);
    sibling.isSibling = true;
    sibling.home = this;
    return sibling;
  }

  private Relay(Env env, Sessions sessions, String secret, Site site) {
    this.env = env;
    this.sessions = sessions;
    this.site = site;
    this.secret = secret;
    this.roster = new Roster(sessions, site);
    this.failures = new Failures(this, site);
    this.reach = new Reach(site, nowMs());
  }

  // ---- commands

  @Override
  public long beginBurst() {
    return nowMs();
  }

  @Override
  public void run(Session session, Arguments command) {
    Channel channel = channelOf(session);
    if (cache != null
        && cache.isActive()
        && session.client() == null
        && cache.answers(session, channel.state, command, key -> this)) {
      return;
    }
    Route route = isSpool(session, command) ? Route.READ : site.route(session, command);
    if (sessions.pause().isStopping() && channel.holdsPop(command)) {
      return;
    }
    if (channel.unanswered.areDiagnostics() != (route == Route.DIAGNOSTIC) && channel.isBusy()) {
      // Diagnostics travel alone, so that they can be taken back. Earlier replies may also change
      // the client's name or user, and with them the route.
      channel.hold(Channel.Hold.ANSWERS, command);
      return;
    }
    if (prefersLocal(channel, route)) {
      if (channel.isBusy()) {
        channel.hold(Channel.Hold.ANSWERS, command);
        return;
      }
      if (LocalCommands.mayRun(channel.state, route)) {
        if (route != Route.LOCAL_READ || !site.postponesRead(session, command)) {
          LocalCommands.run(this, site, channel, command);
        }
        return;
      }
    }
    if (channel.isWindowFull()) {
      channel.hold(Channel.Hold.WINDOW, command);
    } else if (admits(channel, command)) {
      channel.append(command, session.parser(), route);
      home.forwardedCommands++;
      if (session.needsAuthentication()) {
        channel.hold(Channel.Hold.ANSWERS, null); // The answer decides how the rest is parsed.
      }
    }
  }

  /**
   * Takes short commands for the primary without parsing them again; false if they must pass
   * through {@code session}. None may be {@link Route#UNREPEATABLE}. Call {@link #endOffers} next.
   *
   * @param writesLength up to the end of the last {@link Route#WRITE}
   */
  public boolean offer(
      Session session, byte[] commands, int offset, int length, int writesLength, int count) {
    if (!(session.attachment() instanceof Channel channel)
        || session.isBlocked()
        || sessions.pause().isStopping()
        || session.parser().pendingBytes() > 0
        || session.needsAuthentication()
        || channel.isWindowFull()
        || budget().isUnderPressure()) {
      return false;
    }
    channel.append(commands, offset, length, writesLength);
    home.forwardedCommands += count;
    return true;
  }

  public void endOffers(Session session) {
    session.input().noteInteraction();
    endBurst(session);
    sessions.noteMemory(session);
  }

  public static boolean isSpool(Session session, Arguments request) {
    return request.is(0, "VIGIL SPOOL") && request.count() == 2 && !session.needsAuthentication();
  }

  private Channel channelOf(Session session) {
    if (session.attachment() instanceof Channel channel) {
      return channel;
    }
    Channel channel =
        new Channel(this, session, ConnectionState.INITIAL.updatedFrom(session), new Attempts());
    boolean isDefault = !site.isNode() || session.identity() == sessions.defaultIdentity();
    channel.presumed =
        session.needsAuthentication() || (isDefault && session.identity().hasNoPassword());
    session.attach(channel);
    return channel;
  }

  /**
   * Starts a new session with the state that its client has reached in another.
   *
   * @param password of a login that the primary must check, or null
   */
  public void begin(Session session, ConnectionState state, String password) {
    mirror(session, state);
    Channel channel = channelOf(session);
    channel.state = state;
    channel.password = password;
    channel.presumed &= password == null;
  }

  /** Lets {@code other}, a new session, send commands as {@code client}, which has a channel. */
  public void shareLogin(Session client, Session other) {
    Channel original = channelOf(client);
    other.authenticated(client.identity());
    Channel channel = channelOf(other);
    channel.presumed = original.presumed;
    channel.password = original.password;
  }

  private boolean prefersLocal(Channel channel, Route route) {
    return switch (route) {
      case LOCAL, LOCAL_READ -> true;
      case PROBE, EITHER ->
          !channel.isBusy()
              && (primary == null
                  || failure != null
                  || (route == Route.PROBE && !channel.isForwarded()));
      case DIAGNOSTIC, READ, WRITE, UNREPEATABLE -> false;
    };
  }

  /** False if the command waits for memory to be copied, or has been refused. */
  private boolean admits(Channel channel, Arguments command) {
    long bytes = command.totalBytes();
    if (bytes <= MemoryBudget.SMALL_BYTES) {
      return true;
    }
    long needed = MemoryBudget.arrayBytes(bytes + 2L * channel.input().size());
    if (needed <= budget().availableBytes()) {
      return true;
    }
    if (channel.isBusy()) {
      channel.hold(Channel.Hold.ANSWERS, command);
    } else if (!channel
        .session
        .memory()
        .retryWith(MemoryDemand.ofBuffers(needed + budget().floorBytes()))) {
      channel.append(Arguments.of(REFUSED, budget().refusal(), ""), null, Route.READ);
    }
    return false;
  }

  @Override
  public RequestStream stream(Session session, Arguments outline) {
    Channel channel = channelOf(session);
    Route route = site.route(session, outline);
    if (route != Route.READ && route != Route.WRITE) {
      return null;
    }
    home.forwardedCommands++;
    return channel.stream(route);
  }

  @Override
  public boolean refuses(Session session, String error, boolean closes) {
    if (!(session.attachment() instanceof Channel channel)
        || (!channel.isBusy() && (closes || channel.state.isPlain()))) {
      return false;
    }
    channel.append(
        Arguments.of(REFUSED, error == null ? "" : error, closes ? "close" : ""), null, Route.READ);
    if (closes) {
      session.input().divert((buffer, offset, length) -> {});
    }
    return true;
  }

  @Override
  public void endBurst(Session session) {
    if (session.attachment() instanceof Channel channel && channel.isBusy()) {
      submit(channel);
    }
  }

  private void submit(Channel channel) {
    if (channel.transfer == null && channel.number == 0) {
      channel.number = ++lastNumber;
      channels.put(channel.number, channel);
    }
    if (channel.transfer == null && welcome() != null && !open(channel, true)) {
      return;
    }
    if (channel.transfer != null) {
      channel.send();
    } else if (hasTimedOut()) {
      failures.timeOut(channel);
    }
    if (link == null) {
      review();
    }
  }

  /** Opens the channel on the current link; false if its client is held back or closed instead. */
  private boolean open(Channel channel, boolean repliesAreKnown) {
    if (switchHold.holds(channel.session)) {
      return false;
    }
    String objection = channel.objectionToResuming(epoch, repliesAreKnown);
    if (objection != null) {
      return reopen(channel, objection);
    }
    channel.open(link);
    return true;
  }

  /** Opens the channel without its unanswered commands; false if its client is closed instead. */
  boolean reopen(Channel channel, String reason) {
    return failures.fail(channel, reason, !channel.state.has(ConnectionState.INCOMPLETE))
        && open(channel, true);
  }

  /** Makes the client's own session equal to that on the primary, for local commands. */
  void mirror(Channel channel) {
    mirror(channel.session, channel.state);
  }

  /** Gives {@code session} the settings and the user of {@code state}. */
  public void mirror(Session session, ConnectionState state) {
    state.applySettings(session);
    if (state.user() == null) {
      session.disown();
    } else {
      session.authenticated(site.identity(state.user()));
    }
  }

  // ---- clients that this process serves itself, before or after

  /**
   * Forwards the further commands of a client that this process has served as the primary.
   *
   * @param servedEpoch in which it did
   * @param transaction the commands of its open transaction
   * @param messagesFrom see {@link Opening#messagesFrom}
   */
  public Channel takeOver(
      Session session,
      long servedEpoch,
      ConnectionState state,
      byte[] transaction,
      Wait blocked,
      long messagesFrom,
      Attempts attempts) {
    Channel channel = new Channel(this, session, state, attempts);
    channel.takeOver(transaction, blocked, messagesFrom);
    channel.servedEpoch = servedEpoch;
    session.attach(channel);
    mirror(channel);
    if (session.input().hasEnded()) {
      channel.inputEnded();
    }
    if (!state.isPlain()) {
      submit(channel);
    }
    return channel;
  }

  /** Forgets a channel, whose client has left or is served otherwise from now on. */
  public void remove(Channel channel) {
    Departure departure = channel.ending.departure;
    if (channel.transfer != null) {
      link.sendClose(channel.number, departure);
      link.feed.audiences.remove(channel);
      channel.transfer.useWindow(0);
      channel.transfer = null;
    } else if (departure != null) {
      departures.add(departure);
    }
    channel.ending.departure = null;
    channels.remove(channel.number);
    channel.number = 0;
  }

  public void takeDepartures(Consumer<Departure> taker) {
    departures.forEach(taker);
    departures.clear();
  }

  /** Closes a client after its replies, and after errors if a command is in doubt. */
  public void close(Channel channel, String reason) {
    failures.fail(channel, reason, false);
  }

  public void close(Session session, String reason) {
    if (!session.isClosing()) {
      String address = session.connection().remoteAddress();
      env.log().verbose("Closing the relayed client " + address + ": " + reason);
      session.dismiss(reason);
    }
  }

  void closeForLackOfMemory(Collection<Channel> subscribers) {
    if (!subscribers.isEmpty()) {
      env.log()
          .warning(
              "Closing "
                  + subscribers.size()
                  + " subscribers: there was no memory for their messages.");
      List.copyOf(subscribers).forEach(each -> close(each, "there was no memory for its messages"));
    }
  }

  /** Names a client whose command a primary was still running when it lost its role. */
  public void warnOfStop(Session session) {
    env.log()
        .warning(
            (site.isNode() && session.client() == null ? "Closing" : "Refusing")
                + " the client "
                + InDoubt.describe(session)
                + " user="
                + (session.attachment() instanceof Channel channel
                    ? channel.state.user()
                    : session.identity().name())
                + ": "
                + Suspicion.OBJECTION
                + ".");
  }

  public void cache(NearCache value) {
    cache = value;
  }

  /** Null on a node. */
  public NearCache cache() {
    return home.cache;
  }

  CacheLease cacheLease() {
    return link == null ? null : link.cache;
  }

  public ReadFloor readFloor() {
    return readFloor;
  }

  /** A client has been given messages from before {@code offset} of the primary's stream. */
  void delivered(long offset) {
    if (!isSibling) {
      readFloor.delivered(epoch, offset);
    } else {
      home.readFloor.deliveredFromOtherShard();
    }
  }

  public List<Channel> channels() {
    return List.copyOf(channels.values());
  }

  /** True if the group, in this state, would still have any reply that it has recorded for us. */
  public boolean repliesAreKnown(boolean hasReplies, long tableGeneration) {
    return hasReplies || tableGeneration == generation;
  }

  // ---- the link

  /** Null unless a primary has accepted the current link. */
  public Welcome welcome() {
    return link == null ? null : link.welcome();
  }

  /** Call when {@link Site#primary} or {@link Site#awaitsWelcome} may have changed. */
  public void review() {
    Address now = site.primary();
    if (now == null ? primary != null : !now.equals(primary)) {
      primary = now;
      dropLink("the primary has changed");
      failure = null;
      redialMs = FIRST_REDIAL_MS;
      cancelRedial();
      if (now == null) {
        reach.lost(nowMs());
      } else if (hasTimedOut() || (channels.isEmpty() && !site.awaitsWelcome())) {
        reach.linked(); // Clients wait for this primary, however long there has been none.
      }
    }
    if (stopped) {
      return;
    }
    // Even without channels there is a link, on which the primary asks for the roster.
    if (link == null && primary != null && redial == null) {
      reach.lost(nowMs());
      Greeting greeting =
          new Greeting(secret, epoch, site.isNode(), Frame.REVISION, site.shardId());
      link = new Uplink(this, env.clock(), primary, greeting);
      link.dial(site.dialer(), primary, LinkPolicy.RELAY);
    }
    if (tick == null) {
      tick = env.timers().schedule(Reach.TICK_MS, this::tick);
    }
  }

  /** This process has been the primary or starting, so its clients have not waited yet. */
  public void restartTimeout() {
    reach.linked();
    reach.lost(nowMs());
  }

  /** For how long the primary has owed a welcome, or the reply to a ping. */
  public long replyDelayMs() {
    return welcome() == null ? reach.outageMs(nowMs()) : Math.max(0, nowMs() - link.pingedMs());
  }

  /** True once clients have waited for a primary for as long as they should. */
  public boolean hasTimedOut() {
    return reach.hasTimedOut(nowMs());
  }

  /** The listener runs when the group reports a new loss of writes, before any command is sent. */
  public void onLoss(Runnable listener) {
    onLoss = listener;
  }

  /** Closes the clients that may have seen writes which were lost before {@code lossEpoch}. */
  public void closeOutdated(long lossEpoch) {
    if (lossEpoch == 0) {
      return;
    }
    if (lossEpoch != knownLossEpoch) {
      knownLossEpoch = lossEpoch;
      onLoss.run();
    }
    site.forEachClient(
        sessions,
        session -> {
          if (session.attachment() instanceof Channel channel
              && channel.servedEpoch > 0
              && channel.servedEpoch < lossEpoch) {
            close(channel, DATA_LOST);
          }
        });
  }

  /** After a timeout any primary is accepted, also one that lacks the waiting clients' records. */
  private void closeStrangers(Welcome welcome) {
    for (Channel channel : channels()) {
      if ((channel.hasSentWrite() || channel.listens())
          && (channel.servedEpoch > welcome.epoch()
              || !(group.isEmpty() || group.equals(welcome.group())))) {
        close(channel, DATA_LOST);
      }
    }
  }

  void welcomed(Welcome welcome) {
    closeOutdated(welcome.lossEpoch());
    if (epoch == 0) {
      closeStrangers(welcome);
    }
    group = welcome.group();
    boolean known = repliesAreKnown(welcome.hasReplies(), welcome.generation());
    generation = welcome.generation();
    epoch = welcome.epoch();
    failure = null;
    redialMs = FIRST_REDIAL_MS;
    reach.linked();
    updateWindow();
    channels().stream().filter(Channel::hasStrandedDiagnostics).forEach(Channel::takeBack);
    channels().forEach(channel -> open(channel, known));
    takeDepartures(each -> link.sendClose(each.channel(), each));
    link.begin();
    link.send(Frame.RESUMED);
    channels().forEach(Channel::send);
    if (switchHold.isActive()) {
      env.timers().schedule(SwitchHold.LENGTH_MS, this::endHold);
    }
    onWelcome.run();
  }

  private void endHold() {
    switchHold.end();
    channels().stream().filter(channel -> channel.transfer == null).forEach(this::submit);
  }

  public void onWelcome(Runnable listener) {
    onWelcome = listener;
  }

  /**
   * Until when the commands of a client whose input has ended may start. What was read after a
   * stall is of unknown age, and the client may have repeated it elsewhere. So may one that has
   * given up waiting, or that leaves at a switch.
   */
  public long startDeadlineMs(Session session) {
    long readMs = session.lastInteractionMs();
    boolean mayResend =
        reach.followsStall(readMs) || session.hasGivenUp() || switchHold.holds(session);
    return mayResend ? readMs - Reach.PROMPT_MS : readMs + Reach.PROMPT_MS;
  }

  void generation(long value) {
    generation = value;
  }

  /** A proxy has no other source of the group's {@code timeout}. */
  void idleTimeout(long seconds) {
    if (!site.isNode() && !isSibling) {
      sessions.settings().timeoutSeconds.adjust(seconds);
    }
  }

  void linkFailed(String reason) {
    if (!reason.equals(failure)) {
      env.log().verbose("Cannot forward to " + primary + ": " + reason);
    }
    dropLink(reason);
    failure = reason;
    redial =
        env.timers()
            .schedule(
                redialMs,
                () -> {
                  redial = null;
                  review();
                });
    redialMs = Math.min(2 * redialMs, MAX_REDIAL_MS);
  }

  private void dropLink(String reason) {
    if (link != null) {
      link.close(reason);
      link.feed.release();
      if (link.cache != null) {
        link.cache.close();
      }
      link = null;
      channels.values().forEach(Channel::linkLost);
      reach.lost(nowMs());
    }
  }

  private void cancelRedial() {
    Timer.cancelIfSet(redial);
    redial = null;
  }

  private void tick() {
    tick = null;
    reach.tick(nowMs());
    if (link != null && reach.givesUp(link, nowMs())) {
      linkFailed("no reply");
    } else if (link != null) {
      link.ping();
    }
    updateWindow();
    boolean timedOut = hasTimedOut();
    for (Channel channel : channels()) {
      if (channel.hasStrandedDiagnostics()) {
        channel.takeBack();
      } else if (channel.transfer == null && channel.isAbandoned()) {
        close(channel, Channel.ABANDONED);
      } else if (timedOut) {
        failures.timeOut(channel);
      } else {
        channel.tick();
      }
    }
    if (timedOut && !reach.isLeased(nowMs())) {
      epoch = 0; // No primary can start a command any more, and the group may be formed anew.
    }
    review();
  }

  /** The error that says why there is no link. */
  public String outageError() {
    String detail = failure == null ? "" : ": " + failure;
    return "MASTERDOWN No primary: "
        + (primary == null ? site.problem() : primary + " does not serve" + detail);
  }

  public void stop() {
    stopped = true;
    dropLink("stopped");
    cancelRedial();
    Timer.cancelIfSet(tick);
  }

  // ---- for the channels

  Channel channel(long number) {
    return channels.get(number);
  }

  /** What all channels may be sent at once has to fit in the memory budget. */
  private void updateWindow() {
    long share = budget().slackBytes() / (4L * Math.max(channels.size(), 16));
    outputWindow = Arithmetic.clamp(share, MIN_OUTPUT_WINDOW, MAX_OUTPUT_WINDOW);
    // With the smallest window, a long reply would take hundreds of round trips.
    long inReply = channels.values().stream().filter(each -> each.output.isInReply()).count();
    int wide =
        Arithmetic.clamp(budget().freeBytes() / (4 * Math.max(inReply, 4)), 0, MAX_OUTPUT_WINDOW);
    for (Channel each : channels.values()) {
      if (each.transfer != null) {
        each.transfer.longReplyWindow = each.output.isInReply() ? wide : 0;
      }
    }
  }

  int outputWindow() {
    return outputWindow;
  }

  long epoch() {
    return epoch;
  }

  MemoryBudget budget() {
    return sessions.budget();
  }

  long nowMs() {
    return env.clock().monotonicMs();
  }

  // ---- INFO

  public int forwardedClients() {
    return channels.size();
  }

  public long bufferBytes() {
    return channels.values().stream().mapToLong(Channel::heapBytes).sum();
  }

  public long forwardedCommands() {
    return forwardedCommands;
  }

  public void resetStatistics() {
    forwardedCommands = 0;
  }
}
