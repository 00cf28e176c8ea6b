package io.vigil.core.cluster.gossip;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.observe.FailoverTimeline;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds out which nodes are gone, in two steps: a node that does not answer this one is suspected;
 * once most primaries say the same it has failed, and everybody is told.
 *
 * <pre>
 *   works --no answer for cluster-node-timeout--> SUSPECTED --a majority agrees, or FAIL is heard--> FAILED
 *     ^                                               |                                              |
 *     '-------------------- answers ------------------'      '-- answers, and nobody took its slots --'
 * </pre>
 *
 * <p>A node that was cut off from most primaries suspects healthy nodes, and so do others after the
 * same outage. It declares no failure until its links have had time to come back.
 */
final class FailureDetector {
  /** What a primary said of another node holds for so many times the node timeout. */
  private static final int REPORT_TIMEOUTS = 2;

  /** A primary that nobody replaces counts again after so many times the node timeout. */
  private static final int UNDO_TIMEOUTS = 2;

  private final ClusterContext context;
  private final Health health;
  private final Outbox outbox;
  private final Supplier<MembershipListener> listener;

  /** When most primaries were last silent; NEVER once the rejoin delay has passed since. */
  private long cutOffMs = ClusterNode.NEVER;

  FailureDetector(
      ClusterContext context, Health health, Outbox outbox, Supplier<MembershipListener> listener) {
    this.context = context;
    this.health = health;
    this.outbox = outbox;
    this.listener = listener;
  }

  /** Primaries that lately said that they cannot reach {@code node}. */
  int reports(ClusterNode node) {
    return reporters(node).size();
  }

  private Set<ClusterNode> reporters(ClusterNode node) {
    return node.reportersSince(context.nowMs() - REPORT_TIMEOUTS * context.timeoutMs());
  }

  /** Called each tick, before any node is suspected. */
  void tick() {
    if (isCutOff()) {
      cutOffMs = context.nowMs();
    } else if (cutOffMs != ClusterNode.NEVER
        && context.nowMs() - cutOffMs >= health.rejoinDelayMs()) {
      cutOffMs = ClusterNode.NEVER;
      context.map().nodes().forEach(this::judge);
    }
  }

  /** Half the timeout counts, as the pings that one outage swallows are up to that far apart. */
  private boolean isCutOff() {
    int answering = 0;
    for (ClusterNode node : context.map().nodes()) {
      if (isVoter(node, health.size()) && silentMs(node) <= context.timeoutMs() / 2) {
        answering++;
      }
    }
    return health.size() > 0 && answering < health.quorum();
  }

  /** How long nothing has come from a node that owes a reply; 0 if it owes none. */
  long silentMs(ClusterNode node) {
    return node.pingSentMs() == ClusterNode.NEVER
        ? 0
        : context.nowMs() - Math.max(node.pingSentMs(), node.dataReceivedMs());
  }

  /** Suspects a node that has been silent for too long; true when that is new. */
  boolean suspect(ClusterNode node, long silentMs) {
    if (silentMs <= context.timeoutMs() || node.isDoubted()) {
      return false;
    }
    context.log().debug("*** NODE " + node + " possibly failing");
    node.set(NodeFlag.SUSPECTED, true);
    listener.get().suspected(node);
    judge(node);
    return true;
  }

  /** Another primary cannot reach {@code node}, or can. */
  void told(ClusterNode reporter, ClusterNode node, boolean unreachable) {
    if (unreachable && node.reported(reporter, context.nowMs())) {
      context.log().verbose("Node " + reporter + " reported node " + node + " as not reachable.");
      judge(node);
    } else if (!unreachable && node.withdrawn(reporter)) {
      context.log().verbose("Node " + reporter + " reported node " + node + " is back online.");
    }
  }

  enum Verdict {
    NO_SUSPECT,
    CUT_OFF,
    NO_QUORUM,
    FAILED
  }

  /** A suspect has failed once most primaries say so. */
  record Votes(
      ClusterNode self, int shards, int quorum, Function<ClusterNode, Set<ClusterNode>> reporters) {
    Verdict on(ClusterNode node, boolean cutOff) {
      if (!node.is(NodeFlag.SUSPECTED) || node.is(NodeFlag.FAILED)) {
        return Verdict.NO_SUSPECT;
      }
      if (cutOff) {
        return Verdict.CUT_OFF;
      }
      long others = reporters.apply(node).stream().filter(each -> isVoter(each, shards)).count();
      return others + (isVoter(self, shards) ? 1 : 0) < quorum ? Verdict.NO_QUORUM : Verdict.FAILED;
    }
  }

  void judge(ClusterNode node) {
    var votes = new Votes(context.myself(), health.size(), health.quorum(), this::reporters);
    if (votes.on(node, cutOffMs != ClusterNode.NEVER) != Verdict.FAILED) {
      return;
    }
    context.log().notice("Marking node " + node + " as failing (quorum reached).");
    fail(node);
    outbox.broadcast(BusMessage.Type.FAIL, 0, new BusMessage.Failure(node.id()));
  }

  /** The quorum is a majority of the primaries with slots, so others must not help to reach it. */
  private static boolean isVoter(ClusterNode node, int shards) {
    return node.isPrimary() && (node.slotCount() > 0 || shards == 0);
  }

  /** A node tells that {@code id} has failed. */
  void heard(ClusterNode sender, String id) {
    ClusterNode node = context.map().find(id);
    if (node != null && !node.is(NodeFlag.FAILED) && !node.is(NodeFlag.MYSELF)) {
      context.log().notice("FAIL message received from " + sender + " about " + id);
      fail(node);
    }
  }

  private void fail(ClusterNode node) {
    node.set(NodeFlag.SUSPECTED, false);
    node.set(NodeFlag.FAILED, true);

    node.failedMs(context.nowMs());
    context.changed();
    listener.get().failed(node);
  }

  /** A node has answered. */
  void answered(ClusterNode node) {
    if (node.is(NodeFlag.SUSPECTED)) {
      node.set(NodeFlag.SUSPECTED, false);
      context.changed();
    } else if (node.is(NodeFlag.FAILED) && !node.has(BusMessage.STEPPING_DOWN)) {
      forgive(node);
    }
  }

  private void forgive(ClusterNode node) {
    String reason;
    if (node.isReplica()) {
      reason = "replica is reachable again.";
    } else if (node.slotCount() == 0) {
      reason = "master without slots is reachable again.";
    } else if (context.nowMs() - node.failedMs() > UNDO_TIMEOUTS * context.timeoutMs()) {
      reason = "is reachable again and nobody is serving its slots after some time.";
    } else {
      return;
    }
    context.log().notice("Clear FAIL state for node " + node + ": " + reason);
    context.log().failoverStep("", FailoverTimeline.NODE_UP, node.displayAddress());
    node.set(NodeFlag.FAILED, false);
    context.changed();
  }
}
