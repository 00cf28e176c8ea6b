package io.vigil.core.sentinel;

import io.vigil.core.base.JsonObject;
import java.util.List;

/** With asynchronous replication, the one elected Sentinel decides which replica is promoted. */
final class AsyncPolicy extends FailoverPolicy {
  AsyncPolicy(MonitoredPrimary group) {
    super(group);
  }

  @Override
  List<MonitoredReplica> candidates(long nowMs) {
    return new Candidates(group, nowMs).ranked();
  }

  @Override
  void selectReplica(Leader leader, long startedMs, long nowMs, Deadline deadline) {
    leader.selectUnderFence(nowMs, deadline);
  }

  @Override
  boolean needsMemberMajority() {
    return true;
  }

  @Override
  long stepTimeoutMs() {
    return group.options.failoverTimeoutMs;
  }

  @Override
  long nextAttemptMs(long dueMs, long lastAttemptMs) {
    return dueMs;
  }

  @Override
  int parallelSyncs() {
    return group.options.parallelSyncs;
  }

  @Override
  boolean mayEnd(MonitoredReplica promoted) {
    return !promoted.subjectivelyDown;
  }

  @Override
  JsonObject consensusStatus(JsonObject reported) {
    return reported;
  }

  @Override
  String exclusion(MonitoredReplica replica, long nowMs) {
    if (candidates(nowMs).contains(replica)) {
      return null;
    }
    return replica.identity.orderRefusal() != null
        ? "refuses REPLICAOF"
        : "had outdated data or no complete sync";
  }

  @Override
  String tieBreak(MonitoredReplica other, MonitoredReplica chosen) {
    return "was equally current but has a higher run id";
  }
}
