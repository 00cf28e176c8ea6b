package io.vigil.core.group;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import java.util.Comparator;
import java.util.List;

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

  private record Rival(
      boolean complete,
      boolean fit,
      boolean wanted,
      int priority,
      LogPosition position,
      String name) {
    static Rival of(Status status, Sites sites, int priority, LogPosition position) {
      return new Rival(
          status.has(Status.COMPLETE),
          !status.has(Status.UNFIT) && !status.has(Status.ABDICATED),
          sites.wants(status.id()),
          priority,
          position,
          status.nodeId());
    }
  }

  private static final Comparator<Rival> ORDER =
      Comparator.comparing((Rival each) -> !each.complete())
          .thenComparing(each -> !each.fit())
          .thenComparing(each -> !each.wanted())
          .thenComparingLong(each -> preference(each.priority()))
          .thenComparingLong(each -> -each.position().epoch())
          .thenComparingLong(each -> -each.position().offset())
          .thenComparing(Rival::name);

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

  /** Why the pre-vote fails; null if it passes. */
  String objection() {
    Controls controls = group.controls();
    if (group.watch.withholdsVote()) {
      return group.primary() == null
          ? "looking for the group's primary"
          : "the primary is " + group.primary();
    }
    List<String> recoverers = controls.recoverers();
    if (!recoverers.isEmpty()) {
      return recoverers.stream().allMatch(this::hearsNoPrimary)
          ? group.clocks.objection()
          : "waiting for the other nodes to recover the group";
    }
    String obstacle = controls.recoveryObstacle();
    if (obstacle != null) {
      return obstacle;
    }
    if (!group.consensus().view().isActive()) {
      return group.founding.obstacle();
    }
    if (group.consensus().view().hasMajority(this::wouldVote)
        || group.env.hasBug(PlantedBug.PRE_VOTE_SKIPPED)) {
      return group.clocks.objection();
    }
    if (group.consensus().view().isStandby(controls.id())
        && !group.consensus().view().hasMajority(this::replies)) {
      return "this standby reaches no majority of the active site, " + group.sites.active();
    }
    return group.consensus().view().hasMajority(this::replies)
        ? "other voters still hear a primary that this node cannot reach"
        : group.consensus().view().describeMissing(this::replies);
  }

  /** Why this node does not nominate itself although it could win; null if it does. */
  String abstention() {
    if (!group.consensus().view().isActive()) {
      return null;
    }
    if (group.self() == null) {
      return "this node has yet to find itself in vigil-group";
    }
    List<String> recoverers = group.controls().recoverers();
    boolean recovers = !recoverers.isEmpty();
    if (recovers && !group.roster.any(peer -> recoverers.contains(peer.id()) && mayRecover(peer))) {
      return null;
    }
    if (!recovers && !group.consensus().isVoter()) {
      return "this node has no vote, and waits for the voters to elect a primary";
    }
    if (group.sickPrimary.hasAbdicated()) {
      return "this node could not commit, and waits for another to become the primary";
    }
    return group.priority() == 0
        ? "this node has replica-priority 0, and waits for another to become the primary"
        : null;
  }

  /** True for a peer that may lead and has data to start from. */
  private boolean mayRecover(Peer peer) {
    return peer.isMember() && priority(peer) != 0 && peer.status().has(Status.COMPLETE);
  }

  private boolean replies(String id) {
    return id.equals(group.controls().id())
        ? !group.consensus().isAmnesic()
        : group.roster.any(
            peer -> peer.isMember() && peer.id().equals(id) && !peer.status().isAmnesic());
  }

  private boolean wouldVote(String id) {
    return replies(id) && hearsNoPrimary(id);
  }

  /** A reply that was requested before this node lost its primary, or voted, may be outdated. */
  private boolean hearsNoPrimary(String id) {
    long sinceMs = Math.max(group.watch.lostMs(), group.controls().votedMs());
    return id.equals(group.controls().id())
        || group.roster.any(
            peer ->
                peer.isMember()
                    && peer.id().equals(id)
                    && !peer.status().has(Status.WITHHOLDS)
                    && peer.contact().askedMs() >= sinceMs);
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
    boolean passes = objection() == null;
    if (group.controls().isElecting()
        || abstention() != null
        || isContested()
        || !(passes || hasOutdatedView(own))) {
      dueMs = NEVER;
      return;
    }
    int current = passes ? rank(own) : CATCH_UP_RANK;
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
    return group.roster.any(
        peer ->
            peer.isMember()
                && peer.contact().askedMs() < sinceMs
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

  /**
   * The voters may have changed so much that this node's view has no majority left. At a relaxed
   * level a wiped node fetches the view too, since the only node that has it may have no vote. A
   * damaged node fetches no older copy, which would end its repair.
   */
  private boolean hasOutdatedView(Status own) {
    boolean wiped = own.has(Status.FORMED) && group.settings.durability() != Durability.ALWAYS;
    return (own.has(Status.ACTIVE) || wiped)
        && group.roster.any(
            peer ->
                peer.isMember()
                    && !peer.status().has(Status.WITHHOLDS)
                    && !own.hasSetAsideMoreThan(peer.status())
                    && peer.status().isAheadOf(own));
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
  private int rank(Status own) {
    int voters = group.consensus().view().voters().size();
    int turns = hasTried ? Math.max(1, voters) : 0;
    if (voters == 0) {
      return turns;
    }
    Rival self = Rival.of(own, group.sites.stored(), group.priority(), own.position());
    long better =
        group.roster.peers().stream()
            .filter(peer -> peer.isMember() && group.consensus().view().contains(peer.id()))
            .filter(peer -> ORDER.compare(rival(peer, own), self) < 0)
            .filter(peer -> priority(peer) != 0)
            .map(Peer::id)
            .distinct()
            .count();
    // The successor in a hand-over has the first turn.
    return turns + (int) better + (awaitsSuccessor() ? 1 : 0);
  }

  /** In a switch of sites any node of the wanted one will do, and heartbeats get there first. */
  private boolean awaitsSuccessor() {
    return group.watch.hasSteppedDown()
        && !group.roster.any(peer -> peer.isMember() && peer.status().has(Status.ABDICATED))
        && !(group.consensus().view().isSwitching()
            && group.sites.stored().wants(group.controls().id()));
  }

  /** What a distant successor needs beyond its turn. */
  private long handOverMs() {
    long roundTripMs =
        group.roster.peers().stream()
            .filter(peer -> peer.isMember() && group.consensus().view().contains(peer.id()))
            .mapToLong(peer -> peer.contact().heardMs() - peer.contact().askedMs())
            .max()
            .orElse(0);
    return Math.min(HAND_OVER_ROUND_TRIPS * roundTripMs, group.timeoutMs());
  }

  /**
   * A peer that has not replied since the primary was lost has probably come as far as this node.
   */
  private Rival rival(Peer peer, Status own) {
    Status status = peer.status();
    boolean outdated = peer.contact().askedMs() < group.watch.lostMs();
    return Rival.of(
        status,
        group.sites.stored(),
        priority(peer),
        outdated ? own.position() : status.position());
  }

  private static int priority(Peer peer) {
    return peer.heartbeat().priority();
  }
}
