package io.vigil.core.sentinel.policy;

import io.vigil.core.base.JsonObject;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.List;
import java.util.Optional;

/** With asynchronous replication, the one elected Sentinel decides which replica is promoted. */
final class AsyncPolicy extends FailoverPolicy {
  AsyncPolicy(MonitoredPrimary group) {
    super(group);
  }

  @Override
  public List<MonitoredReplica> candidates(long nowMs) {
    return new Candidates(group, nowMs, true).ranked();
  }

  @Override
  public boolean hasCandidate(long nowMs) {
    return new Candidates(group, nowMs, false).preferred() != null;
  }

  @Override
  public void selectReplica(Leader leader, long startedMs, long nowMs, Deadline deadline) {
    leader.selectUnderFence(nowMs, deadline);
  }

  @Override
  public String promotionCommand() {
    return "REPLICAOF";
  }

  @Override
  public Optional<Reply.Failure> refusal(MonitoredReplica replica) {
    return replica.identity().orderRefusal();
  }

  @Override
  public boolean isLossless() {
    return false;
  }

  @Override
  public boolean needsMemberMajority() {
    return true;
  }

  @Override
  public long stepTimeoutMs() {
    return group.options().failoverTimeoutMs();
  }

  @Override
  public long nextAttemptMs(long dueMs, long lastAttemptMs) {
    return dueMs;
  }

  @Override
  public int parallelSyncs() {
    return group.options().parallelSyncs();
  }

  @Override
  public boolean mayEnd(MonitoredReplica promoted) {
    return !promoted.subjectivelyDown();
  }

  @Override
  public JsonObject consensusStatus(JsonObject reported) {
    return reported;
  }

  @Override
  String exclusion(MonitoredReplica replica, long nowMs) {
    if (candidates(nowMs).contains(replica)) {
      return null;
    }
    return replica.identity().orderRefusal().isPresent()
        ? "refuses REPLICAOF"
        : "had outdated data or no complete sync";
  }

  @Override
  String tieBreak(MonitoredReplica other, MonitoredReplica chosen) {
    return group.inSync().admits(other)
        ? "was equally current but has a higher run id"
        : "was not in sync";
  }
}
