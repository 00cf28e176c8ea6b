package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.session.ClientPause.Purpose;
import java.util.function.Predicate;

/**
 * CLUSTER FAILOVER: a replica takes the place of a primary that works, and no write is lost.
 *
 * <pre>
 *   replica  --HANDOVER-->  primary      writes are paused there
 *   replica  <--ping, PAUSED, offset--   "that is all there will be"
 *   replica  applies up to that offset, then asks for votes that are given although the primary works
 * </pre>
 *
 * <p>With FORCE the primary is not asked, with TAKEOVER nobody is. Whatever happens, the primary
 * goes on after a while.
 *
 * <p>An attempt never exceeds {@link #LIMIT_MS}, the time for which a primary is known to pause.
 * With a longer {@code cluster-manual-failover-timeout}, a replica that has not caught up tries
 * again.
 *
 * <p>A primary that is unfit or about to end sends HANDOVER to its best replica, and all goes as
 * above. Redis passes over such a message from a primary.
 */
final class Handover {
  static final int LIMIT_MS = 5000;

  private static final int PAUSE_MS = 2 * LIMIT_MS;
  private static final int CHECK_MS = 5;

  /** A replica that understands the offer asks at once. */
  private static final int OFFER_MS = 1000;

  /** Between attempts, so that the offset of one pause is not taken for that of the next. */
  private static final int RETRY_DELAY_MS = 1000;

  private final ClusterContext context;
  private final Failover failover;

  /** When it is given up; {@link ClusterNode#NEVER} while there is none. */
  private long endMs = ClusterNode.NEVER;

  /** At the primary: who takes over. */
  private ClusterNode successor;

  /** At the primary: until when a replica may take up what it was offered. */
  private long offerEndMs = ClusterNode.NEVER;

  /** At the replica: up to where there is something to apply; -1 before that is known. */
  private long lastOffset = -1;

  /** At the replica: the paused primary's epoch. It takes a new one before it resumes early. */
  private long pausedEpoch;

  /** At the primary: the successor has been seen to fail during this attempt. */
  private boolean successorFailed;

  /**
   * At the primary: see {@link BusMessage#YIELDS}. Others may wake and win until the time limit.
   */
  private boolean successorYields;

  /** At the replica: when the last attempt ends. */
  private long deadlineMs;

  private long retryMs = ClusterNode.NEVER;
  private long handedOverMs = ClusterNode.NEVER;
  private boolean ready;
  private boolean forced;
  private BusLink requestLink;
  private boolean everBegun;

  // At the replica: which primary it last sent NO_HANDOVER, and when.
  private ClusterNode released;
  private long releasedMs;

