package io.vigil.cli.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * How badly masters and their replicas share hosts and zones, and the search for something better:
 * neither should take a master and its replica with it when it fails.
 */
final class AntiAffinity {
  /** The score of a replica on its master's host; two replicas on one host count 1 each. */
  static final int WITH_MASTER = 10_000;

  static final Function<Node, String> HOST = node -> node.given.host();
  static final Function<Node, String> ZONE = node -> node.zone;

  private static final int TRIES_PER_NODE = 500;

  private final List<Node> nodes;

  AntiAffinity(List<Node> nodes) {
    this.nodes = nodes;
  }

  /** Nodes of one host or zone that have the same data. */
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

  /** 0 if no host or zone has the same data twice; the more the worse. */
  int score(Map<Node, Node> masterByReplica) {
    return score(masterByReplica, HOST) + score(masterByReplica, ZONE);
  }

  int score(Map<Node, Node> masterByReplica, Function<Node, String> place) {
    return groups(masterByReplica, place).mapToInt(Group::score).sum();
  }

  private Stream<Group> groups(Map<Node, Node> masterByReplica, Function<Node, String> place) {
    Map<String, Map<Node, Group>> byPlace = new LinkedHashMap<>();
    for (Node node : nodes) {
      Node master = masterByReplica.get(node);
      Group group =
          byPlace
              .computeIfAbsent(place.apply(node), unused -> new LinkedHashMap<>())
              .computeIfAbsent(master == null ? node : master, unused -> new Group());
      if (master == null) {
        group.hasMaster = true;
      } else {
        group.replicas.add(node);
      }
    }
    byPlace.remove(""); // nodes without a zone
    return byPlace.values().stream().flatMap(groups -> groups.values().stream());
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
          Stream.concat(groups(best, HOST), groups(best, ZONE))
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
