package io.vigil.core.cluster.commands;

import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.spec.CommandError;

/** Whether an operator's command may change this node's role. */
enum RoleVerdict {
  ALLOWED(""),
  SELF("Can't replicate myself"),
  TARGET_IS_REPLICA("I can only replicate a master, not a replica."),
  NOT_EMPTY("To set a master the node must be empty and without assigned slots."),
  NOT_A_REPLICA("You should send CLUSTER FAILOVER to a replica"),
  PRIMARY_UNKNOWN("I'm a replica but my master is unknown to me"),
  PRIMARY_DOWN("Master is down or failed, please use CLUSTER FAILOVER FORCE"),
  NEVER_SYNCED(
      "This replica has never completed a sync and another node has the data. CLUSTER"
          + " FAILOVER TAKEOVER would discard them");

  private final String error;

  RoleVerdict(String error) {
    this.error = error;
  }

  void enforce() {
    if (this != ALLOWED) {
      throw new CommandError("ERR " + error);
    }
  }

  static RoleVerdict ofReplicate(ClusterNode self, ClusterNode target, boolean hasKeys) {
    if (target == self) {
      return SELF;
    }
    if (target.isReplica()) {
      return TARGET_IS_REPLICA;
    }
    return self.isPrimary() && (self.slotCount() > 0 || hasKeys) ? NOT_EMPTY : ALLOWED;
  }

  static RoleVerdict ofFailover(
      ClusterNode self, boolean forced, boolean takeover, boolean synced) {
    if (self.isPrimary()) {
      return NOT_A_REPLICA;
    }
    ClusterNode primary = self.primary();
    if (primary == null) {
      return PRIMARY_UNKNOWN;
    }
    if (!forced) {
      return primary.is(NodeFlag.FAILED) || !primary.hasLink() ? PRIMARY_DOWN : ALLOWED;
    }
    return takeover || synced || !hasLiveCopy(primary) ? ALLOWED : NEVER_SYNCED;
  }

  private static boolean hasLiveCopy(ClusterNode primary) {
    return isLive(primary)
        || primary.replicas().stream().anyMatch(node -> isLive(node) && node.mayBeSynced());
  }

  private static boolean isLive(ClusterNode node) {
    return node.isConnected() && !node.isDoubted();
  }
}
