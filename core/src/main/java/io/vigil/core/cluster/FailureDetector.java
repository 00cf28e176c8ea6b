package io.vigil.core.cluster;

import java.util.Set;

/**
 * Finds out which nodes are gone, in two steps: a node that does not answer this one is suspected;
 * once most primaries say the same it has failed, and everybody is told.
 *
 * <pre>
 *   works --no answer for cluster-node-timeout--> SUSPECTED --a majority agrees, or FAIL is heard--> FAILED
 *     ^                                               |                                              |
 *     '-------------------- answers ------------------'      '-- answers, and nobody took its slots --'
 * </pre>
 */
final class FailureDetector {
  /** What a primary said of another node holds for so many times the node timeout. */
  private static final int REPORT_TIMEOUTS = 2;

  /** A primary that nobody replaces counts again after so many times the node timeout. */
  private static final int UNDO_TIMEOUTS = 2;

  final FailoverRecorder recorder;
  private final Cluster cluster;

  FailureDetector(Cluster cluster) {
    this.cluster = cluster;
    this.recorder = new FailoverRecorder(cluster);
  }

  /** Primaries that lately said that they cannot reach {@code node}. */
  int reports(ClusterNode node) {
    return reporters(node).size();
  }

  private Set<ClusterNode> reporters(ClusterNode node) {
    return node.reportersSince(cluster.nowMs() - REPORT_TIMEOUTS * cluster.timeoutMs());
  }

  /** Suspects a node that has been silent for too long; true when that is new. */
  boolean suspect(ClusterNode node, long silentMs) {
    if (silentMs <= cluster.timeoutMs() || node.isDoubted()) {
      return false;
    }
    cluster.log.debug("*** NODE " + node + " possibly failing");
    node.set(NodeFlag.SUSPECTED, true);
    recorder.suspected(node);
    judge(node);
    return true;
  }

  /** Another primary cannot reach {@code node}, or can. */
  void told(ClusterNode reporter, ClusterNode node, boolean unreachable) {
    if (unreachable && node.reported(reporter, cluster.nowMs())) {
      cluster.log.verbose("Node " + reporter + " reported node " + node + " as not reachable.");
      judge(node);
    } else if (!unreachable && node.withdrawn(reporter)) {
      cluster.log.verbose("Node " + reporter + " reported node " + node + " is back online.");
    }
  }

  /** A suspect has failed once most primaries say so. */
  void judge(ClusterNode node) {
    if (!node.is(NodeFlag.SUSPECTED) || node.is(NodeFlag.FAILED)) {
      return;
    }
    long voices =
        reporters(node).stream().filter(this::isVoter).count()
            + (isVoter(cluster.map.myself()) ? 1 : 0);
    if (voices < cluster.health.quorum()) {
      return;
    }
    cluster.log.notice("Marking node " + node + " as failing (quorum reached).");
    fail(node);
    cluster.broadcast(BusMessage.Type.FAIL, 0, new BusMessage.Failure(node.id));
  }

  /** The quorum is a majority of the primaries with slots, so others must not help to reach it. */
  private boolean isVoter(ClusterNode node) {
    return node.isPrimary() && (node.slotCount > 0 || cluster.health.size() == 0);
  }

  /** A node tells that {@code id} has failed. */
  void heard(ClusterNode sender, String id) {
    ClusterNode node = cluster.map.find(id);
    if (node != null && !node.is(NodeFlag.FAILED) && !node.is(NodeFlag.MYSELF)) {
      cluster.log.notice("FAIL message received from " + sender + " about " + id);
      fail(node);
    }
  }

  private void fail(ClusterNode node) {
    node.set(NodeFlag.SUSPECTED, false);
    node.set(NodeFlag.FAILED, true);
    recorder.failed(node);
    node.failedMs = cluster.nowMs();
    cluster.changed();
    if (node == cluster.map.myself().primary) {
      cluster.env.timers().schedule(0, cluster.candidacy::step);
    }
  }

  /** A node has answered. */
  void answered(ClusterNode node) {
    if (node.is(NodeFlag.SUSPECTED)) {
      node.set(NodeFlag.SUSPECTED, false);
      cluster.changed();
    } else if (node.is(NodeFlag.FAILED) && !node.has(BusMessage.STEPPING_DOWN)) {
      forgive(node);
    }
  }

  private void forgive(ClusterNode node) {
    String reason;
    if (node.isReplica()) {
      reason = "replica is reachable again.";
    } else if (node.slotCount == 0) {
      reason = "master without slots is reachable again.";
    } else if (cluster.nowMs() - node.failedMs > UNDO_TIMEOUTS * cluster.timeoutMs()) {
      reason = "is reachable again and nobody is serving its slots after some time.";
    } else {
      return;
    }
    cluster.log.notice("Clear FAIL state for node " + node + ": " + reason);
    node.set(NodeFlag.FAILED, false);
    cluster.changed();
  }
}
