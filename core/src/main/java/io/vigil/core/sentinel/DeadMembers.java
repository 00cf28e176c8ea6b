package io.vigil.core.sentinel;

/** Applies {@code forget-after-milliseconds} to a group. */
final class DeadMembers {
  static final long DEFAULT_FORGET_AFTER_MS = 3_600_000;

  private DeadMembers() {}

  /** Forgets at most one replaced Sentinel or dead replica. */
  static void forgetOne(MonitoredPrimary group, long nowMs) {
    if (group.forgetAfterMs == 0 || group.failover.inProgress()) {
      return;
    }
    Instance dead = replacedSentinel(group);
    if (dead == null) {
      dead = deadReplica(group, nowMs);
    }
    if (dead == null || !group.members.allowsForgetting()) {
      return;
    }
    group.sentinel.events().notice("-" + dead.typeWord(), dead, " #forgotten");
    dead.release();
    if (dead instanceof MonitoredReplica replica) {
      group.replicas.values().remove(replica);
    } else {
      group.sentinels.remove(dead.runId);
    }
    group.sentinel.saveConfiguration();
  }

  private static OtherSentinel replacedSentinel(MonitoredPrimary group) {
    MemberContacts contacts = group.members.contacts;
    for (OtherSentinel other : group.sentinels.values()) {
      if (contacts.silentMs(other.runId) > group.forgetAfterMs
          && !contacts.isLive(other.runId)
          && group.members.isReplaced(other.runId)) {
        return other;
      }
    }
    return null;
  }

  /** Without a healthy primary none is dead for good: it may hold the only copy of the data. */
  private static MonitoredReplica deadReplica(MonitoredPrimary group, long nowMs) {
    if (group.info == null || !group.looksSane(nowMs)) {
      return null;
    }
    for (MonitoredReplica replica : group.replicas.values()) {
      if (replica.subjectivelyDown
          && nowMs - replica.link.lastAvailableMs > group.forgetAfterMs
          && InfoReport.parse(group.info).replicas.stream()
              .noneMatch(attached -> group.sentinel.names().areSame(attached, replica.address))) {
        return replica;
      }
    }
    return null;
  }
}
