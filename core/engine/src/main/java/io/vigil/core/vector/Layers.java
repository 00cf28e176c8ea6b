package io.vigil.core.vector;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Rows;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The links of a graph. They are symmetric, so a removal finds everything that points to its node.
 * They are sorted, and the entry is the first node of the top level, so the set of links alone
 * decides how the graph behaves.
 *
 * <pre>
 *   row   [label on level 0, else node][row on the next level][linked nodes, padded with NONE]
 * </pre>
 */
final class Layers {
  static final int NONE = -1;

  private static final int OWNER = 0;
  private static final int ABOVE = 4;
  private static final int LINKS = 8;

  private final Allocator allocator;
  private final Pages pages;
  private final int m;
  private Rows[] levels;
  private int top;
  private int entry = NONE;

  /** The sum of the links' hashes. */
  private long linkSum;

  /** Collects the nodes whose level or links change; null unless they are being sent. */
  BitSet changed;

  /** Keeps the compiler from removing the reads that prefetch. */
  int prefetched;

  Layers(Allocator allocator, int m) {
    this.allocator = allocator;
    this.pages = allocator.pages();
    this.m = m;
    this.levels = new Rows[] {newLevel(0)};
  }

  private Rows newLevel(int level) {
    return new Rows(allocator, LINKS + capacity(level) * Integer.BYTES);
  }

  /** The same links in rows that are derived from these: a copy or a view. */
  Layers derive(Allocator other, UnaryOperator<Rows> how) {
    Layers derived = new Layers(other, m);
    derived.levels = Arrays.stream(levels).map(how).toArray(Rows[]::new);
    derived.top = top;
    derived.entry = entry;
    derived.linkSum = linkSum;
    return derived;
  }

  List<Rows> rows() {
    return Arrays.asList(levels);
  }

  int m() {
    return m;
  }

  int capacity(int level) {
    return level == 0 ? 2 * m : m;
  }

  int count() {
    return levels[0].count();
  }

  int top() {
    return top;
  }

  int entry() {
    return entry;
  }

  long checksum() {
    return linkSum + Graph.hash(entry, top);
  }

  void setLabel(int node, int label) {
    levels[0].putInt(node, OWNER, label);
  }

  int label(int node) {
    return levels[0].getInt(node, OWNER);
  }

  int level(int node) {
    int level = 0;
    for (int row = levels[0].getInt(node, ABOVE); row != NONE; ) {
      row = levels[++level].getInt(row, ABOVE);
    }
    return level;
  }

  private int row(int node, int level) {
    int row = node;
    for (int below = 0; below < level; below++) {
      row = levels[below].getInt(row, ABOVE);
    }
    return row;
  }

  private long address(int node, int level) {
    return levels[level].address(row(node, level)) + LINKS;
  }

  void prefetch(int node, int level) {
    long address = address(node, level);
    int bytes = 4 * capacity(level);
    prefetched =
        pages.getByte(address)
            + pages.getByte(address + bytes / 2)
            + pages.getByte(address + bytes - 1);
  }

  /** Copies a node's links and returns how many there are. */
  int read(int node, int level, int[] into) {
    long address = address(node, level);
    int capacity = capacity(level);
    for (int i = 0; i < capacity; i++) {
      int link = pages.getInt(address + 4L * i);
      if (link == NONE) {
        return i;
      }
      into[i] = link;
    }
    return capacity;
  }

  int[] links(int node, int level) {
    int[] links = new int[degree(node, level)];
    read(node, level, links);
    return links;
  }

  /** By level. */
  int[][] links(int node) {
    int[][] links = new int[level(node) + 1][];
    Arrays.setAll(links, level -> links(node, level));
    return links;
  }

  int degree(int node, int level) {
    return rank(address(node, level), level, Integer.MAX_VALUE);
  }

  boolean hasRoom(int node, int level) {
    return m > 0 && pages.getInt(address(node, level) + 4L * (capacity(level) - 1)) == NONE;
  }

  boolean areLinked(int one, int other, int level) {
    long address = address(one, level);
    int rank = rank(address, level, other);
    return rank < capacity(level) && pages.getInt(address + 4L * rank) == other;
  }

