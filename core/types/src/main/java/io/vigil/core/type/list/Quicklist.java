package io.vigil.core.type.list;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Lzf;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.ItemVisitor;
import io.vigil.core.keyspace.ListLimits;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Listpack;

/**
 * A big list: a row of nodes, each a block with a listpack, or with one element too long for that.
 *
 * <pre>
 *   ring of nodes   [ .. | address, count | address, count | .. ]     first node at `head`, it wraps round
 *   node            [epoch 2][gap 13 bits, flags 3: 1 plain, 2 orphan, 4 packed][ gap ][listpack][ room ]
 *                   [epoch 2][flags 2][ - 4][root of a BigBytes 8]    plain
 *                   [epoch 2][flags 2][bytes of the listpack 4][packed bytes 4][packed by LZF]
 * </pre>
 *
 * <p>An index is found by adding up counts from the nearer end, some thousand nodes in a
 * microsecond. A node is at most {@link CollectionValues#SMALL_BYTES} of listpack, or what {@code
 * list-max-listpack-size} says if that is less ({@link ListLimits}); what does not fit splits it.
 * Before its listpack it has a gap, so that a change moves the shorter side only: adding and taking
 * is as cheap at the head as at the tail.
 *
 * <p>With {@code list-compress-depth} listpacks that many nodes away from either end lie packed.
 * Who reads one gets an unpacked copy on the heap; who changes one puts an unpacked node in its
 * place first, and every change ends by packing again what it has touched: {@link #settle}.
 *
 * <p>For a snapshot the row of nodes is remembered as it is, and nodes of an older epoch are copied
 * before a change; the old one then is an orphan that belongs to the snapshot alone.
 */
final class Quicklist extends Structure {
  private static final int HEADER_BYTES = 4;
  private static final int PLAIN_BYTES = 16;
  private static final int PLAIN = 1;
  private static final int ORPHAN = 2;
  private static final int PACKED = 4;
  private static final int FLAGS = 7;
  private static final int GAP_SHIFT = 3;
  private static final int PACKED_HEADER_BYTES = 12;

  /** A listpack of less is not worth packing, nor is one that becomes shorter by less. */
  private static final int MIN_PACKED_BYTES = 48;

  private static final int MIN_SAVED_BYTES = 8;
  private static final int MIN_RING = 8;

  /** From so many nodes on, room that one of them may never use does not count. */
  private static final int LONG_ROW = 16;

  /** So many nodes does a step of moving look at: of 8 KiB each if it moves them all. */
  private static final int MOVED_NODES = 16;

  private long[] nodes = new long[MIN_RING];
  private int[] counts = new int[MIN_RING];
  private int head;
  private int size;
  private long count;
  private long nodeBytes;
  private final Item item = new Item();

  // Where locate() has ended.
  private int foundNode;
  private int foundInner;

  // Where view() has found a listpack.
  private byte[] viewArray;
  private int viewStart;

  // For a snapshot: the nodes there were, and how far it has read.
  private long[] frozen = {};
  private int readNext;

  Quicklist(Contents contents) {
    super(contents);
  }

  // ---- The ring ----

  private int slot(int index) {
    int slot = head + index;
    return slot < nodes.length ? slot : slot - nodes.length;
  }

  private long node(int index) {
    return nodes[slot(index)];
  }

  private void setNode(int index, long node) {
    nodes[slot(index)] = node;
  }

  /** Puts a node before the one at {@code index}; {@code size} for the end. */
  private void addNode(int index, long node, int elements) {
    if (size == nodes.length) {
      growRing();
    }
    if (index < size / 2) {
      head = head == 0 ? nodes.length - 1 : head - 1;
      size++;
      for (int i = 0; i < index; i++) {
        copySlot(i + 1, i);
      }
    } else {
      size++;
      for (int i = size - 1; i > index; i--) {
        copySlot(i - 1, i);
      }
    }
    setNode(index, node);
    counts[slot(index)] = elements;
  }

  private void copySlot(int from, int to) {
    nodes[slot(to)] = nodes[slot(from)];
    counts[slot(to)] = counts[slot(from)];
  }

