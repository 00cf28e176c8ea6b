package io.vigil.cli.up;

import io.vigil.core.observe.FailoverTimeline;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Words the steps that the nodes of a group or cluster add to their failover timelines. A node
 * speaks for what it does itself; what all nodes find out, one after the other, is said once.
 */
final class FailoverSteps {
  /** A step's detail begins with the node that it is about, if any. */
  private static final Pattern STEP =
      Pattern.compile(FailoverTimeline.REPORT + "([^\t]*)\t([^\t]*)\t(?:[^ :]*:(\\d+))?(.*)");

  private final boolean cluster;
  private final Set<String> down = new HashSet<>();

  FailoverSteps(boolean cluster) {
    this.cluster = cluster;
  }

  /** The text for a line of the node's output, or null if there is nothing to say. */
  String describe(Member node, String line) {
    Matcher step = STEP.matcher(line);
    if (!step.matches()) {
      return null;
    }
    String failed = named(step.group(1));
    String subject = "node " + step.group(3);
    String rest = named(step.group(4));
    boolean own = subject.equals(node.toString());
    return switch (step.group(2)) {
      case "Node down" -> down.add(subject) ? subject + " is unreachable" + rest : null;
      case "FAIL" ->
          down.add(failed) ? failed + " is marked as failed by a majority of primaries" : null;
      case "Node up" -> down.remove(subject) ? subject + " is reachable again" : null;
      case "Cluster down" -> down.add("cluster") ? "the cluster has uncovered slots" : null;
      case "Cluster up" -> down.remove("cluster") ? "the cluster serves all slots again" : null;
      case "Primary lost" -> "has no primary" + rest;
      case "Vote" -> own ? "votes" + rest : null;
      case "Election", "Serving", "Reconfigured" -> own ? rest.strip() : null;
      case FailoverTimeline.PROMOTED ->
          !own ? null : cluster ? "is a primary now" : "is the primary now";
      default -> null;
    };
  }

  private static String named(String text) {
    return text.replace(Member.HOST + ":", "node ");
  }
}
