package io.vigil.core.sentinel.status;

import io.vigil.core.observe.Metrics;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.monitor.Instance;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import java.util.Collection;

/** A group's metrics. They bypass INFO, which cannot quote a name that contains a comma. */
public final class GroupMetrics {
  private static final String PREFIX = "redis_sentinel_master_";

  private GroupMetrics() {}

  public static void add(Group group, Metrics out) {
    MonitoredPrimary primary = group.primary();
    String address = primary.address().host() + ":" + primary.address().port();
    String status = primary.status();
    String[] name = {"master_name", primary.name()};
    String[] labels = {"master_name", primary.name(), "master_address", address};
    out.gauge(
        PREFIX + "status",
        "1 unless the primary is SDOWN or ODOWN.",
        status.equals("ok") ? 1 : 0,
        "master_name",
        primary.name(),
        "master_address",
        address,
        "master_status",
        status);
    out.gauge(PREFIX + "slaves", "Known replicas.", primary.replicas().size(), labels);
    out.gauge(
        PREFIX + "ok_slaves", "Replicas that are not SDOWN.", countUp(primary.replicas()), labels);
    out.gauge(
        PREFIX + "sentinels",
        "Known Sentinels, including this one.",
        primary.sentinels().size() + 1,
        labels);
    out.gauge(
        PREFIX + "ok_sentinels",
        "Sentinels that are not SDOWN, including this one.",
        countUp(primary.sentinels()) + 1,
        labels);
    out.gauge(
        PREFIX + "ckquorum_status",
        "1 if SENTINEL CKQUORUM succeeds.",
        group.quorumCheck().run().ok() ? 1 : 0,
        name);
    out.gauge(
        "vigil_sentinel_failover_possible",
        "1 if this Sentinel could replace the primary now.",
        group.quorumCheck().readiness().ok() ? 1 : 0,
        name);
    group.recorder().history().addMetrics(out, name);
  }

  private static long countUp(Collection<? extends Instance> instances) {
    return instances.stream().filter(each -> !each.subjectivelyDown()).count();
  }
}