  private void growRing() {
    long[] newNodes = new long[2 * size];
    int[] newCounts = new int[2 * size];
    for (int i = 0; i < size; i++) {
      newNodes[i] = node(i);
      newCounts[i] = counts[slot(i)];
    }
    nodes = newNodes;
    counts = newCounts;
    head = 0;
  }

  /** Takes nodes out of the ring; their elements must be counted off already. */
  private void dropNodes(int from, int to) {
    int gone = to - from;
    if (from < size - to) {
      for (int i = from - 1; i >= 0; i--) {
        copySlot(i, i + gone);
      }
      head = slot(gone);
    } else {
      for (int i = to; i < size; i++) {
        copySlot(i, i - gone);
      }
    }
    size -= gone;
  }

  // ---- Nodes ----

  private Pages pages() {
    return records().pages;
  }

  private boolean isPlain(long node) {
    return (pages().getShort(node + 2) & PLAIN) != 0;
  }

  private byte[] array(long node) {
    return pages().array(node);
  }

  /** Bytes between the header of a node and its listpack. */
  private int gap(long node) {
    return pages().getShort(node + 2) >>> GAP_SHIFT;
  }

  private void setGap(long node, int bytes) {
    pages().putShort(node + 2, pages().getShort(node + 2) & FLAGS | bytes << GAP_SHIFT);
  }

  /** The address of a node's listpack, which must not be packed. */
  private long listpackOf(long node) {
    return node + HEADER_BYTES + gap(node);
  }

  /** Where in its array the listpack of a node begins. */
  private int start(long node) {
    return Pages.index(listpackOf(node));
  }

  private int listpackBytes(long node) {
    return isPacked(node) ? pages().getInt(node + 4) : Listpack.bytes(array(node), start(node));
  }

  private ListLimits limits() {
    return contents.keyspace.settings().lists;
  }

  // ---- Packed nodes ----

  private boolean isPacked(long node) {
    return (pages().getShort(node + 2) & PACKED) != 0;
  }

  /** Says where the listpack of a node can be read: in the node, or in a copy that is unpacked. */
  private void view(long node) {
    if (isPacked(node)) {
      viewArray = unpacked(node);
      viewStart = 0;
    } else {
      viewArray = array(node);
      viewStart = start(node);
    }
  }

  private byte[] unpacked(long node) {
    byte[] listpack = new byte[pages().getInt(node + 4)];
    int packedBytes = pages().getInt(node + 8);
    int from = Pages.index(node) + PACKED_HEADER_BYTES;
    boolean whole = Lzf.expand(array(node), from, packedBytes, listpack, 0, listpack.length);
    Invariant.check(whole, "packed node of a list is damaged");
    return listpack;
  }

  /** Makes a node one that can be changed where it lies. */
  private void unpack(int index) {
    long node = node(index);
    if (isPacked(node)) {
      byte[] listpack = unpacked(node);
      long larger = newNode(listpack.length);
      pages().copyIn(listpack, 0, larger + HEADER_BYTES, listpack.length);
      retire(node);
      setNode(index, larger);
    }
  }

  /** Packs a node if that makes it shorter. */
  private void pack(int index) {
    long node = node(index);
    if (isPlain(node) || isPacked(node) || listpackBytes(node) < MIN_PACKED_BYTES) {
      return;
    }
    int bytes = listpackBytes(node);
    byte[] packed = new byte[bytes];
    int packedBytes =
        contents.keyspace.lzf().compress(array(node), start(node), bytes, packed, bytes);
    if (packedBytes == 0 || packedBytes + MIN_SAVED_BYTES >= bytes) {
      return;
    }
    long shorter = records().allocator.allocate(PACKED_HEADER_BYTES + packedBytes);
    pages().putShort(shorter, currentEpoch());
    pages().putShort(shorter + 2, PACKED);
    pages().putInt(shorter + 4, bytes);
    pages().putInt(shorter + 8, packedBytes);
    pages().copyIn(packed, 0, shorter + PACKED_HEADER_BYTES, packedBytes);
    nodeBytes += records().allocator.capacity(shorter);
    retire(node);
    setNode(index, shorter);
  }

