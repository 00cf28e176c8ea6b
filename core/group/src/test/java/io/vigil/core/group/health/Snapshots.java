package io.vigil.core.group.health;

import io.vigil.core.group.health.Vitals.Delay;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds a healthy group, whose primary is {@code p}, with exceptions such as {@code ab.fsync=900}
 * for the nodes {@code a} and {@code b}, or {@code a.>p=NO_ECHO} for the path from one to another.
 */
final class Snapshots {
  private final List<String> names;
  private final Map<String, String> facts = new LinkedHashMap<>();

  private Snapshots(String nodes, String exceptions) {
    names = nodes.chars().mapToObj(Character::toString).toList();
    for (String each : exceptions.split(" ", -1)) {
      String[] parts = each.split("[.=]", -1);
      parts[0].chars().forEach(node -> facts.put((char) node + parts[1], parts[2]));
    }
  }

  static SpareVerdict judge(String nodes, String exceptions) {
    Snapshots group = new Snapshots(nodes, exceptions);
    return SpareVerdict.of(group.names.stream().map(group::voter).toList(), nodes.length() / 2 + 1);
  }

  /** A switch from {@code p} to the site of those nodes. */
  static SwitchVerdict judgeSwitch(String site, String exceptions) {
    Snapshots group = new Snapshots("p" + site, exceptions);
    List<SwitchVerdict.Node> nodes =
        group.names.stream()
            .skip(1)
            .map(
                each ->
                    new SwitchVerdict.Node(
                        group.voter(each),
                        group.number(each + "lag"),
                        group.number(each + "clock"),
                        group.number(each + "small") > 0))
            .toList();
    return SwitchVerdict.of("west", nodes, group.voter("p"));
  }

  private long number(String fact) {
    return Long.parseLong(facts.getOrDefault(fact, "0"));
  }

  private Delay delay(String fact) {
    return new Delay(number(fact), Math.max(number(fact), number(fact + "Peak")));
  }

  private Voter voter(String name) {
    Map<String, Path> paths = new LinkedHashMap<>();
    Map<String, Long> lagsMs = new LinkedHashMap<>();
    for (String other : names) {
      String path = facts.getOrDefault(name + ">" + other, "1");
      paths.put(
          other,
          path.matches("\\d+")
              ? new Path(Path.Result.CONFIRMED, Long.parseLong(path))
              : new Path(Path.Result.valueOf(path), 1));
      if (number(other + "lag") >= 0) {
        lagsMs.put(other, number(other + "lag"));
      }
    }
    paths.remove(name);
    Vitals vitals =
        new Vitals(
            facts.getOrDefault(name + "flags", ""),
            delay(name + "fsync"),
            delay(name + "delay"),
            number(name + "stall"),
            number(name + "rate"),
            paths,
            number(name + "commit"),
            lagsMs);
    String state = facts.getOrDefault(name + "state", name.equals("p") ? "SERVING" : "FOLLOWING");
    return new Voter(
        name,
        name,
        Voter.State.valueOf(state),
        !facts.containsKey(name + "priority"),
        facts.containsKey(name + "busy"),
        Vitals.parse(facts.getOrDefault(name + "vitals", vitals.encode())));
  }
}
