package io.vigil.core.role;

import io.vigil.core.consensus.Leadership;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.reply.CommitRule;
import io.vigil.core.reply.ReplyGate;
import io.vigil.core.session.ClientType;
import io.vigil.core.spec.Obstacle;
import java.util.function.Predicate;

/** Chooses the commit rule, and carries acknowledgements from the replicas to those who wait. */
final class CommitPolicy implements ReplyGate.Policy, PrimarySide.Group {
  /** What keeps the promise of {@code appendfsync always}. */
  private enum Fsync {
    /** The event loop waits for the disk before any output leaves. Cheapest without replicas. */
    ON_LOOP,
    /** The fsync overlaps with the replicas' work, and {@link AcknowledgedRule} waits for both. */
    BEFORE_REPLY,
    /** The fsync overlaps too, and is this voter's share of a majority. */
    BEFORE_ACKNOWLEDGEMENT
  }

  private final Replication node;
  private final AcknowledgedRule acknowledged;
  private QuorumRule quorum;
  private Fsync fsync = Fsync.ON_LOOP;
  private boolean syncedSinceFlush;

  /** The AOF was lost with writes that no fsync has covered, so replies wait for the new one. */
  private boolean awaitsNewAof;

  private boolean mustHoldUnsent;

  CommitPolicy(Replication node) {
    this.node = node;
    this.acknowledged = new AcknowledgedRule(node);
  }

  private Leadership leadership() {
    return node.consensus().leadership();
  }

  @Override
  public boolean holdsOutput() {
    boolean configured = node.inSync.areAwaited || node.lease.needed() > 0;
    return (configured && !node.role.isReplica())
        || leadership() != null
        || fsync == Fsync.BEFORE_REPLY;
  }

  @Override
  public CommitRule rule() {
    Leadership current = leadership();
    if (current == null) {
      return acknowledged;
    }
    if (quorum == null || quorum.leadership() != current) {
      quorum = new QuorumRule(node.stream, current);
    }
    return quorum;
  }

  @Override
  public boolean awaitsFsync(long aofMark) {
    return awaitsNewAof || node.aof.owesSync(aofMark);
  }

  @Override
  public boolean isCommitted(long offset) {
    Leadership current = leadership();
    return (current == null || offset <= current.committedOffset())
        && acknowledged.isCommitted(offset)
        && !node.stall.isChecking();
  }

  @Override
  public void advance(boolean abandoned) {
    acknowledged.advance(abandoned);
  }

  @Override
  public boolean holdsLease() {
    return !node.service.applies(Obstacle.NO_LEASE);
  }

  @Override
  public long leftMs(long sinceMs, long offset) {
    long timeoutMs = node.replyTimeoutMs();
    Leadership current = leadership();
    return current == null
        ? sinceMs + timeoutMs - node.nowMs()
        : current.leftMs(timeoutMs, sinceMs, offset);
  }

  @Override
  public void flush() {
    node.backlogFile.beforeAof();
    writeAof();
    if (awaitsNewAof) {
      awaitNewAof();
    }
    node.consensus().beforeOutput();
    node.primary.beforeOutput();
    node.stall.beforeOutput();
    if (syncedSinceFlush) {
      syncedSinceFlush = false;
      if (node.handOver.isActive()) {
        node.env.timers().schedule(0, node.handOver::check); // After the gate has released.
      }
    }
  }

  /** A voter needs nothing here: it does not count toward a majority until it has an AOF again. */
  void aofLost() {
    awaitsNewAof = fsync != Fsync.BEFORE_ACKNOWLEDGEMENT && !node.role.isReplica();
    mustHoldUnsent = awaitsNewAof;
  }

  private void awaitNewAof() {
    if (mustHoldUnsent) {
      mustHoldUnsent = false;
      node.sessions.forEach(
          session -> {
            if (session.type() == ClientType.NORMAL && !session.isSentinel()) {
              node.gate.holdUnsent(session);
            }
          });
    }
    awaitsNewAof = node.aof.awaitsFirstBase();
    if (!awaitsNewAof && !node.aof.isComplete()) {
      node.gate.abandon("its writes are in no AOF");
    }
  }

  /** Output may have escaped both rules while they changed, so that batch is fsynced at once. */
  private void writeAof() {
    Fsync wanted = wantedFsync();
    if (wanted == fsync) {
      node.aof.beforeOutput();
      return;
    }
    // In a group nothing escapes: a node without a quorum rule serves no client itself.
    node.aof.syncInBackground(isInGroup());
    node.aof.beforeOutput();
    fsync = wanted;
    node.aof.syncInBackground(wanted != Fsync.ON_LOOP);
  }

  /** False also while a group's node still replicates from a primary outside the group. */
  private boolean isInGroup() {
    return node.settings.vigilGroup.isSet()
        && (node.safeguards().commitsByMajority() || !node.followsOutsider());
  }

  private Fsync wantedFsync() {
    if (isInGroup()) {
      return Fsync.BEFORE_ACKNOWLEDGEMENT;
    }
    if (!node.aof.syncsAlways()) {
      return Fsync.ON_LOOP;
    }
    if (node.safeguards().commitsByMajority()) {
      return Fsync.BEFORE_ACKNOWLEDGEMENT;
    }
    boolean waitsForReplicas = node.inSync.areAwaited && !node.role.isReplica();
    return waitsForReplicas && node.aof.isComplete() ? Fsync.BEFORE_REPLY : Fsync.ON_LOOP;
  }

  /** More of the AOF is fsynced. The gate runs next, and acknowledges and releases. */
  void synced() {
    syncedSinceFlush = true;
    node.primary.moreSaved();
  }

  @Override
  public void acknowledged(boolean first) {
    node.consensus().acknowledged(first);
    node.inSync.acknowledged();
    node.gate.release();
    node.handOver.check();
  }

  @Override
  public Predicate<Replica> quorum() {
    Leadership current = leadership();
    return current == null ? null : each -> current.isInQuorum(new ConsensusLog.Link(each));
  }

  @Override
  public int heldReplies() {
    return node.gate.heldCount();
  }

  @Override
  public boolean needsBacklog() {
    return node.consensus().takesPart();
  }
}
