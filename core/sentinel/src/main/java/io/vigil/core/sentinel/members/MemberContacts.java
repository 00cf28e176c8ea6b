package io.vigil.core.sentinel.members;

import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** When this process first and last heard from each Sentinel of a group. Not persisted. */
final class MemberContacts {
  /** A report older than this no longer shows that its sender is alive. */
  static final long FRESH_MS = 3 * MemberExchange.PERIOD_MS;

  private static final class Contact {
    final long firstSeenMs;
    long lastHeardMs;
    long reportMs = Long.MIN_VALUE / 2;
    MemberReport report;

    Contact(long nowMs) {
      firstSeenMs = nowMs;
      lastHeardMs = nowMs;
    }
  }

  private final MonitoredPrimary group;
  private final Map<String, Contact> contacts = new HashMap<>();

  MemberContacts(MonitoredPrimary group) {
    this.group = group;
  }

  /** Tracks exactly {@code ids}; those that are new count as seen at the same instant. */
  void track(Collection<String> ids) {
    long nowMs = group.sentinel().nowMs();
    contacts.keySet().retainAll(ids);
    ids.forEach(id -> contacts.putIfAbsent(id, new Contact(nowMs)));
  }

  private Contact of(String id) {
    return contacts.computeIfAbsent(id, key -> new Contact(group.sentinel().nowMs()));
  }

  void heard(String id) {
    of(id).lastHeardMs = group.sentinel().nowMs();
  }

  void reported(MemberReport report) {
    Contact contact = of(report.sender());
    contact.report = report;
    contact.reportMs = group.sentinel().nowMs();
    contact.lastHeardMs = contact.reportMs;
  }

  /** The last state that a Sentinel reported, or null. */
  MemberAgreement agreement(String id) {
    MemberReport report = of(id).report;
    return report == null ? null : report.agreement();
  }

  /** The in-sync set that a Sentinel last reported; null if it is of a release that keeps none. */
  InSyncSet inSync(String id) {
    MemberReport report = of(id).report;
    return report == null ? InSyncSet.NONE : report.inSync();
  }

  long configEpoch(String id) {
    MemberReport report = of(id).report;
    return report == null ? 0 : report.configEpoch();
  }

  /** 0 if that Sentinel has another configuration, which its failover may have brought. */
  long idleIn(String id) {
    MemberReport report = of(id).report;
    return report == null || report.configEpoch() != group.configEpoch() ? 0 : report.idleIn();
  }

  boolean canSave(String id) {
    MemberReport report = of(id).report;
    return report == null || report.canSave();
  }

  long silentMs(String id) {
    return group.sentinel().nowMs() - of(id).lastHeardMs;
  }

  /** True for this Sentinel, and for a reachable one with a fresh report. */
  boolean isLive(String id) {
    OtherSentinel other = group.findSentinel(id);
    if (other == null) {
      return id.equals(group.sentinel().myId());
    }
    return other.isReachable() && group.sentinel().nowMs() - of(id).reportMs <= FRESH_MS;
  }

  /**
   * True if {@code newcomer} appeared after {@code gone} fell silent, or shortly before, as in a
   * rollout that starts the new one first. Sentinels that started together replace nobody.
   */
  boolean replaces(String newcomer, String gone) {
    Contact old = of(gone);
    if (!isLive(newcomer) || isLive(gone) || (old.report == null && silentMs(gone) <= FRESH_MS)) {
      return false;
    }
    long arrivedMs = of(newcomer).firstSeenMs;
    return arrivedMs > old.lastHeardMs
        || (arrivedMs - old.firstSeenMs > FRESH_MS
            && old.lastHeardMs - arrivedMs < group.options().forgetAfterMs());
  }
}
