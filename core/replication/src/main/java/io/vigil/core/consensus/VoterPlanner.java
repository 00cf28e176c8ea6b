package io.vigil.core.consensus;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Attendance.Link;
import io.vigil.core.consensus.Attendance.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses a primary's next change of voters. Each adds or removes at most one, so that consecutive
 * majorities overlap, and none starts unless it can commit.
 *
 * @param rejoining the new ids of restarted nodes whose former id has been removed
 * @param departed see {@link Manager#hasLeft}
 * @param keepsSilent see {@link Manager#keepsMembersInView}
 */
record VoterPlanner(
    View view,
    Attendance nodes,
    long silenceMs,
    Set<String> rejoining,
    List<View.Voter> departed,
    boolean keepsSilent) {
  private static final long FORGET_AFTER_MS = 3_600_000;

  /** Silence alone never shrinks a group below the size that tolerates a failure. */
  private static final int MIN_VOTERS = 3;

  /** The next view, if there is anything to change. */
  Optional<View> next() {
    SiteChanges sites = new SiteChanges(view, nodes);
    List<View> changes = new ArrayList<>();
    Optional.ofNullable(sites.roster()).ifPresent(changes::add);
    for (View.Voter voter : view.voters()) {
      if (isLeaving(voter)) {
        changes.add(view.without(voter));
      }
    }
    List<View.Voter> members = members();
    // A vacancy is filled before another is made.
    members.sort(Comparator.comparing(member -> !isRejoining(member)));
    for (View.Voter member : members) {
      if (!view.contains(member.id())) {
        changes.add(adding(member));
      } else if (!member.name().isEmpty() && !view.voters().contains(member) && changes.isEmpty()) {
        changes.add(view.withVoters(replacing(member)));
      }
    }
    for (View.Voter voter : view.voters()) {
      if (hasSpareVoter()
          && view.count(view::isRemoved) == 0
          && nodes.of(voter.id()).link() == Link.ABSENT
          && nodes.silentMs(voter.id()) > silenceMs) {
        changes.add(sites.withoutSpare(voter));
      }
    }
    changes.addAll(sites.steps());
    Optional<View> chosen =
        changes.stream()
            .filter(next -> next != null && next.hasMajority(nodes::isOnline))
            .findFirst();
    Invariant.check(
        chosen.orElse(view).count(nodes::isSelf) >= view.count(nodes::isSelf),
        "a primary removes its own vote");
    return chosen;
  }

  /** The nodes that wait for their former id to be removed. */
  Stream<View.Voter> restarted() {
    return members().stream()
        .filter(each -> !view.contains(each.id()) && formerVoter(each).isPresent());
  }

  /** The nodes that should vote. */
  private List<View.Voter> members() {
    List<View.Voter> members = new ArrayList<>(List.of(nodes.self().voter()));
    for (Node follower : nodes.followers()) {
      if (follower.wantsToVote()
          && new SiteChanges(view, nodes).mayVote(follower)
          && follower.link() == Link.CAUGHT_UP
          && !hasSuccessor(follower.voter())
          && (!follower.voter().isWitness() || view.hasRoomForWitness(follower.voter().name()))) {
        members.add(follower.voter());
      }
    }
    members.removeIf(member -> view.isRemoved(member.id()));
    return members;
  }

  /** True for the open link of a process that a newer one under the same name has replaced. */
  private boolean hasSuccessor(View.Voter member) {
    return nodes.followers().stream()
        .map(Node::voter)
        .filter(other -> other.name().equals(member.name()) && !other.id().equals(member.id()))
        .anyMatch(other -> nodes.isSilentSinceArrivalOf(other, member.id()));
  }

  private boolean isLeaving(View.Voter voter) {
    if (nodes.isSelf(voter.id())) {
      return false;
    }
    if (view.isRemoved(voter.id())) {
      return true;
    }
    if (nodes.isOnline(voter.id())) {
      return !nodes.of(voter.id()).wantsToVote();
    }
    long silentMs = nodes.silentMs(voter.id());
    return (silentMs > silenceMs && departed.contains(voter))
        || (silentMs > FORGET_AFTER_MS && !keepsSilent && view.voters().size() > MIN_VOTERS);
  }

  /** An even number of voters tolerates no more failures than one voter less. */
  private boolean hasSpareVoter() {
    int voters = view.voters().size();
    return voters % 2 == 0 && voters > MIN_VOTERS;
  }

  private boolean isRejoining(View.Voter member) {
    return rejoining.contains(member.id())
        && view.voters().stream().noneMatch(voter -> voter.name().equals(member.name()));
  }

  /**
   * The next step of adding {@code newcomer}; null while a spare voter may have to go first.
   *
   * <p>A restarted node's former id goes first, or the majority would depend on that node. Any
   * other absent voter may still have its state, so it goes only once it is spare.
   */
  private View adding(View.Voter newcomer) {
    Optional<View.Voter> former = formerVoter(newcomer);
    if (former.isPresent()) {
      return view.without(former.get());
    }
    if (hasSpareVoter()
        && absentSinceArrivalOf(newcomer).findAny().isPresent()
        && !isRejoining(newcomer)) {
      return null;
    }
    List<View.Voter> voters = new ArrayList<>(view.voters());
    voters.add(newcomer);
    return view.withVoters(voters);
  }

  private Optional<View.Voter> formerVoter(View.Voter newcomer) {
    return absentSinceArrivalOf(newcomer)
        .filter(each -> each.name().equals(newcomer.name()))
        .findFirst();
  }

  /** The link to a host that lost power stays open, so only newer traffic proves that it lives. */
  private Stream<View.Voter> absentSinceArrivalOf(View.Voter newcomer) {
    return view.voters().stream()
        .filter(voter -> !nodes.isSelf(voter.id()))
        .filter(
            voter ->
                nodes.isOnline(voter.id())
                    ? nodes.isSilentSinceArrivalOf(newcomer, voter.id())
                    : nodes.of(voter.id()).link() == Link.ABSENT);
  }

  private List<View.Voter> replacing(View.Voter changed) {
    return view.voters().stream()
        .map(voter -> voter.id().equals(changed.id()) ? changed : voter)
        .toList();
  }
}
