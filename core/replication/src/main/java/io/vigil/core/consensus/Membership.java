package io.vigil.core.consensus;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses a primary's next change of voters. Each adds or removes at most one, so that consecutive
 * majorities overlap, and none starts unless it can commit.
 */
final class Membership {
  private static final long FORGET_AFTER_MS = 3_600_000;

  /** Silence alone never shrinks a group below the size that tolerates a failure. */
  private static final int MIN_VOTERS = 3;

  private final Consensus node;
  private final Leadership leadership;
  private final SiteChanges sites;

  /** The commit offset of the last tick, which a newcomer under load can reach. */
  private long caughtUpOffset;

  /** The same for one whose fsync outlasts a tick; it is renewed once per period of silence. */
  private long roundOffset;

  private long roundEndsMs = Long.MIN_VALUE;

  /** The new ids of restarted nodes whose former id has been removed. */
  private final Set<String> rejoining = new LinkedHashSet<>();

  public Membership(Consensus node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
    this.sites = new SiteChanges(node, leadership);
  }

  void tick() {
    caughtUpOffset = leadership.committedOffset();
    if (node.nowMs() >= roundEndsMs) {
      roundOffset = caughtUpOffset;
      roundEndsMs = node.nowMs() + node.timing.silenceMs();
    }
  }

  /** The next view, if there is anything to change. */
  Optional<View> next() {
    View view = node.view();
    rejoining.removeIf(view::contains);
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
          && !leadership.isOnItsWay(voter.id())
          && leadership.silentMs(voter.id()) > node.timing.silenceMs()) {
        changes.add(sites.withoutSpare(voter));
      }
    }
    changes.addAll(sites.steps());
    return changes.stream()
        .filter(next -> next != null && next.hasMajority(leadership::isOnline))
        .findFirst();
  }

  /** The nodes that should vote. */
  private List<View.Voter> members() {
    List<View.Voter> members = new ArrayList<>(List.of(node.asVoter()));
    for (AttachedReplica follower : leadership.followers()) {
      if (follower.wantsToVote()
          && sites.mayVote(follower)
          && leadership.isOnline(follower.voter().id())
          && hasCaughtUp(follower)
          && !hasSuccessor(follower.voter())) {
        members.add(follower.voter());
      }
    }
    members.removeIf(member -> node.view().isRemoved(member.id()));
    return members;
  }

  private boolean hasCaughtUp(AttachedReplica follower) {
    boolean hasWaited = leadership.attachedForMs(follower.voter().id()) > node.timing.silenceMs();
    return follower.link().acknowledgedOffset() >= (hasWaited ? roundOffset : caughtUpOffset);
  }

  /** True for the open link of a process that a newer one under the same name has replaced. */
  private boolean hasSuccessor(View.Voter member) {
    return leadership.followers().stream()
        .map(AttachedReplica::voter)
        .filter(other -> other.name().equals(member.name()) && !other.id().equals(member.id()))
        .anyMatch(other -> leadership.silentMs(member.id()) > leadership.attachedForMs(other.id()));
  }

  private boolean isLeaving(View.Voter voter) {
    if (voter.id().equals(node.voter.id())) {
      return false;
    }
    if (node.view().isRemoved(voter.id())) {
      return true;
    }
    if (leadership.isOnline(voter.id())) {
      return !leadership.follower(voter.id()).wantsToVote();
    }
    long silentMs = leadership.silentMs(voter.id());
    return (silentMs > node.timing.silenceMs() && node.manager.hasLeft(voter.name()))
        || (silentMs > FORGET_AFTER_MS
            && !node.manager.keepsMembersInView()
            && node.view().voters().size() > MIN_VOTERS);
  }

  /** An even number of voters tolerates no more failures than one voter less. */
  private boolean hasSpareVoter() {
    int voters = node.view().voters().size();
    return voters % 2 == 0 && voters > MIN_VOTERS;
  }

  private boolean isRejoining(View.Voter member) {
    return rejoining.contains(member.id())
        && node.view().voters().stream().noneMatch(voter -> voter.name().equals(member.name()));
  }

  /**
   * The next step of adding {@code newcomer}; null while a spare voter may have to go first.
   *
   * <p>A restarted node's former id goes first, or the majority would depend on that node. Any
   * other absent voter may still have its state, so it goes only once it is spare.
   */
  private View adding(View.Voter newcomer) {
    View view = node.view();
    List<View.Voter> absent = absentSinceArrivalOf(newcomer);
    for (View.Voter voter : absent) {
      if (voter.name().equals(newcomer.name())) {
        rejoining.add(newcomer.id());
        return view.without(voter);
      }
    }
    if (hasSpareVoter() && !absent.isEmpty() && !isRejoining(newcomer)) {
      return null;
    }
    List<View.Voter> voters = new ArrayList<>(view.voters());
    voters.add(newcomer);
    return view.withVoters(voters);
  }

  /** The link to a host that lost power stays open, so only newer traffic proves that it lives. */
  private List<View.Voter> absentSinceArrivalOf(View.Voter newcomer) {
    long attachedForMs = leadership.attachedForMs(newcomer.id());
    return node.view().voters().stream()
        .filter(voter -> !voter.id().equals(node.voter.id()))
        .filter(
            voter ->
                leadership.isOnline(voter.id())
                    ? leadership.silentMs(voter.id()) > attachedForMs
                    : !leadership.isOnItsWay(voter.id()))
        .toList();
  }

  private List<View.Voter> replacing(View.Voter changed) {
    return node.view().voters().stream()
        .map(voter -> voter.id().equals(changed.id()) ? changed : voter)
        .toList();
  }
}
