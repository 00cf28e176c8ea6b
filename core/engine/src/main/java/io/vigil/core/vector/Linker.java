package io.vigil.core.vector;

import io.vigil.core.base.Arithmetic;
import java.util.Arrays;

/**
 * Chooses the links on one level for one insertion or removal. A full node gives up only a link
 * that has a detour, so an insertion never disconnects the graph.
 */
final class Linker {
  private final Vectors vectors;
  private final Layers layers;
  private final Visited marks;
  private final int level;
  private final int[] scratch;

  /** Counts distances and reads of a node's links. Without any left, only connectivity matters. */
  private long work;

  Linker(Vectors vectors, Layers layers, Visited marks, int level, long work) {
    this.vectors = vectors;
    this.layers = layers;
    this.marks = marks;
    this.level = level;
    this.scratch = new int[layers.capacity(level)];
    this.work = work;
  }

  /** Links a new node to near candidates that lie in different directions. */
  void attach(int node, Neighbors candidates) {
    int[] chosen = new int[layers.m()];
    int count = 0;
    for (int i = 0; i < candidates.size() && count < chosen.length && work > 0; i++) {
      int candidate = candidates.node(i);
      float distance = candidates.distance(i);
      // The first few links may displace shorter ones, or outliers would get none.
      if (!isShadowed(candidate, distance, chosen, count)
          && (3 * count <= chosen.length ? makeRoom(candidate) : makeRoom(candidate, distance))) {
        layers.link(node, candidate, level);
        chosen[count++] = candidate;
      }
    }
    if (count == 0) {
      attachTo(node, candidates.node(0));
    }
  }

  /**
   * Puts a new node into a chain that hangs from a node with the same vector. Linked like others,
   * twins would use up each other's links and those of their neighbors.
   */
  void attachTwin(int node, int twin) {
    int next = twinAmong(layers.links(twin, level), twin);
    if (next == Layers.NONE) {
      attachTo(node, twin);
    } else {
      splice(node, twin, next);
    }
  }

  private int twinAmong(int[] nodes, int node) {
    for (int other : nodes) {
      if (vectors.areTwins(node, other)) {
        return other;
      }
    }
    return Layers.NONE;
  }

  /** The node needs room for two links. */
  private void attachTo(int node, int target) {
    if (makeRoom(target)) {
      layers.link(node, target, level);
    } else {
      splice(node, target, layers.links(target, level)[0]);
    }
  }

  private void splice(int node, int one, int other) {
    layers.unlink(one, other, level);
    layers.link(node, one, level);
    layers.link(node, other, level);
  }

  private boolean isShadowed(int candidate, float distance, int[] chosen, int count) {
    for (int i = 0; i < count; i++) {
      work--;
      if (vectors.distance(candidate, chosen[i]) < distance) {
        return true;
      }
    }
    return false;
  }

  boolean makeRoom(int node) {
    return makeRoom(node, Float.NEGATIVE_INFINITY);
  }

  /**
   * If the node is full, drops its longest spare link. False if none is as long as {@code least}.
   */
  private boolean makeRoom(int node, float least) {
    if (layers.hasRoom(node, level)) {
      return true;
    }
    if (work < layers.capacity(level)) {
      return false;
    }
    int[] links = layers.links(node, level);
    work -= links.length;
    float[] lengths = new float[links.length];
    vectors.measure(vectors.get(node), links, links.length, lengths, new Vectors.Batch());
    marks.reset(layers.count());
    LongHeap longest = new LongHeap(links.length);
    for (int i = 0; i < links.length; i++) {
      marks.add(links[i]);
      longest.push(Neighbors.pair(lengths[i], links[i]));
    }
    while (longest.size() > 0 && Neighbors.distanceOf(longest.top()) >= least) {
      int link = (int) longest.pop();
      if (isSpare(link)) {
        layers.unlink(node, link, level);
        return true;
      }
    }
    return false;
  }

  /** True if a neighbor has links enough, one of them to another marked neighbor. */
  private boolean isSpare(int neighbor) {
    int degree = layers.read(neighbor, level, scratch);
    work -= 1 + degree / 64;
    for (int i = 0; i < degree; i++) {
      if (marks.contains(scratch[i])) {
        return degree > layers.m() / 2;
      }
    }
    return false;
  }

  /** Takes a node's links away, and links its neighbors to each other instead. */
  void detach(int node) {
    int[] orphans = layers.links(node, level);
    for (int orphan : orphans) {
      layers.unlink(node, orphan, level);
    }
    int heir = twinAmong(orphans, node);
    if (heir != Layers.NONE && layers.degree(heir, level) + orphans.length - 1 <= scratch.length) {
      for (int orphan : orphans) {
        if (orphan != heir && !layers.areLinked(heir, orphan, level)) {
          layers.link(heir, orphan, level);
        }
      }
    } else if (orphans.length > 1) {
      reconnect(orphans);
    }
  }

  /** Nearest pairs first, gives each orphan one new link, and joins groups that have none. */
  private void reconnect(int[] orphans) {
    int count = orphans.length;
    int[] groups = new int[count];
    Arrays.setAll(groups, i -> i);
    int window = Arithmetic.clamp(work / 2 / count, 1, count);
    LongHeap pairs = new LongHeap(count * window / 2);
    for (int i = 0; i < count; i++) {
      for (int j = i + 1; j < count && j <= i + window; j++, work--) {
        if (layers.areLinked(orphans[i], orphans[j], level)) {
          merge(groups, i, j);
        } else {
          pairs.push(Neighbors.pair(vectors.distance(orphans[i], orphans[j]), i * count + j));
        }
      }
    }
    boolean[] served = new boolean[count];
    for (long pair : pairs.drain()) {
      int i = (int) pair / count;
      int j = (int) pair % count;
      if ((groups[i] != groups[j] || !(served[i] || served[j]))
          && makeRoom(orphans[i])
          && makeRoom(orphans[j])) {
        layers.link(orphans[i], orphans[j], level);
        merge(groups, i, j);
        served[i] = true;
        served[j] = true;
      }
    }
  }

  private static void merge(int[] groups, int one, int other) {
    int from = groups[one];
    int to = groups[other];
    for (int i = 0; from != to && i < groups.length; i++) {
      groups[i] = groups[i] == from ? to : groups[i];
    }
  }
}
