package io.vigil.core.consensus;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses a primary's next change of voters. Each adds or removes at most one, so that consecutive
 * majorities overlap, and none starts unless it can commit.
 */
final class Membership {
  /** A newcomer replaces a voter that has been silent for this long. */
  private static final long REPLACE_AFTER_MS = 2_000;

  private static final long FORGET_AFTER_MS = 3_600_000;

  /** Silence alone never shrinks a group below the size that tolerates a failure. */
  private static final int MIN_VOTERS = 3;

  private final Consensus node;
  private final Leadership leadership;

  /** The commit offset of the last tick, which a newcomer under load can reach. */
  private long caughtUpOffset;

  /** By id: each newcomer, and the voter that makes room for it. */
  private final Map<String, String> predecessors = new LinkedHashMap<>();

  Membership(Consensus node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
  }

  void tick() {
    caughtUpOffset = leadership.committedOffset();
  }

  /** The next view, or null if there is nothing to change. */
  View next() {
    View view = node.view();
    predecessors.keySet().removeIf(view::contains);
    List<View> changes = new ArrayList<>();
    for (View.Voter voter : view.voters()) {
      if (isLeaving(voter)) {
        changes.add(view.without(voter));
      }
    }
    List<View.Voter> members = members();
    // A vacancy is filled before another is made.
    members.sort(
        Comparator.comparing(
            member ->
                !predecessors.containsKey(member.id())
                    || view.contains(predecessors.get(member.id()))));
    for (View.Voter member : members) {
      if (!view.contains(member.id())) {
        changes.add(adding(member));
      } else if (!member.name().isEmpty() && !view.voters().contains(member) && changes.isEmpty()) {
        changes.add(view.withVoters(replacing(member)));
      }
    }
    return changes.stream()
        .filter(next -> next != null && next.hasMajority(leadership::isOnline))
        .findFirst()
        .orElse(null);
  }

  /** The nodes that should vote. */
  private List<View.Voter> members() {
    List<View.Voter> members = new ArrayList<>(List.of(node.asVoter()));
    for (Follower follower : leadership.followers()) {
      if (follower.wantsToVote()
          && leadership.isOnline(follower.voter().id())
          && follower.link().acknowledgedOffset() >= caughtUpOffset) {
        members.add(follower.voter());
      }
    }
    return members;
  }

  private boolean isLeaving(View.Voter voter) {
    if (voter.id().equals(node.voter.id())) {
      return false;
    }
    if (leadership.isOnline(voter.id())) {
      return !leadership.follower(voter.id()).wantsToVote();
    }
    long silentMs = leadership.silentMs(voter.id());
    return (silentMs > REPLACE_AFTER_MS && node.manager.hasLeft(voter.name()))
        || (silentMs > FORGET_AFTER_MS && node.view().voters().size() > MIN_VOTERS);
  }

  /**
   * The next step of adding {@code newcomer}; null while it is unclear whether it replaces a voter.
   * That one goes first, or the majority would depend on a node that has just restarted.
   */
  private View adding(View.Voter newcomer) {
    View view = node.view();
    String before = predecessors.get(newcomer.id());
    View.Voter replaced = before != null && !view.contains(before) ? null : predecessor(newcomer);
    if (replaced == null) {
      List<View.Voter> voters = new ArrayList<>(view.voters());
      voters.add(newcomer);
      return view.withVoters(voters);
    }
    if (!replaced.name().equals(newcomer.name())
        && leadership.silentMs(replaced.id()) < REPLACE_AFTER_MS) {
      return null;
    }
    predecessors.values().remove(replaced.id());
    predecessors.put(newcomer.id(), replaced.id());
    return view.without(replaced);
  }

  /** The absent voter with the newcomer's name, else the one absent for longest, or null. */
  private View.Voter predecessor(View.Voter newcomer) {
    // The link to a host that lost power stays open, so only newer traffic proves that a voter
    // lives.
    long attachedForMs = leadership.attachedForMs(newcomer.id());
    return node.view().voters().stream()
        .filter(voter -> !voter.id().equals(node.voter.id()))
        .filter(
            voter ->
                leadership.isOnline(voter.id())
                    ? leadership.silentMs(voter.id()) > attachedForMs
                    : !leadership.isOnItsWay(voter.id()))
        .max(
            Comparator.comparing((View.Voter voter) -> voter.name().equals(newcomer.name()))
                .thenComparingLong(voter -> leadership.silentMs(voter.id())))
        .orElse(null);
  }

  private List<View.Voter> replacing(View.Voter changed) {
    return node.view().voters().stream()
        .map(voter -> voter.id().equals(changed.id()) ? changed : voter)
        .toList();
  }
}
