package io.vigil.cli.up;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Picks the steps of a failover out of the logs of a self-managed group's nodes. */
final class GroupEvents {
  /** {@code $1} in the text stands for the pattern's group. */
  private record Step(Pattern logged, String text) {
    Step(String regex, String text) {
      this(Pattern.compile(regex), text);
    }
  }

  private static final Pattern MEMBER =
      Pattern.compile("The node \\S+:(\\d+) (?:is down(: .*)|replies again)\\.$");
  private static final List<Step> STEPS =
      List.of(
          new Step("Requesting the votes .* epoch (\\d+)\\.", "requests votes in epoch $1"),
          new Step("Voted for the data node .* epoch (\\d+)\\.", "votes in epoch $1"),
          new Step("Elected primary in epoch (\\d+)", "is the primary now, in epoch $1"),
          new Step("This node no longer leads epoch \\d+: (.*)\\.$", "steps down: $1"),
          new Step("This node has no primary: (.*)", "has no primary: $1"));

  private final Set<String> down = new HashSet<>();

  /** The text for a line of a node's log, or null if there is nothing to report. */
  String describe(String line) {
    Matcher member = MEMBER.matcher(line);
    if (member.find()) {
      return changed(member);
    }
    for (Step step : STEPS) {
      Matcher found = step.logged.matcher(line);
      if (found.find()) {
        return step.text.replace("$1", found.group(1));
      }
    }
    return null;
  }

  /** Every node notices it, and the first one is reported. */
  private String changed(MatchResult member) {
    String port = member.group(1);
    if (member.group(2) != null) {
      return down.add(port) ? "node " + port + " is unreachable" + member.group(2) : null;
    }
    return down.remove(port) ? "node " + port + " is reachable again" : null;
  }
}
