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
 * Handles the clients whose commands a relay cannot finish: they wait, or get errors. A node then
 * closes them, after the rest of their pipeline, so that they try another. A proxy keeps them if
 * their connection's state is certain.
 */
final class Failures {
  private final Relay relay;
  private final Relay.Site site;

  Failures(Relay relay, Relay.Site site) {
    this.relay = relay;
    this.site = site;
  }

  /** Call while the relay {@linkplain Relay#hasTimedOut has timed out}. */
  void timeOut(Channel channel, boolean leased, long outageMs) {
    if (channel.session.connection() instanceof Channel.Routed lane && lane.outlastsOutage()) {
      return;
    }
    var client =
        new OutageVerdict.Snapshot(
            policy(channel, outageMs), work(channel), leased, site.primary() != null);
    if (OutageVerdict.of(client) == OutageVerdict.WAIT) {
      return;
    }
    // Libraries subscribe again after a close, but an error ends their listeners for good.
    if (channel.isBusy() && !kinds(channel).equals(EnumSet.of(Kind.SUBSCRIPTION))) {
      String error = "MASTERDOWN No primary: " + relay.problem();
      String reason = NotRun.REFUSED.text;
      refuse(channel, reason, new Refusal(channel.session, reason, error), true);
    } else {
      NotRun.REFUSED.declareFor(channel.session);
      detachAndClose(channel, NotRun.REFUSED.text);
    }
  }

  private Policy policy(Channel channel, long outageMs) {
    if (channel.isFinishing() || channel.state.has(TRACKING | MONITOR | INCOMPLETE)) {
      return Policy.DISMISS;
    }
    if (site.isNode() || outageMs >= Relay.RETENTION_MS) {
      return Policy.MOVE_ON;
    }
    boolean hasDeadline =
        relay.sessions.settings().vigilGroupClientTimeoutMs.isAssigned()
            || !channel.isWhole()
            || (channel.session.connection() instanceof Channel.Routed lane
                && lane.delaysOtherShards());
    return hasDeadline ? Policy.STAY : Policy.OUTLAST;
  }

  private Work work(Channel channel) {
    if (!channel.isBusy()) {
      if (channel.state.isPlain()) {
        return Work.NOTHING;
      }
      return channel.state.has(IN_TRANSACTION) ? Work.IDLE_IN_TRANSACTION : Work.IDLE_WITH_STATE;
    }
    if (channel.hasSentWrite()) {
      return Work.SENT_WRITE;
    }
    if (channel.subscribes()
        || (channel.servedEpoch > 0 && kinds(channel).contains(Kind.BLOCKING))) {
      return Work.LISTENING;
    }
    return channel.hasSentCommand() ? Work.SENT_READ : Work.UNSENT;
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
      return refuse(channel, reason, new Refusal(channel.session, reason), mayStay);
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