  /**
   * After a change: packs nodes of a range that lie deep enough, and those where depth begins, as
   * the row may have moved; those before them are unpacked.
   */
  private void settle(int from, int to) {
    int depth = limits().compressDepth();
    if (depth == 0) {
      return;
    }
    for (int i = 0; i < Math.min(depth, size); i++) {
      unpack(i);
      unpack(size - 1 - i);
    }
    int last = size - 1 - depth;
    if (depth > last) {
      return;
    }
    for (int i = Math.max(from, depth); i <= Math.min(to, last); i++) {
      pack(i);
    }
    pack(depth);
    pack(last);
  }

  /** Packs what is to be packed of a list put together just now. */
  void settle() {
    settle(0, size - 1);
  }

  // ---- Making nodes ----

  private long newNode(int listpackBytes) {
    long node = records().allocator.allocate(HEADER_BYTES + listpackBytes);
    pages().putShort(node, currentEpoch());
    pages().putShort(node + 2, 0);
    nodeBytes += records().allocator.capacity(node);
    return node;
  }

  private long newPlainNode(byte[] value, int offset, int length) {
    long root = records().big.create(value, offset, length);
    long node = records().allocator.allocate(PLAIN_BYTES);
    pages().putShort(node, currentEpoch());
    pages().putShort(node + 2, PLAIN);
    pages().putLong(node + 8, root);
    nodeBytes += bytesOf(node);
    return node;
  }

  /** A node with one element, to stand at {@code index}. */
  private long newNodeOf(int index, byte[] value, int offset, int length) {
    if (!fitsNode(value, offset, length)) {
      return newPlainNode(value, offset, length);
    }
    int entry = Listpack.entryBytes(value, offset, length);
    int bytes = Listpack.EMPTY_BYTES + entry;
    long node = newNode(Math.max(bytes, expectedBytes(index)));
    if (index == 0) {
      setGap(node, space(node) - bytes);
    }
    int start = start(node);
    Listpack.writeEmpty(array(node), start);
    Listpack.splice(array(node), start, start + Listpack.HEADER_BYTES, 0, entry, 1);
    Listpack.writeEntry(array(node), start + Listpack.HEADER_BYTES, value, offset, length);
    return node;
  }

  /**
   * What the listpack of a new node is going to need, as far as that is known. At an end of a long
   * row it will become about as large as the one beside it; to grow there by and by would take ten
   * blocks. What counts is what that one holds and not its room, or each would hand on the room of
   * the largest ever.
   */
  private int expectedBytes(int index) {
    if (size < LONG_ROW || index > 0 && index < size) {
      return 0;
    }
    long beside = node(index == 0 ? 0 : size - 1);
    boolean tells = !isPlain(beside) && !isPacked(beside);
    return tells ? Math.min(listpackBytes(beside) * 9 / 8, CollectionValues.SMALL_BYTES) : 0;
  }

  private boolean fitsNode(byte[] value, int offset, int length) {
    return !limits().isLarge(length)
        && length < CollectionValues.SMALL_BYTES
        && Listpack.EMPTY_BYTES + Listpack.entryBytes(value, offset, length)
            <= CollectionValues.SMALL_BYTES;
  }

  private long bytesOf(long node) {
    long bytes = records().allocator.capacity(node);
    return isPlain(node) ? bytes + records().big.blockBytes(pages().getLong(node + 8)) : bytes;
  }

  private void freeNode(long node) {
    if (isPlain(node)) {
      records().big.free(pages().getLong(node + 8));
    }
    records().allocator.free(node);
  }

  /** A node is out of the row: the snapshot gets it if it has yet to read it. */
  private void retire(long node) {
    long bytes = bytesOf(node);
    nodeBytes -= bytes;
    if (isFrozen(node)) {
      pages().putShort(node + 2, pages().getShort(node + 2) | ORPHAN);
      contents.takeOver(bytes);
    } else {
      freeNode(node);
    }
  }

  private boolean isOrphan(long node) {
    return (pages().getShort(node + 2) & ORPHAN) != 0;
  }

  private void freeOrphan(long node) {
    contents.takeOver(-bytesOf(node));
    freeNode(node);
  }

  private boolean isFrozen(long node) {
    return preserves() && pages().getShort(node) != currentEpoch();
  }

  /** Bytes that a node has for its listpack and what is free before and behind it. */
  private int space(long node) {
    return records().allocator.capacity(node) - HEADER_BYTES;
  }