  /** How many links sort before {@code node}. NONE sorts last. */
  private int rank(long address, int level, int node) {
    int low = 0;
    for (int high = capacity(level); low < high; ) {
      int middle = (low + high) >>> 1;
      int link = pages.getInt(address + 4L * middle);
      if (link != NONE && link < node) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Both nodes must have room, and no link yet. */
  void link(int one, int other, int level) {
    insert(one, level, other);
    insert(other, level, one);
  }

  void unlink(int one, int other, int level) {
    delete(one, level, other);
    delete(other, level, one);
  }

  private void insert(int node, int level, int link) {
    long address = levels[level].writable(row(node, level)) + LINKS;
    int rank = rank(address, level, link);
    long slot = address + 4L * rank;
    pages.copy(slot, slot + 4, 4 * (capacity(level) - rank - 1));
    pages.putInt(slot, link);
    linkSum += hash(node, level, link);
    mark(node);
  }

  private void delete(int node, int level, int link) {
    long address = levels[level].writable(row(node, level)) + LINKS;
    int rank = rank(address, level, link);
    long slot = address + 4L * rank;
    pages.copy(slot + 4, slot, 4 * (capacity(level) - rank - 1));
    pages.putInt(address + 4L * (capacity(level) - 1), NONE);
    linkSum -= hash(node, level, link);
    mark(node);
  }

  private static long hash(int node, int level, int link) {
    return Graph.hash((long) node << 32 | link, level);
  }

  private void mark(int node) {
    if (changed != null) {
      changed.set(node);
    }
  }

  /** Appends a node without links. */
  int add(int label, int level) {
    int node = levels[0].add(NONE);
    setLabel(node, label);
    raise(node, level);
    if (node == 0 || level > top) {
      entry = node;
      top = level;
    }
    return node;
  }

  /** Gives a node of level 0 its rows above. */
  private void raise(int node, int level) {
    for (int above = 1; above <= level; above++) {
      if (above == levels.length) {
        levels = Arrays.copyOf(levels, above + 1);
        levels[above] = newLevel(above);
      }
      int row = levels[above].add(NONE);
      levels[above].putInt(row, OWNER, node);
      levels[above - 1].putInt(row(node, above - 1), ABOVE, row);
    }
    mark(node);
  }

  private void lower(int node) {
    for (int level = level(node); level > 0; level--) {
      int row = row(node, level);
      int moved = levels[level].getInt(levels[level].count() - 1, OWNER);
      levels[level - 1].putInt(row(moved, level - 1), ABOVE, row);
      levels[level].remove(row);
    }
    levels[0].putInt(node, ABOVE, NONE);
    mark(node);
  }

  /** Sets a node's level and its own ends of its links. {@link #findEntry} must follow. */
  void put(int node, int[][] links) {
    for (int level = level(node); level >= 0; level--) {
      for (int link : links(node, level)) {
        delete(node, level, link);
      }
    }
    lower(node);
    raise(node, links.length - 1);
    for (int level = 0; level < links.length; level++) {
      for (int link : links[level]) {
        insert(node, level, link);
      }
    }
  }

  /** Drops the last nodes, but not the links to them. {@link #findEntry} must follow. */
  void truncate(int count) {
    for (int last = count() - 1; last >= count; last--) {
      put(last, new int[1][0]);
      levels[0].remove(last);
    }
  }

  /** Exchanges the numbers of two nodes. */
  void swap(int one, int other) {
    int[][] ofOne = handOver(one, other);
    int[][] ofOther = handOver(other, one);
    put(one, ofOther);
    put(other, ofOne);
    int label = label(one);
    setLabel(one, label(other));
    setLabel(other, label);
    findEntry();
  }

  /**
   * Points a node's neighbors to the number {@code to}, and returns the links that it needs there.
   */
  private int[][] handOver(int from, int to) {
    int[][] links = links(from);
    for (int level = 0; level < links.length; level++) {
      for (int i = 0; i < links[level].length; i++) {
        int neighbor = links[level][i];
        if (neighbor == to) {
          links[level][i] = from;
        } else if (level(to) < level || !areLinked(to, neighbor, level)) {
          delete(neighbor, level, from);
          insert(neighbor, level, to);
        }
      }
    }
    return links;
  }

  /** Removes a node that has no links. The last node takes its number. */
  void remove(int node) {
    lower(node);
    int last = count() - 1;
    if (node != last) {
      renumber(last, node);
    }
    levels[0].remove(node);
    if (node == entry) {
      findEntry();
    } else if (node < entry && level(node) == top) {
      entry = node;
    }
  }

  private void renumber(int from, int to) {
    for (int level = level(from); level >= 0; level--) {
      for (int neighbor : links(from, level)) {
        delete(neighbor, level, from);
        insert(neighbor, level, to);
        linkSum += hash(to, level, neighbor) - hash(from, level, neighbor);
      }
      if (level > 0) {
        levels[level].putInt(row(from, level), OWNER, to);
      }
    }
  }

  void findEntry() {
    top = levels.length - 1;
    while (top > 0 && levels[top].count() == 0) {
      top--;
    }
    entry = top > 0 ? count() : Math.min(0, count() - 1);
    for (int row = 0; top > 0 && row < levels[top].count(); row++) {
      entry = Math.min(entry, levels[top].getInt(row, OWNER));
    }
  }

  void verify() {
    long rows = 0;
    long sum = 0;
    for (int node = 0; node < count(); node++) {
      Invariant.check(level(node) < top || level(node) == top && node >= entry, "wrong entry");
      for (int level = level(node); level >= 0; level--, rows++) {
        Invariant.check(
            level == 0 || levels[level].getInt(row(node, level), OWNER) == node,
            "row of another node");
        int previous = NONE;
        for (int link : links(node, level)) {
          Invariant.check(link > previous && link != node && link < count(), "bad link");
          Invariant.check(level(link) >= level && areLinked(link, node, level), "one-way link");
          previous = link;
          sum += hash(node, level, link);
        }
      }
    }
    Invariant.check(count() == 0 ? entry == NONE : level(entry) == top, "entry below the top");
    Invariant.check(sum == linkSum, "wrong checksum");
    Invariant.check(rows == rows().stream().mapToLong(Rows::count).sum(), "rows without a node");
  }
}
