package io.vigil.core.observe;

import io.vigil.core.base.JsonObject;
import io.vigil.core.env.Log;
import java.util.ArrayList;
import java.util.List;

/** The steps of one failover. Times are milliseconds of this node's monotonic clock. */
public final class FailoverTimeline {
  private static final int MAX_STEPS = 256;

  /** When elections repeat without end, these first steps still show how the outage began. */
  private static final int PINNED_STEPS = 8;

  public record Step(long atMs, String label, String detail) {}

  /** The label of the step that ends the outage. */
  public static final String PROMOTED = "Promoted";

  // The other labels that vigil up recognizes.
  public static final String NODE_DOWN = "Node down";
  public static final String NODE_UP = "Node up";
  public static final String FAIL = "FAIL";
  public static final String CLUSTER_DOWN = "Cluster down";
  public static final String CLUSTER_UP = "Cluster up";
  public static final String PRIMARY_LOST = "Primary lost";
  public static final String ELECTION = "Election";
  public static final String VOTE = "Vote";
  public static final String SERVING = "Serving";
  public static final String RECONFIGURED = "Reconfigured";
  public static final String DATA_LOST = "Data lost";
  public static final String FULL_SYNC = "Full sync";
  public static final String PARTIAL_SYNC = "Partial sync";

  /** Begins the line in which a node reports a step to {@code vigil up}. */
  public static final String REPORT = "failover-step\t";

  private final String from;
  private final Log log;
  private final List<Step> steps = new ArrayList<>();
  private String reason = "";
  private String leader;
  String to;
  boolean abandoned;

  FailoverTimeline(String from, Log log) {
    this.log = log;
    this.from = from;
  }

  public void add(long atMs, String label, String detail) {
    if (steps.size() == MAX_STEPS) {
      steps.remove(PINNED_STEPS);
    }
    steps.add(new Step(atMs, label, detail));
    log.failoverStep(from, label, detail);
  }

  public List<Step> steps() {
    return List.copyOf(steps);
  }

  /** Why the new primary was chosen; empty if unknown. */
  public String reason() {
    return reason;
  }

  public void reason(String text) {
    reason = text;
  }

  public String from() {
    return from;
  }

  /** The new primary; null before the promotion. */
  public String to() {
    return to;
  }

  /** Replaces this node's view with the fuller record of the node that led the failover. */
  public void adopt(String leaderAddress, List<Step> leaderSteps) {
    leader = leaderAddress;
    steps.clear();
    leaderSteps.forEach(step -> add(step.atMs, step.label, step.detail));
  }

  public JsonObject toJson() {
    return new JsonObject()
        .putBytes("from", from)
        .putBytes("to", to)
        .put("outcome", to != null ? "completed" : abandoned ? "abandoned" : "running")
        .putBytes("reason", reason)
        .putBytes("leader", leader)
        .put("steps", steps.stream().map(FailoverTimeline::toJson).toList());
  }

  private static JsonObject toJson(Step step) {
    return new JsonObject()
        .put("atMs", step.atMs)
        .putBytes("label", step.label)
        .putBytes("detail", step.detail);
  }
}
