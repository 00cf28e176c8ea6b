package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a primary without a view may form a group. It cannot tell a new installation from
 * a lost disk, so its manager and its peers must confirm that there is no earlier group.
 */
final class Formation {
  static final String LOST =
      "this node has lost the data of its group, and no node that has them has taken over";

  /** Replicas that no Sentinel knows have connected by then. */
  static final long DISCOVERY_MS = 1_200;

  private static final long SILENT_PEER_MS = 500;

  /** A primary asks for a missing voter several times a second. */
  private static final long SOUGHT_MS = 5_000;

  private final Consensus node;

  /** The operator has switched this running primary to strong mode. */
  private boolean switchedOnLive;

  /** This primary was a replica with intact data earlier in this run. */
  private boolean wasPromoted;

  private long soughtMs = Long.MIN_VALUE / 2;

  Formation(Consensus node) {
    this.node = node;
  }

  void switchedOnLive(boolean value) {
    switchedOnLive = value;
  }

  void roleChanged(boolean promoted) {
    switchedOnLive = false;
    wasPromoted = promoted;
  }

  /** A member of a formed group has asked for this node's status. */
  void sought() {
    soughtMs = node.nowMs();
  }

  /** Why no group may form after {@code waitedMs}, or null if one may. */
  String obstacle(long waitedMs) {
    Status own = node.status();
    boolean earlier =
        own.has(Status.FORMED)
            || node.peers.any(peer -> peer.has(Status.FORMED) && !own.isAheadOf(peer));
    if (earlier) {
      return LOST;
    }
    String objection = node.manager.objectionToForming(switchedOnLive);
    if (objection != null) {
      return objection;
    }
    if (!switchedOnLive && !node.manager.knowsAllPeers() && node.nowMs() - soughtMs < SOUGHT_MS) {
      return "an existing group expects a member at this address; point the Sentinels at its"
          + " primary";
    }
    if (node.log.isInDoubt()) {
      return "a replica may have newer data";
    }
    List<Address> silent = node.peers.silent();
    if (!silent.isEmpty()
        && !node.hasBug(PlantedBug.SILENT_FOUNDERS_IGNORED)
        && (waitedMs < SILENT_PEER_MS || !(switchedOnLive || hasIntactMajority(own)))) {
      return "no reply from " + silent + ", which may hold the data of an earlier group";
    }
    boolean discovered = switchedOnLive || node.manager.knowsAllPeers() || node.peers.size() > 1;
    return discovered || waitedMs >= DISCOVERY_MS ? null : "waiting for replicas to connect";
  }

  /** Nodes that still hold asynchronous data have not lost their disks. */
  private boolean hasIntactMajority(Status own) {
    long intact =
        node.peers.members().stream().filter(peer -> peer.status.has(Status.COMPLETE)).count();
    return wasPromoted && own.has(Status.COMPLETE) && 2 * (intact + 1) > node.peers.size() + 1;
  }

  /** All nodes in strong mode vote from the start, so that no write rests on this node alone. */
  View firstView() {
    Map<String, View.Voter> voters = new LinkedHashMap<>();
    voters.put(node.voter.id(), node.asVoter());
    for (Peers.Peer peer : node.peers.members()) {
      if (peer.status.has(Status.STRONG)) {
        voters.putIfAbsent(peer.status.id(), AttachedReplica.voter(peer.status, peer.address));
      }
    }
    View before = node.view();
    boolean first = before.group().isEmpty();
    return new View(
        first ? node.env.entropy().nextId() : before.group(),
        0,
        first ? 0 : before.version() + 1,
        List.copyOf(voters.values()),
        "");
  }
}
