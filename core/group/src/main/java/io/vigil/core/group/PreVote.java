package io.vigil.core.group;

import io.vigil.core.base.Invariant;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Whether a node that hears no primary could win an election, should stand, and after whom.
 *
 * @param members the other nodes of the group whose links work
 * @param recoverers see {@link Controls#recoverers}
 * @param lostMs when this node lost its primary
 */
record PreVote(
    View view,
    Status own,
    int priority,
    List<Peer> members,
    List<String> recoverers,
    Objection recoveryObstacle,
    boolean clocksDisagree,
    long lostMs,
    long votedMs) {
  enum Result {
    PASSED,
    CLOCKS_DISAGREE,
    RECOVERY_BLOCKED,
    AWAITS_RECOVERERS,
    NO_VIEW,
    STANDBY_CUT_OFF,
    OTHERS_HEAR_PRIMARY,
    /** The witness is needed for a majority, and is ahead of every data node that replies. */
    NO_CURRENT_COPY,
    NO_MAJORITY
  }

  /** Why a node does not nominate itself although it could win. */
  enum Abstention {
    NONE("waiting for an election"),
    UNNAMED("this node has yet to find itself in vigil-group"),
    WITNESS("this node is a witness, and waits for the data nodes to elect a primary"),
    NO_VOTE("this node has no vote, and waits for the voters to elect a primary"),
    ABDICATED("this node has stepped down, and waits for another to become the primary"),
    PRIORITY_ZERO("this node has replica-priority 0, and waits for another to become the primary");

    final String text;

    Abstention(String text) {
      this.text = text;
    }
  }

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
          .thenComparingLong(each -> Nomination.preference(each.priority()))
          .thenComparingLong(each -> -each.position().epoch())
          .thenComparingLong(each -> -each.position().offset())
          .thenComparing(Rival::name);

  Result result() {
    Invariant.check(
        recoverers.isEmpty() || recoverers.contains(own.id()), "an outsider leads a recovery");
    Result passed = clocksDisagree ? Result.CLOCKS_DISAGREE : Result.PASSED;
    if (!recoverers.isEmpty()) {
      return recoverers.stream().allMatch(this::hearsNoPrimary) ? passed : Result.AWAITS_RECOVERERS;
    }
    if (recoveryObstacle != null) {
      return Result.RECOVERY_BLOCKED;
    }
    if (!view.isActive()) {
      return Result.NO_VIEW;
    }
    if (view.hasMajority(id -> canVote(id) && hearsNoPrimary(id))) {
      return view.hasMajority(id -> canVote(id) && !isWitnessAhead(id))
          ? passed
          : Result.NO_CURRENT_COPY;
    }
    if (view.hasMajority(this::canVote)) {
      return Result.OTHERS_HEAR_PRIMARY;
    }
    return view.isStandby(own.id()) ? Result.STANDBY_CUT_OFF : Result.NO_MAJORITY;
  }

  String describe(Result result) {
    return switch (result) {
      case PASSED, NO_VIEW -> "";
      case CLOCKS_DISAGREE ->
          "the clocks of the nodes that reply disagree, and another node may show which is right";
      case RECOVERY_BLOCKED -> recoveryObstacle.text();
      case AWAITS_RECOVERERS -> "waiting for the other nodes to recover the group";
      case STANDBY_CUT_OFF ->
          "this standby reaches no majority of the active site, " + view.sites().active();
      case OTHERS_HEAR_PRIMARY -> "other voters still hear a primary that this node cannot reach";
      case NO_CURRENT_COPY -> describeMissingCopy();
      case NO_MAJORITY -> view.describeMissing(this::canVote);
    };
  }

  private boolean isWitnessAhead(String id) {
    return statuses()
        .filter(each -> each.id().equals(id) && each.has(Status.WITNESS))
        .anyMatch(
            witness ->
                statuses()
                    .noneMatch(each -> each.has(Status.COMPLETE) && !witness.isAheadOf(each)));
  }

  private String describeMissingCopy() {
    List<String> missing =
        view.voters().stream()
            .filter(each -> !each.isWitness() && !canVote(each.id()))
            .map(View.Voter::name)
            .toList();
    List<String> silent =
        missing.stream()
            .filter(name -> statuses().noneMatch(each -> each.nodeId().equals(name)))
            .toList();
    if (!silent.isEmpty()) {
      return "only "
          + String.join(" or ", silent)
          + " has the latest writes, as the witness shows. The group waits for that node rather"
          + " than serve older data";
    }
    return (missing.isEmpty() ? "a data node" : String.join(" and ", missing))
        + " has returned without the latest writes, as the witness shows. Restart it with its"
        + " former directory, or give those writes up with CONSISTENCY ACCEPT-LOSS on the data"
        + " node with the newest data";
  }

  private Stream<Status> statuses() {
    return Stream.concat(Stream.of(own), members.stream().map(Peer::status));
  }

  Abstention abstention(boolean isVoter) {
    if (own.has(Status.WITNESS)) {
      return Abstention.WITNESS;
    }
    if (!view.isActive()) {
      return Abstention.NONE;
    }
    if (own.nodeId().isEmpty()) {
      return Abstention.UNNAMED;
    }
    if (recoverers.isEmpty()) {
      if (!isVoter) {
        return Abstention.NO_VOTE;
      }
    } else if (members.stream().noneMatch(this::mayRecover)) {
      return Abstention.NONE;
    }
    if (own.has(Status.ABDICATED)) {
      return Abstention.ABDICATED;
    }
    return priority == 0 ? Abstention.PRIORITY_ZERO : Abstention.NONE;
  }

  /** True for a peer that may lead and has data to start from. */
  private boolean mayRecover(Peer peer) {
    return recoverers.contains(peer.id())
        && peer.heartbeat().priority() != 0
        && peer.status().has(Status.COMPLETE);
  }

  boolean canVote(String id) {
    return id.equals(own.id())
        ? !own.isAmnesic()
        : withId(id).anyMatch(peer -> !peer.status().isAmnesic());
  }

  /** A reply that was requested before this node lost its primary, or voted, may be outdated. */
  private boolean hearsNoPrimary(String id) {
    return id.equals(own.id())
        || withId(id)
            .filter(peer -> peer.contact().askedMs() >= Math.max(lostMs, votedMs))
            .anyMatch(peer -> !peer.status().has(Status.WITHHOLDS));
  }

  private Stream<Peer> withId(String id) {
    return members.stream().filter(peer -> peer.id().equals(id));
  }

  /**
   * The voters may have changed so much that this node's view has no majority left. At a relaxed
   * level a wiped node fetches the view too, since the only node that has it may have no vote. A
   * damaged node fetches no older copy, which would end its repair.
   */
  boolean hasOutdatedView(Durability durability) {
    boolean wiped = own.has(Status.FORMED) && durability != Durability.ALWAYS;
    return (own.has(Status.ACTIVE) || wiped)
        && members.stream()
            .map(Peer::status)
            .filter(peer -> !peer.has(Status.WITHHOLDS) && !peer.has(Status.WITNESS))
            .anyMatch(peer -> peer.isAheadOf(own) && !own.hasSetAsideMoreThan(peer));
  }

  /** How many voters have their turn before this node. */
  long betterVoters() {
    Rival self = Rival.of(own, view.sites(), priority, own.position());
    return members.stream()
        .filter(peer -> view.contains(peer.id()) && peer.heartbeat().priority() != 0)
        .filter(peer -> ORDER.compare(rival(peer), self) < 0)
        .map(Peer::id)
        .distinct()
        .count();
  }

  /**
   * A peer that has not replied since the primary was lost has probably come as far as this node.
   */
  private Rival rival(Peer peer) {
    Status latest = peer.contact().askedMs() < lostMs ? own : peer.status();
    return Rival.of(peer.status(), view.sites(), peer.heartbeat().priority(), latest.position());
  }
}
