package io.vigil.core.consensus;

import java.util.List;

/** What a primary knows of itself and of the replicas that have attached in its epoch. */
record Attendance(Node self, List<Node> followers, long nowMs) {
  /** See {@link Leadership#isOnline} and {@link Leadership#isOnItsWay}. */
  enum Link {
    ABSENT,
    ON_ITS_WAY,
    ONLINE,
    CAUGHT_UP
  }

  /** For the primary and for a node that has not attached, both times are that of the election. */
  record Node(
      View.Voter voter,
      String site,
      Link link,
      boolean wantsToVote,
      long attachedMs,
      long heardMs) {}

  Node of(String id) {
    for (Node each : followers) {
      if (each.voter.id().equals(id)) {
        return each;
      }
    }
    return isSelf(id)
        ? self
        : new Node(new View.Voter(id, ""), "", Link.ABSENT, false, self.attachedMs, self.heardMs);
  }

  boolean isSelf(String id) {
    return self.voter.id().equals(id);
  }

  boolean isOnline(String id) {
    return of(id).link.compareTo(Link.ONLINE) >= 0;
  }

  long silentMs(String id) {
    return nowMs - of(id).heardMs;
  }

  boolean isSilentSinceArrivalOf(View.Voter newcomer, String id) {
    return of(id).heardMs < of(newcomer.id()).attachedMs;
  }
}
