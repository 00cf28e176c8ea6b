package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether a replica could take over, with all data and with capacity for it. */
record ReplicationChecks(Discovery found, Group group, Report report) {
  private static final String CONSENSUS_STATE = "vigil_consensus_state";
  private static final long MIB = 1 << 20;
  private static final long MIN_OUTAGE_MS = 10_000;

  /** Machines of one type report slightly different amounts of memory. */
  private static final double MEMORY_TOLERANCE = 0.95;

  void run() {
    Member primary = group.primary();
    if (!primary.isReachable() || primary.isReplica()) {
      report.critical(
          Check.NO_PRIMARY,
          group,
          "The primary, "
              + primary
              + (primary.isReachable() ? ", is a replica." : ", is unreachable."));
    }
    group.replicas().stream().filter(this::leadsOtherVoters).forEach(this::secondPrimary);
    List<Member> candidates =
        group.replicas().stream().filter(each -> obstacle(each) == null).toList();
    if (candidates.isEmpty()) {
      String reasons =
          group.replicas().stream()
              .map(each -> each + " " + obstacle(each))
              .collect(Collectors.joining("; "));
      report.critical(
          Check.NO_PROMOTABLE_REPLICA,
          group,
          reasons.isEmpty()
              ? "The primary has no working replica."
              : "No replica can be promoted: " + reasons + ".");
    }
    candidates.forEach(this::writeRequirements);
    if (primary.isDataNode() && !group.replicas().isEmpty()) {
      group.nodes().forEach(this::backlog);
      for (Member replica : group.replicas().stream().filter(Member::isDataNode).toList()) {
        link(replica);
        memory(replica, candidates.contains(replica));
      }
    }
  }

  /** Two samples can straddle a failover, but then the primaries have voters in common. */
  private boolean leadsOtherVoters(Member node) {
    Member primary = group.primary();
    return Stream.of(node, primary).allMatch(each -> each.info.is(CONSENSUS_STATE, "serving"))
        && Collections.disjoint(voterIds(node), voterIds(primary))
        && !primary.overrules(node);
  }

  private static List<String> voterIds(Member node) {
    return node.info.numbered("vigil_voter").stream().map(each -> each.text("id")).toList();
  }

  private void secondPrimary(Member node) {
    report.critical(
        Check.SEPARATE_GROUPS,
        node,
        "It and " + group.primary() + " both accept writes, as the primaries of different voters.");
  }

  /** Why a replica cannot be promoted; null if nothing known prevents it. */
  private String obstacle(Member replica) {
    if (report.isStandby(replica)) {
      return "is in the standby site";
    }
    if (!replica.isReachable()) {
      return "is unreachable";
    }
    // Sentinels do not list a replica with replica-announced no, but may promote it.
    if (!group.watches().isEmpty()
        && !replica.info.is("replica_announced", "0")
        && !isSeenBySentinels(replica)) {
      return "is down or unknown for the Sentinels";
    }
    if (!replica.isKnown()) {
      return null;
    }
    if (replica.isBarred()) {
      return replica.isClustered() ? "has cluster-replica-no-failover" : "has replica-priority 0";
    }
    if (group.isStrong() && !replica.info.is("vigil_is_voter", "1")) {
      return "is not a voter";
    }
    boolean inSyncOnly =
        group.primary().info.has(Guarantee.IN_SYNC) && Guarantee.whyAsynchronous(group) == null;
    if (inSyncOnly && replica.isStock()) {
      return "runs Redis or Valkey, so writes do not wait for it";
    }
    return replica.info.is("vigil_synced", "0")
            || (inSyncOnly && group.primary().info.is(Guarantee.IN_SYNC, "0"))
            || (group.primary().isReachable() && !follows(replica))
        ? "is not in sync"
        : null;
  }

  private boolean isSeenBySentinels(Member replica) {
    return group.watches().stream()
        .flatMap(each -> each.replicas().stream())
        .anyMatch(each -> found.at(each) == replica && !Watch.isDown(each));
  }

  private boolean follows(Member replica) {
    return replica.isLinked()
        && (!group.primary().isKnown()
            || replica.info.is("master_replid", group.primary().info.text("master_replid")));
  }

  private void link(Member replica) {
    if (!follows(replica)) {
      report.warning(
          Check.REPLICATION_DOWN,
          replica,
          replica.info.is("master_sync_in_progress", "1")
              ? "Its full sync has not finished."
              : "It is not replicating from " + group.primary() + ".");
    } else if (replica.offset() < group.primary().firstOffset) {
      report.warning(
          Check.LAG,
          replica,
          "It is "
              + (group.primary().offset() - replica.offset())
              + " bytes and more than a second behind its primary.");
    }
  }

  /** A replica that misses a failure detection period should not need a full sync. */
  private void backlog(Member node) {
    long detectionMs =
        group.watches().stream()
            .mapToLong(each -> each.primary().number("down-after-milliseconds"))
            .max()
            .orElse(node.isClustered() ? node.config.number("cluster-node-timeout") : 0);
    long seconds = Math.max(MIN_OUTAGE_MS, detectionMs) / 1000;
    long rate = group.primary().writtenBytesPerSecond;
    long size = node.info.number("repl_backlog_size");
    if (rate * seconds > size) {
      report.warning(
          Check.SMALL_BACKLOG,
          node,
          String.format(
              Locale.ROOT,
              "At %d bytes of writes per second, the backlog lasts %.1f s; a longer disconnection"
                  + " forces a full sync. %d s need %dmb.",
              rate,
              (double) size / rate,
              seconds,
              Math.ceilDiv(rate * seconds, MIB)));
    }
  }

  private void memory(Member replica, boolean promotable) {
    Member primary = group.primary();
    if (capacity(replica) > 0 && capacity(replica) < MEMORY_TOLERANCE * capacity(primary)) {
      boolean full = capacity(replica) < primary.info.number("used_memory");
      report.add(
          full && promotable,
          Check.REPLICA_MEMORY,
          replica,
          "It can hold "
              + capacity(replica) / MIB
              + " MiB and its primary "
              + capacity(primary) / MIB
              + " MiB. Once promoted, it would evict keys or refuse writes "
              + (full ? "at once." : "sooner."));
    }
  }

  private static long capacity(Member node) {
    return Stream.of("maxmemory", "vigil_maxmemory_effective", "total_system_memory")
        .mapToLong(node.info::number)
        .filter(bytes -> bytes > 0)
        .min()
        .orElse(0);
  }

  private void writeRequirements(Member candidate) {
    long replicas = group.replicas().stream().filter(Member::isReachable).count() - 1;
    if (candidate.config.number("min-replicas-max-lag") > 0) {
      require(candidate, "min-replicas-to-write", replicas, "replicas");
    }
    require(candidate, "vigil-min-replicas-to-answer", replicas, "replicas");
    if (!group.watches().isEmpty()) {
      require(
          candidate,
          "vigil-min-sentinels-to-write",
          group.watches().stream().filter(each -> each.sentinel().isVigil()).count(),
          "Vigil Sentinels");
    }
  }

  private void require(Member candidate, String directive, long available, String what) {
    long needed = candidate.config.number(directive);
    if (needed > available) {
      report.critical(
          Check.WRITES_WOULD_STOP,
          candidate,
          "Once promoted, it would refuse writes: "
              + directive
              + " is "
              + needed
              + ", and it would have "
              + available
              + " "
              + what
              + ".");
    }
  }
}
