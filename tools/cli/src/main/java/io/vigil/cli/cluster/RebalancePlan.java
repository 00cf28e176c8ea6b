package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * How many slots go from where to where so that every node has as many as it weighs.
 *
 * @param balances who has too many slots, or too few; the latter first
 * @param isNeeded whether some node is further off than tolerated
 */
record RebalancePlan(
    List<Balance> balances, List<Transfer> transfers, float totalWeight, boolean isNeeded) {
  /** How many slots a node has too many; negative if it has too few. */
  record Balance(Node node, int excess) {}

  /** So many slots from one node to another. */
  record Transfer(Node source, Node target, int slots) {}

  /**
   * Plans for some masters.
   *
   * @param weights of those that do not weigh 1
   * @param tolerance in percent of the slots that a node has
   */
  static RebalancePlan of(List<Node> nodes, Map<Node, Float> weights, float tolerance) {
    float totalWeight = 0;
    for (Node node : nodes) {
      totalWeight += weights.getOrDefault(node, 1f);
    }
    int[] excess = new int[nodes.size()];
    boolean isNeeded = false;
    for (int i = 0; i < excess.length; i++) {
      int slots = nodes.get(i).slots.cardinality();
      float weight = weights.getOrDefault(nodes.get(i), 1f);
      int due = (int) (KeySlot.COUNT / totalWeight * weight);
      excess[i] = slots - due;
      isNeeded |= isOff(slots, due, tolerance);
    }
    if (!isNeeded) {
      return new RebalancePlan(List.of(), List.of(), totalWeight, false);
    }
    spreadRest(excess);
    List<Balance> balances = new ArrayList<>();
    for (int i = 0; i < excess.length; i++) {
      balances.add(new Balance(nodes.get(i), excess[i]));
    }
    balances.sort(Comparator.comparingInt(Balance::excess));
    return new RebalancePlan(balances, transfers(balances), totalWeight, true);
  }

  private static boolean isOff(int slots, int due, float tolerance) {
    if (tolerance <= 0) {
      return false;
    }
    return slots > 0 ? (float) Math.abs(100 - 100.0 * due / slots) > tolerance : due > 1;
  }

  /** Shares are rounded down; the slots left over go round those that take some anyway. */
  private static void spreadRest(int[] excess) {
    int rest = 0;
    for (int each : excess) {
      rest += each;
    }
    boolean isTaken = true;
    while (rest > 0 && isTaken) {
      isTaken = false;
      for (int i = 0; i < excess.length && rest > 0; i++) {
        if (excess[i] <= 0) {
          excess[i]--;
          rest--;
          isTaken = true;
        }
      }
    }
  }

  /** Matches those that lack most with those that have most. */
  private static List<Transfer> transfers(List<Balance> balances) {
    List<Transfer> transfers = new ArrayList<>();
    int[] left = balances.stream().mapToInt(Balance::excess).toArray();
    int taker = 0;
    int giver = left.length - 1;
    while (taker < giver && left[taker] <= 0 && left[giver] >= 0) {
      int count = Math.min(-left[taker], left[giver]);
      if (count > 0) {
        Node source = balances.get(giver).node;
        transfers.add(new Transfer(source, balances.get(taker).node, count));
      }
      left[taker] += count;
      left[giver] -= count;
      if (left[taker] == 0) {
        taker++;
      }
      if (left[giver] == 0) {
        giver--;
      }
    }
    return transfers;
  }
}