  /**
   * The node at {@code index}, a listpack, free to change and with room for it to have so many
   * bytes: in front of what is there, or behind it.
   */
  private long own(int index, int listpackBytes, boolean inFront) {
    long node = node(index);
    int now = listpackBytes(node);
    if (!isFrozen(node) && space(node) >= listpackBytes) {
      makeRoom(node, listpackBytes - now, inFront);
      return node;
    }
    // A node that grows will grow on.
    int room = Math.max(listpackBytes, now);
    if (listpackBytes > now) {
      room = Math.min(CollectionValues.SMALL_BYTES, Math.max(room, room + room / 2));
    }
    long larger = newNode(room);
    if (inFront) {
      setGap(larger, space(larger) - now);
    }
    pages().copy(listpackOf(node), listpackOf(larger), now);
    retire(node);
    setNode(index, larger);
    return larger;
  }

  /** Where the free bytes of a node are on the wrong side, half of them come to the other. */
  private void makeRoom(long node, int bytes, boolean inFront) {
    int now = listpackBytes(node);
    int free = space(node) - now;
    if ((inFront ? gap(node) : free - gap(node)) >= bytes) {
      return;
    }
    int gap = inFront ? Math.max(bytes, free / 2) : Math.min(free - bytes, free / 2);
    pages().copy(listpackOf(node), node + HEADER_BYTES + gap, now);
    setGap(node, gap);
  }

  private void splice(int index, int from, int oldBytes, int newBytes, int entries) {
    int bytes = listpackBytes(node(index));
    boolean inFront = from < bytes - from - oldBytes;
    long node = own(index, bytes - oldBytes + newBytes, inFront);
    int start = start(node);
    if (inFront) {
      Listpack.spliceInFront(array(node), start, start + from, oldBytes, newBytes, entries);
      setGap(node, gap(node) + oldBytes - newBytes);
    } else {
      Listpack.splice(array(node), start, start + from, oldBytes, newBytes, entries);
    }
    counts[slot(index)] += entries;
    count += entries;
    if (newBytes < oldBytes) {
      fit(index);
    }
  }

  /**
   * A node that has become less than a quarter full moves to a block of its size. With a half, one
   * to which elements are added and taken in turn would move each time, as it grows by more than it
   * needs.
   */
  private void fit(int index) {
    long node = node(index);
    int bytes = listpackBytes(node);
    if (bytes < space(node) / 4) {
      long smaller = newNode(bytes);
      pages().copy(listpackOf(node), listpackOf(smaller), bytes);
      retire(node);
      setNode(index, smaller);
    }
  }

  // ---- Reading ----

  @Override
  public long count() {
    return count;
  }

  /** Finds the node that holds an index from 0 to count - 1, and the index in it. */
  private void locate(long index) {
    if (index < count / 2) {
      long left = index;
      int node = 0;
      while (left >= counts[slot(node)]) {
        left -= counts[slot(node)];
        node++;
      }
      foundNode = node;
      foundInner = (int) left;
      return;
    }
    long left = count - index;
    int node = size - 1;
    while (left > counts[slot(node)]) {
      left -= counts[slot(node)];
      node--;
    }
    foundNode = node;
    foundInner = counts[slot(node)] - (int) left;
  }

  /** The element at an index from 0 to count - 1. */
  Item get(long index, Item target) {
    locate(index);
    long node = node(foundNode);
    if (isPlain(node)) {
      return target.big(records(), pages().getLong(node + 8));
    }
    view(node);
    return target.entry(viewArray, Listpack.seek(viewArray, viewStart, foundInner));
  }

  /** Shows elements from an index on, forwards or backwards, until the visitor has enough. */
  void visit(long index, boolean backwards, ListValues.Visitor visitor) {
    if (index < 0 || index >= count) {
      return;
    }
    locate(index);
    int node = foundNode;
    int inner = foundInner;
    long at = index;
    while (node >= 0 && node < size) {
      long passed = visitNode(node(node), inner, backwards, at, visitor);
      if (passed < 0) {
        return;
      }
      node += backwards ? -1 : 1;
      if (node >= 0 && node < size) {
        inner = backwards ? counts[slot(node)] - 1 : 0;
      }
      at += backwards ? -passed : passed;
    }
  }