  Handover(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  boolean isActive() {
    return endMs != ClusterNode.NEVER;
  }

  /** True when this replica may ask for votes although its primary works. */
  boolean isReady() {
    // A process that was paused may see its votes before its next tick.
    return isActive() && ready && context.nowMs() <= endMs && (forced || !isSuperseded());
  }

  private boolean isSuperseded() {
    ClusterNode primary = context.myself().primary();
    return primary != null && primary.configEpoch() > pausedEpoch;
  }

  /** True if the primary was not asked to pause its writes. */
  boolean isForced() {
    return isActive() && forced;
  }

  /** A primary's data were current when it handed over, even if it never reaches its successor. */
  long dataAgeMs() {
    long ageMs = context.server().dataAgeMs();
    return handedOverMs == ClusterNode.NEVER
        ? ageMs
        : Math.min(ageMs, context.nowMs() - handedOverMs);
  }

  /** Ends it, done or not. */
  void end() {
    if (successor != null) {
      context.server().resumeWrites(Purpose.FAILOVER);
      if (successor == context.myself().primary()) {
        handedOverMs = context.nowMs();
      } else {
        context.server().doubtInSyncSet(); // The successor may have won unnoticed.
      }
    }
    endMs = ClusterNode.NEVER;
    retryMs = ClusterNode.NEVER;
    successor = null;
    lastOffset = -1;
    ready = false;
    forced = false;
    requestLink = null;
  }

  // ---- at the replica

  /** This replica is to take over; {@code forced} without asking the primary to stop. */
  void begin(boolean forced) {
    everBegun = true;
    deadlineMs = context.nowMs() + context.settings().clusterManualFailoverTimeoutMs.get();
    attempt(forced);
  }

  private void attempt(boolean forced) {
    end();
    endMs = Math.min(deadlineMs, context.nowMs() + LIMIT_MS);
    ready = forced;
    this.forced = forced;
    // A paused replica does not apply the stream, so it could never catch up.
    context.server().resumeWrites(Purpose.CLIENT_COMMAND);
    failover.candidacy.startAnew();
    failover.fencing.end();
    failover.upstream.update();
    if (forced) {
      context.log().warning("Forced failover user request accepted.");
      context.schedule(0, failover.candidacy::step);
    } else {
      context.log().warning("Manual failover user request accepted.");
      requestPause();
    }
  }

  /** Asks once on each link, since a request is lost with a link that breaks. */
  private void requestPause() {
    ClusterNode primary = context.myself().primary();
    if (primary != null && failover.bus.outbound(primary) != requestLink) {
      requestLink = failover.bus.outbound(primary);
      failover.bus.send(
          requestLink, failover.outbox.message(BusMessage.Type.HANDOVER, BusMessage.YIELDS));
    }
  }

  /** The primary has stopped at {@code offset}. */
  void stoppedAt(long offset, long epoch) {
    ClusterNode primary = context.myself().primary();
    if (!everBegun && primary.has(BusMessage.READS_POSITION)) {
      // The primary may be waiting for this node's previous process.
      released = primary;
      releasedMs = context.nowMs();
      failover.gossip.greet(
          failover.bus.outbound(primary), BusMessage.Type.PONG, BusMessage.NO_HANDOVER);
    }
    if (offset == lastOffset) {
      pausedEpoch = Math.max(pausedEpoch, epoch); // A collision of epochs ends no pause.
    }
    boolean mayHaveResumed = primary == released && context.nowMs() - releasedMs < RETRY_DELAY_MS;
    if (!isActive() || ready || lastOffset != -1 || mayHaveResumed) {
      return;
    }
    lastOffset = offset;
    pausedEpoch = epoch;
    context
        .log()
        .warning("Received replication offset for paused master manual failover: " + offset);
    check();
  }

  private void check() {
    if (!isActive() || ready || lastOffset == -1) {
      return;
    }
    // Offsets say nothing before the sync: a primary that never had a replica is at 0 with data.
    if (!context.server().isLinked() || context.server().offset() < lastOffset) {
      context.schedule(CHECK_MS, this::check);
      return;
    }
    ready = true;
    context.log().warning("All master replication stream processed, manual failover can start.");
    failover.candidacy.step();
  }

  // ---- at the primary

  /** {@code replica}, one of this node's, is to take over. */
  void asked(ClusterNode replica, BusLink link, boolean yields) {
    failover.elections.forget(replica);
    endMs = context.nowMs() + LIMIT_MS;
    successor = replica;
    successorFailed = false;
    successorYields = yields;

    context.server().pauseWrites(Purpose.FAILOVER, PAUSE_MS);
    context.log().warning("Manual failover requested by replica " + replica + ".");
    if (hasPaused()) {
      announcePause(link);
    } else {
      announceOncePaused(replica);
    }
  }

  /** The other primaries then ping this shard's nodes more often. */
  private void announcePause(BusLink toSuccessor) {
    failover.gossip.greet(toSuccessor, BusMessage.Type.PING);
    failover.gossip.announce(context.map().primaries());
  }

  /** A successor that has restarted as a replica has saved no win, and counts no old vote. */
  void disowned(ClusterNode replica) {
    if (replica == successor) {
      context.log().warning("Manual failover aborted: the replica has restarted.");
      failover.elections.forget(replica);
      end();
    }
  }

  /** True once the successor may go ahead without costing a client its reply. */
  boolean hasPaused() {
    return isActive() && !failover.elections.isAnnouncing() && !context.server().holdsReplies();
  }

  private void announceOncePaused(ClusterNode replica) {
    BusLink link = successor == replica ? failover.bus.outbound(replica) : null;
    if (link != null && hasPaused()) {
      announcePause(link);
    } else if (link != null && isActive()) {
      context.schedule(1, () -> announceOncePaused(replica));
    }
  }

  /** Offers this node's place to the replica with the most data; false where there is none. */
  boolean offer(Predicate<String> acceptsNodeId) {
    ClusterNode best = failover.ranking().successor(acceptsNodeId);
    if (best == null) {
      return false;
    }
    offerEndMs = context.nowMs() + OFFER_MS;
    failover.bus.send(
        failover.bus.outbound(best), failover.outbox.message(BusMessage.Type.HANDOVER, 0));
    return true;
  }

  /** True while somebody may still take over: the offer is open, or taken up. */
  boolean isAwaited() {
    return isActive() || context.nowMs() < offerEndMs;
  }

  /** At the primary: who is pinged all the time, as it waits for the offset; else null. */
  ClusterNode successor() {
    return successor;
  }

  void endIfSuccessorFailed() {
    if (successor == null || !successorYields || !successor.is(NodeFlag.FAILED)) {
      return;
    }
    if (!successorFailed) {
      successorFailed = true;
      failover.elections.presume(successor, endMs);
    }
    if (successor.primary() == context.myself() && !failover.elections.includes(successor)) {
      context.log().warning("Manual failover aborted: the replica has failed.");
      end();
    }
  }

  void tick() {
    endIfSuccessorFailed();
    if (retryMs != ClusterNode.NEVER && context.nowMs() >= retryMs) {
      retryMs = ClusterNode.NEVER;
      ClusterNode primary = context.myself().primary();
      if (primary != null && !primary.isDoubted() && context.nowMs() < deadlineMs) {
        attempt(false);
      }
    }
    if (isActive() && !ready && lastOffset == -1 && context.nowMs() < endMs) {
      requestPause();
    }
    if (!isActive() || context.nowMs() <= endMs) {
      return;
    }
    // The successor requested votes and may have won: what this node wrote now would be lost.
    long graceMs = LIMIT_MS + (context.waitsForReplicas() ? failover.fence.expiryMs() : 0);
    if (failover.elections.includes(successor) && context.nowMs() < endMs + graceMs) {
      context.server().pauseWrites(Purpose.FAILOVER, PAUSE_MS);
    } else {
      context.log().warning("Manual failover timed out.");
      boolean behind = successor == null && !ready;
      end();
      retryMs = behind ? context.nowMs() + RETRY_DELAY_MS : ClusterNode.NEVER;
    }
  }
}
