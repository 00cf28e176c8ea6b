package io.vigil.core.sentinel.members;

import io.vigil.core.sentinel.monitor.InfoReport;
import io.vigil.core.sentinel.monitor.Instance;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;

/** Applies {@code forget-after-milliseconds} to a group. */
public final class DeadMembers {

  private DeadMembers() {}

  /** Forgets at most one replaced Sentinel or dead replica. */
  public static void forgetOne(MonitoredPrimary group, Membership members, long nowMs) {
    if (group.options().forgetAfterMs() == 0 || group.failover().inProgress()) {
      return;
    }
    Instance dead = replacedSentinel(group, members);
    if (dead == null) {
      dead = deadReplica(group, nowMs);
    }
    if (dead == null || !members.allowsForgetting()) {
      return;
    }
    group.sentinel().events().notice("-" + dead.typeWord(), dead, " #forgotten");
    group.forget(dead);
    group.sentinel().saveConfiguration();
  }

  private static OtherSentinel replacedSentinel(MonitoredPrimary group, Membership members) {
    MemberContacts contacts = members.contacts;
    for (OtherSentinel other : group.sentinels()) {
      if (contacts.silentMs(other.runId()) > group.options().forgetAfterMs()
          && !contacts.isLive(other.runId())
          && members.isReplaced(other.runId())) {
        return other;
      }
    }
    return null;
  }

  /** Without a healthy primary none is dead for good: it may hold the only copy of the data. */
  private static MonitoredReplica deadReplica(MonitoredPrimary group, long nowMs) {
    if (group.info() == null || !group.looksSane(nowMs)) {
      return null;
    }
    for (MonitoredReplica replica : group.replicas()) {
      if (replica.subjectivelyDown()
          && nowMs - replica.link().lastAvailableMs() > group.options().forgetAfterMs()
          && InfoReport.parse(group.info()).replicas().stream()
              .noneMatch(
                  attached -> group.sentinel().names().areSame(attached, replica.address()))) {
        return replica;
      }
    }
    return null;
  }
}
