package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;

/** Looks at every entry of a segment of a {@link Table}, for tests and the simulator. */
final class SegmentCheck {
  private SegmentCheck() {}

  /** Fails where an entry is not where or what its key says. */
  static void verify(
      long segment, long firstHash, Table table, Allocator allocator, Table.Elements elements) {
    Pages pages = allocator.pages();
    long block = Segment.blockOf(segment);
    int buckets = Segment.bucketsOf(segment);
    int depth = Segment.depthOf(segment);
    int found = 0;
    for (int index = 0; index < Segment.slotsOf(segment); index++) {
      long entry = pages.getLong(block + index * 8L);
      long element = (entry & SegmentBlocks.ADDRESS_MASK) << 3;
      Invariant.check(
          (entry & SegmentBlocks.MARK) == 0 || index % 8 == 0 && index < buckets * 8,
          "mark in a slot that has none");
      if (element == 0) {
        Invariant.check((entry & ~SegmentBlocks.MARK) == 0, "empty slot with content");
        continue;
      }
      allocator.verifyLive(element);
      found++;
      long hash = elements.hash(element);
      Invariant.check(
          depth == 0 || (hash ^ firstHash) >>> (64 - depth) == 0, "element in the wrong segment");
      long tag = Segment.tagOf(segment, hash);
      long expected = tag << SegmentBlocks.TAG_SHIFT | table.payload(element);
      Invariant.check(
          (entry & ~SegmentBlocks.MARK) == expected, "tag or traits differ from the element's");
      int home = Segment.homeOf(segment, tag);
      int bucket = index / 8;
      boolean marked = (pages.getLong(block + home * 64L) & SegmentBlocks.MARK) != 0;
      Invariant.check(
          bucket == home || bucket == (home + 1) % buckets || bucket >= buckets && marked,
          "element far from home, or in the stash without a mark");
    }
    Invariant.check(found == Segment.countOf(segment), "elements of a segment miscounted");
  }
}
