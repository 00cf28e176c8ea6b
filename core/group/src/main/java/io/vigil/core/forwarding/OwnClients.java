package io.vigil.core.forwarding;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Sequences;
import io.vigil.core.relay.Attempts;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.EpochEnd;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Suspicion;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.PipelineGrace;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * The clients connected to this node, as it begins and stops serving.
 *
 * <pre>
 *   Journal --freeze--> in doubt --the end of its epoch is known--> Channel
 *      ^                                                               |
 *      '---------------------- this node serves: adopt ----------------'
 * </pre>
 */
final class OwnClients {
  /** As a surviving offset: this node serves again, and has lost nothing. */
  static final long SAME_EPOCH = Long.MAX_VALUE;

  final CommandRunner core;
  final Forwarding node;
  private final List<Journal> listed = new ArrayList<>();
  private final Set<Journal> frozen = new LinkedHashSet<>();

  OwnClients(Forwarding node) {
    this.node = node;
    this.core = node.core;
  }

  Journal begin(Session session) {
    Journal journal = new Journal(this, session, null, new Attempts());
    session.attach(journal);
    return journal;
  }

  // ---- while this node serves

  void list(Journal journal) {
    journal.listed = true;
    if (journal.frozenEpoch == 0) {
      listed.add(journal);
    }
  }

  /** Drops the commands whose replies have been released. */
  void sweep(long committed) {
    int kept = 0;
    for (int i = 0; i < listed.size(); i++) {
      Journal journal = listed.get(i);
      if (journal.sweep(committed)) {
        journal.listed = false;
      } else if (kept++ != i) {
        listed.set(kept - 1, journal);
      }
      if (node.sessions.memory().countsTransit(journal.session)) {
        if (node.sessions.budget().isUnderPressure()) {
          journal.release();
        }
        node.sessions.noteMemory(journal.session);
      }
    }
    while (listed.size() > kept) {
      Sequences.removeLast(listed);
    }
  }

  void tick(long committed) {
    node.sessions.forEach(
        session -> {
          if (session.attachment() instanceof Journal journal && !journal.listed) {
            if (journal.sweep(committed)) {
              journal.release();
            } else {
              list(journal);
            }
            node.sessions.noteMemory(session);
          }
        });
  }

  /** True if a transaction is the cause of whatever happens now. */
  boolean isInExec() {
    return node.propagation.isInUnit() && !node.sessions.exclusive().isActive();
  }

  long offset() {
    return node.offset();
  }

  long nowMs() {
    return node.nowMs();
  }

  long busyPeriods() {
    return node.env.network().busyPeriods();
  }

  boolean hasRoomFor(long bytes) {
    return node.sessions.budget().mayKeepCopy(MemoryBudget.arrayBytes(bytes));
  }

  boolean isCongested() {
    return node.sessions.backpressure().isCongested();
  }

  /** The running command has hit a bug that ends this node. Its client must not resend it. */
  void crashed(Session session, long replyStart) {
    node.relay.warnOfStop(session);
    InDoubt.answerFatal(session, replyStart, Suspicion.OBJECTION);
  }

  // ---- when it stops

  /** Takes its clients out of the reply gate, which closes those that are left in it. */
  void freeze(long epoch, String replicationId, long committed) {
    node.sessions.forEach(
        session -> {
          if (!(session.attachment() instanceof Journal journal)) {
            return;
          }
          if (session.peer() != null
              || session.isClosingAfterReply()
              || Routes.hearsSentinelEvents(session)) {
            session.attach(null);
            return;
          }
          if (session.blockedReason() == BlockedReason.RUNNING) {
            node.relay.warnOfStop(session);
          }
          String objection = journal.freeze(epoch, replicationId, committed);
          if (objection == null) {
            node.restorer.strip(session);
            frozen.add(journal);
          } else {
            close(session, objection);
          }
        });
    listed.clear();
    if (node.group.health().hasSentinelClients()) {
      node.relay.switchHold.begin(node.group.health().resendingLibraries());
    }
    node.replication.gate.forget(
        session -> session.attachment() instanceof Journal && !session.isClosing());
  }

  boolean hasFrozen() {
    return !frozen.isEmpty();
  }

  /**
   * Continues the frozen clients whose fate is known. Call between commands.
   *
   * @param epoch one in which a primary serves and has committed all that preceded it, or 0
   * @param epochEnds as that primary knows them
   * @param lossEpoch likewise
   */
  void thaw(long epoch, SortedMap<Long, EpochEnd> epochEnds, long lossEpoch) {
    for (Journal journal : List.copyOf(frozen)) {
      EpochEnd end = epochEnds.get(journal.frozenEpoch);
      if (journal.session.isClosing()) {
        frozen.remove(journal);
      } else if (journal.frozenEpoch < lossEpoch) {
        frozen.remove(journal);
        refuse(journal, Relay.DATA_LOST, null);
      } else if (!(journal.hasUncommittedEffect() || journal.hasStoppingCommand())) {
        forward(journal, journal.frozenCommitted);
      } else if (epoch == journal.frozenEpoch) {
        forward(journal, SAME_EPOCH);
      } else if (epoch > journal.frozenEpoch && end != null && journal.isDecidedBy(end)) {
        forward(journal, end.offset());
      } else if (epoch > journal.frozenEpoch || hasWaitedEnough(journal)) {
        frozen.remove(journal);
        CloseCode.REFUSED.declareFor(journal.session); // A lane's router then keeps its client.
        refuse(journal, "the outcome of its command is unknown", journal.certainState());
      }
    }
  }

