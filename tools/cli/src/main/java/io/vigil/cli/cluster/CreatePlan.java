package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Who gets which slots in a new cluster, and who copies whom. Zones and hosts take turns, so that
 * masters stand in different ones, and a replica stands elsewhere than its master if it can.
 *
 * @param shares the slots of each master
 * @param replicas who copies whom
 * @param extra the same for nodes beyond the replicas asked for; null if there are none
 */
record CreatePlan(List<Share> shares, List<Pair> replicas, List<Pair> extra) {
  /** The slots of a master, first and last included. */
  record Share(Node master, int first, int last) {}

  /** A replica and its master. */
  record Pair(Node replica, Node master) {}

  static final int FEWEST_MASTERS = 3;

  /** How many masters so many nodes make. */
  static int masters(int nodes, int replicasOfEach) {
    return replicasOfEach < 0 ? 0 : nodes / (replicasOfEach + 1);
  }

  static CreatePlan of(List<Node> nodes, int replicasOfEach) {
    List<Node> mixed = byTurns(byTurns(nodes, AntiAffinity.HOST), AntiAffinity.ZONE);
    List<Node> masters = mixed.subList(0, masters(nodes.size(), replicasOfEach));
    List<Node> free = new ArrayList<>(mixed.subList(masters.size(), mixed.size()));
    if (!free.isEmpty()) {
      free.add(free.removeFirst()); // else a replica tends to meet its master's host
    }
    List<Pair> replicas = pair(masters, free, replicasOfEach);
    List<Pair> extra = free.isEmpty() ? null : pair(masters, free, Math.min(replicasOfEach, 1));
    return new CreatePlan(share(masters), replicas, extra);
  }

  /** Every replica with its master. */
  Map<Node, Node> masterByReplica() {
    Map<Node, Node> masters = new LinkedHashMap<>();
    replicas.forEach(pair -> masters.put(pair.replica, pair.master));
    if (extra != null) {
      extra.forEach(pair -> masters.put(pair.replica, pair.master));
    }
    return masters;
  }

  /** One node of each host or zone, then the next of each. */
  private static List<Node> byTurns(List<Node> nodes, Function<Node, String> place) {
    Map<String, List<Node>> byPlace = new LinkedHashMap<>();
    for (Node node : nodes) {
      byPlace.computeIfAbsent(place.apply(node), unused -> new ArrayList<>()).add(node);
    }
    List<Node> mixed = new ArrayList<>();
    for (int turn = 0; mixed.size() < nodes.size(); turn++) {
      for (List<Node> ofPlace : byPlace.values()) {
        if (turn < ofPlace.size()) {
          mixed.add(ofPlace.get(turn));
        }
      }
    }
    return mixed;
  }

  private static List<Share> share(List<Node> masters) {
    List<Share> shares = new ArrayList<>();
    float size = KeySlot.COUNT / (float) masters.size();
    float start = 0;
    int first = 0;
    for (Node master : masters) {
      boolean isLast = shares.size() == masters.size() - 1;
      int last = isLast ? KeySlot.COUNT - 1 : (int) Math.round((double) (start + size - 1));
      shares.add(new Share(master, first, last));
      first = last + 1;
      start += size;
    }
    return shares;
  }

  /** Takes so many of the free nodes for each master. */
  private static List<Pair> pair(List<Node> masters, List<Node> free, int each) {
    List<Pair> pairs = new ArrayList<>();
    for (Node master : masters) {
      for (int i = 0; i < each && !free.isEmpty(); i++) {
        Node replica =
            free.stream()
                .min(
                    Comparator.comparing(master::sharesZoneWith)
                        .thenComparing(node -> node.given.host().equals(master.given.host())))
                .orElseThrow();
        free.remove(replica);
        pairs.add(new Pair(replica, master));
      }
    }
    return pairs;
  }
}