  /** Returns how many elements were shown, or -1 when the visitor has enough. */
  private long visitNode(
      long node, int inner, boolean backwards, long index, ListValues.Visitor visitor) {
    if (isPlain(node)) {
      item.big(records(), pages().getLong(node + 8));
      return visitor.element(index, item) ? 1 : -1;
    }
    view(node);
    return ListValues.visitListpack(viewArray, viewStart, inner, backwards, index, item, visitor);
  }

  @Override
  public void walk(ItemParts parts, ItemVisitor visitor) {
    visit(
        0,
        false,
        (index, element) -> {
          visitor.item(element);
          return true;
        });
  }

  /** Number of nodes. */
  int nodeCount() {
    return size;
  }

  void tell(ItemSink out) {
    for (int i = 0; i < size; i++) {
      emit(node(i), out);
    }
  }

  private void emit(long node, ItemSink out) {
    if (isPlain(node)) {
      out.length(ListType.NODE_PLAIN);
      out.string(item.big(records(), pages().getLong(node + 8)));
    } else {
      view(node);
      out.length(ListType.NODE_PACKED);
      out.string(item.text(viewArray, viewStart, listpackBytes(node)));
    }
  }

  /**
   * Bytes of all elements as DEBUG OBJECT counts them: of listpacks, and of those by themselves.
   */
  long unpackedBytes() {
    long bytes = 0;
    for (int i = 0; i < size; i++) {
      long node = node(i);
      bytes +=
          isPlain(node) ? records().big.length(pages().getLong(node + 8)) : listpackBytes(node);
    }
    return bytes;
  }

  // ---- Change ----

  /** Adds a listpack, which is not empty, as the last node. */
  void addListpack(byte[] array, int start, int length) {
    preserves();
    int elements = Listpack.count(array, start);
    long node = newNode(length);
    pages().copyIn(array, start, node + HEADER_BYTES, length);
    addNode(size, node, elements);
    count += elements;
  }

  /** Adds an element at an end. */
  void push(boolean atHead, byte[] value, int offset, int length) {
    insert(atHead ? 0 : count, value, offset, length);
  }

  /** Puts an element before the one at {@code index}; {@code count} for the end. */
  void insert(long index, byte[] value, int offset, int length) {
    preserves();
    int changed = 0;
    if (size == 0) {
      addElementNode(0, value, offset, length);
    } else {
      changed = insertSomewhere(index, value, offset, length);
    }
    settle(changed - 1, changed + 1);
  }

  /** Returns the index of the node that has the element now. */
  private int insertSomewhere(long index, byte[] value, int offset, int length) {
    if (index == count) {
      foundNode = size - 1;
      foundInner = counts[slot(size - 1)];
    } else {
      locate(index);
    }
    int node = foundNode;
    boolean fits = fitsNode(value, offset, length);
    if (fits && hasRoom(node, value, offset, length)) {
      insertInto(node, foundInner, value, offset, length);
      return node;
    }
    if (fits && foundInner == 0 && node > 0 && hasRoom(node - 1, value, offset, length)) {
      insertInto(node - 1, counts[slot(node - 1)], value, offset, length);
      return node - 1;
    }
    int border = splitForInsert(node, foundInner);
    addElementNode(border, value, offset, length);
    return border;
  }

  private void addElementNode(int index, byte[] value, int offset, int length) {
    addNode(index, newNodeOf(index, value, offset, length), 1);
    count++;
  }

  private boolean hasRoom(int index, byte[] value, int offset, int length) {
    long node = node(index);
    int bytes = Listpack.entryBytes(value, offset, length);
    return !isPlain(node) && limits().admits(counts[slot(index)], listpackBytes(node) + bytes);
  }

  private void insertInto(int index, int inner, byte[] value, int offset, int length) {
    unpack(index);
    int from = entryOffset(index, inner);
    splice(index, from, 0, Listpack.entryBytes(value, offset, length), 1);
    long node = node(index);
    Listpack.writeEntry(array(node), start(node) + from, value, offset, length);
  }

