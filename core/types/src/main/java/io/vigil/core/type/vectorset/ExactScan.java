package io.vigil.core.type.vectorset;

import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.spec.CommandError;
import io.vigil.core.vector.Graph;
import java.util.BitSet;
import java.util.Collection;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the nearest elements by looking at all of them, in slices. Those that change meanwhile are
 * looked at again, so the result is exact for the set as it is at the end.
 */
final class ExactScan {
  private static final int NANOS_PER_UNIT = 50;
  private static final int UNITS_PER_HIT = 16;
  private static final int HIT_BYTES = 128;
  private static final int MAX_PASSES = 8;
  private static final CommandError OVERTAKEN =
      new CommandError("TRYAGAIN The elements changed faster than the query could read them");

  private final Query query;
  private final BitSet seen = new BitSet();
  private final TreeSet<Query.Hit> hits = new TreeSet<>();
  private final TreeMap<Integer, Query.Hit> byNode = new TreeMap<>();
  private int next;
  private int mostHits;

  /** How many more elements may change after they were seen, so that the scan ends. */
  private long repeatsLeft;

  /** More than the query asks for, to replace hits that are removed. */
  private long capacity;

  /** The nearest hit that was dropped for lack of capacity. All nearer ones are kept. */
  private Query.Hit horizon;

  ExactScan(Query query) {
    this.query = query;
    this.capacity = query.count + 16L;
    this.repeatsLeft = (long) MAX_PASSES * query.set.graph.count();
  }

  /** The node has changed, is new or is gone. */
  void forget(int node) {
    repeatsLeft -= seen.get(node) ? 1 : 0;
    seen.clear(node);
    next = Math.min(next, node);
    Query.Hit hit = byNode.remove(node);
    if (hit != null) {
      hits.remove(hit);
    }
  }

  /** Returns true when {@link #hits} begins with the answer. */
  boolean step(SlicedReads.Slice slice) {
    Graph graph = query.set.graph;
    for (next = seen.nextClearBit(next); next < graph.count(); next = seen.nextClearBit(next)) {
      if (slice.isSpent()) {
        if (repeatsLeft < 0) {
          throw OVERTAKEN;
        }
        return false;
      }
      seen.set(next);
      long before = query.nanos;
      if (query.accepts(next)) {
        slice.spend(graph.nanosPerDistance() / NANOS_PER_UNIT);
        offer(new Query.Hit(graph.distance(query.probe, next), next), slice);
      }
      slice.spend(1 + (query.nanos - before) / NANOS_PER_UNIT);
    }
    if (horizon == null || hits.size() >= query.count) {
      return true;
    }
    capacity *= 4;
    horizon = null;
    seen.clear();
    next = 0;
    return false;
  }

  private void offer(Query.Hit hit, SlicedReads.Slice slice) {
    if (!query.isNear(hit.distance()) || horizon != null && hit.compareTo(horizon) > 0) {
      return;
    }
    slice.spend(UNITS_PER_HIT);
    hits.add(hit);
    byNode.put(hit.node(), hit);
    if (hits.size() > capacity) {
      horizon = hits.pollLast();
      byNode.remove(horizon.node());
    } else if (hits.size() > mostHits) {
      mostHits++;
      slice.hold(HIT_BYTES);
    }
  }

  Collection<Query.Hit> hits() {
    return hits;
  }
}
