package io.vigil.core.relay;

import static io.vigil.core.relay.ConnectionState.INCOMPLETE;
import static io.vigil.core.relay.ConnectionState.IN_TRANSACTION;
import static io.vigil.core.relay.ConnectionState.MONITOR;
import static io.vigil.core.relay.ConnectionState.SILENT;
import static io.vigil.core.relay.ConnectionState.TRACKING;
import static io.vigil.core.relay.ConnectionState.WATCHING;

import io.vigil.core.base.Arguments;
import io.vigil.core.relay.Outcome.Outage;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;
import java.util.function.Predicate;

/**
 * Carries out the {@link Outcome} for the clients whose commands a relay cannot finish. After
 * errors, a node closes them so that they try another, and a proxy keeps them if their connection's
 * state is certain.
 */
public final class Failures {
  /** A request that gets the error for an outage under any setting, and is otherwise unknown. */
  public static final String WHY = "vigil why";

  /** After an instant close, some libraries reconnect in a busy loop, and phpredis hangs. */
  private static final long MIN_AGE_MS = 250;

  private final Relay relay;
  private final Relay.Site site;

  Failures(Relay relay, Relay.Site site) {
    this.relay = relay;
    this.site = site;
  }

  public static boolean asksWhy(Arguments command) {
    return command.count() == 1 && command.is(0, "VIGIL WHY");
  }

  /** For a client whose held replies this node cannot release: true if it goes on waiting. */
  public boolean waits(Session session, Fate fate) {
    return Outcome.of(fate, outage(session, fate)) == Outcome.WAIT;
  }

  private Outage outage(Session session, Fate fate) {
    var settings = relay.sessions.settings();
    // An error keeps the client with the shards that serve, but only a reply can deliver a job.
    boolean delays =
        fate != Fate.POP
            && fate != Fate.BLOCKED_POP
            && session.connection() instanceof Channel.Routed lane
            && lane.delaysOtherShards();
    return new Outage(
        relay.reach.outageMs(relay.nowMs()),
        relay.reach.network(relay.nowMs()),
        delays || settings.vigilGroupClientTimeoutMs.isAssigned(),
        delays || settings.vigilGroupOutageErrors.get());
  }

  /** Call while the relay {@linkplain Relay#hasTimedOut has timed out}. */
  void timeOut(Channel channel) {
    Session session = channel.session;
    if ((session.connection() instanceof Channel.Routed lane && lane.outlastsOutage())
        || (channel.hasSentWrite() && relay.reach.isLeased(relay.nowMs()))) {
      return;
    }
    Fate fate = fate(channel);
    Outage outage = outage(session, fate);
    fate = fate == Fate.NOT_RUN ? quietFate(channel, outage) : fate;
    boolean mayWait =
        channel.ending.isOpen()
            && channel.isWhole()
            && !channel.state.has(TRACKING | MONITOR | INCOMPLETE);
    Outcome outcome =
        mayWait ? Outcome.of(fate, outage) : Outcome.withoutWaiting(fate, outage.givesErrors());
    if (outcome == Outcome.WAIT) {
      return;
    }
    String reason = CloseCode.REFUSED.text;
    boolean errors = outcome == Outcome.ERRORS || hasOnly(channel, Failures::asksWhy);
    // Libraries subscribe again after a close, but an error ends their listeners for good.
    if (errors && channel.isBusy() && !hasOnly(channel, Kind.SUBSCRIPTION)) {
      refuse(channel, reason, new Refusal(session, reason, relay.outageError()), true);
    } else if (relay.nowMs() - client(channel).createdMs() >= MIN_AGE_MS) {
      if (channel.isBusy()) {
        session.pushWriter().countError(relay.outageError());
      }
      if (errors) {
        CloseCode.REFUSED.declareFor(session); // A router then keeps its client.
      }
      channel.abandon();
      detachAndClose(channel, reason);
    }
  }

  private static Session client(Channel channel) {
    return channel.session.client() == null ? channel.session : channel.session.client();
  }

  private static Fate fate(Channel channel) {
    Fate fate = channel.unanswered.fate();
    if (!channel.isBusy() || !dependsOnAnswered(channel)) {
      return fate;
    }
    return switch (fate) {
      case NOT_RUN -> Fate.REST_NOT_RUN;
      case BLOCKED_POP -> Fate.POP;
      default -> fate;
    };
  }

  /** True if resending would repeat an answered write, or lack an answered MULTI or WATCH. */
  private static boolean dependsOnAnswered(Channel channel) {
    return channel.ending.grace != null
        || client(channel).input().followsWrite()
        || channel.state.has(IN_TRANSACTION)
        || (channel.state.has(WATCHING) && channel.unanswered.hasWrite())
        || (channel.session.connection() instanceof Channel.Routed lane && lane.hasAnsweredMulti());
  }

