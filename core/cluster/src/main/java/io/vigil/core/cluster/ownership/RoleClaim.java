package io.vigil.core.cluster.ownership;

import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;

/** What the header of a node's message says about its role. */
enum RoleClaim {
  PRIMARY,
  REPLICA,
  /**
   * A primary claims to be a replica, under an older epoch. Just after a promotion, the news has
   * overtaken the message. Later, the sender has restarted with an outdated nodes.conf, which the
   * named node corrects if it is the sender's replica.
   */
  OUTDATED,
  /**
   * This node's primary follows it under a new epoch: this node took its place, but died before it
   * could save that. Only one of the two can find this, since the other knows the epoch.
   */
  FORGOTTEN_PROMOTION;

  static RoleClaim of(ClusterMap map, ClusterNode sender, Header header, long recentMs) {
    if (header.primary() == null) {
      return PRIMARY;
    }
    ClusterNode named = map.find(header.primary());
    if (header.configEpoch() < sender.configEpoch() && sender.slotCount() > 0) {
      boolean corrects = named != null && named.primary() == sender && !named.isDoubted();
      return corrects || sender.promotedMs() > recentMs ? OUTDATED : REPLICA;
    }
    boolean mutual = map.myself().primary() == sender && map.myself().id().equals(header.primary());
    return mutual && header.configEpoch() > sender.configEpoch() ? FORGOTTEN_PROMOTION : REPLICA;
  }
}