  /** Where an entry of a node begins, behind the listpack's start; its end for one after all. */
  private int entryOffset(int index, int inner) {
    long node = node(index);
    if (inner == counts[slot(index)]) {
      return listpackBytes(node) - 1;
    }
    return Listpack.seek(array(node), start(node), inner) - start(node);
  }

  /** Makes a border between nodes before an inner index; returns the index of the node after it. */
  private int splitForInsert(int index, int inner) {
    if (inner == 0) {
      return index;
    }
    int elements = counts[slot(index)];
    if (inner == elements) {
      return index + 1;
    }
    unpack(index);
    long node = node(index);
    int from = entryOffset(index, inner);
    int tail = listpackBytes(node) - 1 - from;
    long second = newNode(Listpack.EMPTY_BYTES + tail);
    int start = start(second);
    Listpack.writeEmpty(array(second), start);
    Listpack.splice(array(second), start, start + Listpack.HEADER_BYTES, 0, tail, elements - inner);
    pages().copy(listpackOf(node) + from, second + HEADER_BYTES + Listpack.HEADER_BYTES, tail);
    splice(index, from, tail, 0, inner - elements);
    addNode(index + 1, second, elements - inner);
    count += elements - inner;
    return index + 1;
  }

  /** Overwrites the element at an index from 0 to count - 1. */
  void set(long index, byte[] value, int offset, int length) {
    preserves();
    locate(index);
    int node = foundNode;
    if (!isPlain(node(node)) && fitsNode(value, offset, length)) {
      unpack(node);
      int from = entryOffset(node, foundInner);
      int start = start(node(node));
      int oldBytes = Listpack.end(array(node(node)), start + from) - start - from;
      int newBytes = Listpack.entryBytes(value, offset, length);
      if (listpackBytes(node(node)) - oldBytes + newBytes <= CollectionValues.SMALL_BYTES) {
        splice(node, from, oldBytes, newBytes, 0);
        Listpack.writeEntry(array(node(node)), start(node(node)) + from, value, offset, length);
        settle(node, node);
        return;
      }
    }
    cut(index, 1);
    insert(index, value, offset, length);
  }

  /** Removes so many elements from an index on; the range lies within the list. */
  void remove(long index, long elements) {
    preserves();
    int touched = cut(index, elements);
    settle(touched - 1, touched + 1);
  }

  /** Removes the elements at indices, which ascend and lie within the list: in one walk. */
  void removeAll(long[] indices) {
    preserves();
    locate(indices[0]);
    int from = foundNode;
    int kept = from;
    int node = from;
    long first = indices[0] - foundInner;
    int done = 0;
    while (done < indices.length) {
      int elements = counts[slot(node)];
      int end = done;
      while (end < indices.length && indices[end] < first + elements) {
        end++;
      }
      if (end - done == elements) {
        retire(node(node));
      } else {
        removeInside(node, indices, done, end, first);
        copySlot(node, kept++);
      }
      node++;
      first += elements;
      done = end;
    }
    count -= indices.length;
    dropNodes(kept, node);
    settle(from - 1, kept);
  }

  /** Removes some elements of a node, whose first has the index {@code first}; others stay. */
  private void removeInside(int index, long[] indices, int from, int to, long first) {
    if (from == to) {
      return;
    }
    unpack(index);
    long node = own(index, listpackBytes(node(index)), false);
    Listpack.removeAll(array(node), start(node), indices, from, to, first);
    counts[slot(index)] -= to - from;
    fit(index);
  }

  /** Returns the index of the node in which, or before which, it ended. */
  private int cut(long index, long elements) {
    int touched = 0;
    long left = elements;
    while (left > 0) {
      locate(index);
      int node = foundNode;
      touched = node;
      int whole = wholeNodes(node, left);
      if (foundInner == 0 && whole > 0) {
        left -= removeNodes(node, node + whole);
        continue;
      }
      unpack(node);
      int part = (int) Math.min(left, counts[slot(node)] - foundInner);
      int from = entryOffset(node, foundInner);
      int to = entryOffset(node, foundInner + part);
      splice(node, from, to - from, 0, -part);
      left -= part;
    }
    return touched;
  }

  /** How many nodes from one on have no more than so many elements together. */
  private int wholeNodes(int from, long elements) {
    long left = elements;
    int node = from;
    while (node < size && counts[slot(node)] <= left) {
      left -= counts[slot(node)];
      node++;
    }
    return node - from;
  }

