package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.propagation.InSyncSet;

/**
 * This Sentinel's copy of a primary's {@link InSyncSet}. It promotes only members, and the primary
 * goes on without a replica once a quorum of Sentinels has confirmed a set that lacks it.
 */
public final class StoredSet {
  private final MonitoredPrimary group;
  private InSyncSet set = InSyncSet.NONE;

  /** The highest version that the configuration file has. */
  private long savedVersion;

  private boolean saving;
  private boolean hasCurrentReport;

  StoredSet(MonitoredPrimary group) {
    this.group = group;
  }

  public InSyncSet get() {
    return set;
  }

  /** False while replication is asynchronous. */
  public boolean binds() {
    return !set.isAsynchronous();
  }

  public void loaded(InSyncSet saved) {
    set = saved;
    savedVersion = saved.version();
  }

  /** Adopts a set from the primary or another Sentinel, if it is newer. */
  public void learn(InSyncSet other) {
    if (other.version() > set.version()) {
      set = other;
      outdateReport();
      group.sentinels().forEach(each -> each.exchange().sendNow());
      if (binds() && set.members().keySet().stream().anyMatch(name -> named(name) == null)) {
        group.requestInfo();
      }
    }
    save();
  }

  private void save() {
    long version = set.version();
    if (saving || version == savedVersion) {
      return;
    }
    saving = true;
    group.sentinel.saveConfiguration(
        error -> {
          saving = false;
          if (error == null && !group.isReleased()) {
            savedVersion = version;
            save();
            if (group.writer() != null) {
              group.writer().lease().renewNow();
            }
          }
        });
  }

  /**
   * The version to tell the primary. A leader that has this Sentinel's vote may choose by an older
   * set, so until the outcome is known the primary gets only a number that its sets must exceed.
   */
  public long confirmed() {
    long floor = InSyncSet.floor(group.configEpoch);
    return group.failover.hasOpenVote() ? floor : Math.max(floor, savedVersion);
  }

  /** The primary at the group's address is being replaced. */
  public void inherit() {
    set = set.inherited(set.version(), group.report.isBehind() ? "" : group.address.joined());
  }

  /** Makes the next election's epoch higher than that of any node's data. */
  public void raiseEpoch() {
    if (binds()) {
      group.sentinel.raiseEpoch(group.report.epoch);
      group.replicas().stream()
          .filter(each -> each.identity.isMember())
          .forEach(each -> group.sentinel.raiseEpoch(each.report.epoch));
    }
  }

  /** The primary's INFO has arrived. */
  void reported(InfoReport report) {
    if (report.isPrimary && !report.publishesInSyncSet() && binds()) {
      learn(InSyncSet.asynchronous(set.version() + 1));
    }
    hasCurrentReport = true;
  }

  void outdateReport() {
    hasCurrentReport = false;
  }

  /**
   * False if the primary may have acknowledged writes under a later set than its last INFO knew.
   */
  public boolean hasCurrentReport() {
    return hasCurrentReport;
  }

  /**
   * True for a member that has reached its offset. Redis and Valkey are never members, and take
   * over only where no Vigil replica is configured to.
   */
  public boolean admits(MonitoredReplica replica) {
    return set.admits(name -> named(name) == replica, replica.report.dataOffset())
        || (replica.report.isStock()
            && set.members().isEmpty()
            && group.replicas().stream()
                .allMatch(each -> each.report.isStock() || each.priority == 0));
  }

  public boolean allMembersAnswer(long nowMs) {
    return set.members().keySet().stream()
        .map(this::named)
        .allMatch(each -> each != null && each.answers(nowMs));
  }

  private MonitoredReplica named(String name) {
    Address address = Address.parse(name);
    return address == null ? null : group.findReplica(address);
  }
}
