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
 * Exchanges the primaries' {@link InSyncSet}s in greetings. A voter stores each set and votes only
 * for its members, so a primary may go on without a replica once enough voters confirm its new set.
 * A voter confirms nothing while a vote of its own may have elected another node.
 */
final class InSyncSets {
  private final ClusterContext context;
  private final Failover failover;

  /** Each peer's latest report. */
  private final Map<ClusterNode, InSyncReport> reports = new LinkedHashMap<>();

  /** Each primary's set that nodes.conf has. */
  private final Map<ClusterNode, InSyncSet> saved = new LinkedHashMap<>();

  private final Set<ClusterNode> saving = new LinkedHashSet<>();

  /** Peers that would vote for any replica: Redis, Valkey and Vigil 0.9.0. */
  private final Set<ClusterNode> unaware = new LinkedHashSet<>();

  /** This node's own epoch that nodes.conf has. */
  private long savedEpoch;

  InSyncSets(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  void start() {
    savedEpoch = context.myself().configEpoch();
    review();
  }

  /** True if this primary has published a set. */
  boolean binds() {
    return !context.server().inSyncSet().isAsynchronous();
  }

  /** True if a vote of any known voter may have elected another owner of this node's slots. */
  boolean isVoteOpen() {
    long epoch = context.myself().configEpoch();
    return context.myself().hasOpenVote()
        || voters().stream()
            .map(reports::get)
            .anyMatch(each -> each != null && each.votedEpoch() > epoch);
  }

  /** The other primaries with slots. */
  List<ClusterNode> voters() {
    return context.map().primaries().stream().filter(each -> each != context.myself()).toList();
  }

  /** With this node they are a majority of the primaries. */
  int confirmationsNeeded() {
    return (voters().size() + 1) / 2;
  }

  InSyncReport reportFor(ClusterNode receiver) {
    boolean confirms =
        receiver.slotCount() > 0
            && !receiver.hasOpenVote()
            && receiver.inSync().equals(saved.get(receiver));
    long version = confirms ? receiver.inSync().version() : 0;
    return new InSyncReport(context.server().inSyncSet(), version, receiver.votedEpoch());
  }

  void heard(ClusterNode sender, Header header, Extensions extensions) {
    InSyncReport report = extensions.inSync();
    if (report != null) {
      unaware.remove(sender);
      if (header.primary() != null) {
        sender.inSync(InSyncSet.NONE);
      } else if (report.own().version() > sender.inSync().version()) {
        sender.inSync(report.own());
      }
      save(sender);
      review();
      context.server().inSyncSetSeen(report.confirmed());
      if (!report.equals(reports.put(sender, report))) {
        count();
      }
    } else if (!header.has(BusMessage.READS_POSITION) || extensions.shardId() != null) {
      // Without a shard id, this is the short form for peers whose version the sender does not
      // know.
      unaware.add(sender);
      sender.inSync(InSyncSet.NONE);
    }
  }

  private void save(ClusterNode primary) {
    InSyncSet set = primary.inSync();
    if (primary.slotCount() == 0
        || set.equals(saved.getOrDefault(primary, InSyncSet.NONE))
        || !saving.add(primary)) {
      return;
    }
    context
        .file()
        .save(
            error -> {
              saving.remove(primary);
              if (error == null) {
                saved.put(primary, set);
                save(primary);
                failover.gossip.announce(
                    context.myself().slotCount() > 0 ? List.of(primary) : List.of());
              }
            });
  }

  /** A replica prepares too, so that it waits from its promotion on. */
  private void review() {
    ClusterNode shard = context.myself().shardPrimary();
    boolean allAware = unaware.stream().noneMatch(each -> each.slotCount() > 0);
    context.server().inSyncSetObserved(allAware && shard != null && shard.slotCount() > 0);
  }

  void tick() {
    List.of(unaware, reports.keySet(), saved.keySet())
        .forEach(nodes -> nodes.removeIf(node -> context.map().find(node.id()) != node));
    review();
  }

  /** The set has changed, or too few voters have it yet. */
  void announce() {
    failover.gossip.ping(voters());
    count();
  }

  /**
   * After a restart with an older epoch, this node would give way to one that it has superseded.
   */
  private void count() {
    ClusterNode self = context.myself();
    if (!binds() || self.hasOpenVote()) {
      return;
    }
    long epoch = self.configEpoch();
    long version = context.server().inSyncSet().version();
    long confirmations =
        voters().stream()
            .map(reports::get)
            .filter(each -> each != null && each.confirmed() == version)
            .count();
    if (epoch != savedEpoch && saving.add(self)) {
      context
          .file()
          .save(
              error -> {
                saving.remove(self);
                if (error == null) {
                  savedEpoch = epoch;
                  count();
                }
              });
    } else if (epoch == savedEpoch && confirmations >= confirmationsNeeded()) {
      context.server().inSyncSetConfirmed(epoch);
    }
  }
}
