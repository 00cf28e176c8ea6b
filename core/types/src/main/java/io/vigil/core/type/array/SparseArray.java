package io.vigil.core.type.array;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Listpack;
import java.util.Arrays;

/**
 * A big array: elements at indices from 0 to 2^64 - 2, of which most may be empty. It takes memory
 * by its elements; how far they lie apart does not matter.
 *
 * <pre>
 *   nodes   row of blocks, each with the elements of a range      [first index of its range][{@link ArrayNode}]
 *           an element that does not fit into a block              [its index][root]
 * </pre>
 *
 * <p>The range of a node ends where the next one begins. Whoever adds at the end fills one node
 * after the other; a full node is cut where an element comes between two others.
 *
 * <p>A snapshot shares the row and reads it node by node; a node that it has yet to read is copied
 * before a change. Indices are compared as numbers without a sign throughout.
 */
final class SparseArray extends Structure {
  /** A node with more than one element has no more bytes: they are walked to find one. */
  static final int NODE_BYTES = 500;

  private static final int MAX_INLINE = Allocator.MAX_BLOCK_BYTES - IdRow.HEADER_BYTES;

  /** The first node is extended downwards for an index that is no further away. */
  private static final int MAX_LOWERING = 4096;

  /** It then begins at a multiple of this, so that the next index below may find it extended. */
  private static final int LOWERING_STEP = 64;

  private final IdRow nodes = new IdRow(this);
  private final Item item = new Item();
  private long count;
  private long next;

  // The node looked at last, in whichever array.
  private byte[] array;
  private int start;

  // What a snapshot reads, or null.
  private IdRow.Shared frozen;
  private long frozenCount;
  private long frozenNext;
  private boolean frozenNextTold;

  SparseArray(Contents contents) {
    super(contents);
  }

  // ---- Nodes ----

  private Pages pages() {
    return records().pages;
  }

  /** Sets {@link #array} and {@link #start} to the pairs of a node that is not big. */
  private void look(long block) {
    array = pages().array(block);
    start = Pages.index(block) + IdRow.HEADER_BYTES;
  }

  private int firstPair() {
    return start + Listpack.HEADER_BYTES;
  }

  private static int used(int nodeBytes) {
    return IdRow.HEADER_BYTES + nodeBytes;
  }

  /** The place of the node in whose range an index lies, or {@link IdRow#NONE}. */
  private long floor(long index) {
    long last = nodes.last();
    // Most arrays grow at their end.
    return last != IdRow.NONE && Long.compareUnsigned(nodes.ms(nodes.block(last)), index) <= 0
        ? last
        : nodes.floor(index, -1);
  }

  /** Adds a node whose range begins at {@code base}. */
  private void addNode(long base, long block) {
    nodes.setId(block, base, 0);
    nodes.insertAfter(floor(base), block);
  }

  private void addNode(long base, byte[] pairs) {
    long block = nodes.create(used(pairs.length), 0);
    pages().copyIn(pairs, 0, block + IdRow.HEADER_BYTES, pairs.length);
    addNode(base, block);
  }

  private void addNodeOf(long index, byte[] value, int offset, int length) {
    long bytes = Listpack.EMPTY_BYTES + 2L + Listpack.textEntryBytes(length);
    if (bytes > MAX_INLINE) {
      addNode(index, nodes.createBig(records().big.create(value, offset, length)));
      return;
    }
    int pairBytes = ArrayNode.pairBytes(0, value, offset, length);
    byte[] pair = new byte[Listpack.EMPTY_BYTES + pairBytes];
    Listpack.writeEmpty(pair, 0);
    Listpack.splice(pair, 0, Listpack.HEADER_BYTES, 0, pairBytes, 2);
    ArrayNode.writePair(pair, Listpack.HEADER_BYTES, 0, value, offset, length);
    addNode(index, pair);
  }

  /** Takes a node out; returns the place of the next one, or {@link IdRow#NONE}. */
  private long removeNode(long place) {
    long block = nodes.block(place);
    long after = nodes.remove(place);
    nodes.retire(block);
    return after;
  }

  /** Puts a node of other pairs, and maybe of another range, in the place of one. */
  private void replaceNode(long place, long base, byte[] source, int from, int bytes) {
    long old = nodes.block(place);
    long block = nodes.create(used(bytes), 0);
    nodes.setId(block, base, 0);
    pages().copyIn(source, from, block + IdRow.HEADER_BYTES, bytes);
    nodes.replace(place, block);
    nodes.retire(old);
  }

