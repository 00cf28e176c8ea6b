package io.vigil.cli.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * How badly masters and their replicas share hosts, and the search for something better: a host
 * that fails should not take a master and its replica with it.
 */
final class AntiAffinity {
  /** The score of a replica on its master's host; two replicas on one host count 1 each. */
  static final int WITH_MASTER = 10_000;

  private static final int TRIES_PER_NODE = 500;

  private final List<Node> nodes;

  AntiAffinity(List<Node> nodes) {
    this.nodes = nodes;
  }

  /** Nodes of one host that have the same data. */
  private static final class Group {
    boolean hasMaster;
    final List<Node> replicas = new ArrayList<>();

    int score() {
      if (hasMaster) {
        return WITH_MASTER * replicas.size();
      }
      return replicas.size() > 1 ? replicas.size() : 0;
    }
  }

  /** 0 if no host has the same data twice; the more the worse. */
  int score(Map<Node, Node> masterByReplica) {
    return groups(masterByReplica).stream().mapToInt(Group::score).sum();
  }

  private List<Group> groups(Map<Node, Node> masterByReplica) {
    Map<String, Map<Node, Group>> byHost = new LinkedHashMap<>();
    for (Node node : nodes) {
      Node master = masterByReplica.get(node);
      Group group =
          byHost
              .computeIfAbsent(node.given.host(), unused -> new LinkedHashMap<>())
              .computeIfAbsent(master == null ? node : master, unused -> new Group());
      if (master == null) {
        group.hasMaster = true;
      } else {
        group.replicas.add(node);
      }
    }
    return byHost.values().stream().flatMap(groups -> groups.values().stream()).toList();
  }

  /**
   * Has replicas that stand badly change masters with others as long as that may help. A change
   * that makes nothing worse stays, since the best may take several.
   */
  Map<Node, Node> improve(Map<Node, Node> masterByReplica, RandomGenerator random) {
    Map<Node, Node> best = new HashMap<>(masterByReplica);
    List<Node> replicas = nodes.stream().filter(best::containsKey).toList();
    for (int tries = TRIES_PER_NODE * nodes.size(); tries > 0 && replicas.size() > 1; tries--) {
      List<Node> misplaced =
          groups(best).stream()
              .filter(group -> group.score() > 0)
              .map(group -> group.replicas.getFirst())
              .toList();
      if (misplaced.isEmpty()) {
        break;
      }
      int before = score(best);
      Node one = misplaced.get(random.nextInt(misplaced.size()));
      List<Node> others = replicas.stream().filter(node -> node != one).toList();
      Node other = others.get(random.nextInt(others.size()));
      swap(best, one, other);
      if (score(best) > before) {
        swap(best, one, other);
      }
    }
    return best;
  }

  private static void swap(Map<Node, Node> masterByReplica, Node one, Node other) {
    masterByReplica.put(one, masterByReplica.put(other, masterByReplica.get(one)));
  }
}
