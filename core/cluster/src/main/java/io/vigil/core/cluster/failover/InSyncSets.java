package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.InSyncReport;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.propagation.InSyncSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Exchanges the primaries' {@link InSyncSet}s in greetings. A voter records each set and votes only
 * for its members, so a primary may go on without a replica once enough voters have its new set.
 */
final class InSyncSets {
  private final ClusterContext context;
  private final Failover failover;

  /** The version of this node's set that each peer has recorded. */
  private final Map<ClusterNode, Long> recorded = new LinkedHashMap<>();

  /** Peers that would vote for any replica, or cannot be members: Redis, Valkey and Vigil 0.9.0. */
  private final Set<ClusterNode> unaware = new LinkedHashSet<>();

  InSyncSets(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  InSyncReport reportFor(ClusterNode receiver) {
    boolean isReplaced = receiver.slotCount() == 0 || mayBeReplaced(receiver);
    long version = isReplaced ? 0 : receiver.inSync().version();
    return new InSyncReport(context.server().inSyncSet(), version);
  }

  /** True while a vote that this node has given by an older set may still elect a replica. */
  private boolean mayBeReplaced(ClusterNode primary) {
    return context.nowMs() - primary.votedMs() < failover.candidacy.timeoutMs()
        && primary.configEpoch() <= context.map().lastVoteEpoch();
  }

  void heard(ClusterNode sender, Header header, Extensions extensions) {
    InSyncReport report = extensions.inSync();
    if (report != null) {
      unaware.remove(sender);
      if (header.primary() != null) {
        sender.inSync(InSyncSet.NONE);
      } else if (report.own().version() > sender.inSync().version()) {
        sender.inSync(report.own());
        context.file().saveSoon();
      }
      context.server().inSyncSetSeen(report.recorded());
      if (report.recorded() > recorded.getOrDefault(sender, 0L)) {
        recorded.put(sender, report.recorded());
        count();
      }
    } else if (!header.has(BusMessage.READS_POSITION) || extensions.shardId() != null) {
      // Without a shard id, this is the short form for peers whose version the sender does not
      // know.
      unaware.add(sender);
      sender.inSync(InSyncSet.NONE);
    }
  }

  /** Once a tick. A replica prepares too, so that it waits from its promotion on. */
  void review() {
    unaware.removeIf(this::isForgotten);
    recorded.keySet().removeIf(this::isForgotten);
    ClusterNode shard = context.myself().shardPrimary();
    context.server().inSyncSetObserved(unaware.isEmpty() && shard != null && shard.slotCount() > 0);
  }

  private boolean isForgotten(ClusterNode node) {
    return context.map().find(node.id()) != node;
  }

  /** The set has changed, or too few voters have it yet. */
  void announce() {
    failover.gossip.ping(context.map().primaries());
    count();
  }

  private void count() {
    long version = context.server().inSyncSet().version();
    List<ClusterNode> voters = context.map().primaries();
    long uninformed =
        voters.stream()
            .filter(each -> each != context.myself() && recorded.getOrDefault(each, 0L) < version)
            .count();
    if (uninformed <= voters.size() / 2) {
      context.server().inSyncSetRecorded(version);
    }
  }
}
