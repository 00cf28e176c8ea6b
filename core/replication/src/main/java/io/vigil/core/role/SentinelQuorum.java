package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.env.IoError;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.session.Session;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides when the Sentinels have recorded this primary's in-sync set, from what each says when it
 * renews the {@link WriteLease}. Either enough of them have the set that every election includes
 * one, or all that lack it are known to have stopped.
 *
 * <p>Silence proves no stop, since a partition is silent too. A Sentinel has stopped if it has said
 * so, or if it closed a connection that was in use and its port now refuses new ones.
 */
public final class SentinelQuorum {
  /** Sentinels renew at least once a second. */
  private static final long RECENT_MS = 5_000;

  private static final long FORGET_MS = 3_600_000;
  private static final long WATCH_MS = 1_000;

  /** How long a promoted node waits for a quorum. An operator can promote it without one. */
  private static final long PROMOTION_MS = 3_000;

  private static final LinkPolicy PROBE = LinkPolicy.timeout(1_000);

  /**
   * What a Sentinel says.
   *
   * @param needed how many Sentinels share one with every electing majority; 0 if the deployment
   *     has a node that knows no in-sync sets
   * @param version of the set that it has; -1 unless it takes this node for the primary
   */
  record Statement(String id, Address address, long needed, long version) {}

  private final class Sentinel implements RespLink.Events {
    Statement said;
    Session session;
    long heardMs;
    long version = -1;
    boolean hungUp;
    boolean stopped;
    RespLink probe;

    void probeIfHungUp() {
      if (hungUp && !stopped && probe == null) {
        probe = RespLink.connect(node.links.dialer(), said.address, PROBE, this);
      }
    }

    @Override
    public void opened() {
      probe.close();
      probe = null;
    }

    @Override
    public void closed(String reason) {
      stopped = hungUp && probe.error() == IoError.REFUSED;
      probe = null;
      review();
    }
  }

  private final Replication node;
  private final Map<String, Sentinel> sentinels = new LinkedHashMap<>();
  private long needed;

  /** Enough Sentinels have taken this node for the primary, so they could also replace it. */
  private boolean hadQuorum;

  private long promotedMs = Long.MIN_VALUE / 2;
  private boolean watching;

  SentinelQuorum(Replication node) {
    this.node = node;
  }

  void heard(Session session, Statement said) {
    long nowMs = node.nowMs();
    sentinels
        .values()
        .removeIf(each -> each.said.address.equals(said.address) && !each.said.id.equals(said.id));
    Sentinel sender = sentinels.computeIfAbsent(said.id, id -> new Sentinel());
    sender.said = said;
    sender.session = session;
    sender.heardMs = nowMs;
    sender.version = Math.max(sender.version, said.version);
    sender.hungUp = false;
    sender.stopped = false;
    var recent =
        sentinels.values().stream()
            .filter(each -> nowMs - each.heardMs < RECENT_MS)
            .mapToLong(each -> each.said.needed)
            .summaryStatistics();
    needed = recent.getMax();
    if (recent.getCount() >= needed) {
      // Without a quorum here, the silent ones may be a majority behind a partition.
      sentinels.values().removeIf(each -> nowMs - each.heardMs > FORGET_MS);
    }
    hadQuorum |= needed > 0 && countWith(0) >= needed;
    node.inSync.managed(recent.getMin() > 0);
    node.inSync.seen(said.version);
    review();
    if (!watching && !node.role.isReplica()) {
      watch();
    }
  }

  /** A Sentinel no longer monitors this node. */
  void left(String id) {
    if (sentinels.remove(id) != null && sentinels.isEmpty()) {
      node.inSync.managed(false);
    }
  }

  /** A connection that ends after a long silence was timed out, perhaps in a partition. */
  private void watch() {
    for (Sentinel each : sentinels.values()) {
      each.hungUp |= each.session.isClosing() && node.nowMs() - each.heardMs < RECENT_MS;
    }
    watching =
        sentinels.values().stream().anyMatch(each -> node.nowMs() - each.heardMs < RECENT_MS);
    if (watching) {
      node.env.timers().schedule(WATCH_MS, this::watch);
    }
  }

  /** The set has changed, or a removal is still not recorded. */
  public void announced() {
    review();
    if (node.inSync.isLeaving()) {
      sentinels.values().forEach(Sentinel::probeIfHungUp);
    }
  }

  private void review() {
    if (!node.inSync.isLeaving()) {
      return;
    }
    long version = node.inSync.published().version();
    boolean unbound =
        (!hadQuorum && node.nowMs() - promotedMs > PROMOTION_MS)
            || (!node.settings.vigilMinSentinelsToWrite.isAutomatic() && node.lease.needed() == 0);
    if (unbound
        || countWith(version) >= needed
        || (hadQuorum
            && sentinels.values().stream()
                .allMatch(each -> each.stopped || each.version >= version))) {
      node.inSync.recorded(version);
      sentinels.values().forEach(each -> each.stopped = false); // They may start again.
    }
  }

  private long countWith(long version) {
    return sentinels.values().stream().filter(each -> each.version >= version).count();
  }

  /** True while the Sentinels may be replacing this primary. */
  boolean haveEndedLeases() {
    return node.lease.lenders() < needed;
  }

  void roleChanged() {
    hadQuorum = false;
    promotedMs = node.nowMs();
    sentinels.values().forEach(each -> each.version = -1);
  }
}
