package io.vigil.cli.up;

import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts into words what the nodes of a cluster log about each other. What all of them find out, one
 * after the other, is said once.
 */
final class ClusterEvents {
  private static final Pattern FAILING =
      Pattern.compile(
          "Marking node (\\w+).* as failing|FAIL message received from .* about (\\w+)");
  private static final Pattern CLEARED = Pattern.compile("Clear FAIL state for node (\\w+)");
  private static final Pattern ELECTION =
      Pattern.compile("Starting a failover election for epoch (\\d+)");
  private static final Pattern VOTE =
      Pattern.compile("Failover auth granted to (\\w+).* for epoch (\\d+)");
  private static final String WON = "Failover election won: I'm the new master.";
  private static final Pattern STATE = Pattern.compile("Cluster state changed: (\\w+)");

  private final Map<String, Integer> portsById;
  private final TreeSet<String> failing = new TreeSet<>();
  private String state = "ok";

  /** With the ports of all nodes by their ids. */
  ClusterEvents(Map<String, Integer> portsById) {
    this.portsById = portsById;
  }

  /** The words for a line of a node's log, or null if there is nothing to say. */
  String describe(String line) {
    Matcher found = FAILING.matcher(line);
    if (found.find()) {
      String id = found.group(1) != null ? found.group(1) : found.group(2);
      return failing.add(id) ? node(id) + " is marked as failed by a majority of primaries" : null;
    }
    found = CLEARED.matcher(line);
    if (found.find()) {
      String id = found.group(1);
      return failing.remove(id) ? node(id) + " is reachable again" : null;
    }
    found = ELECTION.matcher(line);
    if (found.find()) {
      return "requests votes in epoch " + found.group(1);
    }
    found = VOTE.matcher(line);
    if (found.find()) {
      return "votes for " + node(found.group(1)) + " in epoch " + found.group(2);
    }
    if (line.contains(WON)) {
      return "is a primary now";
    }
    found = STATE.matcher(line);
    return found.find() ? stateIs(found.group(1)) : null;
  }

  private String stateIs(String now) {
    if (state.equals(now)) {
      return null;
    }
    state = now;
    return now.equals("ok")
        ? "the cluster serves all slots again"
        : "the cluster has uncovered slots";
  }

  private String node(String id) {
    Integer port = portsById.get(id);
    return "node " + (port != null ? port.toString() : id);
  }
}
