package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.FailoverTimeline;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds failover timelines from what this node sees on the bus. It influences no decision. */
final class FailoverRecorder {
  final FailoverHistory history = new FailoverHistory();
  private final ClusterContext context;
  private final Failover failover;

  /** By the primary that may be replaced. */
  private final Map<ClusterNode, Incident> open = new LinkedHashMap<>();

  /** Each replica's primary at the last review. */
  private Map<ClusterNode, ClusterNode> followed = new LinkedHashMap<>();

  /** Replicas that have yet to follow their shard's new primary. */
  private final Map<ClusterNode, Incident> stragglers = new LinkedHashMap<>();

  private static final class Incident {
    final FailoverTimeline timeline;
    final Map<ClusterNode, Long> offsets = new LinkedHashMap<>();
    ClusterNode winner;
    long lastStepMs;
    boolean failed;
    boolean contested;
    boolean ownElection;

    Incident(FailoverTimeline timeline) {
      this.timeline = timeline;
    }
  }

  FailoverRecorder(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  void suspected(ClusterNode node) {
    if (node.slotCount() > 0) {
      add(node, "PFAIL", "No reply for " + context.timeoutMs() + " ms");
    }
  }

  void failed(ClusterNode node) {
    if (node.slotCount() > 0) {
      add(node, FailoverTimeline.FAIL, "The cluster marks it as failed").failed = true;
    } else {
      context.log().failoverStep(node.displayAddress(), FailoverTimeline.FAIL, "");
    }
  }

  void electionStarted(long epoch) {
    ClusterNode self = context.myself();
    Incident incident =
        add(
            self.primary(),
            FailoverTimeline.ELECTION,
            self.displayAddress()
                + " needs "
                + failover.health.quorum()
                + " votes in epoch "
                + epoch);
    if (incident.ownElection) {
      history.attemptAborted();
    }
    incident.ownElection = true;
    incident.contested = true;
  }

  void voted(ClusterNode voter, ClusterNode candidate) {
    if (candidate.primary() != null) {
      add(
                  candidate.primary(),
                  FailoverTimeline.VOTE,
                  voter.displayAddress() + " for " + candidate.displayAddress())
              .contested =
          true;
    }
  }

  private Incident add(ClusterNode primary, String label, String detail) {
    Incident incident = open.computeIfAbsent(primary, this::begin);
    incident.lastStepMs = context.nowMs();
    incident.timeline.add(incident.lastStepMs, label, detail);
    for (ClusterNode replica : primary.replicas()) {
      incident.offsets.put(replica, context.offsetOf(replica));
    }
    return incident;
  }

  private Incident begin(ClusterNode primary) {
    String address = primary.displayAddress();
    FailoverTimeline timeline = history.begin(address, context.log());
    long heardMs = Math.max(primary.dataReceivedMs(), primary.pongReceivedMs());
    if (primary.isDoubted() && primary.dataReceivedMs() != ClusterNode.NEVER) {
      timeline.add(Math.min(heardMs, context.nowMs()), "Last reply", "from " + address);
    }
    return new Incident(timeline);
  }

  /** Finds promotions and reconfigured replicas by comparing roles with the last review. */
  void review() {
    Map<ClusterNode, ClusterNode> current = new LinkedHashMap<>();
    for (ClusterNode node : context.map().nodes()) {
      ClusterNode former = followed.get(node);
      if (node.primary() != null) {
        current.put(node, node.primary());
      } else if (former != null && node.slotCount() > 0 && former.slotCount() == 0) {
        promoted(node, former);
      }
    }
    followed = current;
    stragglers.keySet().retainAll(current.keySet());
    for (ClusterNode replica : List.copyOf(stragglers.keySet())) {
      if (replica.primary() == stragglers.get(replica).winner) {
        stragglers
            .remove(replica)
            .timeline
            .add(
                context.nowMs(),
                FailoverTimeline.RECONFIGURED,
                replica.displayAddress() + " follows the new primary");
      }
    }
  }

  private void promoted(ClusterNode winner, ClusterNode former) {
    Incident incident = open.containsKey(former) ? open.remove(former) : begin(former);
    incident.winner = winner;
    incident.timeline.reason(reason(incident));
    history.promoted(incident.timeline, winner.displayAddress(), context.nowMs());
    followed.forEach(
        (replica, primary) -> {
          if (primary == former && replica != winner) {
            stragglers.put(replica, incident);
          }
        });
  }

  private static String reason(Incident incident) {
    if (!incident.failed) {
      return incident.contested
          ? "It was named by CLUSTER FAILOVER, or by the primary as it stepped down."
          : "";
    }
    if (incident.offsets.size() == 1) {
      return "It was the only replica.";
    }
    return incident.offsets.entrySet().stream()
        .map(each -> each.getKey().displayAddress() + " at " + each.getValue())
        .collect(
            Collectors.joining(
                ", ",
                "It claimed the slots first; replicas run in order of offset, then of node id. Last"
                    + " known offsets: ",
                "."));
  }

  /** Closes the timelines that will not end in a promotion. */
  void tick() {
    if (open.isEmpty()) {
      return;
    }
    review();
    for (ClusterNode primary : List.copyOf(open.keySet())) {
      Incident incident = open.get(primary);
      boolean gone = primary.slotCount() == 0;
      boolean undecided =
          (incident.contested || gone)
              && context.nowMs() - incident.lastStepMs < failover.candidacy.timeoutMs();
      if (!undecided && (gone || !primary.isDoubted())) {
        add(
            primary,
            "Ended",
            gone ? "The primary no longer has slots" : "The primary keeps its role");
        if (incident.ownElection) {
          history.attemptAborted();
        }
        history.abandon(incident.timeline, incident.failed || incident.contested);
        open.remove(primary);
      }
    }
  }
}
