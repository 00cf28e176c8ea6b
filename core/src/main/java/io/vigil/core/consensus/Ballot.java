package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.PlantedBug;

/** This node's vote: it grants each epoch to one candidate, which may be itself. */
final class Ballot {
  /** A candidate repeats its request more often than this while it is at work. */
  private static final long PENDING_MS = 1_000;

  private final Consensus node;
  private String votedFor = "";
  private long votedMs = Long.MIN_VALUE / 2;

  Ballot(Consensus node) {
    this.node = node;
  }

  /**
   * Promises {@code epoch} to a candidate: nothing of an earlier epoch is acknowledged from now on.
   */
  boolean promise(long epoch, String candidate) {
    node.stepDown("it has voted in epoch " + epoch);
    boolean copiesPeer =
        node.isCatchingUp() && node.log.isTransferring() && node.handshakes().leaderEpoch() == 0;
    if (!copiesPeer && !node.hasBug(PlantedBug.STRONG_VOTER_NOT_FENCED)) {
      node.log.reconnect();
      Invariant.check(!node.log.isLinked(), "a voter still replicates from before its vote");
    }
    boolean saved = node.voter.promise(epoch);
    votedFor = saved ? candidate : "";
    return saved;
  }

  /** Handles a candidate's request; the next status for it carries the result. */
  void requested(Status candidate, long epoch) {
    if (epoch > node.status().promised() && promise(epoch, candidate.id())) {
      node.env
          .log()
          .notice("Voted for the data node " + candidate.id() + " in epoch " + epoch + ".");
    }
    if (epoch == node.voter.promised() && isFor(candidate.id())) {
      votedMs = node.nowMs();
    }
    node.refresh();
  }

  boolean isFor(String candidate) {
    return !candidate.isEmpty() && candidate.equals(votedFor);
  }

  /** True while the election that this node last voted in may still succeed. */
  boolean isPending() {
    return node.nowMs() - votedMs < PENDING_MS && node.voter.promised() > node.view().epoch();
  }
}
