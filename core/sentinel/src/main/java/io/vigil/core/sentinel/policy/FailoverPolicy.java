package io.vigil.core.sentinel.policy;

import io.vigil.core.base.JsonObject;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import java.util.List;
import java.util.Optional;

/**
 * Everything in which an asynchronous and a strong failover differ. {@link FailoverMode} picks one.
 */
public abstract sealed class FailoverPolicy permits AsyncPolicy, StrongPolicy {
  private static final int MAX_EXPLAINED = 8;

  /** The two ways in which an elected leader can go on. */
  public interface Leader {
    /** Fences the replicas, then selects one by their final offsets. */
    void selectUnderFence(long nowMs, Deadline deadline);

    /** Selects a replica for the data nodes to elect; null if there is none to try. */
    void selectNominee(MonitoredReplica nominee, long nowMs);
  }

  final MonitoredPrimary group;

  FailoverPolicy(MonitoredPrimary group) {
    this.group = group;
  }

  /** The replicas that could replace the primary now, best first. */
  public abstract List<MonitoredReplica> candidates(long nowMs);

  /** True if a replica would be promoted now without an operator's order. */
  public boolean hasCandidate(long nowMs) {
    return !candidates(nowMs).isEmpty();
  }

  /** The first of the candidates, or null. */
  public final MonitoredReplica best(long nowMs) {
    return candidates(nowMs).stream()
        .filter(each -> group.unfit().accepts(each, nowMs))
        .findFirst()
        .orElse(null);
  }

  /** Takes the selection step of the failover that began at {@code startedMs}. */
  public abstract void selectReplica(Leader leader, long startedMs, long nowMs, Deadline deadline);

  /** The command that promotes a replica. */
  public abstract String promotionCommand();

  /** The error that {@code replica} would reply to that command from this Sentinel. */
  public abstract Optional<Reply.Failure> refusal(MonitoredReplica replica);

  /** True if a leader also needs a majority of the member list, so that there is only one. */
  public abstract boolean needsMemberMajority();

  /** True if no failover can lose an acknowledged write, however far the replicas are behind. */
  public abstract boolean isLossless();

  /** How long an election, or the reconfiguration of the replicas, may take. */
  public abstract long stepTimeoutMs();

  /** When to run for election, given the time Redis would and the last attempt of any Sentinel. */
  public abstract long nextAttemptMs(long dueMs, long lastAttemptMs);

  /** How many replicas may be reconfigured at once. */
  public abstract int parallelSyncs();

  /** False while the failover has to stay open because of the promoted replica's state. */
  public abstract boolean mayEnd(MonitoredReplica promoted);

  /** The console's consensus panel, given the primary's, which may be null. */
  public abstract JsonObject consensusStatus(JsonObject reported);

  /** Why a reachable replica with a priority was not eligible; null if it was. */
  abstract String exclusion(MonitoredReplica replica, long nowMs);

  /** Why {@code other} lost although neither its priority nor its offset was worse. */
  abstract String tieBreak(MonitoredReplica other, MonitoredReplica chosen);

  /** Explains the choice of a replica by what ranked each of the others below it. */
  public String explain(MonitoredReplica chosen) {
    StringBuilder text =
        new StringBuilder(
            "It had priority " + chosen.priority() + " and offset " + chosen.report().dataOffset());
    text.append(group.replicas().size() == 1 ? ", and was the only replica." : ".");
    int listed = 0;
    for (MonitoredReplica other : group.replicas()) {
      if (other != chosen && listed++ < MAX_EXPLAINED) {
        text.append(" " + other.address().joined() + " " + drawback(other, chosen) + ".");
      }
    }
    return text.toString();
  }

  private String drawback(MonitoredReplica other, MonitoredReplica chosen) {
    long nowMs = group.sentinel().nowMs();
    if (!other.answers(nowMs)) {
      return "was unreachable";
    }
    if (other.priority() == 0) {
      return "has priority 0";
    }
    String exclusion = exclusion(other, nowMs);
    if (exclusion != null) {
      return exclusion;
    }
    if (other.priority() > chosen.priority()) {
      return "had a less preferred priority, " + other.priority();
    }
    long behind = chosen.report().dataOffset() - other.report().dataOffset();
    return behind > 0 ? "was " + behind + " bytes behind" : tieBreak(other, chosen);
  }
}
