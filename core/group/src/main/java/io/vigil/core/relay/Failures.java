package io.vigil.core.relay;

import static io.vigil.core.relay.ConnectionState.INCOMPLETE;
import static io.vigil.core.relay.ConnectionState.IN_TRANSACTION;
import static io.vigil.core.relay.ConnectionState.MONITOR;
import static io.vigil.core.relay.ConnectionState.SILENT;
import static io.vigil.core.relay.ConnectionState.TRACKING;
import static io.vigil.core.relay.ConnectionState.WATCHING;

import io.vigil.core.relay.OutageVerdict.Policy;
import io.vigil.core.relay.OutageVerdict.Work;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.EnumSet;
import java.util.Set;

/**
 * Handles the clients whose commands a relay cannot finish: they wait, get errors, or are closed.
 * After errors, a node closes them so that they try another, and a proxy keeps them if their
 * connection's state is certain.
 */
final class Failures {
  /** After an instant close, some libraries reconnect in a busy loop, and phpredis hangs. */
  private static final long MIN_WAIT_MS = 250;

  private final Relay relay;
  private final Relay.Site site;

  /** Its next connection logs in before it names its library, and must get no error either. */
  boolean hasClosedWorker;

  Failures(Relay relay, Relay.Site site) {
    this.relay = relay;
    this.site = site;
  }

  /** Call while the relay {@linkplain Relay#hasTimedOut has timed out}. */
  void timeOut(Channel channel, boolean leased, boolean silent) {
    if (channel.session.connection() instanceof Channel.Routed lane && lane.outlastsOutage()) {
      return;
    }
    Set<Kind> kinds = kinds(channel);
    Worker worker = worker(channel, kinds);
    boolean onProxy = !site.isNode() && !relay.hasOutlastedRetention();
    Policy policy = policy(channel);
    Work work = work(channel, kinds, policy);
    var client = new OutageVerdict.Snapshot(policy, work, worker, onProxy, silent, leased);
    if (OutageVerdict.of(client) == OutageVerdict.WAIT) {
      return;
    }
    String reason = NotRun.REFUSED.text;
    boolean closesWorker = isClosedInstead(channel, worker, kinds);
    // Libraries subscribe again after a close, but an error ends their listeners for good.
    if (channel.isBusy() && !closesWorker && !kinds.equals(EnumSet.of(Kind.SUBSCRIPTION))) {
      String error = "MASTERDOWN No primary: " + relay.problem();
      refuse(channel, reason, new Refusal(channel.session, reason, error), true);
    } else if (relay.nowMs() - channel.session.lastInteractionMs() >= MIN_WAIT_MS) {
      hasClosedWorker |= closesWorker;
      if (!closesWorker) {
        NotRun.REFUSED.declareFor(channel.session); // A router would keep a worker, and fail it.
      }
      channel.abandon();
      detachAndClose(channel, reason);
    }
  }

  private Policy policy(Channel channel) {
    if (channel.isFinishing() || channel.state.has(TRACKING | MONITOR | INCOMPLETE)) {
      return Policy.DISMISS;
    }
    boolean hasDeadline =
        relay.hasOutlastedRetention()
            || (!site.isNode() && relay.sessions.settings().vigilGroupClientTimeoutMs.isAssigned())
            || !channel.isWhole()
            || (channel.session.connection() instanceof Channel.Routed lane
                && lane.delaysOtherShards());
    return hasDeadline ? Policy.EXPIRE : Policy.OUTLAST;
  }

  private static Work work(Channel channel, Set<Kind> kinds, Policy policy) {
    // A subscriber's PING must not cost it the messages that the next primary replays.
    boolean pings = channel.subscribes() && kinds.equals(EnumSet.of(Kind.ANY));
    if (!channel.isBusy() || (pings && policy == Policy.OUTLAST)) {
      boolean isFree = channel.state.isPlain() || channel.state.has(IN_TRANSACTION);
      return isFree ? Work.NOTHING : Work.IDLE_WITH_STATE;
    }
    if (channel.hasSentWrite()) {
      return Work.SENT_WRITE;
    }
    boolean listens =
        channel.subscribes() || (channel.servedEpoch > 0 && kinds.contains(Kind.BLOCKING));
    return listens || channel.hasSentCommand() ? Work.READING : Work.UNSENT;
  }

