package io.vigil.core.type.zset;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/** Collects a union of sorted sets. A member is copied once, however many sources have it. */
final class Union {
  final List<ScoredMember> elements = new ArrayList<>();
  private final DataInvocation call;
  private final DoubleBinaryOperator aggregate;

  /** A hash table with linear probing, at most half full: an element's index plus one, or 0. */
  private int[] slots;

  Union(DataInvocation call, long largestSource, DoubleBinaryOperator aggregate) {
    this.call = call;
    this.aggregate = aggregate;
    resize(8 * Long.highestOneBit(largestSource + 1));
  }

  void add(Item member, double score) {
    int slot = slotOf(member.contiguous());
    if (slots[slot] != 0) {
      ScoredMember known = elements.get(slots[slot] - 1);
      elements.set(
          slots[slot] - 1,
          new ScoredMember(known.member(), aggregate.applyAsDouble(known.score(), score)));
      return;
    }
    elements.add(new ScoredMember(call.copyOf(member), score));
    slots[slot] = elements.size();
    if (elements.size() > slots.length / 2) {
      resize(4L * slots.length);
    }
  }

  private int slotOf(Item member) {
    long hash =
        call.database().records().hash(member.array(), member.offset(), (int) member.length());
    int slot = (int) (hash >>> 16) & (slots.length - 1);
    while (slots[slot] != 0) {
      byte[] other = elements.get(slots[slot] - 1).member();
      if (member.equal(other, 0, other.length)) {
        break;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private void resize(long size) {
    call.requireBuffer(size * Integer.BYTES);
    slots = new int[Math.toIntExact(size)];
    Item item = new Item();
    for (int i = 0; i < elements.size(); i++) {
      byte[] member = elements.get(i).member();
      slots[slotOf(item.text(member, 0, member.length))] = i + 1;
    }
  }
}