  /** Makes a gap in the node at a place, {@code from} bytes behind its start, and looks at it. */
  private void splice(long place, int from, int oldBytes, int newBytes, int entries) {
    long block = nodes.block(place);
    look(block);
    int bytes = Listpack.bytes(array, start);
    int wanted = used(Math.max(bytes, bytes - oldBytes + newBytes));
    if (nodes.capacity(block) < wanted) {
      wanted = Math.max(wanted, Math.min(used(NODE_BYTES), wanted + bytes / 2));
    }
    look(nodes.own(place, used(bytes), wanted));
    Listpack.splice(array, start, start + from, oldBytes, newBytes, entries);
  }

  // ---- Reading ----

  /** Number of elements. */
  @Override
  public long count() {
    return count;
  }

  /** One more than the greatest index that has an element. */
  long length() {
    long place = nodes.last();
    if (place == IdRow.NONE) {
      return 0;
    }
    long block = nodes.block(place);
    if (nodes.isBig(block)) {
      return nodes.ms(block) + 1;
    }
    look(block);
    return nodes.ms(block) + ArrayNode.lastPlace(array, start) + 1;
  }

  /** Number of nodes. */
  long nodeCount() {
    return nodes.blockCount();
  }

  /** Where the next insertion goes; see {@link ArrayValues#next}. */
  long next() {
    return next;
  }

  void setNext(long index) {
    preserves();
    next = index;
  }

  /** The element at an index, or null. */
  Item get(long index, Item target) {
    long place = floor(index);
    if (place == IdRow.NONE) {
      return null;
    }
    long block = nodes.block(place);
    long inner = index - nodes.ms(block);
    if (nodes.isBig(block)) {
      return inner == 0 ? target.big(records(), nodes.root(block)) : null;
    }
    look(block);
    int pair = ArrayNode.seek(array, start, firstPair(), inner);
    return ArrayNode.isAt(array, start, pair, inner)
        ? target.entry(array, ArrayNode.element(array, pair))
        : null;
  }

  /** The node in whose range an index lies, or the first one. */
  private long floorOrFirst(long index) {
    long place = floor(index);
    return place == IdRow.NONE ? nodes.first() : place;
  }

  /** Shows the elements of a range; false when the visitor had enough. */
  boolean visit(IndexRange range, ArrayValues.Visitor visitor) {
    long place = range.backwards() ? floor(range.greatest()) : floorOrFirst(range.least());
    while (place != IdRow.NONE) {
      long block = nodes.block(place);
      long base = nodes.ms(block);
      if (range.endsBefore(base)) {
        return true;
      }
      if (!visitNode(block, range, visitor)) {
        return false;
      }
      if (range.backwards() && Long.compareUnsigned(base, range.least()) <= 0) {
        return true;
      }
      place = range.backwards() ? nodes.previous(place) : nodes.next(place);
    }
    return true;
  }

  private boolean visitNode(long block, IndexRange range, ArrayValues.Visitor visitor) {
    long base = nodes.ms(block);
    if (nodes.isBig(block)) {
      return !range.beginsBy(base) || visitor.element(base, item.big(records(), nodes.root(block)));
    }
    look(block);
    return ArrayValues.visitPairs(array, start, firstPair(), base, range, item, visitor);
  }

  // ---- Change ----

  /** Puts an element at an index; true when there was none. */
  boolean set(long index, byte[] value, int offset, int length) {
    preserves();
    long place = floor(index);
    if (place == IdRow.NONE) {
      place = lowerFirst(index, length);
    }
    if (place == IdRow.NONE) {
      return add(index, value, offset, length);
    }
    long block = nodes.block(place);
    long inner = index - nodes.ms(block);
    if (nodes.isBig(block)) {
      return inner == 0 ? replace(index, value, offset, length) : add(index, value, offset, length);
    }
    look(block);
    int pair = ArrayNode.seek(array, start, firstPair(), inner);
    boolean found = ArrayNode.isAt(array, start, pair, inner);
    int oldBytes = found ? ArrayNode.next(array, pair) - pair : 0;
    int newBytes =
        length < NODE_BYTES ? ArrayNode.pairBytes(inner, value, offset, length) : NODE_BYTES;
    if (Listpack.bytes(array, start) - oldBytes + newBytes <= NODE_BYTES) {
      int from = pair - start;
      splice(place, from, oldBytes, newBytes, found ? 0 : 2);
      ArrayNode.writePair(array, start + from, inner, value, offset, length);
      count += found ? 0 : 1;
      return !found;
    }
    if (found) {
      return replace(index, value, offset, length);
    }
    if (pair == ArrayNode.end(array, start)) {
      return add(index, value, offset, length);
    }
    cut(place, pair);
    return set(index, value, offset, length);
  }