  private Worker worker(Channel channel, Set<Kind> kinds) {
    boolean isHandshake =
        channel.servedEpoch == 0
            && channel.state.libraryName() == null
            && EnumSet.of(Kind.LOGIN, Kind.STATE, Kind.ANY).containsAll(kinds);
    return hasClosedWorker && isHandshake && channel.isBusy() && channel.isWhole()
        ? Worker.RECONNECTS
        : channel.worker();
  }

  /** True for a worker that gets a close where other clients get errors. */
  private static boolean isClosedInstead(Channel channel, Worker worker, Set<Kind> kinds) {
    boolean mayResend =
        !(channel.hasUnknownOutcome() || channel.followsWrite())
            || kinds.equals(EnumSet.of(Kind.BLOCKING));
    return worker == Worker.WAITS || (worker == Worker.RECONNECTS && mayResend);
  }

  /** True if all of its unanswered commands are blocking ones. */
  boolean onlyBlocks(Channel channel) {
    return kinds(channel).equals(EnumSet.of(Kind.BLOCKING));
  }

  private Set<Kind> kinds(Channel channel) {
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    if (channel.isWhole()) {
      channel.forEachUnanswered(command -> kinds.add(site.kindOf(command)));
    }
    return kinds;
  }

  /**
   * Gives up the unanswered commands for another reason than a timeout. If none is in doubt, the
   * client is only closed, and its library may resend them.
   *
   * @param mayStay whether the reason concerns only these commands
   * @return true if the channel can be opened again
   */
  boolean fail(Channel channel, String reason, boolean mayStay) {
    // At a shutdown, as with Redis, a blocked worker is only closed, so that it goes on elsewhere.
    if (channel.hasUnknownOutcome()
        || (mayStay && channel.followsWrite() && !channel.isFinishing())) {
      if (!isClosedInstead(channel, channel.worker(), kinds(channel))) {
        return refuse(channel, reason, new Refusal(channel.session, reason), mayStay);
      }
      channel.abandon();
    }
    detachAndClose(channel, reason);
    return false;
  }

  private boolean refuse(Channel channel, String reason, Refusal refusal, boolean mayStay) {
    Session session = channel.session;
    if (channel.hasStoppedPrimary()) {
      relay.warnOfStop(session);
    }
    if (session.isClosing()
        || !channel.list(refusal)
        || session.connection().written().isOverflown()) {
      if (!session.isClosing() && (channel.hasUnknownOutcome() || channel.followsWrite())) {
        relay.sessions.inDoubt().reportUnanswered(session, reason);
      }
      detachAndClose(channel, reason);
      return false;
    }
    if (mayStay && !refusal.isInTransaction() && keepsState(channel)) {
      channel.grace = site.isNode() ? refusal.keep(channel.grace) : null;
      if (!site.isNode() || channel.grace != null) {
        channel.skipUnanswered();
        session.pushed();
        return !session.isClosing();
      }
    }
    if (mayStay) {
      NotRun.REFUSED.declareFor(session);
    }
    relay.remove(channel);
    session.attach(null);
    if (channel.isFinishing() || (session.client() != null && channel.isStreaming())) {
      refusal.close();
      session.pushed();
    } else {
      channel.refusal = refusal;
      refusal.closeAfterRest();
    }
    return false;
  }

  /** True for a client whose next commands mean the same without the refused ones. */
  private boolean keepsState(Channel channel) {
    return channel.session.client() == null
        && channel.isWhole()
        && !channel.isFinishing()
        && !channel.state.has(WATCHING | IN_TRANSACTION | SILENT | TRACKING | MONITOR | INCOMPLETE)
        && kinds(channel).stream().noneMatch(Failures::changesState);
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