  /** Of a client that could resend all. A node's subscriber leaves, since another may serve it. */
  private Fate quietFate(Channel channel, Outage outage) {
    if (!channel.isBusy() && (channel.state.isPlain() || channel.state.has(IN_TRANSACTION))) {
      return Fate.IDLE;
    }
    // A subscriber's PING must not cost it the messages that the next primary replays.
    boolean pings = !site.isNode() && channel.subscribes() && hasOnly(channel, Kind.ANY);
    // An error would end a stream's listener for good.
    boolean readsStream =
        outage.givesErrors()
            && hasOnly(channel, Kind.BLOCKING)
            && hasOnly(channel, each -> each.is(0, "XREAD") || each.is(0, "XREADGROUP"));
    boolean listens =
        channel.isBusy() ? (pings || readsStream) && !outage.hasDeadline() : !site.isNode();
    return listens ? Fate.LISTENING : Fate.NOT_RUN;
  }

  /** True unless the client gets an error for a command that turns out not to have run. */
  boolean closesIfNotRun(Channel channel) {
    return !dependsOnAnswered(channel) && !outage(channel.session, Fate.NOT_RUN).givesErrors();
  }

  private boolean hasOnly(Channel channel, Kind kind) {
    return hasOnly(channel, command -> site.kindOf(command) == kind);
  }

  private static boolean hasOnly(Channel channel, Predicate<Arguments> wanted) {
    List<Boolean> results = channel.unanswered.map(wanted::test);
    return !results.isEmpty() && !results.contains(false);
  }

  /**
   * Gives up the unanswered commands for another reason than a timeout. If none is in doubt, the
   * client is only closed, and its library may resend them.
   *
   * @param mayStay whether the reason concerns only these commands
   * @return true if the channel can be opened again
   */
  boolean fail(Channel channel, String reason, boolean mayStay) {
    Session session = channel.session;
    boolean errors =
        channel.unanswered.isInDoubt()
            ? Outcome.withoutWaiting(fate(channel), !closesIfNotRun(channel)) == Outcome.ERRORS
            : mayStay && channel.ending.isOpen() && followsWrite(session);
    if (errors) {
      return refuse(channel, reason, new Refusal(session, reason), mayStay);
    }
    if (channel.unanswered.isInDoubt()) {
      channel.abandon();
    }
    detachAndClose(channel, reason);
    return false;
  }

  /** A router looks after its own client's pipeline. */
  private static boolean followsWrite(Session session) {
    return session.client() == null && session.input().followsWrite();
  }

  private boolean refuse(Channel channel, String reason, Refusal refusal, boolean mayStay) {
    Session session = channel.session;
    if (channel.unanswered.hasStoppedPrimary()) {
      relay.warnOfStop(session);
    }
    if (session.isClosing()
        || !channel.list(refusal)
        || session.connection().written().isOverflown()) {
      if (!session.isClosing() && (channel.unanswered.isInDoubt() || followsWrite(session))) {
        relay.sessions.inDoubt().reportUnanswered(session, reason);
      }
      detachAndClose(channel, reason);
      return false;
    }
    if (mayStay && !refusal.isInTransaction() && keepsState(channel)) {
      channel.keep(site.isNode() ? refusal.keep(channel.ending.grace) : null);
      if (!site.isNode() || channel.ending.grace != null) {
        if (channel.unanswered.isInDoubt()) {
          session.output().noteWrite(); // The rest of its pipeline gets errors too.
        }
        channel.skipUnanswered();
        session.pushed();
        return !session.isClosing();
      }
    }
    if (mayStay) {
      CloseCode.REFUSED.declareFor(session);
    }
    relay.remove(channel);
    session.attach(null);
    if (!channel.ending.isOpen()
        || (session.client() != null && channel.unanswered.isStreaming())) {
      refusal.close();
      session.pushed();
    } else {
      channel.ending.refusal = refusal;
      refusal.closeAfterRest();
    }
    return false;
  }

  /** True for a client whose next commands mean the same without the refused ones. */
  private boolean keepsState(Channel channel) {
    return channel.session.client() == null
        && channel.isWhole()
        && channel.ending.isOpen()
        && !channel.state.has(WATCHING | IN_TRANSACTION | SILENT | TRACKING | MONITOR | INCOMPLETE)
        && channel.unanswered.map(site::kindOf).stream().noneMatch(Failures::changesState);
  }

  private static boolean changesState(Kind kind) {
    return kind.order == Kind.Order.STATE || kind == Kind.WATCH || kind == Kind.SCRIPT_DEBUG;
  }

  private void detachAndClose(Channel channel, String reason) {
    relay.remove(channel);
    channel.session.attach(null);
    relay.close(channel.session, reason);
  }
}