  private boolean add(long index, byte[] value, int offset, int length) {
    addNodeOf(index, value, offset, length);
    count++;
    return true;
  }

  private boolean replace(long index, byte[] value, int offset, int length) {
    remove(IndexRange.between(index, index));
    set(index, value, offset, length);
    return false;
  }

  /**
   * Has the range of the first node, where an element has room in it, begin low enough for an index
   * before it. Returns its place, or {@link IdRow#NONE}.
   */
  private long lowerFirst(long index, int length) {
    long place = nodes.first();
    if (place == IdRow.NONE || nodes.isBig(nodes.block(place))) {
      return IdRow.NONE;
    }
    long base = nodes.ms(nodes.block(place));
    long lowered = index & -LOWERING_STEP;
    look(nodes.block(place));
    boolean fits = Listpack.bytes(array, start) + (long) length < NODE_BYTES / 2;
    if (!fits || Long.compareUnsigned(base - lowered, MAX_LOWERING) > 0) {
      return IdRow.NONE;
    }
    byte[] moved = ArrayNode.moved(array, start, firstPair(), lowered - base);
    replaceNode(place, lowered, moved, 0, moved.length);
    return place;
  }

  /** Moves the pairs from a position on to a node of their own. */
  private void cut(long place, int pair) {
    long inner = Listpack.integer(array, pair);
    long base = nodes.ms(nodes.block(place)) + inner;
    byte[] tail = ArrayNode.moved(array, start, pair, inner);
    if (pair == firstPair()) {
      removeNode(place);
    } else {
      int oldBytes = ArrayNode.end(array, start) - pair;
      splice(place, pair - start, oldBytes, 0, -Listpack.count(tail, 0));
    }
    addNode(base, tail);
  }

  /** Adds the pairs of a small array, from a position on, to this one, which is empty. */
  void addAll(byte[] pairs, int first) {
    if (first < ArrayNode.end(pairs, 0)) {
      long base = Listpack.integer(pairs, first);
      byte[] moved = ArrayNode.moved(pairs, 0, first, base);
      addNode(base, moved);
      count = Listpack.count(moved, 0) / 2;
    }
  }

  /** The small array that is equal to this one, or null if it is too big for that. */
  byte[] smallBytes() {
    if (nodes.blockCount() > 1 || count > 0 && nodes.isBig(nodes.block(nodes.first()))) {
      return null;
    }
    byte[] small = new byte[Listpack.EMPTY_BYTES];
    Listpack.writeEmpty(small, 0);
    if (count > 0) {
      long block = nodes.block(nodes.first());
      look(block);
      small = ArrayNode.moved(array, start, firstPair(), -nodes.ms(block));
    }
    int nextBytes = Listpack.entryBytes(next);
    if (small.length + nextBytes > NODE_BYTES) {
      return null;
    }
    byte[] whole = Arrays.copyOf(small, small.length + nextBytes);
    Listpack.splice(whole, 0, Listpack.HEADER_BYTES, 0, nextBytes, 1);
    Listpack.writeEntry(whole, Listpack.HEADER_BYTES, next);
    return whole;
  }

  /** Removes the elements of a range; returns how many there were. */
  long remove(IndexRange range) {
    preserves();
    long before = count;
    long place = floorOrFirst(range.least());
    while (place != IdRow.NONE && !range.endsBefore(nodes.ms(nodes.block(place)))) {
      place = removeInNode(place, range);
    }
    return before - count;
  }

