package io.vigil.core.consensus;

import java.util.List;
import java.util.function.Predicate;

/**
 * Whom a replica yields to when Sentinels or a cluster have nominated it.
 *
 * @param latestEpoch the highest that this node or a peer knows
 * @param wasCutOff whether the nomination may come from inside a partition
 */
record Rivalry(
    Status own, List<Status> peers, long latestEpoch, boolean wasCutOff, boolean votedForRival) {
  enum Rival {
    NONE(""),
    WINNER("another node has just been elected"),
    PRIMARY("the primary can be reached again"),
    CANDIDATE("another node is requesting votes");

    final String text;

    Rival(String text) {
      this.text = text;
    }
  }

  Rival rival() {
    if (own.has(Status.NEW) || any(Status.NEW, peer -> peer.promised() == latestEpoch)) {
      return Rival.WINNER;
    }
    if (wasCutOff && any(Status.LEADING, peer -> peer.position().epoch() >= own.promised())) {
      return Rival.PRIMARY;
    }
    boolean requests = any(Status.REQUESTING, peer -> peer.promised() == latestEpoch);
    return votedForRival || requests ? Rival.CANDIDATE : Rival.NONE;
  }

  private boolean any(char flag, Predicate<Status> which) {
    return peers.stream().filter(peer -> peer.has(flag)).anyMatch(which);
  }
}
