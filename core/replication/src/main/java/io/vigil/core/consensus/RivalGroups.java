package io.vigil.core.consensus;

import io.vigil.core.base.Generations;

/**
 * Stops a group that was started without its former peers, once they elect a primary of their own
 * and do not give way. Neither side discards anything: only the operator knows which data should
 * stay.
 */
final class RivalGroups {
  /** Both sides ask for missing nodes several times a second. */
  private static final long CURRENT_MS = 1_000;

  private static final long WARNING_MS = 600_000;
  private static final int FULL_SIZE = 3;

  /** Time to dial a group that has promised to give way, which it does only when dialed. */
  private static final long YIELD_MS = 2_000;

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
  private final ForcedFounding founding;

  // The last other group with a primary that has dialed this node, from when and until when.
  private String caller = "";
  private long firstCallMs;
  private long lastCallMs;

  private Status rival;
  private long metMs;
  private long nextWarningMs = Long.MIN_VALUE;

  RivalGroups(Consensus node) {
    this.node = node;
    this.founding = new ForcedFounding(node);
  }

  /** ACCEPT-LOSS starts a new group. Beside one that runs, this address is reused on purpose. */
  void founding(String group, String sourceOfFile) {
    if (node.manager.nominatesItself() && !isCalledBy(caller)) {
      founding.record(group, sourceOfFile);
    }
  }

  /** A peer has replied, and the manager has {@code accepted} it or not. */
  void replied(Status peer, boolean accepted) {
    if (isOfAnotherGroup(peer)) {
      Status own = node.status();
      boolean joins = accepted && peer.isAheadOf(own);
      if (!joins && peer.mayShareOrigin(own) && !givesWay(peer) && competes(peer)) {
        met(peer);
      }
    }
  }

  /** With new Sentinels or another list, a request may be the only sign of the former group. */
  void askedBy(Status sender, boolean trusted) {
    if (!isOfAnotherGroup(sender) || !competes(sender)) {
      return;
    }
    boolean leads = sender.has(Status.LEADING) || sender.has(Status.REQUESTING);
    if (leads && node.manager.hasOtherList(sender)) {
      calledBy(sender, trusted);
    } else if (!node.manager.knowsAllPeers() && node.view().isFormed() && !givesWay(sender)) {
      met(sender);
    }
  }

  private void calledBy(Status sender, boolean trusted) {
    firstCallMs = isCalledBy(sender.group()) ? firstCallMs : node.nowMs();
    lastCallMs = node.nowMs();
    caller = sender.group();
    Status own = node.status();
    boolean mayReachIt =
        node.peers.contacts().stream()
            .anyMatch(each -> each.status() == null || !each.status().sharesGroupWith(own));
    boolean mayYield = sender.replaces(own) || (givesWay(sender) && mayReachIt);
    if (!node.view().isFormed() || (mayYield && lastCallMs - firstCallMs < YIELD_MS)) {
      return;
    }
    if (trusted && founding.isRecent()) {
      met(sender);
    } else if (node.isServing() || node.handshakes().isVoting()) {
      warnOf(sender);
    }
  }

  private boolean isCalledBy(String group) {
    return !group.isEmpty() && group.equals(caller) && node.nowMs() - lastCallMs < CURRENT_MS;
  }

  private boolean isOfAnotherGroup(Status peer) {
    return peer.holdsFormedView() && !peer.group().equals(node.view().group());
  }

  private boolean givesWay(Status peer) {
    return peer.has(Status.GIVES_WAY) && node.status().replaces(peer);
  }

  private boolean competes(Status peer) {
    boolean forked = node.view().isOriginOf(peer.group()) || node.view().isForkOf(peer.group());
    return !forked && node.manager.competesWith(peer);
  }

  private void met(Status peer) {
    rival = peer;
    metMs = node.nowMs();
    node.env.timers().schedule(0, this::stopForPredecessor);
    node.stepSoon();
  }

  /** Only the founder can tell, so it stops its group even as a replica. */
  private void stopForPredecessor() {
    if (isRivalRunning()
        && !node.forced.overruleView()
        && founding.isRecent()
        && node.manager.hasOtherList(rival)
        && (isCalledBy(rival.group()) || founding.hasRestoredFileOf(rival.group()))) {
      node.forced.overruleOwnView();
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
    } else {
      warnOf(rival);
    }
  }

  private void warnOf(Status other) {
    if (node.nowMs() >= nextWarningMs) {
      nextWarningMs = node.nowMs() + WARNING_MS;
      String advice = " This node keeps serving. If both have the same clients, stop one group.";
      node.env.log().warning(finding(other) + advice);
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
        node.peers.addresses().size() + 1,
        node.manager.knowsAllPeers(),
        rival.mayShareOrigin(node.status()));
  }

  private static String finding(Status other) {
    String name = other.nodeId().replaceAll("[^ -~]", "?");
    return (name.isEmpty() ? "A former peer" : "The node " + name)
        + " is in another group, which has its own primary.";
  }

  /** Only while {@link #isRivalRunning}. */
  String explanation() {
    return finding(rival)
        + " To keep that group's data, move this"
        + " node's data directory away and restart it. To keep this node's data, stop that group's"
        + " nodes, move their data directories away, and run CONSISTENCY ACCEPT-LOSS here";
  }
}