  /** Returns the place of the next node, or {@link IdRow#NONE}. */
  private long removeInNode(long place, IndexRange range) {
    long block = nodes.block(place);
    long base = nodes.ms(block);
    boolean fromStart = range.beginsBy(base);
    if (nodes.isBig(block)) {
      count -= fromStart ? 1 : 0;
      return fromStart ? removeNode(place) : nodes.next(place);
    }
    look(block);
    if (fromStart && !range.endsBefore(base + ArrayNode.lastPlace(array, start))) {
      count -= Listpack.count(array, start) / 2; // Without a look at each.
      return removeNode(place);
    }
    int first =
        fromStart ? firstPair() : ArrayNode.seek(array, start, firstPair(), range.least() - base);
    int end = ArrayNode.seek(array, start, first, range.greatest() - base + 1);
    int pairs = ArrayNode.count(array, first, end);
    count -= pairs;
    if (first == firstPair() && end == ArrayNode.end(array, start)) {
      return removeNode(place);
    }
    if (pairs > 0) {
      splice(place, first - start, end - first, 0, -2 * pairs);
      fit(place);
    }
    return nodes.next(place);
  }

  /** A node with much room left gets a smaller block. */
  private void fit(long place) {
    long block = nodes.block(place);
    look(block);
    int bytes = Listpack.bytes(array, start);
    if (used(bytes) < nodes.capacity(block) / 2) {
      replaceNode(place, nodes.ms(block), array, start, bytes);
    }
  }

  // ---- Snapshots ----

  @Override
  public void freeze() {
    frozen = nodes.share();
    frozenCount = count;
    frozenNext = next;
    frozenNextTold = false;
  }

  @Override
  public long frozenCount() {
    return frozenCount;
  }

  @Override
  public boolean read(ItemStream out) {
    if (!frozenNextTold) {
      frozenNextTold = true;
      ArrayValues.tellNext(frozenNext, out);
      return true;
    }
    if (!frozen.hasNext()) {
      return false;
    }
    long block = frozen.peek();
    visitNode(
        block, IndexRange.ALL, (index, element) -> ArrayValues.tellElement(index, element, out));
    frozen.read();
    return true;
  }

  @Override
  public void thaw() {
    if (frozen != null) {
      frozen.abandon();
      frozen = null;
    }
  }

  @Override
  public void forgetPartEpochs() {
    nodes.forgetEpochs();
  }

  // ---- Whole ----

  @Override
  public long blockBytes() {
    return nodes.blockBytes();
  }

  @Override
  public long fixedObjectBytes() {
    return 448;
  }

  @Override
  public SparseArray copyTo(Contents other) {
    SparseArray copy = new SparseArray(other);
    for (long place = nodes.first(); place != IdRow.NONE; place = nodes.next(place)) {
      long block = nodes.block(place);
      int bytes = 0;
      if (!nodes.isBig(block)) {
        look(block);
        bytes = Listpack.bytes(array, start);
      }
      nodes.copyTo(copy.nodes, block, used(bytes));
    }
    copy.count = count;
    copy.next = next;
    return copy;
  }

  @Override
  public long moveStep(long segment) {
    if (frozen != null || segment >= nodes.segmentCount()) {
      // A snapshot knows its blocks by their addresses.
      return 0;
    }
    nodes.moveSegment((int) segment);
    return segment + 1;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    return nodes.reclaim(workUnits);
  }

  @Override
  public void verify() {
    nodes.verify();
    long elements = 0;
    long before = -1;
    for (long place = nodes.first(); place != IdRow.NONE; place = nodes.next(place)) {
      long block = nodes.block(place);
      long base = nodes.ms(block);
      Invariant.check(
          before == -1 || Long.compareUnsigned(before, base) < 0, "element outside of its range");
      before = base;
      elements++;
      if (!nodes.isBig(block)) {
        look(block);
        int bytes = Listpack.bytes(array, start);
        Invariant.check(Listpack.isIntact(array, start, bytes), "node of an array is damaged");
        int pairs = Listpack.count(array, start) / 2;
        Invariant.check(pairs > 0, "empty node of an array");
        Invariant.check(pairs == 1 || bytes <= NODE_BYTES, "node of an array is too big");
        long last = -1;
        for (int pair = firstPair();
            pair < ArrayNode.end(array, start);
            pair = ArrayNode.next(array, pair)) {
          long inner = Listpack.integer(array, pair);
          Invariant.check(
              last == -1 || Long.compareUnsigned(last, inner) < 0, "elements out of order");
          last = inner;
        }
        before = base + last;
        elements += pairs - 1;
      }
    }
    Invariant.check(elements == count, "elements of an array miscounted");
  }

  @Override
  public void dropViews() {
    item.clear();
    array = null;
  }
}
