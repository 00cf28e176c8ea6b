package io.vigil.core.observe;

import io.vigil.core.base.JsonObject;
import io.vigil.core.env.Log;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The latest failovers of a group or cluster, and totals since this process started. */
public final class FailoverHistory {
  public static final int CAPACITY = 20;

  private final Deque<FailoverTimeline> timelines = new ArrayDeque<>();
  private long completed;
  private long abortedAttempts;
  private long timed;
  private long totalMs;
  private long lastMs;

  public FailoverTimeline begin(String primary, Log log) {
    timelines.addFirst(new FailoverTimeline(primary, log));
    return timelines.getFirst();
  }

  /** Records the promotion. A failover whose start this node missed has no duration. */
  public void promoted(FailoverTimeline timeline, String primary, long nowMs) {
    if (timeline.to == null) {
      completed++;
      if (!timeline.steps().isEmpty()) {
        lastMs = nowMs - timeline.steps().get(0).atMs();
        totalMs += lastMs;
        timed++;
      }
    }
    timeline.to = primary;
    timeline.add(nowMs, FailoverTimeline.PROMOTED, primary + " is the primary");
    trim();
  }

  public void attemptAborted() {
    abortedAttempts++;
  }

  /**
   * Ends a timeline without a promotion. Mere suspicions are dropped, lest they displace failovers.
   */
  public void abandon(FailoverTimeline timeline, boolean keep) {
    timeline.abandoned = true;
    if (!keep) {
      timelines.remove(timeline);
    }
    trim();
  }

  private void trim() {
    timelines.removeAll(
        timelines.stream()
            .filter(each -> each.to != null || each.abandoned)
            .skip(CAPACITY)
            .toList());
  }

  /** Newest first. */
  public List<JsonObject> toJson() {
    return timelines.stream().map(FailoverTimeline::toJson).toList();
  }

  public void addMetrics(Metrics out, String... labels) {
    out.counter(
        "vigil_failovers_total", "Changes of primary that this node has seen.", completed, labels);
    out.counter(
        "vigil_failover_aborts_total",
        "Failover attempts that this node gave up.",
        abortedAttempts,
        labels);
    out.summary(
        "vigil_failover_duration_seconds",
        "Time from the old primary's last reply, or from the request, to the promotion.",
        totalMs / 1e3,
        timed,
        labels);
    out.gauge(
        "vigil_failover_last_duration_seconds",
        "Duration of the latest failover.",
        timed == 0 ? null : lastMs / 1e3,
        labels);
  }
}
