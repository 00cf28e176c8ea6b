package io.vigil.core.forwarding;

import io.vigil.core.consensus.Leadership;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.session.Session;

/**
 * Something that shows applications a write before its commit, and so turns all near caches off.
 */
enum CacheObstacle {
  BROADCAST_CLIENT,
  MONITOR_CLIENT,
  OUTSIDE_REPLICA,
  /** A MONITOR client or outside replica that waits for the leases to end. */
  WAITING_FOLLOWER,
  /** Another node has a MONITOR client or an outside replica. */
  FOLLOWED_NODE;

  /** The first one that this node knows of, or null. {@code leadership} is null on a replica. */
  static CacheObstacle find(Forwarding node, Leadership leadership) {
    if (leadership != null && node.services.tracking().prefixes() > 0) {
      return BROADCAST_CLIENT;
    }
    if (node.caches.followers.exist()) {
      if (!node.services.monitors().isEmpty()) {
        return MONITOR_CLIENT;
      }
      return node.replication.primary.hasAsyncReplica() ? OUTSIDE_REPLICA : WAITING_FOLLOWER;
    }
    return leadership != null && leadership.exposingFollower() != null ? FOLLOWED_NODE : null;
  }

  /** Names the culprit, for the log and INFO. Call it at once after {@link #find}. */
  String describe(Forwarding node, Leadership leadership) {
    return switch (this) {
      case BROADCAST_CLIENT ->
          client(node.services.tracking().broadcastClient()) + " uses CLIENT TRACKING with BCAST";
      case MONITOR_CLIENT -> client(node.services.monitors().first()) + " uses MONITOR";
      case OUTSIDE_REPLICA -> "a replica outside the group follows from " + outsideReplica(node);
      case WAITING_FOLLOWER -> "a MONITOR client or a replica outside the group is starting";
      case FOLLOWED_NODE ->
          "a MONITOR client or a replica outside the group follows the node "
              + leadership.exposingFollower();
    };
  }

  private static String outsideReplica(Forwarding node) {
    return node.replication.primary.links().stream()
        .filter(Replica::isAsync)
        .map(replica -> replica.session().connection().remoteAddress())
        .findFirst()
        .orElseThrow();
  }

  /** Libraries split INFO values at commas and equals signs, so names lose those. */
  private static String client(Session session) {
    String name = session.name() == null ? "" : " named " + session.name();
    return ("the client " + session.id() + name + " at " + session.connection().remoteAddress())
        .replaceAll("[^ -~]|[,=]", "?");
  }
}
