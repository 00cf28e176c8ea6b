package io.vigil.core.consensus;

import io.vigil.core.base.Generations;

/**
 * Stops a group that was started without its former peers, once they elect a primary of their own
 * and do not give way. No clock is involved, and neither side discards anything: only the operator
 * knows which data should stay.
 */
final class RivalGroups {
  /** Both sides ask for missing nodes several times a second. */
  private static final long CURRENT_MS = 1_000;

  private static final long WARNING_MS = 600_000;
  private static final int FULL_SIZE = 3;

  /**
   * A primary that has met a rival. An established group must survive the reuse of an address.
   *
   * @param members the size of its view
   * @param taken at how many of their addresses the rival's nodes reply
   * @param known all nodes that it knows of, itself included
   * @param knowsAll false under Sentinels, which may have forgotten nodes
   * @param sameOrigin false if the two have different deployment or shard ids
   */
  record Standing(
      boolean forced, int members, int taken, int known, boolean knowsAll, boolean sameOrigin) {
    boolean mustStop() {
      if (forced && sameOrigin && 2 * (members - taken) <= known) {
        return true;
      }
      return !knowsAll && (forced ? members < FULL_SIZE : members == 1);
    }
  }

  private final Consensus node;
  private Status rival;
  private long metMs;
  private long nextWarningMs = Long.MIN_VALUE;

  RivalGroups(Consensus node) {
    this.node = node;
  }

  /** A peer has replied, and the manager has {@code accepted} it or not. */
  void replied(Status peer, boolean accepted) {
    if (isOfAnotherGroup(peer)) {
      Status own = node.status();
      boolean joins = accepted && peer.isAheadOf(own);
      if (!joins && peer.mayShareOrigin(own)) {
        met(peer);
      }
    }
  }

  /** Under new Sentinels, a request for a missing voter is the only sign of the former group. */
  void askedBy(Status sender) {
    if (!node.manager.knowsAllPeers() && node.view().isFormed() && isOfAnotherGroup(sender)) {
      met(sender);
    }
  }

  private boolean isOfAnotherGroup(Status peer) {
    return peer.holdsFormedView() && !peer.group().equals(node.view().group());
  }

  private void met(Status peer) {
    boolean givesWay = peer.has(Status.GIVES_WAY) && node.status().replaces(peer);
    boolean forked = node.view().isOriginOf(peer.group()) || node.view().isForkOf(peer.group());
    if (!givesWay && !forked && node.manager.competesWith(peer)) {
      rival = peer;
      metMs = node.nowMs();
      node.stepSoon();
    }
  }

  boolean isRivalRunning() {
    return rival != null && node.nowMs() - metMs < CURRENT_MS && isOfAnotherGroup(rival);
  }

  /** Only on the primary. The stop is saved and reaches the replicas, like a forced promotion. */
  void step() {
    if (!isRivalRunning()) {
      return;
    }
    if (standing().mustStop()) {
      node.forced.overruleOwnView();
    } else if (node.nowMs() >= nextWarningMs) {
      nextWarningMs = node.nowMs() + WARNING_MS;
      String advice = " This node keeps serving. If both have the same clients, stop one group.";
      node.env.log().warning(finding() + advice);
    }
  }

  private Standing standing() {
    View view = node.view();
    var addresses = view.members().stream().map(each -> view.addressOf(each.id())).toList();
    long taken =
        node.peers.contacts().stream()
            .filter(each -> each.status() != null && each.status().sharesGroupWith(rival))
            .filter(each -> addresses.contains(each.address()))
            .count();
    return new Standing(
        Generations.of(view.epoch()) > 0,
        addresses.size(),
        (int) taken,
        node.peerAddresses().size() + 1,
        node.manager.knowsAllPeers(),
        rival.mayShareOrigin(node.status()));
  }

  private String finding() {
    String name = rival.nodeId().replaceAll("[^ -~]", "?");
    return (name.isEmpty() ? "A former peer" : "The node " + name)
        + " is in another group, which has its own primary.";
  }

  /** Only while {@link #isRivalRunning}. */
  String explanation() {
    return finding()
        + " To keep that group's data, move this"
        + " node's data directory away and restart it. To keep this node's data, stop that group's"
        + " nodes, move their data directories away, and run CONSISTENCY ACCEPT-LOSS here";
  }
}
