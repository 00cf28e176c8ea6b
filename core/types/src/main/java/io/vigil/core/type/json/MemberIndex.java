package io.vigil.core.type.json;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import java.util.Arrays;

/**
 * Finds the members of a large object by name: a hash table with linear probing, in pages. A slot
 * has a member's position in its low bits and part of its hash in the others. Positions are stable
 * because a removed member's place goes to the last one.
 */
final class MemberIndex {
  /** Objects with no more members are scanned. */
  static final int UNINDEXED_MEMBERS = 96;

  private static final int EMPTY = 0;
  private static final int REMOVED = 1;
  private static final int FIRST_POSITION = 2;
  private static final int BLOCK_SLOTS = 2032;
  private static final int OBJECT_BYTES = 64;

  private final JsonTree tree;
  private final long[] blocks;
  private final int capacity;
  private final int positionMask;

  /** Slots that are not empty. */
  private int used;

  MemberIndex(JsonTree tree, int capacity) {
    this.tree = tree;
    this.capacity = capacity;
    positionMask = -1 >>> Integer.numberOfLeadingZeros(capacity + FIRST_POSITION);
    blocks = new long[Arithmetic.ceilDiv(capacity, BLOCK_SLOTS)];
    for (int i = 0; i < blocks.length; i++) {
      blocks[i] = tree.allocate(blockBytes(i));
      tree.records().pages.fill(blocks[i], blockBytes(i), EMPTY);
    }
    tree.charge(objectBytes());
  }

  /** Indexes the members of an object. Returns false, and stops, at a name that it already has. */
  boolean addAll(Value object) {
    for (Value member = object.first(); member != null; member = member.next()) {
      byte[] name = member.name().text();
      if (find(object, name) != null) {
        return false;
      }
      add(hash(name), member.position);
    }
    return true;
  }

  private long objectBytes() {
    return OBJECT_BYTES + (long) Long.BYTES * blocks.length;
  }

  private int blockBytes(int block) {
    return Integer.BYTES * Math.min(BLOCK_SLOTS, capacity - block * BLOCK_SLOTS);
  }

  /** True if it is too full, or far too large for so many members. */
  boolean needsRebuild(int members) {
    return used > capacity - capacity / 8 || members < capacity / 4;
  }

  long hash(Value member) {
    Value name = member.name();
    if (name.hasBranch()) {
      return hash(name.text());
    }
    return tree.records().hasher().hash(name.array, name.runStart(0), name.length());
  }

  long hash(byte[] name) {
    return tree.records().hasher().hash(name, 0, name.length);
  }

  private int home(long hash) {
    return (int) ((hash >>> 32) * capacity >>> 32);
  }

  private int after(int slot) {
    return slot + 1 == capacity ? 0 : slot + 1;
  }

  private long address(int slot) {
    return blocks[slot / BLOCK_SLOTS] + (long) Integer.BYTES * (slot % BLOCK_SLOTS);
  }

  private int get(int slot) {
    return tree.records().pages.getInt(address(slot));
  }

  private void set(int slot, int entry) {
    tree.records().pages.putInt(address(slot), entry);
  }

  private int entry(long hash, int position) {
    return (int) hash & ~positionMask | position + FIRST_POSITION;
  }

  Value find(Value object, byte[] name) {
    long hash = hash(name);
    for (int slot = home(hash); ; slot = after(slot)) {
      int entry = get(slot);
      if (entry == EMPTY) {
        return null;
      }
      if (entry != REMOVED && ((entry ^ (int) hash) & ~positionMask) == 0) {
        Value member = object.entry((entry & positionMask) - FIRST_POSITION);
        if (member.hasName(name)) {
          return member;
        }
      }
    }
  }

  void add(long hash, int position) {
    int slot = home(hash);
    while (get(slot) != EMPTY && get(slot) != REMOVED) {
      slot = after(slot);
    }
    used += get(slot) == EMPTY ? 1 : 0;
    set(slot, entry(hash, position));
  }

  void remove(Value member) {
    set(slotOf(hash(member), member.position), REMOVED);
  }

  void move(Value member, int position) {
    long hash = hash(member);
    set(slotOf(hash, member.position), entry(hash, position));
  }

  private int slotOf(long hash, int position) {
    int slot = home(hash);
    while (get(slot) != entry(hash, position)) {
      Invariant.check(get(slot) != EMPTY, "JSON member is not in its index");
      slot = after(slot);
    }
    return slot;
  }

  MemberIndex copyTo(JsonTree other) {
    MemberIndex copy = new MemberIndex(other, capacity);
    for (int i = 0; i < blocks.length; i++) {
      other
          .records()
          .pages
          .copyFrom(tree.records().pages, blocks[i], copy.blocks[i], blockBytes(i));
    }
    copy.used = used;
    return copy;
  }

  void moveBlocks() {
    for (int i = 0; i < blocks.length; i++) {
      blocks[i] = tree.moved(blocks[i]);
    }
  }

  void free() {
    for (long block : blocks) {
      tree.free(block);
    }
    tree.charge(-objectBytes());
  }

  /** Checks that it finds each member, and returns the bytes of its blocks. */
  long verify(Value object) {
    for (Value member = object.first(); member != null; member = member.next()) {
      slotOf(hash(member), member.position);
    }
    return Arrays.stream(blocks).map(tree.records().allocator::capacity).sum();
  }
}
