package io.vigil.core.execution;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.BlockedCommands;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.Observations;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.UpcomingKeys;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandClock;
import io.vigil.core.spec.Dispatcher;
import io.vigil.core.spec.Origin;
import io.vigil.core.tracking.Tracking;
import java.util.function.LongConsumer;

/** Runs the commands of sessions and links, one at a time, in one reused context. */
public final class CommandCore implements CommandRunner, LongCommands.Surroundings {
  private final Dispatcher dispatcher;
  private final DataInvocation invocation;
  private final Keyspace keyspace;
  private final CommandClock clock;
  private final ClientPause pause;
  private final Tracking tracking;
  private final Exclusive exclusive;
  private final UpcomingKeys upcoming = new UpcomingKeys();
  private final UserStats users;
  private ReplyGate gate;
  private LongConsumer timeWatch;
  private long fetched;

  /** Whose long command has the present turn. */
  private Session entered;

  private ExpiryMode clientExpiry = ExpiryMode.DELETE;
  private boolean importing;

  public CommandCore(
      Services services, Dispatcher dispatcher, DataInvocation invocation, Observations observed) {
    this.users = new UserStats(services, observed);
    this.dispatcher = dispatcher;
    this.invocation = invocation;
    this.keyspace = invocation.keyspace();
    this.clock = services.clock();
    this.pause = services.sessions().pause();
    this.tracking = services.tracking();
    this.exclusive = services.sessions().exclusive();
    pause.onEnd(this::serveBetweenCommands);
  }

  public UserStats users() {
    return users;
  }

  /** Binds the reply gate; once, before anything runs. */
  public void gate(ReplyGate value) {
    gate = value;
  }

  /** Sets who hears of the monotonic time, in milliseconds, before commands run. */
  public void watchTime(LongConsumer watch) {
    timeWatch = watch;
  }

  /** True while a script, or the like, has the core to itself. */
  public boolean isOccupied() {
    return exclusive.isActive();
  }

  /** Ends the wait of those who wait for a key in vain. To be called between commands. */
  public void reviewBlocked(BlockedCommands.Judge judge) {
    invocation.reviewBlocked(judge);
  }

  /** Says what clients see of due keys: it follows from the node's role. */
  public void clientExpiry(ExpiryMode mode) {
    // Every CONFIG SET comes here, also inside a transaction that has a mode of its own.
    if (mode != clientExpiry) {
      clientExpiry = mode;
      keyspace.setExpiryMode(mode);
    }
  }

  /** Says whether clients that bring data from another server see what is due. */
  public void importing(boolean value) {
    importing = value;
  }

  @Override
  public long beginBurst() {
    users.begin();
    dispatcher.beginBurst();
    clock.advance(dispatcher.boundaryNanos());
    long nowMs = dispatcher.boundaryNanos() / 1_000_000;
    if (timeWatch != null) {
      timeWatch.accept(nowMs);
    }
    return nowMs;
  }

  @Override
  public void run(Session session, Arguments arguments) {
    Origin origin = session.origin();
    invocation.begin(session, arguments, origin);
    clock.advance(dispatcher.boundaryNanos());
    keyspace.setWallMs(clock.wallMs());
    boolean keeps = importing && session.isImportSource();
    keyspace.setExpiryMode(keeps ? ExpiryMode.KEEP : expiryFor(origin));
    keyspace.countUses(!session.isNoTouch());
    gate.begin(session);
    tracking.begins(session);
    dispatcher.dispatch(invocation);
    if (session.isAsking() && !session.isBlocked()) {
      endAsking(session);
    }
    if (session.blockedReason() == BlockedReason.RUNNING) {
      tracking.suspends();
    } else {
      tracking.ends();
    }
    gate.end();
    if (origin != Origin.LOADING) {
      serveBlocked();
    }
  }

  /** Runs a command of another server, which is not answered; false when it fails. */
  public boolean apply(Session source, Arguments words) {
    long errors = source.reply().errors();
    run(source, words);
    return !source.hasFailed() && source.reply().errors() == errors;
  }

  /** ASKING holds for the next command, or for the transaction that it begins. */
  private static void endAsking(Session session) {
    Command last = session.lastCommand();
    boolean justAsked = last != null && last.spec().name().equals("asking");
    if (!justAsked && !session.inTransaction()) {
      session.asking(false);
    }
  }

  /** Serves clients that wait for a time as well, if it has come. To be called between commands. */
  public void serveDue() {
    if (!exclusive.isActive() && keyspace.blockedKeys().signalDue(clock.wallMs())) {
      serveBetweenCommands();
    }
  }

  /** Serves the clients whose keys have been signalled. */
  public void serveBetweenCommands() {
    if (exclusive.isActive()) {
      return; // Its end serves them.
    }
    beginBurst();
    keyspace.setExpiryMode(expiryFor(Origin.CLIENT));
    serveBlocked();
  }

  /**
   * Serves clients that wait for keys: not in a pause, since what they take is a write, and not in
   * the middle of a script.
   */
  public void serveBlocked() {
    if (!keyspace.blockedKeys().hasReady()
        || pause.freezesStream()
        || pause.isDraining()
        || exclusive.isActive()) {
      return;
    }
    // What was slow may have outlived the key that it made: who waits is served by the clock of
    // now.
    clock.advance(dispatcher.boundaryNanos());
    keyspace.setWallMs(clock.wallMs());
    // They write, and to a writer no key may be missing that is stored.
    if (keyspace.expiryMode() == ExpiryMode.HIDE
        || (pause.isActive() && keyspace.isLinearizable())) {
      keyspace.setExpiryMode(clientExpiry);
    }
    invocation.serveBlocked();
  }

  @Override
  public long wallMicros() {
    return clock.wallMicros();
  }

  @Override
  public void enter(Session session, long wallMicros, ExpiryMode expiryMode) {
    entered = session;
    users.begin();
    dispatcher.beginBurst();
    clock.standAt(wallMicros, dispatcher.boundaryNanos());
    keyspace.setWallMs(clock.wallMs());
    keyspace.setExpiryMode(expiryMode);
    keyspace.countUses(!session.isNoTouch());
    gate.begin(session);
    tracking.resumes(session);
  }

  @Override
  public void rest() {
    chargeTurn();
    tracking.suspends();
    gate.end();
  }

  @Override
  public void leave() {
    chargeTurn();
    tracking.ends();
    gate.end();
    tracking.burstEnds();
    clock.refresh();
    keyspace.setWallMs(clock.wallMs());
    serveBlocked();
  }

  private void chargeTurn() {
    users.charge(entered);
    entered = null;
  }

  /** While writes are paused the stream must not move, so nothing is deleted then. */
  private ExpiryMode expiryFor(Origin origin) {
    if (origin.mustObey()) {
      return ExpiryMode.KEEP;
    }
    boolean frozen = pause.isActive() && clientExpiry == ExpiryMode.DELETE;
    if (!frozen) {
      return clientExpiry;
    }
    return keyspace.isLinearizable() ? ExpiryMode.KEEP : ExpiryMode.HIDE;
  }

  @Override
  public void prepare(Session session, RequestIndex requests) {
    requests.upcoming(upcoming);
    if (upcoming.count() > 1) {
      fetched += keyspace.database(session.database()).prefetch(upcoming);
    }
    upcoming.clear();
  }

  /** A sum over what was fetched ahead; it means nothing but that the reads took place. */
  long fetched() {
    return fetched;
  }

  @Override
  public void endBurst(Session session) {
    // Everything is propagated after each command; only news of prefixes is gathered.
    tracking.burstEnds();
    users.charge(session);
  }
}
