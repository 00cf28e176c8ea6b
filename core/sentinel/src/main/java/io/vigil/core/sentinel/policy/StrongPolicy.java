package io.vigil.core.sentinel.policy;

import io.vigil.core.base.JsonObject;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** In strong mode a Sentinel only nominates a replica, and the data nodes elect it. */
final class StrongPolicy extends FailoverPolicy {
  /** A second leader can do no harm, so no step waits longer than this for another Sentinel. */
  private static final long MAX_WAIT_MS = 2_000;

  private final FailoverMode mode;

  StrongPolicy(MonitoredPrimary group, FailoverMode mode) {
    super(group);
    this.mode = mode;
  }

  /** The replicas that can run for election, best first. Any of them catches up by itself. */
  @Override
  public List<MonitoredReplica> candidates(long nowMs) {
    return group.replicas().stream()
        .filter(
            each ->
                each.answers(nowMs)
                    && !each.isSameProcess(group)
                    && each.report().takesPartInElections())
        .filter(each -> refusal(each).isEmpty())
        .filter(each -> each.priority() != 0 || each.report().isElected())
        .sorted(Comparator.comparing(Contender::of, Contender.nominees(nowMs)))
        .toList();
  }

  @Override
  public void selectReplica(Leader leader, long startedMs, long nowMs, Deadline deadline) {
    MonitoredReplica best = best(nowMs);
    boolean tried = best == null || Contender.of(best).lossMs() >= startedMs;
    if (tried
        && !group.reportedPrimary()
        && group.report().priority() != 0
        && group.takesOrders()) {
      // The node at the primary's address has come back as a replica.
      mode.nominate(group, () -> true, won -> group.requestInfo());
    }
    leader.selectNominee(tried ? null : best, nowMs);
  }

  @Override
  public String promotionCommand() {
    return "REPLCONF NOMINATE";
  }

  @Override
  public Optional<Reply.Failure> refusal(MonitoredReplica replica) {
    return replica.identity().nominationRefusal();
  }

  @Override
  public boolean isLossless() {
    return true;
  }

  @Override
  public boolean needsMemberMajority() {
    return false;
  }

  @Override
  public long stepTimeoutMs() {
    return Math.min(MAX_WAIT_MS, group.options().failoverTimeoutMs());
  }

  @Override
  public long nextAttemptMs(long dueMs, long lastAttemptMs) {
    return Math.min(dueMs, lastAttemptMs + MAX_WAIT_MS);
  }

  @Override
  public int parallelSyncs() {
    return Integer.MAX_VALUE;
  }

  @Override
  public boolean mayEnd(MonitoredReplica promoted) {
    return true;
  }

  @Override
  public JsonObject consensusStatus(JsonObject reported) {
    return reported == null ? new JsonObject() : reported;
  }

  @Override
  String exclusion(MonitoredReplica replica, long nowMs) {
    if (replica.report().isLeavingVoter()) {
      return "is set to async";
    }
    return replica.report().isVoter() ? null : "was not a voter";
  }

  @Override
  String tieBreak(MonitoredReplica other, MonitoredReplica chosen) {
    return other.report().dataOffset() == chosen.report().dataOffset()
            && other.priority() == chosen.priority()
        ? "was equally current"
        : "had an older epoch or lost an election";
  }

  @Override
  public String explain(MonitoredReplica chosen) {
    return super.explain(chosen)
        + " In strong mode a majority of the data nodes then has to elect it.";
  }
}