  private boolean hasWaitedEnough(Journal journal) {
    return node.relay.hasTimedOut() && !node.relay.failures.waits(journal.session, journal.fate());
  }

  private void forward(Journal journal, long survivingOffset) {
    frozen.remove(journal);
    Session session = journal.session;
    long servedEpoch = journal.frozenEpoch;
    Resumption from = journal.rewind(survivingOffset);
    session.flush();
    if (journal.hasStoppingCommand() && survivingOffset != SAME_EPOCH) {
      node.relay.warnOfStop(session);
      refuse(journal, Suspicion.OBJECTION, null);
    } else if (session.connection().written().isHeld()) {
      refuse(journal, "its commands cannot be read again", journal.certainState());
    } else if (from == null || !Channel.readAgain(session, journal.input(), from.done())) {
      session.attach(null);
      node.relay.close(session, "its commands cannot be read again");
    } else if (journal.routed != null) {
      session.attach(journal.routed);
      journal.routed.routeAgain(journal.attempts);
    } else {
      node.restorer.strip(session);
      node.relay.takeOver(
          session,
          servedEpoch,
          from.state(),
          journal.transaction(),
          from.blocked(),
          from.messagesFrom(),
          journal.attempts);
    }
  }

  /** With a {@code state}, a client whose pipeline may continue is kept after its errors. */
  private void refuse(Journal journal, String reason, ConnectionState state) {
    Session session = journal.session;
    Refusal refusal = new Refusal(session, reason);
    if (!journal.list(refusal)) {
      close(session, reason);
      return;
    }
    PipelineGrace grace = state == null ? null : refusal.keep(null);
    session.attach(grace == null ? null : journal.routed);
    if (grace == null) {
      refusal.closeAfterRest();
      return;
    }
    if (journal.routed == null) {
      long epoch = journal.frozenEpoch;
      node.relay
          .takeOver(session, epoch, state, new byte[0], Wait.NONE, 0, new Attempts())
          .keep(grace);
    }
    session.input().resume();
    session.pushed();
  }

  private void close(Session session, String reason) {
    node.relay.close(session, reason);
    session.close(reason); // Its held output must never leave.
  }

  // ---- when it begins

  /** Serves the clients that this node has forwarded, as another primary would resume them. */
  void adopt() {
    node.relay.switchHold.cancel();
    node.relay.closeOutdated(node.lossEpoch());
    boolean known =
        node.relay.repliesAreKnown(node.table.has(node.relayId), node.table.generation());
    node.sessions.forEach(
        session -> {
          if (session.attachment() instanceof Channel channel) {
            adopt(channel, known);
          }
        });
    node.subscribers.catchUp();
    node.relay.channels().forEach(node.relay::remove);
    node.relay.takeDepartures(each -> node.relayed.countIfApplied(node.relayId, each));
    for (long channel : node.table.channelsOf(node.relayId)) {
      node.relayed.forgetLater(node.relayId, channel);
    }
  }

  private void adopt(Channel channel, boolean repliesAreKnown) {
    Session session = channel.session();
    if (session.isSubscribed() || session.isMonitor() || session.isClosingAfterReply()) {
      session.attach(null); // It has run its last commands here.
      return;
    }
    String objection = channel.objectionToResuming(node.epoch(), repliesAreKnown);
    Resumption from = null;
    try {
      from = node.resume(node.relayId, channel.number(), channel.opening());
    } catch (Malformed malformed) {
      objection = malformed.getMessage();
    }
    if (objection == null && from == null) {
      objection = channel.replyLost();
    }
    boolean hasReplies = objection == null;
    if (hasReplies) {
      writeReplies(session, from, MissedReplies.FIRST);
      objection = node.restorer.logIn(session, from, true);
    }
    if (objection == null) {
      objection = node.restore(session, from);
    }
    if (objection == null && !Channel.readAgain(session, channel.input(), from.keepFrom())) {
      objection = "its command was too large to keep";
    }
    if (objection != null) {
      if (hasReplies) {
        writeReplies(session, from, MissedReplies.LAST);
        channel.answeredUpTo(from.done());
      }
      node.relay.close(channel, objection);
      return;
    }
    Replay replay = Replay.of(from, session.input().finishedBytes());
    resume(new Journal(this, session, replay, channel.attempts()), from);
  }

  private void resume(Journal journal, Resumption from) {
    Session session = journal.session;
    session.attach(journal);
    if (from.hasMoreReplies()) {
      node.subscribers.catchUp(
          from.replies(),
          message -> {
            writeReplies(session, from, message);
            journal.recordedEnd = session.connection().written().writtenBytes();
          });
    }
    node.trackers.restore(session, from.state());
  }

  private static void writeReplies(Session session, Resumption from, long beforeMessage) {
    from.writeReplies(beforeMessage, session.pushWriter().output());
    session.flush();
  }
}
