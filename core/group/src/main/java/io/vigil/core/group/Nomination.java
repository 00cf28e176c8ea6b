package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Status;
import java.util.List;
import java.util.Optional;

/**
 * Decides when this node stands for election. It first needs a pre-vote: fresh replies from a
 * majority that hears no primary either. The voters then take turns in an order that each can work
 * out for itself, so the best one stands at once and votes rarely split.
 */
final class Nomination {
  /** A node with an outdated view waits this many turns before it fetches a newer one. */
  private static final int CATCH_UP_RANK = 10;

  /** To dial the successor, log in, send PSYNC FAILOVER, and for its pre-vote. */
  private static final int HAND_OVER_ROUND_TRIPS = 5;

  private static final long NEVER = Long.MAX_VALUE;

  private final Group group;
  private long dueMs = NEVER;
  private long readyMs;
  private int rank;

  /** True if this node has been nominated since it last heard a primary. */
  private boolean hasTried;

  private boolean reported;

  Nomination(Group group) {
    this.group = group;
  }

  /** As with Sentinel, the lowest {@code replica-priority} is the best, but 0 is the worst. */
  static long preference(int priority) {
    return priority == 0 ? Long.MAX_VALUE : priority;
  }

  /** When this node's turn comes, if it waits for that. */
  long dueMs() {
    return dueMs;
  }

  PreVote preVote() {
    Objection moved = group.formerAddresses.objection();
    List<String> recoverers = moved == null ? group.controls().recoverers() : List.of();
    return new PreVote(
        group.view(),
        group.controls().status(),
        group.priority(),
        group.roster.peers().stream().filter(Peer::isMember).toList(),
        recoverers,
        recoverers.isEmpty() ? group.controls().recoveryObstacle().orElse(moved) : null,
        group.clocks.awaitsTieBreak(),
        group.watch.lostMs(),
        group.controls().votedMs());
  }

  /** Why this node may not request votes. */
  Optional<Objection> objection() {
    if (group.watch.withholdsVote()) {
      Address primary = group.primary();
      return Optional.of(
          () -> primary == null ? "looking for the group's primary" : "the primary is " + primary);
    }
    return objection(preVote());
  }

  private Optional<Objection> objection(PreVote vote) {
    PreVote.Result result = vote.result();
    return switch (result) {
      case PASSED -> Optional.empty();
      case NO_VIEW -> group.founding.founders().verdict().objection();
      default -> Optional.of(() -> vote.describe(result));
    };
  }

  void step() {
    if (group.watch.withholdsVote()) {
      hasTried = false;
      dueMs = NEVER;
      reported = false;
      return;
    }
    Status own = group.controls().status();
    reportElection(own);
    PreVote vote = preVote();
    boolean passes = objection(vote).isEmpty();
    if (group.controls().isElecting()
        || vote.abstention(group.consensus().isVoter()) != PreVote.Abstention.NONE
        || isContested()
        || !(passes || vote.hasOutdatedView(group.settings.durability()))) {
      dueMs = NEVER;
      return;
    }
    int current = passes ? rank(vote) : CATCH_UP_RANK;
    if (dueMs == NEVER || current != rank) {
      readyMs = dueMs == NEVER ? group.nowMs() : readyMs;
      rank = current;
      dueMs = readyMs + group.controls().turnMs(rank) + (awaitsSuccessor() ? handOverMs() : 0);
    }
    if (group.nowMs() >= dueMs && (rank == 0 || !anyFellSilent(own))) {
      dueMs = NEVER;
      hasTried = true;
      group.consensus().nominate();
    }
  }

  /**
   * A node whose turn came earlier may be blocked in saving its own vote. A sick node has a later
   * turn, and waiting for it would make the others stand at the same moment.
   */
  private boolean anyFellSilent(Status own) {
    long sinceMs = dueMs - group.manager.heartbeatMs();
    return group.roster.anyMember(
        peer ->
            peer.contact().askedMs() < sinceMs
                && !group.sites.isRemote(peer)
                && (own.has(Status.UNFIT) || !peer.status().has(Status.UNFIT)));
  }

  private void reportElection(Status own) {
    Peer candidate =
        group.roster.peers().stream()
            .filter(peer -> peer.isMember() && peer.status().has(Status.REQUESTING))
            .findFirst()
            .orElse(null);
    boolean stands = own.has(Status.REQUESTING);
    if (!reported && (stands || candidate != null)) {
      reported = true;
      long epoch = (stands ? own : candidate.status()).promised();
      group.report(
          new GroupEvent(
              GroupEvent.Kind.ELECTION_STARTED,
              stands ? group.self() : candidate.address(),
              epoch,
              ""));
    }
  }

  /** True while another node's election may still succeed. */
  boolean isContested() {
    Status own = group.controls().status();
    String votedFor = group.controls().pendingVote();
    for (Peer peer : group.roster.peers()) {
      boolean requests =
          peer.isMember()
              && peer.status().has(Status.REQUESTING)
              && peer.status().promised() >= own.promised();
      if (requests || (!votedFor.isEmpty() && peer.id().equals(votedFor) && peer.isReachable())) {
        return true;
      }
    }
    return false;
  }

  /** How many turns this node leaves to others. */
  private int rank(PreVote vote) {
    int voters = vote.view().voters().size();
    int turns = hasTried ? Math.max(1, voters) : 0;
    // The successor in a hand-over has the first turn.
    return voters == 0 ? turns : turns + (int) vote.betterVoters() + (awaitsSuccessor() ? 1 : 0);
  }

  /** In a switch of sites any node of the wanted one will do, and heartbeats get there first. */
  private boolean awaitsSuccessor() {
    return group.watch.hasSteppedDown()
        && !group.roster.anyMember(peer -> peer.status().has(Status.ABDICATED))
        && !(group.view().isSwitching() && group.sites.stored().wants(group.controls().id()));
  }

  /** What a distant successor needs beyond its turn. */
  private long handOverMs() {
    long roundTripMs =
        group.roster.peers().stream()
            .filter(peer -> peer.isMember() && group.view().contains(peer.id()))
            .mapToLong(peer -> peer.contact().heardMs() - peer.contact().askedMs())
            .max()
            .orElse(0);
    return Math.min(HAND_OVER_ROUND_TRIPS * roundTripMs, group.timeoutMs());
  }
}
