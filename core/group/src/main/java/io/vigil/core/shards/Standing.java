package io.vigil.core.shards;

import io.vigil.core.relay.Greeting;
import io.vigil.core.resp.Phrase;
import io.vigil.core.router.Membership;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;

/** Derives this group's {@link Membership} from what it replicates, so that all its nodes agree. */
final class Standing {
  /** The note in which a primary tells its replicas why the group is no member. */
  static final String WAITING = "waiting";

  private static final Membership REMOVED =
      new Membership(
          Phrase.SHARD_REMOVED.text
              + ". Connect to another shard. Stop this one, or delete its"
              + " nodes' files to add it again",
          true);

  private static final Membership DRAINED =
      new Membership(
          "this shard has been drained and is being removed. Connect to another shard", true);

  private final Shards node;

  /** Null until this node has had its group's data. */
  private Membership membership;

  private long outsideSinceMs;

  Standing(Shards node) {
    this.node = node;
  }

  /** Null while it is unknown. */
  Membership review() {
    if (!node.own.groupId().isEmpty() && !node.group.isLoading() && node.entries.isComplete()) {
      outsideSinceMs = problem() == null ? node.nowMs() : outsideSinceMs;
      membership = derive();
    }
    return membership;
  }

  private Membership derive() {
    if (node.joining.hasLeft()) {
      return REMOVED;
    }
    if (isCopy()) {
      return Membership.waitingFor(
          "the first group, whose map has this shard at other addresses. If it is a copy, stop it"
              + " or point its vigil-shards at the copy of the first group");
    }
    String awaited = node.entries.note(WAITING);
    if (awaited != null) {
      return Membership.waitingFor(awaited);
    }
    if (node.isFirst()) {
      return Membership.MEMBER;
    }
    // Its first ledger comes once all shards know it.
    if (node.map() == null || !node.own.hasLedger()) {
      return Membership.waitingFor(
          "the first group to admit it. SHARDS STATUS there says why; it needs the same password,"
              + " and its nodes first in vigil-shards");
    }
    boolean drained =
        node.map().find(node.own.groupId()).leaving()
            && node.own.isSettled()
            && node.own.ledger().owned().isEmpty()
            && node.own.ledger().moving(true).isEmpty();
    return drained ? DRAINED : Membership.MEMBER;
  }

  /** A copy of a shard's disks has the original's id. So has a shard whose nodes are renamed. */
  private boolean isCopy() {
    ShardMap heard = node.directory.map();
    Shard listed = heard == null ? null : heard.find(node.own.groupId());
    boolean elsewhere =
        (!node.isFirst() && node.isDisplaced())
            || (listed != null && listed.lacksAll(node.settings.vigilGroup.get()));
    return elsewhere && !node.group.sharding().isBeingRenamed();
  }

  /** On the primary: the error for a proxy, or for a node of another group; null to accept it. */
  String objectionTo(Greeting relay) {
    ShardMap map = node.map();
    if (!relay.isNode()) {
      boolean isOutside = !node.isFirst() && (map == null || node.joining.hasLeft());
      return isOutside && problem() != null ? membership.error() : null;
    }
    String id = relay.shardId();
    boolean isMember =
        id == null // It takes this for its own group, which may not have heard from it yet.
            ? map != null && map.shards().size() > 1
            : (map != null && map.find(id) != null)
                || (node.coordinator != null && node.coordinator.succession.isOrphan(id));
    return isMember ? null : "TRYAGAIN This node's group is not a shard of the deployment";
  }

  /**
   * The error for clients that bypass this group's routers, or null. A shard that is joining or has
   * been drained has no data to protect, and redirects them.
   */
  String objectionToCommands() {
    if (problem() == null || membership.equals(DRAINED)) {
      return null;
    }
    boolean hasData = node.isFirst() || !node.slots.owned().isEmpty() || !node.host.isEmpty();
    return hasData ? membership.error() : null;
  }

  /** Why this node is not ready for the deployment's clients, or null. */
  String problem() {
    return membership == null ? null : membership.problem();
  }

  long outsideForMs() {
    return problem() == null ? 0 : node.nowMs() - outsideSinceMs;
  }
}
