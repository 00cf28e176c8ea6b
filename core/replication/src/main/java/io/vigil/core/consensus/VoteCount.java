package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import java.util.List;
import java.util.function.Predicate;

/**
 * How a candidate's election stands.
 *
 * @param peers the latest statuses of the other nodes that reply
 * @param votes the status with which each voter has granted its vote
 */
record VoteCount(
    Election election,
    View electorate,
    long epoch,
    Status own,
    List<Status> peers,
    List<Status> votes) {
  enum Election {
    ORDINARY,
    FIRST_VIEW,
    RECOVERY
  }

  enum Result {
    OPEN,
    WON,
    LOST,
    /** The voters that reply have no majority left to give in this epoch. */
    SPLIT
  }

  Result result() {
    if (isOvertaken() || peers.stream().anyMatch(this::defeats)) {
      return Result.LOST;
    }
    if (hasWon()) {
      return Result.WON;
    }
    List<String> refusing = refusing();
    return refusing.isEmpty() || electorate.hasMajority(id -> replies(id) && !refusing.contains(id))
        ? Result.OPEN
        : Result.SPLIT;
  }

  /** For a recovery whose votes have led to the plan {@code decided}. */
  Result resultOf(Plan requested, Plan decided, View held, List<Status> copies) {
    if (!requested.covers(decided) || !allVoted(requested) || !allVoted(decided)) {
      return Result.OPEN;
    }
    // Another node of this site may have been promoted in the same generation.
    if (requested.forced() && !Generations.separate(held.epoch(), epoch)) {
      return Result.OPEN;
    }
    boolean behind =
        copies.stream()
            .filter(Status::holdsCopy)
            .anyMatch(each -> each.isAheadOf(own) || !own.has(Status.COMPLETE));
    return behind ? Result.OPEN : Result.WON;
  }

  private boolean allVoted(Plan plan) {
    return plan.participants().stream()
        .allMatch(id -> id.equals(own.id()) || has(votes, id, any -> true));
  }

  private boolean isOvertaken() {
    return own.promised() != epoch
        || own.position().epoch() >= epoch
        || (election == Election.FIRST_VIEW && own.has(Status.ACTIVE));
  }

  /** A first view and a recovery need every vote. Otherwise a majority can outvote a rival. */
  private boolean defeats(Status peer) {
    boolean taken = peer.has(Status.BUSY) && !peer.has(Status.GRANTED);
    return peer.promised() == epoch
        ? taken && election != Election.ORDINARY
        : peer.promised() > epoch;
  }

  private boolean hasWon() {
    Invariant.check(
        votes.stream().allMatch(vote -> vote.promised() == epoch), "another epoch's vote counts");
    return switch (election) {
      case ORDINARY -> own.has(Status.COMPLETE) && electorate.hasMajority(this::supports);
      case FIRST_VIEW -> electorate.count(this::supports) == electorate.voters().size();
      case RECOVERY -> false; // See resultOf.
    };
  }

  private boolean supports(String id) {
    return (id.equals(own.id()) && !own.isAmnesic())
        || has(votes, id, vote -> !vote.isAheadOf(own));
  }

  private boolean replies(String id) {
    return id.equals(own.id()) || has(peers, id, any -> true);
  }

  /** The voters that have given this epoch to another node. */
  List<String> refusing() {
    return electorate.ids(
        id -> !has(votes, id, any -> true) && has(peers, id, peer -> peer.promised() == epoch));
  }

  private static boolean has(List<Status> nodes, String id, Predicate<Status> which) {
    return nodes.stream().filter(which).anyMatch(each -> each.id().equals(id));
  }
}
