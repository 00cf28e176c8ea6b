package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * How a primary with an in-sync set rules out a replica that may have won an election unnoticed: it
 * asks for votes itself, and takes the higher epoch that it wins.
 *
 * <p>A voter that knows of a winner refuses, and one that has voted confirms no earlier winner's
 * set. So the primary needs votes from enough others to include one of any that could confirm.
 */
final class Reelection {
  private static final long FIRST_RETRY_MS = 400;

  private final ClusterContext context;
  private final Failover failover;
  private final Set<ClusterNode> votes = new LinkedHashSet<>();

  /** 0 unless votes are requested. */
  private long epoch;

  private long askedMs;
  private long retryMs;

  Reelection(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  void tick() {
    if (!isWanted()) {
      epoch = 0;
    } else if (epoch == 0 || context.nowMs() - askedMs > retryMs) {
      ask();
    } else if (failover.inSync.voters().isEmpty() && haveAllReplicasReplied()) {
      win();
    }
  }

  /** An election whose candidate can be reached gets its time. */
  private boolean isWanted() {
    Set<ClusterNode> candidates = failover.elections.candidates();
    ClusterNode successor = failover.handover.successor();
    return failover.inSync.binds()
        && (failover.inSync.isVoteOpen() || !candidates.isEmpty())
        && candidates.stream().allMatch(ClusterNode::isDoubted)
        && (successor == null || successor.isDoubted())
        && !failover.recovery.isSteppingDown()
        && context.isFree();
  }

  private int votesNeeded() {
    return failover.inSync.voters().size() + 1 - failover.inSync.confirmationsNeeded();
  }

  /** In a cluster of one shard a winner needs nobody's confirmation, so only it can tell. */
  private boolean haveAllReplicasReplied() {
    return !context.myself().hasOpenVote()
        || context.myself().replicas().stream().allMatch(each -> each.dataReceivedMs() > askedMs);
  }

  private void ask() {
    boolean alone = failover.inSync.voters().isEmpty();
    if (!alone
        && failover.inSync.voters().stream().filter(Health::answers).count() < votesNeeded()) {
      return;
    }
    retryMs = epoch == 0 ? FIRST_RETRY_MS : Math.min(2 * retryMs, failover.candidacy.timeoutMs());
    epoch = alone && epoch != 0 ? epoch : context.map().nextEpoch();
    askedMs = context.nowMs();
    votes.clear();
    failover.outbox.broadcast(BusMessage.Type.VOTE_REQUEST, 0, BusMessage.Plain.PLAIN);
  }

  void voted(ClusterNode voter, long voterEpoch) {
    if (voterEpoch == epoch
        && voter.slotCount() > 0
        && isWanted()
        && votes.add(voter)
        && votes.size() >= votesNeeded()) {
      win();
    }
  }

  private void win() {
    ClusterNode self = context.myself();
    context
        .log()
        .warning(
            "Elected again in epoch " + epoch + ", which supersedes any that a replica has won.");
    self.configEpoch(Math.max(self.configEpoch(), epoch));
    epoch = 0;
    context.changed();
    context.server().doubtInSyncSet();
    failover.gossip.saveAndAnnounce();
    failover.elections.superseded();
  }
}
