package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.config.Durability;
import java.util.ArrayList;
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

  enum Verdict {
    FORM,
    GROUP_LOST,
    MANAGER_OBJECTS,
    SOUGHT,
    REPLICA_MAY_BE_AHEAD,
    SILENT_PEERS,
    DISCOVERING
  }

  private final Consensus node;

  /** The operator has switched this running primary to strong mode. */
  private boolean switchedOnLive;

  /** This primary was a replica with intact data earlier in this run. */
  private boolean wasPromoted;

  private long soughtMs = Long.MIN_VALUE / 2;

  /** That of the backup which this run has restored. It may be any group's. */
  private View backupView = View.NONE;

  private boolean restored;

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

  void restoredFrom(View view) {
    backupView = view;
    restored = true;
  }

  /** True if this node has no group, and holds a file from one at other addresses. */
  boolean holdsForeignCopy() {
    return backupView.isActive() && node.voter.group().isEmpty() && !isBackupOfPeers();
  }

  /** Whether ACCEPT-LOSS overrules peers of any group. A node that is merely empty does not. */
  boolean replacesUnknownGroup() {
    return node.view().isActive() ? node.view().replacement() : restored || node.log.isIntact();
  }

  /**
   * A shard's lone RDB file keeps its view, so the shard does not form anew. Once all those voters
   * have been replaced, it recovers as at a relaxed level.
   */
  Durability recoveryLevel() {
    Durability level = node.storage.durability();
    boolean onlyFile =
        backupView.isActive()
            && backupView.equals(node.view())
            && node.manager.nominatesItself()
            && backupView.count(node::replies) == 0
            && !node.peers.any(peer -> peer.position().isAfter(node.position()))
            && node.peers.silent().isEmpty();
    return onlyFile && level == Durability.ALWAYS ? Durability.EVERYSEC : level;
  }

  private boolean isBackupOfPeers() {
    List<Address> known = new ArrayList<>(node.manager.peers());
    known.add(node.manager.ownAddress());
    return backupView.hasMajorityAt(known);
  }

  /**
   * The group that ACCEPT-LOSS continues on a node that remembers none. It is the backup's if
   * possible.
   */
  String forcedGroup() {
    if (isBackupOfPeers()) {
      return backupView.group();
    }
    String peers =
        replacesUnknownGroup()
            ? "Its former peers will save their data and join it."
            : "It has no data, so nodes that have those of an earlier group will not join it. It"
                + " stops if they elect a primary. Start them only with empty data directories.";
    node.env.log().warning("This node remembers no group, so it starts a new one. " + peers);
    String group = node.env.entropy().nextId();
    node.rivals.founding(group, backupView.group());
    return group;
  }

  Snapshot snapshot() {
    return new Snapshot(
        node.status(),
        node.peers.statuses(),
        node.peers.size(),
        !node.peers.silent().isEmpty(),
        switchedOnLive,
        wasPromoted,
        switchedOnLive || node.manager.knowsAllPeers(),
        !switchedOnLive && node.manager.remembersGroup(),
        node.manager.objectionToForming(switchedOnLive).orElse(null),
        node.nowMs() - soughtMs < SOUGHT_MS,
        node.log.isInDoubt());
  }

  /** {@code managerObjection} is null if there is none. It can lapse between two calls. */
  record Snapshot(
      Status own,
      List<Status> peers,
      int dialed,
      boolean anySilent,
      boolean switchedOnLive,
      boolean wasPromoted,
      boolean knowsPeers,
      boolean managerRemembers,
      Objection managerObjection,
      boolean sought,
      boolean inDoubt) {
    /** Whether a group may form after {@code waitedMs}. */
    Verdict verdict(long waitedMs) {
      if (managerRemembers
          || own.has(Status.FORMED)
          || peers.stream().anyMatch(peer -> peer.has(Status.FORMED) && !own.isAheadOf(peer))) {
        return Verdict.GROUP_LOST;
      }
      if (managerObjection != null) {
        return Verdict.MANAGER_OBJECTS;
      }
      if (sought && !knowsPeers) {
        return Verdict.SOUGHT;
      }
      if (inDoubt) {
        return Verdict.REPLICA_MAY_BE_AHEAD;
      }
      if (anySilent && (waitedMs < SILENT_PEER_MS || !(switchedOnLive || hasIntactMajority()))) {
        return Verdict.SILENT_PEERS;
      }
      boolean discovered = knowsPeers || dialed > 1 || waitedMs >= DISCOVERY_MS;
      return discovered ? Verdict.FORM : Verdict.DISCOVERING;
    }

    /** Nodes that still hold asynchronous data have not lost their disks. */
    private boolean hasIntactMajority() {
      long intact = peers.stream().filter(peer -> peer.has(Status.COMPLETE)).count();
      return wasPromoted && own.has(Status.COMPLETE) && 2 * (intact + 1) > dialed + 1;
    }
  }

  String describe(Snapshot seen, Verdict verdict) {
    return switch (verdict) {
      case FORM -> "";
      case GROUP_LOST -> LOST;
      case MANAGER_OBJECTS -> seen.managerObjection.text();
      case SOUGHT ->
          "an existing group expects a member at this address; point the Sentinels at its primary";
      case REPLICA_MAY_BE_AHEAD -> "a replica may have newer data";
      case SILENT_PEERS ->
          "no reply from " + node.peers.silent() + ", which may hold the data of an earlier group";
      case DISCOVERING -> "waiting for replicas to connect";
    };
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
