package io.vigil.cli.up;

import io.vigil.core.observe.FailoverTimeline;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Words the steps that nodes add to their failover timelines, and their resynchronisations. A node
 * speaks for what it does itself; what all nodes find out, one after the other, is said once.
 */
final class FailoverSteps {
  /** A step's detail begins with the node that it is about, if any. */
  private static final Pattern STEP =
      Pattern.compile(FailoverTimeline.REPORT + "([^\t]*)\t([^\t]*)\t(?:[^ :]*:(\\d+))?(.*)");

  private final GroupLayout layout;
  private final BiConsumer<Member, String> out;
  private final Set<String> down = new HashSet<>();

  FailoverSteps(GroupLayout layout, BiConsumer<Member, String> out) {
    this.layout = layout;
    this.out = out;
  }

  /** Takes any line of the node's output. */
  void report(Member node, String line) {
    Matcher step = STEP.matcher(line);
    String text = step.matches() ? describe(node, step) : null;
    if (text != null) {
      out.accept(node, text);
    } else if (step.matches()
        && step.group(2).equals(FailoverTimeline.PARTIAL_SYNC)) { // The primary reports it.
      layout.nodes().stream()
          .filter(replica -> replica.toString().equals("node " + step.group(3)))
          .forEach(
              replica ->
                  out.accept(
                      replica, "partial resynchronisation from " + node.port() + step.group(4)));
    }
  }

  /** Null if there is nothing to say. */
  private String describe(Member node, Matcher step) {
    String primary = named(step.group(1));
    String subject = "node " + step.group(3);
    String rest = named(step.group(4));
    boolean own = subject.equals(node.toString());
    return switch (step.group(2)) {
      case FailoverTimeline.NODE_DOWN ->
          down.add(subject) ? subject + " is unreachable" + rest : null;
      case FailoverTimeline.FAIL ->
          down.add(primary) ? primary + " is marked as failed by a majority of primaries" : null;
      case FailoverTimeline.NODE_UP ->
          down.remove(subject) ? subject + " is reachable again" : null;
      case FailoverTimeline.CLUSTER_DOWN ->
          down.add("cluster") ? "the cluster has uncovered slots" : null;
      case FailoverTimeline.CLUSTER_UP ->
          down.remove("cluster") ? "the cluster serves all slots again" : null;
      case FailoverTimeline.PRIMARY_LOST -> "has no primary" + rest;
      case FailoverTimeline.FULL_SYNC ->
          "full resynchronisation from " + primary.replace("node ", "") + ": " + rest;
      case FailoverTimeline.DATA_LOST -> rest;
      case FailoverTimeline.VOTE -> own ? "votes" + rest : null;
      case FailoverTimeline.ELECTION, FailoverTimeline.SERVING, FailoverTimeline.RECONFIGURED ->
          own ? rest.strip() : null;
      case FailoverTimeline.PROMOTED ->
          !own ? null : layout.isCluster() ? "is a primary now" : "is the primary now";
      default -> null;
    };
  }

  private static String named(String text) {
    return text.replace(Member.HOST + ":", "node ");
  }
}