  private long removeNodes(int from, int to) {
    long removed = 0;
    for (int i = from; i < to; i++) {
      removed += counts[slot(i)];
      retire(node(i));
    }
    dropNodes(from, to);
    count -= removed;
    return removed;
  }

  // ---- Snapshots ----

  @Override
  public void freeze() {
    frozen = new long[size];
    for (int i = 0; i < size; i++) {
      frozen[i] = node(i);
    }
    readNext = 0;
  }

  @Override
  public long frozenCount() {
    return frozen.length;
  }

  @Override
  public boolean read(ItemStream out) {
    if (readNext == frozen.length) {
      return false;
    }
    long node = frozen[readNext++];
    emit(node, out);
    if (isOrphan(node)) {
      freeOrphan(node);
    } else {
      pages().putShort(node, currentEpoch());
    }
    return true;
  }

  @Override
  public void thaw() {
    for (int i = readNext; i < frozen.length; i++) {
      if (isOrphan(frozen[i])) {
        freeOrphan(frozen[i]);
      }
    }
    frozen = new long[0];
    readNext = 0;
  }

  @Override
  public void forgetPartEpochs() {
    for (int i = 0; i < size; i++) {
      pages().putShort(node(i), 0);
    }
  }

  // ---- Whole ----

  @Override
  public long blockBytes() {
    return nodeBytes;
  }

  @Override
  public long fixedObjectBytes() {
    return 320;
  }

  @Override
  public Quicklist copyTo(Contents other) {
    Quicklist copy = new Quicklist(other);
    for (int i = 0; i < size; i++) {
      long node = node(i);
      if (isPlain(node)) {
        byte[] value = item.big(records(), pages().getLong(node + 8)).bytes();
        copy.addElementNode(copy.size, value, 0, value.length);
      } else {
        view(node);
        copy.addListpack(viewArray, viewStart, listpackBytes(node));
      }
    }
    copy.settle();
    return copy;
  }

  @Override
  public long moveStep(long cursor) {
    if (frozen.length > 0) {
      // The snapshot knows its nodes by their addresses.
      return 0;
    }
    int end = (int) Math.min(size, cursor + MOVED_NODES);
    for (int i = (int) cursor; i < end; i++) {
      long node = node(i);
      if (isPlain(node)) {
        pages().putLong(node + 8, records().moveBig(pages().getLong(node + 8)));
      }
      if (records().allocator.shouldMove(node)) {
        int bytes = records().allocator.capacity(node);
        long moved = records().allocator.allocate(bytes);
        pages().copy(node, moved, bytes);
        records().allocator.free(node);
        setNode(i, moved);
        contents.keyspace.mover().worked(bytes / 64);
      }
    }
    return end >= size ? 0 : end;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    long used = 0;
    while (size > 0 && used < workUnits) {
      freeNode(node(size - 1));
      size--;
      used += 8;
    }
    if (size == 0) {
      nodes = new long[MIN_RING];
      counts = new int[MIN_RING];
    }
    return used;
  }

  @Override
  public void verify() {
    long elements = 0;
    long bytes = 0;
    for (int i = 0; i < size; i++) {
      long node = node(i);
      records().allocator.verifyLive(node);
      bytes += bytesOf(node);
      elements += counts[slot(i)];
      if (isPlain(node)) {
        Invariant.check(counts[slot(i)] == 1, "plain node of several elements");
      } else {
        boolean inside = isPacked(node) || gap(node) + listpackBytes(node) <= space(node);
        Invariant.check(inside, "listpack of a list reaches beyond its node");
        view(node);
        boolean intact = Listpack.isIntact(viewArray, viewStart, listpackBytes(node));
        Invariant.check(intact, "node of a list is damaged");
        int found = Listpack.count(viewArray, viewStart);
        Invariant.check(found == counts[slot(i)] && found > 0, "elements of a node miscounted");
      }
    }
    Invariant.check(elements == count, "elements of a list miscounted");
    Invariant.check(bytes == nodeBytes, "bytes of nodes miscounted");
  }

  @Override
  public void dropViews() {
    item.clear();
    viewArray = null;
  }
}
