package io.vigil.core.group;

import java.util.List;

/**
 * The voters that this node reaches. It is reported to users and influences no election.
 *
 * @param voters before the group has formed, all listed nodes
 * @param reachable voters that reply, this node included
 * @param candidates those of them that could replace the primary
 */
public record Quorum(int voters, int reachable, int candidates, boolean reachesPrimary) {
  public static Quorum of(Group group) {
    List<Member> members = group.members();
    List<Member> voters = members.stream().filter(Member::isVoter).toList();
    List<Member> reachable = voters.stream().filter(Member::isReachable).toList();
    return new Quorum(
        voters.isEmpty() ? members.size() : voters.size(),
        reachable.size(),
        (int) reachable.stream().filter(each -> !each.isPrimary() && each.priority() != 0).count(),
        reachable.stream().anyMatch(Member::isPrimary));
  }

  public int needed() {
    return voters / 2 + 1;
  }

  public boolean isReached() {
    return reachable >= needed();
  }

  /** Why the group could not replace a failed primary now, or null. */
  public String obstacle() {
    if (!isReached()) {
      return "Only " + reachable + " of " + voters + " voters reply, and " + needed() + " must";
    }
    if (reachesPrimary && reachable == needed()) {
      return "Without the primary, the voters that reply have no majority";
    }
    return candidates == 0 ? "No replica can be promoted" : null;
  }
}
