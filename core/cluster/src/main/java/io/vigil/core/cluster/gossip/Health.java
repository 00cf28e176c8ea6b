package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.observe.FailoverTimeline;
import java.util.function.Supplier;

/**
 * Whether the cluster works, as this node sees it: all slots are served, unless {@code
 * cluster-require-full-coverage} is off, and most primaries can be reached. In a minority nobody
 * may write: the others may have elected somebody else by now.
 *
 * <p>A primary that starts, or comes back from a minority, waits a while before it takes commands
 * again, so that it may first hear that it is none any more.
 */
public final class Health {
  private static final int START_DELAY_MS = 2000;
  private static final int LEAST_REJOIN_MS = 500;
  private static final int MOST_REJOIN_MS = 5000;

  private final ClusterContext context;
  private final Supplier<MembershipListener> listener;
  private boolean ok;
  private boolean isNew;

  /** Primaries with slots, of which more than half decide. */
  private int size = 1;

  private long firstLookMs = ClusterNode.NEVER;
  private long minorityMs = ClusterNode.NEVER;

  Health(ClusterContext context, Supplier<MembershipListener> listener) {
    this.context = context;
    this.listener = listener;
  }

  public boolean isOk() {
    return ok;
  }

  public int size() {
    return size;
  }

  public boolean hasMajority() {
    return countReachable() >= quorum();
  }

  /** So many primaries are more than half. */
  public int quorum() {
    return size / 2 + 1;
  }

  /** This node need not wait before it serves for the first time: there is nothing to hear. */
  public void serveAtOnce() {
    isNew = true;
  }

  /** What was heard so far counts no more: this node serves once it has its majority again. */
  public void hearAnew() {
    context.map().nodes().forEach(node -> node.dataReceivedMs(ClusterNode.NEVER));
    isNew = false;
    update();
  }

  /** Looks at everything anew. */
  public void update() {
    listener.get().reviewRoles();
    long nowMs = context.nowMs();
    if (firstLookMs == ClusterNode.NEVER) {
      firstLookMs = nowMs;
    }
    // Counted before anything else: who has failed is decided by it from the start.
    boolean majority = countReachable() >= quorum();
    boolean primary = context.myself().isPrimary();
    if (primary && !ok && !isNew && nowMs - firstLookMs < START_DELAY_MS) {
      return;
    }
    boolean covered = !context.settings().clusterRequireFullCoverage.get() || allSlotsAreServed();
    if (!majority && !isNew) {
      minorityMs = nowMs;
    }
    boolean healthy = covered && majority && !listener.get().isSteppingDown();
    if (healthy == ok || healthy && primary && nowMs - minorityMs < rejoinDelayMs()) {
      return;
    }
    ok = healthy;
    isNew = false;
    context.log().warning("Cluster state changed: " + (ok ? "ok" : "fail"));
    context
        .log()
        .failoverStep("", ok ? FailoverTimeline.CLUSTER_UP : FailoverTimeline.CLUSTER_DOWN, "");
    context.server().reviewWaitingClients();
  }

  long rejoinDelayMs() {
    return Arithmetic.clamp(context.timeoutMs(), LEAST_REJOIN_MS, MOST_REJOIN_MS);
  }

  private boolean allSlotsAreServed() {
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      ClusterNode owner = context.map().owner(slot);
      if (owner == null || owner.is(NodeFlag.FAILED)) {
        return false;
      }
    }
    return true;
  }

  private int countReachable() {
    size = 0;
    int reachable = 0;
    for (ClusterNode node : context.map().nodes()) {
      if (node.isPrimary() && node.slotCount() > 0) {
        size++;
        reachable += canBeReached(node) ? 1 : 0;
      }
    }
    return reachable;
  }

  /** After a start nobody is doubted yet, but who has not been heard may be out of reach. */
  private static boolean canBeReached(ClusterNode node) {
    boolean heard = node.is(NodeFlag.MYSELF) || node.dataReceivedMs() != ClusterNode.NEVER;
    return heard && !node.isDoubted();
  }

  /** True where this node can also ask it. */
  public static boolean answers(ClusterNode node) {
    return canBeReached(node) && (node.is(NodeFlag.MYSELF) || node.hasLink());
  }
}
