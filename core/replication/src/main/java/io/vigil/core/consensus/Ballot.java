package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import io.vigil.core.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** This node's vote: it grants each epoch to one candidate, which may be itself. */
final class Ballot {
  enum Answer {
    GRANT,
    EPOCH_TAKEN,
    PRIMARY_POSSIBLE,
    ONLY_FOR_RECOVERY
  }

  private final Consensus node;
  private String votedFor = "";
  private long votedMs = Long.MIN_VALUE / 2;

  /** The promises that are not on disk yet. The latest is for {@link #votedFor}. */
  private int unsaved;

  /** Replies to that candidate, which would take a promise without a vote for a refusal. */
  private final List<Runnable> replies = new ArrayList<>();

  private long saveMs;
  private long savedMs = Long.MIN_VALUE / 2;

  Ballot(Consensus node) {
    this.node = node;
  }

  /**
   * Promises {@code epoch} to a candidate: nothing of an earlier epoch is acknowledged from now on.
   * The vote counts once it is saved, which {@code outcome} is told.
   */
  void promise(long epoch, String candidate, Consumer<Boolean> outcome) {
    node.stepDown("it has voted in epoch " + epoch);
    boolean copiesPeer =
        node.isCatchingUp() && node.log.isTransferring() && node.handshakes().leaderEpoch() == 0;
    if (!copiesPeer) {
      node.log.reconnect();
      Invariant.check(!node.log.isLinked(), "a voter still replicates from before its vote");
    }
    long startedMs = node.nowMs();
    votedFor = candidate;
    unsaved++;
    node.voter.promise(
        epoch,
        saved -> {
          unsaved--;
          savedMs = node.nowMs();
          saveMs = savedMs - startedMs;
          node.timing.synced(saveMs);
          if (!saved && unsaved == 0) {
            votedFor = "";
          }
          outcome.accept(saved);
          step();
        });
  }

  boolean isSaving() {
    return unsaved > 0;
  }

  /** True while a vote for {@code candidate} is being saved, and its election is still open. */
  boolean isSavingFor(String candidate) {
    return isSaving()
        && candidate.equals(votedFor)
        && node.voter.promised() > Math.max(node.view().epoch(), node.handshakes().leaderEpoch());
  }

  /** Runs {@code reply} once {@link #isSavingFor} has ended. */
  void afterSave(Runnable reply) {
    replies.add(reply);
  }

  /** A winner that did not need this vote must not wait for it to hear from this node. */
  void step() {
    while (!replies.isEmpty() && !isSavingFor(votedFor)) {
      replies.remove(0).run();
    }
  }

  static Answer answer(Status own, Status candidate, long epoch) {
    if (epoch <= own.promised()) {
      return Answer.EPOCH_TAKEN;
    }
    if (own.has(Status.WITHHOLDS)) {
      return Answer.PRIMARY_POSSIBLE;
    }
    if (candidate.has(Status.RECOVERS)) {
      return Answer.GRANT;
    }
    // No ordinary election may continue a view that the operator has overruled.
    boolean outbids =
        candidate.has(Status.FORMED) && Generations.separate(candidate.position().epoch(), epoch);
    return own.isAmnesic() || outbids ? Answer.ONLY_FOR_RECOVERY : Answer.GRANT;
  }

  /** Handles a candidate's request; the next status for it carries the result. */
  void requested(Status candidate, long epoch) {
    if (answer(node.status(), candidate, epoch) == Answer.GRANT) {
      promise(
          epoch,
          candidate.id(),
          saved -> {
            if (saved) {
              votedMs = node.nowMs();
              node.env
                  .log()
                  .notice("Voted for the data node " + candidate.id() + " in epoch " + epoch + ".");
            }
          });
    }
    if (epoch == node.voter.promised() && isFor(candidate.id())) {
      votedMs = node.nowMs();
    }
    node.refresh();
  }

  /** When this node last finished saving a vote. */
  long savedMs() {
    return savedMs;
  }

  String votedFor() {
    return votedFor;
  }

  /** How long saving the last vote took, while the fsyncs that follow an election may still run. */
  long recentSaveMs() {
    return node.nowMs() - savedMs < node.timing.newWinnerMs() ? saveMs : 0;
  }

  boolean isFor(String candidate) {
    return !isSaving() && !candidate.isEmpty() && candidate.equals(votedFor);
  }

  /** True if this node has voted in {@code epoch} so recently that its winner counts as new. */
  boolean wasLatelyFor(long epoch) {
    return node.voter.promised() == epoch && node.nowMs() - votedMs < node.timing.busyWinnerMs();
  }

  /** The same as {@link #isPending} if that vote went to another node. */
  boolean isPendingForRival() {
    return isPending() && !votedFor.equals(node.voter.id());
  }

  /** True while the election that this node last voted in may still succeed. */
  boolean isPending() {
    return (isSaving() || node.nowMs() - votedMs < node.timing.votePendingMs())
        && node.voter.promised() > node.view().epoch();
  }
}
