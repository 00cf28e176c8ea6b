package io.vigil.core.sentinel;

import io.vigil.core.observe.Metrics;
import java.util.Collection;

/** A group's metrics. They bypass INFO, which cannot quote a name that contains a comma. */
final class GroupMetrics {
  private static final String PREFIX = "redis_sentinel_master_";

  private GroupMetrics() {}

  static void add(MonitoredPrimary group, Metrics out) {
    String address = group.address.host() + ":" + group.address.port();
    String status = group.objectivelyDown ? "odown" : group.subjectivelyDown ? "sdown" : "ok";
    String[] name = {"master_name", group.name};
    String[] labels = {"master_name", group.name, "master_address", address};
    out.gauge(
        PREFIX + "status",
        "1 unless the primary is SDOWN or ODOWN.",
        status.equals("ok") ? 1 : 0,
        "master_name",
        group.name,
        "master_address",
        address,
        "master_status",
        status);
    out.gauge(PREFIX + "slaves", "Known replicas.", group.replicas.size(), labels);
    out.gauge(
        PREFIX + "ok_slaves",
        "Replicas that are not SDOWN.",
        countUp(group.replicas.values()),
        labels);
    out.gauge(
        PREFIX + "sentinels",
        "Known Sentinels, including this one.",
        group.sentinels.size() + 1,
        labels);
    out.gauge(
        PREFIX + "ok_sentinels",
        "Sentinels that are not SDOWN, including this one.",
        countUp(group.sentinels.values()) + 1,
        labels);
    out.gauge(
        PREFIX + "ckquorum_status",
        "1 if SENTINEL CKQUORUM succeeds.",
        group.quorumCheck.run().ok() ? 1 : 0,
        name);
    out.gauge(
        "vigil_sentinel_failover_possible",
        "1 if this Sentinel could replace the primary now.",
        obstacle(group) == null ? 1 : 0,
        name);
    group.recorder.history.addMetrics(out, name);
  }

  private static long countUp(Collection<? extends Instance> instances) {
    return instances.stream().filter(each -> !each.subjectivelyDown).count();
  }

  /** Why this Sentinel could not replace the primary now, or null. */
  static String obstacle(MonitoredPrimary group) {
    long nowMs = group.sentinel.nowMs();
    QuorumCheck.Result quorum = group.quorumCheck.run();
    if (!quorum.ok()) {
      return quorum.text();
    }
    if (group.sentinel.isTilted()) {
      return "This Sentinel is in TILT mode";
    }
    if (group.sentinel.saveFailure() != null) {
      return "This Sentinel cannot save its configuration";
    }
    if (group.failover.fitReplicas(nowMs) == 0) {
      return "No replica can be promoted";
    }
    return group.strong.obstacle(nowMs) == null
        ? null
        : "Without the primary, the voting data nodes have no majority";
  }
}
