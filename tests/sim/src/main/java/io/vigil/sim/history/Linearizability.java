package io.vigil.sim.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Searches for an order of one object's requests that obeys the {@link Model}, real time and the
 * order of pipelines: Wing and Gong's algorithm with Lowe's memoization. A write with an unknown
 * outcome may take effect at any time after its invocation, or never. The cost is exponential in
 * the number of those.
 */
final class Linearizability {
  private static final int MAX_PREFIXES = 2_000_000;
  private static final int REPORTED_BEFORE = 8;
  private static final int REPORTED_AFTER = 3;

  /** The requests that have been ordered so far, and the state after them. */
  private record Prefix(BitSet taken, List<String> state) {}

  private final List<Request> all;

  /** The completed requests, then the unknown writes; each part in order of invocation. */
  private final List<Request> requests = new ArrayList<>();

  private final int completed;

  /** For each request, the completed one that must come before it on its connection, or -1. */
  private final int[] predecessors;

  private final Set<Prefix> seen = new HashSet<>();
  private final Deque<Prefix> open = new ArrayDeque<>();

  private Linearizability(List<Request> all) {
    this.all = all;
    all.stream().filter(each -> each.reply != null && !each.refused).forEach(requests::add);
    completed = requests.size();
    all.stream().filter(each -> each.reply == null && each.writes()).forEach(requests::add);
    predecessors = requests.stream().mapToInt(this::predecessorOf).toArray();
  }

  private int predecessorOf(Request request) {
    Request earlier = request.predecessor;
    while (earlier != null && (earlier.reply == null || earlier.refused)) {
      earlier = earlier.predecessor;
    }
    return earlier == null ? -1 : requests.indexOf(earlier);
  }

  /** Null if the requests, given in order of invocation, are linearizable; otherwise a report. */
  static String violation(List<Request> requests) {
    return new Linearizability(requests).search();
  }

  private String search() {
    Request furthest = null;
    List<String> stateThere = Model.MISSING;
    open.push(new Prefix(new BitSet(), Model.MISSING));
    while (!open.isEmpty()) {
      Prefix prefix = open.pop();
      List<Integer> candidates = new ArrayList<>();
      Request due = collectCandidates(prefix.taken(), candidates);
      if (due == null) {
        return null;
      }
      if (furthest == null || due.returned > furthest.returned) {
        furthest = due;
        stateThere = prefix.state();
      }
      if (seen.size() > MAX_PREFIXES) {
        return report("The search for a linearization gave up", furthest, stateThere);
      }
      candidates.reversed().forEach(index -> extend(prefix, index));
    }
    return report(History.NOT_LINEARIZABLE, furthest, stateThere);
  }

  /**
   * Returns the remaining request that returned first, or null if none is left. Only those invoked
   * before its return can come next.
   */
  private Request collectCandidates(BitSet taken, List<Integer> candidates) {
    Request due = null;
    long limit = Request.NEVER;
    for (int i = taken.nextClearBit(0);
        i < completed && requests.get(i).invoked < limit;
        i = taken.nextClearBit(i + 1)) {
      candidates.add(i);
      if (requests.get(i).returned < limit) {
        due = requests.get(i);
        limit = due.returned;
      }
    }
    for (int i = completed; i < requests.size() && requests.get(i).invoked < limit; i++) {
      if (!taken.get(i)) {
        candidates.add(i);
      }
    }
    return due;
  }

  private void extend(Prefix prefix, int index) {
    if (predecessors[index] >= 0 && !prefix.taken().get(predecessors[index])) {
      return;
    }
    List<String> state = Model.step(prefix.state(), requests.get(index));
    if (state == null || (index >= completed && state.equals(prefix.state()))) {
      return;
    }
    BitSet taken = (BitSet) prefix.taken().clone();
    taken.set(index);
    Prefix next = new Prefix(taken, state);
    if (seen.add(next)) {
      open.push(next);
    }
  }

  private String report(String verdict, Request stuck, List<String> state) {
    StringBuilder text = new StringBuilder(verdict);
    text.append(": no order explains the marked reply. The longest ends in the state ")
        .append(state);
    int position = all.indexOf(stuck);
    int from = position;
    for (int shown = 0; from > 0 && shown < REPORTED_BEFORE; from--) {
      shown += all.get(from - 1).refused ? 0 : 1;
    }
    for (int i = 0; i < Math.min(all.size(), position + 1 + REPORTED_AFTER); i++) {
      Request request = all.get(i);
      if (request.reply == null
          ? request.writes()
          : i >= from && (request.writes() || !request.refused)) {
        text.append(i == position ? "\n  > " : "\n    ").append(request);
      }
    }
    return text.toString();
  }
}
