package io.vigil.core.relay;

import static io.vigil.core.relay.ConnectionState.INCOMPLETE;
import static io.vigil.core.relay.ConnectionState.IN_TRANSACTION;
import static io.vigil.core.relay.ConnectionState.MONITOR;
import static io.vigil.core.relay.ConnectionState.SILENT;
import static io.vigil.core.relay.ConnectionState.TRACKING;
import static io.vigil.core.relay.ConnectionState.WATCHING;

import io.vigil.core.env.Timers;
import io.vigil.core.relay.OutageVerdict.Policy;
import io.vigil.core.relay.OutageVerdict.Work;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.EnumSet;
import java.util.Set;

/**
 * Handles the clients whose commands a relay cannot finish: they wait, or get errors. A node then
 * closes them, after any {@link PipelineGrace}, so that they try another. A proxy keeps them if
 * their connection's state is certain.
 */
final class Failures {
  private final Relay relay;
  private final Relay.Site site;
  private final Timers timers;

  Failures(Relay relay, Relay.Site site, Timers timers) {
    this.relay = relay;
    this.site = site;
    this.timers = timers;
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
      refuse(channel, NotRun.REFUSED.text, "MASTERDOWN No primary: " + relay.problem(), true);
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
      return refuse(channel, reason, InDoubt.notApplied(reason), mayStay);
    }
    detachAndClose(channel, reason);
    return false;
  }

  private boolean refuse(Channel channel, String reason, String error, boolean mayStay) {
    Session session = channel.session;
    if (channel.hasStoppedPrimary()) {
      relay.warnOfStop(session);
    }
    if (session.isClosing()) {
      detachAndClose(channel, reason);
      return false;
    }
    Refusal refusal = channel.refusal();
    if (refusal != null) {
      refusal.write(session, reason, error);
    }
    if (refusal == null || session.connection().written().isOverflown()) {
      if (channel.hasUnknownOutcome() || channel.followsWrite()) {
        relay.sessions.inDoubt().reportUnanswered(session, reason);
      }
      detachAndClose(channel, reason);
      return false;
    }
    boolean stays =
        mayStay
            && !refusal.unfinished()
            && keepsState(channel)
            && (!site.isNode() || awaitsPipeline(refusal, channel, reason));
    if (stays) {
      channel.skipUnanswered();
    } else {
      closeAfter(refusal, channel, reason, error, mayStay);
    }
    session.pushed();
    return stays && !session.isClosing();
  }

  private boolean awaitsPipeline(Refusal refusal, Channel channel, String reason) {
    PipelineGrace.Batch batch = batch(refusal, channel);
    if (channel.grace == null) {
      if (!isInPipeline(refusal, channel)) {
        return false;
      }
      channel.awaitPipeline(batch);
    }
    PipelineGrace.Verdict verdict = channel.grace.after(batch, relay.nowMs());
    if (verdict == PipelineGrace.Verdict.CUT) {
      relay.sessions.inDoubt().reportUnanswered(channel.session, reason);
    }
    return verdict == PipelineGrace.Verdict.KEEP;
  }

  private static PipelineGrace.Batch batch(Refusal refusal, Channel channel) {
    return new PipelineGrace.Batch(
        refusal.inDoubt() + refusal.notApplied(),
        channel.unansweredBytes(),
        channel.session.input().hasMore());
  }

  /** True if more may follow of a pipeline with a write that may have been applied. */
  private static boolean isInPipeline(Refusal refusal, Channel channel) {
    PipelineGrace.Batch batch = batch(refusal, channel);
    return batch.mayBePart()
        && (refusal.inDoubt() > 0 || (channel.servedEpoch > 0 && batch.isPipelined()))
        && !channel.state.has(SILENT);
  }

  private void closeAfter(
      Refusal refusal, Channel channel, String reason, String error, boolean mayStay) {
    Session session = channel.session;
    if (mayStay) {
      NotRun.REFUSED.declareFor(session);
    }
    relay.remove(channel);
    session.attach(null);
    boolean isLane = session.client() != null; // Its router keeps the client.
    if (channel.isFinishing() || (isLane && channel.isStreaming())) {
      lingerAndClose(session, reason);
      return;
    }
    refusal.writeUnfinished(session, error);
    boolean inPipeline =
        session.input().hasMore()
            && isInPipeline(refusal, channel)
            && (channel.grace == null || !keepsState(channel));
    if (isLane || !(inPipeline || refusal.unfinished())) {
      if (!isLane && channel.grace == null && isInPipeline(refusal, channel)) {
        relay.sessions.inDoubt().reportIfCutOff(session, reason);
      }
      lingerAndClose(session, reason);
      return;
    }
    channel.refusedClient = refuseRest(session, reason, error, refusal.unfinished());
    if (inPipeline) {
      awaitPipeline(channel.refusedClient, session, reason);
    }
  }

  void closeAfterPipeline(Session session, String reason) {
    awaitPipeline(refuseRest(session, reason, InDoubt.notApplied(reason), false), session, reason);
  }

  private void awaitPipeline(RefusedClient rest, Session session, String reason) {
    rest.awaitPipeline(timers, () -> relay.sessions.inDoubt().reportUnanswered(session, reason));
  }

  private RefusedClient refuseRest(
      Session session, String reason, String error, boolean inTransaction) {
    var rest =
        new RefusedClient(session, error, inTransaction, () -> lingerAndClose(session, reason));
    session.input().dialog(rest);
    session.input().resume();
    return rest;
  }

  private void lingerAndClose(Session session, String reason) {
    relay.sessions.inDoubt().linger(session);
    relay.close(session, reason);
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
