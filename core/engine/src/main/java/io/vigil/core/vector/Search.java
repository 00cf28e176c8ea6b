package io.vigil.core.vector;

import java.util.function.IntPredicate;

/** One best-first search down the levels of a graph that is not empty. */
final class Search {
  private final Vectors vectors;
  private final Layers layers;
  private final Visited visited;
  private final Probe probe;
  private final int[] links;
  private final float[] distances;
  private final Vectors.Batch batch = new Vectors.Batch();
  private long distancesLeft;
  private long expansionsLeft = Long.MAX_VALUE;

  /** The nearest node so far, as a pair. The next level starts there. */
  private long start;

  // The state of the current level. The frontier holds complemented pairs: the nearest is on top.
  private LongHeap frontier;
  private LongHeap best;
  private int ef;
  private IntPredicate accepts;

  Search(Vectors vectors, Layers layers, Visited visited, Probe probe, long maxDistances) {
    this.vectors = vectors;
    this.layers = layers;
    this.visited = visited;
    this.probe = probe;
    this.links = new int[layers.capacity(0)];
    this.distances = new float[links.length];
    this.distancesLeft = maxDistances - 1;
    this.start = Neighbors.pair((float) vectors.distance(probe, layers.entry()), layers.entry());
  }

  /** The answer to a query, or null if it needs too many distances. */
  Neighbors nearest(int count, IntPredicate filter, long maxExpansions) {
    expansionsLeft = maxExpansions;
    descendTo(0);
    accepts = filter;
    explore(0, count, false);
    // Without links, or with too few reachable matches, the other nodes complete the answer.
    for (int node = 0; node < layers.count() && (best.size() < ef || layers.m() == 0); node++) {
      if (visited.add(node) == 1) {
        if (expansionsLeft <= 0 || --distancesLeft < 0) {
          break;
        }
        offer((float) vectors.distance(probe, node), node);
        expand(0, false);
      }
    }
    return distancesLeft < 0 ? null : new Neighbors(best.drain());
  }

  /** The nodes to link a new one to on each level up to {@code highest}; at least one each. */
  Neighbors[] candidates(int highest, int count) {
    descendTo(highest);
    Neighbors[] found = new Neighbors[highest + 1];
    for (int level = highest; level >= 0; level--) {
      long forLevelsBelow = distancesLeft * level / (level + 1);
      distancesLeft -= forLevelsBelow;
      explore(level, count, true);
      distancesLeft += forLevelsBelow;
      long[] pairs = best.drain();
      start = pairs[0];
      found[level] = new Neighbors(pairs);
    }
    return found;
  }

  private void descendTo(int target) {
    visited.reset(layers.count());
    visited.add((int) start);
    for (int level = layers.top(); level > target; ) {
      long before = start;
      int count = readUnvisited((int) start, level);
      for (int i = 0; i < count; i++) {
        start = Math.min(start, Neighbors.pair(distances[i], links[i]));
      }
      level -= start == before ? 1 : 0;
    }
  }

  private void explore(int level, int count, boolean skipsTwins) {
    ef = count;
    best = new LongHeap(Math.min(count, 256));
    frontier = new LongHeap(2 * Math.min(count, 256) + 16);
    visited.reset(layers.count());
    visited.add((int) start);
    offer(Neighbors.distanceOf(start), (int) start);
    expand(level, skipsTwins);
  }

  private void expand(int level, boolean skipsTwins) {
    while (frontier.size() > 0 && distancesLeft >= 0 && expansionsLeft-- > 0) {
      long current = ~frontier.pop();
      if (best.size() == ef && current > best.top()) {
        return;
      }
      if (frontier.size() > 0) {
        layers.prefetch((int) ~frontier.top(), level);
      }
      int count = readUnvisited((int) current, level);
      for (int i = 0; i < count; i++) {
        float distance = distances[i];
        if (!skipsTwins
            || distance != Neighbors.distanceOf(current)
            || layers.degree(links[i], level) > 2
            || !vectors.areTwins((int) current, links[i])) {
          offer(distance, links[i]);
        }
      }
    }
  }

  /** Leaves the new neighbors in {@link #links} and {@link #distances}; none if over the limit. */
  private int readUnvisited(int node, int level) {
    int degree = layers.read(node, level, links);
    int count = 0;
    for (int i = 0; i < degree; i++) {
      int link = links[i];
      links[count] = link;
      count += visited.add(link);
    }
    distancesLeft -= count;
    if (distancesLeft < 0) {
      return 0;
    }
    vectors.measure(probe, links, count, distances, batch);
    return count;
  }

  private void offer(float distance, int node) {
    if (best.size() < ef || distance < Neighbors.distanceOf(best.top())) {
      keep(Neighbors.pair(distance, node));
    }
  }

  private void keep(long pair) {
    frontier.push(~pair);
    if (accepts == null || accepts.test((int) pair)) {
      if (best.size() < ef) {
        best.push(pair);
      } else {
        best.replaceTop(pair);
      }
    }
  }
}
