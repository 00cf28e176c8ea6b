package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Rng;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * A hash table over paged memory, ordered by hash.
 *
 * <pre>
 *   hash --top bits--> directory --> segment (one block, up to 68 cache lines, at most 544 entries)
 *
 *   segment   [bucket 0][bucket 1] ... [bucket n-1][stash]     bucket = one cache line of 8 entries
 *   entry     63 ...... 44   43      42        41       40    39  38 ....... 0
 *             [   tag    ][mark][deadline][compound][inner][ - ][address >>> 3]
 * </pre>
 *
 * <p>A key lives in its home bucket, in the next one, or in the segment's stash; the mark in a
 * bucket's first slot says that the stash holds a key of that bucket, so that few lookups go there.
 * The tag is the 20 bits of the hash below those that chose the segment, and the home bucket is
 * that tag as a fraction of the number of buckets: so an entry alone tells where it belongs, and a
 * segment grows, in steps of at most a fourth, without a look at a key. Past 68 lines it splits in
 * two; siblings that would fill less than half of one merge. Nothing ever stops to rehash: the most
 * work of one insertion is one split.
 *
 * <p>Buckets stand in the order of hashes, so a cursor is a hash: {@link #step} visits exactly the
 * keys whose hash lies between the cursor and the one it returns, however the table grew or shrank
 * since the cursor was given.
 *
 * <p>Deadlines: an entry has a bit, and another one for deadlines inside of its element; of a
 * segment the earliest deadline of its entries is known, or an earlier moment.
 *
 * <p>The table knows keys only through {@link Elements}. It does not own what its entries point to.
 * Limits: 2^28 segments, about a hundred billion keys.
 */
public final class Table {
  /** What the table must know of the elements its entries point to. */
  public interface Elements {
    /** True when the element's key is this one. */
    boolean keyEquals(long element, byte[] key, int offset, int length);

    /** The hash of the element's key. */
    long hash(long element);

    /**
     * The element's traits: {@link #DEADLINE}, {@link #COMPOUND}, {@link #INNER_DEADLINES}. They
     * change only with {@link #replaceFound}.
     */
    int traits(long element);
  }

  /** Is shown elements, one by one; must not change the table. */
  public interface Visitor {
    void visit(long element);
  }

  /** Is shown elements and may put another address in the place of each. */
  public interface Mover {
    /** The element's new address, or the same. */
    long move(long element);
  }

  /** So many elements does a step of {@link #dissolveStep} show at most. */
  public static final int ELEMENTS_PER_STEP = Segment.SLOTS_PER_LINE;

  /** Trait of an element: it has a deadline. */
  public static final int DEADLINE = 1;

  /** Trait of an element: it owns further blocks than the one its address tells. */
  public static final int COMPOUND = 2;

  /** Trait of an element: what it consists of may have deadlines, as fields of a hash do. */
  public static final int INNER_DEADLINES = 4;

  private static final int TAG_SHIFT = SegmentBlocks.TAG_SHIFT;
  private static final long MARK = SegmentBlocks.MARK;
  private static final long ADDRESS_MASK = SegmentBlocks.ADDRESS_MASK;
  private static final long COMPOUND_BIT = 1L << 41;
  private static final long DEADLINE_BIT = 1L << 42;
  private static final long INNER_BIT = 1L << 40;
  private static final long PAYLOAD_MASK = ADDRESS_MASK | COMPOUND_BIT | DEADLINE_BIT | INNER_BIT;
  static final int MAX_DEPTH = 28;

  /**
   * So many buckets does a step of moving look at: elements enough for a tenth of a millisecond.
   */
  private static final int MOVED_BUCKETS = 16;

  /** Most segments that one sample is taken from. */
  static final int SAMPLED_SEGMENTS = 8;

  private final Allocator allocator;
  private final Pages pages;
  private final Elements elements;
  private final SegmentBlocks blocks;
  private final SegmentDeadlines deadlines = new SegmentDeadlines();

  /**
   * The directory: the segment of each beginning of a hash. A segment less deep than the directory
   * stands in several places side by side; how many entries it has is right in the first alone.
   */
  private long[] segments = new long[1];

  private int depth;
  private int segmentsAtDepth = 1;
  private long count;

  /** After {@link #expect}. */
  private GrowthPlan plan;

  // Where the last successful find() stood.
  private long foundSlot;
  private long foundHash;

  // How far dissolveStep() is: the first hash of a segment, and what is done of that.
  private long dissolveHash;
  private int dissolvedLines;

  public Table(Allocator allocator, Elements elements) {
    this(allocator, elements, new SegmentBlocks(allocator), GrowthPlan.NONE);
  }

  /** One of several that have their blocks counted together. */
  Table(Allocator allocator, Elements elements, SegmentBlocks blocks, GrowthPlan plan) {
    this.allocator = allocator;
    this.pages = allocator.pages();
    this.elements = elements;
    this.blocks = blocks;
    this.plan = plan;
  }

  /** Number of elements. */
  public long count() {
    return count;
  }

  /** Number of slots for elements, used or not. */
  public long slots() {
    return blocks.slots();
  }

  /** Bytes outside the pages: the directory, and what is known of deadlines. */
  public long directoryBytes() {
    return 8L * segments.length + deadlines.bytes();
  }

  private int directoryIndex(long hash) {
    return (int) (hash >>> 1 >>> (63 - depth));
  }

  /** The first place of the segment that a hash belongs to. */
  private int place(long hash) {
    int index = directoryIndex(hash);
    return index & -placesOf(segments[index]);
  }

  private int placesOf(long segment) {
    return 1 << (depth - Segment.depthOf(segment));
  }

  private long firstHashOf(int place) {
    return depth == 0 ? 0 : (long) place << (64 - depth);
  }

  // ---- Lookup ----

  /**
   * The element with this key, or 0. A later {@link #replaceFound} or {@link #removeFound} refers
   * to it.
   */
  public long find(long hash, byte[] key, int offset, int length) {
    long segment = segments[directoryIndex(hash)];
    if (segment == 0) {
      return 0;
    }
    long tag = Segment.tagOf(segment, hash);
    int home = Segment.homeOf(segment, tag);
    long block = Segment.blockOf(segment);
    long bucket = block + home * 64L;
    foundHash = hash;
    long element = findInLine(bucket, tag, key, offset, length);
    if (element != 0) {
      return element;
    }
    int buckets = Segment.bucketsOf(segment);
    long next = home + 1 < buckets ? bucket + 64 : block;
    element = findInLine(next, tag, key, offset, length);
    if (element == 0 && (pages.getLong(bucket) & MARK) != 0) {
      element = findInStash(segment, block + buckets * 64L, tag, key, offset, length);
    }
    return element;
  }

  private long findInStash(long segment, long stash, long tag, byte[] key, int offset, int length) {
    for (int line = 0; line < Segment.stashLinesOf(segment); line++) {
      long element = findInLine(stash + line * 64L, tag, key, offset, length);
      if (element != 0) {
        return element;
      }
    }
    return 0;
  }

  private long findInLine(long line, long tag, byte[] key, int offset, int length) {
    int matches = pages.matchLine(line, TAG_SHIFT, tag);
    while (matches != 0) {
      long slot = line + Integer.numberOfTrailingZeros(matches) * 8L;
      long element = (pages.getLong(slot) & ADDRESS_MASK) << 3;
      if (element != 0 && elements.keyEquals(element, key, offset, length)) {
        foundSlot = slot;
        return element;
      }
      matches &= matches - 1;
    }
    return 0;
  }

  /**
   * The element whose key has this hash, or 0, as {@link #find} gives it, where the key itself is
   * not at hand. The lowest 16 bits do not count; of several keys with the same others it is any.
   */
  public long findHash(long hash) {
    long segment = segments[directoryIndex(hash)];
    if (segment == 0) {
      return 0;
    }
    long tag = Segment.tagOf(segment, hash);
    int home = Segment.homeOf(segment, tag);
    long block = Segment.blockOf(segment);
    int buckets = Segment.bucketsOf(segment);
    foundHash = hash;
    long element = hashInLine(block + home * 64L, tag, hash);
    if (element == 0) {
      element = hashInLine(block + (home + 1 < buckets ? home + 1 : 0) * 64L, tag, hash);
    }
    for (int line = 0; element == 0 && line < Segment.stashLinesOf(segment); line++) {
      element = hashInLine(block + (buckets + line) * 64L, tag, hash);
    }
    return element;
  }

  private long hashInLine(long line, long tag, long hash) {
    int matches = pages.matchLine(line, TAG_SHIFT, tag);
    while (matches != 0) {
      long slot = line + Integer.numberOfTrailingZeros(matches) * 8L;
      long element = (pages.getLong(slot) & ADDRESS_MASK) << 3;
      if (element != 0 && (elements.hash(element) ^ hash) >>> 16 == 0) {
        foundSlot = slot;
        return element;
      }
      matches &= matches - 1;
    }
    return 0;
  }

  /**
   * Finds the slot of an element known by address, as {@link #find} does by key. Fails if it is not
   * in the table.
   */
  public void findElement(long hash, long element) {
    long segment = segments[directoryIndex(hash)];
    long block = Segment.blockOf(segment);
    long end = block + Segment.linesOf(segment) * 64L;
    long wanted = element >>> 3;
    long home = block + Segment.homeOf(segment, Segment.tagOf(segment, hash)) * 64L;
    foundHash = hash;
    for (long slot = home; slot < end; slot += 8) {
      if ((pages.getLong(slot) & ADDRESS_MASK) == wanted) {
        foundSlot = slot;
        return;
      }
    }
    for (long slot = block; slot < home; slot += 8) {
      if ((pages.getLong(slot) & ADDRESS_MASK) == wanted) {
        foundSlot = slot;
        return;
      }
    }
    throw Invariant.broken("element not in the table: " + Long.toHexString(element));
  }

  /** Address of the line where a key of this hash would live, or 0: touches nothing of it. */
  public long homeLine(long hash) {
    long segment = segments[directoryIndex(hash)];
    return segment == 0
        ? 0
        : Segment.blockOf(segment) + Segment.homeOf(segment, Segment.tagOf(segment, hash)) * 64L;
  }

  /**
   * The first element whose tag matches, at home or next door, without a look at its key, or 0:
   * what to touch next of a key looked up soon.
   */
  public long likelyElement(long hash) {
    long segment = segments[directoryIndex(hash)];
    if (segment == 0) {
      return 0;
    }
    long tag = Segment.tagOf(segment, hash);
    int home = Segment.homeOf(segment, tag);
    long block = Segment.blockOf(segment);
    long element = firstMatch(block + home * 64L, tag);
    if (element != 0) {
      return element;
    }
    return firstMatch(
        home + 1 < Segment.bucketsOf(segment) ? block + (home + 1) * 64L : block, tag);
  }

  private long firstMatch(long line, long tag) {
    int matches = pages.matchLine(line, TAG_SHIFT, tag);
    return matches == 0
        ? 0
        : (pages.getLong(line + Integer.numberOfTrailingZeros(matches) * 8L) & ADDRESS_MASK) << 3;
  }

  // ---- Change ----

  /** What an entry says of an element beside its tag. */
  long payload(long element) {
    int traits = elements.traits(element);
    long deadline = (traits & DEADLINE) != 0 ? DEADLINE_BIT : 0;
    long compound = (traits & COMPOUND) != 0 ? COMPOUND_BIT : 0;
    long inner = (traits & INNER_DEADLINES) != 0 ? INNER_BIT : 0;
    return element >>> 3 | deadline | compound | inner;
  }

  /**
   * Puts another element of the same key, or the same one with other traits, in the place of the
   * one found last.
   */
  public void replaceFound(long element) {
    long entry = pages.getLong(foundSlot) & ~PAYLOAD_MASK;
    pages.putLong(foundSlot, entry | payload(element));
  }

  /** Takes the element found last out of the table. */
  public void removeFound() {
    pages.putLong(foundSlot, pages.getLong(foundSlot) & MARK);
    foundSlot = 0;
    count--;
    int place = place(foundHash);
    segments[place] -= Segment.ONE_ENTRY;
    if (Segment.countOf(segments[place]) * 5 < Segment.slotsOf(segments[place]) * 3) {
      shrink(place);
    }
  }

  /** Adds an element whose key is not in the table; it then counts as found last. */
  public void insert(long hash, long element) {
    if (segments[0] == 0) {
      segments[0] = blocks.create(0, 0, Segment.nextSize(0));
    }
    long payload = payload(element);
    int place = place(hash);
    long slot = blocks.put(segments[place], Segment.tagOf(segments[place], hash), payload);
    boolean sameSizeTried = false;
    while (slot == 0) {
      // Few entries and yet no room: holes left by deletions, or bad luck. The first is cured
      // without growing.
      long segment = segments[place];
      boolean sparse = Segment.countOf(segment) * 4 < Segment.slotsOf(segment) * 3;
      if (sparse && !sameSizeTried) {
        sameSizeTried = true;
        resize(place, Segment.linesOf(segment));
      } else {
        grow(place);
        place = place(hash);
      }
      slot = blocks.put(segments[place], Segment.tagOf(segments[place], hash), payload);
    }
    segments[place] += Segment.ONE_ENTRY;
    foundSlot = slot;
    foundHash = hash;
    count++;
  }

  /** Says that there will be about so many elements; a wrong number does no harm. */
  public void expect(long elementCount) {
    plan = new GrowthPlan(elementCount);
  }

  /**
   * Gives a new table room for so many elements at once, if there is memory. Elements from another
   * table arrive in hash order, and would make a growing table split the same end again and again.
   */
  public void reserve(long elementCount) {
    GrowthPlan whole = new GrowthPlan(elementCount);
    int lines = whole.lines(whole.depth());
    if (elementCount == 0
        || segments[0] != 0
        || !allocator.canAllocate((long) lines * Segment.LINE_BYTES << whole.depth())) {
      return;
    }
    depth = whole.depth();
    segmentsAtDepth = 1 << depth;
    segments = new long[segmentsAtDepth];
    Arrays.setAll(segments, place -> blocks.create(depth, depth, lines));
  }

  /** Frees what {@link #reserve} took beyond the need. */
  public void trim() {
    long hash = 0;
    while (segments[0] != 0) {
      int place = place(hash);
      long segment = segments[place];
      if (Segment.countOf(segment) * 10 < Segment.slotsOf(segment) * 7) {
        shrink(place);
      }
      if (segments[place(hash)] == segment) {
        hash = Segment.firstHashOf(segment, firstHashOf(place), Segment.bucketsOf(segment));
        if (hash == 0) {
          return;
        }
      }
    }
  }

  /** As {@link #expect}, with a plan that several tables follow. */
  void follow(GrowthPlan common) {
    plan = common;
  }

  // ---- Growing and shrinking ----

  private void grow(int place) {
    long segment = segments[place];
    int lines = Segment.linesOf(segment);
    boolean full = lines == Segment.MAX_LINES;
    if (full && plan.spreads(Segment.depthOf(segment), count) && spread(place)) {
      return;
    }
    do {
      lines = Segment.nextSize(lines);
    } while (lines <= Segment.MAX_LINES && !resize(place, lines));
    if (lines > Segment.MAX_LINES) {
      split(place);
    }
  }

  /**
   * Moves a segment's entries into a block of another size, without a look at keys; false, and
   * nothing is changed, if they do not fit.
   */
  private boolean resize(int place, int lines) {
    long old = segments[place];
    long[] resized = {blocks.create(Segment.depthOf(old), Segment.windowOf(old), lines)};
    if (deal(old, resized, 0, false) == 0) {
      blocks.free(resized[0]);
      return false;
    }
    blocks.free(old);
    Arrays.fill(segments, place, place + placesOf(old), resized[0]);
    return true;
  }

  /**
   * Puts the entries of a segment into 2^{@code bits} others, by the first bits of their hashes
   * that the segment has not in common.
   *
   * <p>It goes on when one has no room. That is so rare that the JVM would compile no way out of
   * the loop, and would have to throw the loop away when it is taken: splits that take 10 ms each.
   *
   * @param remake make the tags anew from the keys, for another window
   * @return 0 when one of the others had no room
   */
  private long deal(long from, long[] parts, int bits, boolean remake) {
    int depthFrom = Segment.depthOf(from);
    int skew = Segment.skewOf(from);
    long end = Segment.blockOf(from) + Segment.linesOf(from) * 64L;
    long leastSlot = Long.MAX_VALUE;
    for (long slot = Segment.blockOf(from); slot < end; slot += 8) {
      long entry = pages.getLong(slot);
      if ((entry & ADDRESS_MASK) == 0) {
        continue;
      }
      long tag = entry >>> TAG_SHIFT;
      int part;
      if (remake) {
        long hash = elements.hash((entry & ADDRESS_MASK) << 3);
        part = (int) (hash << depthFrom >>> 1 >>> (63 - bits));
        tag = Segment.tagOf(parts[part], hash);
      } else {
        part = (int) ((tag << skew & Segment.TAG_MASK) >>> (Segment.TAG_BITS - bits));
      }
      leastSlot = Math.min(leastSlot, blocks.put(parts[part], tag, entry & PAYLOAD_MASK));
      parts[part] += Segment.ONE_ENTRY;
    }
    return leastSlot;
  }

  /**
   * Puts a segment's entries into as many new ones as are planned; false, and nothing is changed,
   * where there is no room for them or the entries lie too close together.
   */
  private boolean spread(int place) {
    long old = segments[place];
    int bits = plan.bits(Segment.depthOf(old));
    int newDepth = Segment.depthOf(old) + bits;
    int lines = plan.lines(newDepth);
    if (!allocator.canAllocate((long) lines * Segment.LINE_BYTES << bits)) {
      return false;
    }
    long[] parts = new long[1 << bits];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = blocks.create(newDepth, newDepth, lines);
    }
    if (deal(old, parts, bits, true) == 0) {
      freeAll(parts);
      return false;
    }
    divide(place, parts);
    return true;
  }

  private void split(int place) {
    long old = segments[place];
    int newDepth = Segment.depthOf(old) + 1;
    Invariant.check(newDepth <= MAX_DEPTH, "table cannot grow any further");
    // Tags lose a bit of use with every split; in time they are made anew from the keys.
    boolean remake = Segment.skewOf(old) == Segment.MAX_SKEW;
    int window = remake ? newDepth : Segment.windowOf(old);
    int inHigh = countHigh(old);
    int lowLines = Segment.sizeFor(Segment.countOf(old) - inHigh);
    int highLines = Segment.sizeFor(inHigh);
    long[] halves = halves(newDepth, window, lowLines, highLines);
    while (deal(old, halves, 1, remake) == 0) {
      freeAll(halves);
      lowLines = Math.min(Segment.MAX_LINES, Segment.nextSize(lowLines));
      Invariant.check(highLines < Segment.MAX_LINES, "half of a segment cannot be packed");
      highLines = Segment.nextSize(highLines);
      halves = halves(newDepth, window, lowLines, highLines);
    }
    divide(place, halves);
  }

  private long[] halves(int depth, int window, int lowLines, int highLines) {
    return new long[] {
      blocks.create(depth, window, lowLines), blocks.create(depth, window, highLines)
    };
  }

  private void freeAll(long[] parts) {
    for (long part : parts) {
      blocks.free(part);
    }
  }

  /** How many entries of a segment belong to the upper half of its hashes. */
  private int countHigh(long segment) {
    int highBit = 63 - Segment.skewOf(segment);
    int high = 0;
    long end = Segment.blockOf(segment) + Segment.linesOf(segment) * 64L;
    for (long slot = Segment.blockOf(segment); slot < end; slot += 8) {
      long entry = pages.getLong(slot);
      high += (entry & ADDRESS_MASK) == 0 ? 0 : (int) (entry >>> highBit & 1);
    }
    return high;
  }

  /** Gives the place of a segment to the parts that its entries were dealt to. */
  private void divide(int place, long[] parts) {
    long old = segments[place];
    int newDepth = Segment.depthOf(parts[0]);
    deadlines.divide(firstHashOf(place), Segment.depthOf(old), newDepth);
    blocks.free(old);
    int at = place;
    while (depth < newDepth) {
      doubleDirectory();
      at *= 2;
    }
    segmentsAtDepth += newDepth == depth ? parts.length : 0;
    int places = placesOf(parts[0]);
    for (long part : parts) {
      Arrays.fill(segments, at, at + places, part);
      at += places;
    }
  }

  private void doubleDirectory() {
    long[] doubled = new long[segments.length * 2];
    for (int i = 0; i < segments.length; i++) {
      doubled[2 * i] = segments[i];
      doubled[2 * i + 1] = segments[i];
    }
    segments = doubled;
    depth++;
    segmentsAtDepth = 0;
  }

  private void shrink(int place) {
    long segment = segments[place];
    int segmentDepth = Segment.depthOf(segment);
    int segmentCount = Segment.countOf(segment);
    if (segmentCount == 0 && segmentDepth == 0) {
      blocks.free(segment);
      deadlines.clear(0, 0);
      segments[0] = 0;
      return;
    }
    if (segmentDepth > 0) {
      int sibling = place ^ placesOf(segment);
      if (Segment.depthOf(segments[sibling]) == segmentDepth
          && shouldMerge(segmentCount, Segment.countOf(segments[sibling]))
          && merge(Math.min(place, sibling), Math.max(place, sibling))) {
        return;
      }
    }
    int lines = Segment.sizeFor(segmentCount);
    if (lines < Segment.linesOf(segment)) {
      resize(place, lines);
    }
  }

  /**
   * Half full together, and neither half so full that its share of the buckets could not take it.
   */
  private static boolean shouldMerge(int one, int other) {
    int slots = Segment.MAX_LINES * Segment.SLOTS_PER_LINE;
    return (one + other) * 2 < slots && Math.max(one, other) * 3 < slots;
  }

  /**
   * Makes one segment of two siblings; false, and nothing is changed, where they cannot be packed
   * into one.
   */
  private boolean merge(int lowPlace, int highPlace) {
    long low = segments[lowPlace];
    long high = segments[highPlace];
    int newDepth = Segment.depthOf(low) - 1;
    int window = Segment.windowOf(low);
    boolean remake = window != Segment.windowOf(high) || window > newDepth;
    if (remake) {
      window = Math.max(0, newDepth - 1);
    }
    int lines = Segment.sizeFor(Segment.countOf(low) + Segment.countOf(high));
    long[] merged = {blocks.create(newDepth, window, lines)};
    while (deal(low, merged, 0, remake) == 0 || deal(high, merged, 0, remake) == 0) {
      blocks.free(merged[0]);
      lines = Segment.nextSize(lines);
      if (lines > Segment.MAX_LINES) {
        return false;
      }
      merged[0] = blocks.create(newDepth, window, lines);
    }
    blocks.free(low);
    blocks.free(high);
    long firstHash = firstHashOf(lowPlace);
    deadlines.merge(firstHash, newDepth);
    if (newDepth + 1 == depth) {
      segmentsAtDepth -= 2;
    }
    Arrays.fill(segments, lowPlace, lowPlace + placesOf(merged[0]), merged[0]);
    while (depth > 0 && segmentsAtDepth == 0) {
      halveDirectory();
    }
    if (Segment.countOf(merged[0]) == 0) {
      shrink(place(firstHash));
    }
    return true;
  }

  private void halveDirectory() {
    long[] halved = new long[segments.length / 2];
    depth--;
    for (int i = 0; i < halved.length; i++) {
      halved[i] = segments[2 * i];
      segmentsAtDepth += Segment.depthOf(halved[i]) == depth ? 1 : 0;
    }
    segments = halved;
    deadlines.trim(depth);
  }

  // ---- Walking ----

  /**
   * Visits exactly the elements whose hash lies in [cursor, returned cursor), which is at most one
   * bucket. Start with 0; 0 is returned at the end. The low 16 bits of a cursor are ignored, and
   * zero in the result.
   */
  public long step(long cursor, Visitor visitor) {
    int place = place(cursor);
    long segment = segments[place];
    if (segment == 0) {
      return 0;
    }
    int home = Segment.homeOf(segment, Segment.tagOf(segment, cursor));
    long block = Segment.blockOf(segment);
    long bucket = block + home * 64L;
    int buckets = Segment.bucketsOf(segment);
    boolean stashed = (pages.getLong(bucket) & MARK) != 0;
    // After a resize the cursor can lie inside a bucket, whose first part has been visited.
    long from = cursor >>> 16 << 16;
    boolean inside =
        from != firstHashOf(place)
            && Segment.homeOf(segment, Segment.tagOf(segment, from - 1)) == home;
    Visitor ahead = inside ? startingAt(from, visitor) : visitor;
    visitLine(segment, bucket, home, ahead);
    if (buckets > 1) {
      visitLine(segment, block + (home + 1 < buckets ? home + 1 : 0) * 64L, home, ahead);
    }
    if (stashed) {
      for (int line = 0; line < Segment.stashLinesOf(segment); line++) {
        visitLine(segment, block + (buckets + line) * 64L, home, ahead);
      }
    }
    return Segment.firstHashOf(segment, firstHashOf(place), home + 1);
  }

  private Visitor startingAt(long hash, Visitor visitor) {
    return element -> {
      if (Long.compareUnsigned(elements.hash(element), hash) >= 0) {
        visitor.visit(element);
      }
    };
  }

  private void visitLine(long segment, long line, int home, Visitor visitor) {
    // A mask first, because a branch for each slot could not be predicted.
    long slots = 0;
    for (int i = 0; i < Segment.SLOTS_PER_LINE; i++) {
      long entry = pages.getLong(line + i * 8L);
      long away = Segment.homeOf(segment, entry >>> TAG_SHIFT) ^ home;
      slots |= ((-(entry & ADDRESS_MASK) & (away - 1)) >>> 63) << i;
    }
    for (; slots != 0; slots &= slots - 1) {
      visitor.visit(
          (pages.getLong(line + Long.numberOfTrailingZeros(slots) * 8L) & ADDRESS_MASK) << 3);
    }
  }

  /**
   * Shows a mover those elements of some buckets from {@code cursor} on that should move or are
   * compound, and moves the segment's own block if the allocator asks for it. Returns the cursor of
   * the next buckets, 0 after the last. What changes between two steps may be passed over.
   */
  public long moveStep(long cursor, Mover mover) {
    int place = place(cursor);
    if (segments[place] == 0) {
      return 0;
    }
    if (allocator.shouldMove(Segment.blockOf(segments[place]))) {
      resize(place, Segment.linesOf(segments[place]));
    }
    long segment = segments[place];
    int buckets = Segment.bucketsOf(segment);
    int from = Segment.homeOf(segment, Segment.tagOf(segment, cursor));
    int to = Math.min(buckets, from + MOVED_BUCKETS);
    // The stash goes with the last buckets.
    moveLines(segment, from, to == buckets ? Segment.linesOf(segment) : to, mover);
    return Segment.firstHashOf(segment, firstHashOf(place), to);
  }

  private void moveLines(long segment, int from, int to, Mover mover) {
    long block = Segment.blockOf(segment);
    for (long slot = block + from * 64L; slot < block + to * 64L; slot += 8) {
      long entry = pages.getLong(slot);
      long element = (entry & ADDRESS_MASK) << 3;
      boolean look = (entry & COMPOUND_BIT) != 0 || element != 0 && allocator.shouldMove(element);
      if (look) {
        long moved = mover.move(element);
        if (moved != element) {
          pages.putLong(slot, entry & ~ADDRESS_MASK | moved >>> 3);
        }
      }
    }
  }

  /**
   * Takes the table apart, a bucket at a time: shows its at most {@link #ELEMENTS_PER_STEP}
   * elements to a visitor, which may free them, and frees the segment's block after the last one.
   * Once begun, nothing else may be asked of the table.
   *
   * @return true at the end
   */
  public boolean dissolveStep(Visitor visitor) {
    int place = place(dissolveHash);
    long segment = segments[place];
    if (segment == 0) {
      return true;
    }
    long line = Segment.blockOf(segment) + dissolvedLines * 64L;
    for (long slot = line; slot < line + 64; slot += 8) {
      long element = (pages.getLong(slot) & ADDRESS_MASK) << 3;
      if (element != 0) {
        visitor.visit(element);
      }
    }
    dissolvedLines++;
    if (dissolvedLines < Segment.linesOf(segment)) {
      return false;
    }
    blocks.free(segment);
    dissolvedLines = 0;
    dissolveHash = Segment.firstHashOf(segment, firstHashOf(place), Segment.bucketsOf(segment));
    return dissolveHash == 0;
  }

  /** An element drawn with equal chances, or 0 if there is none. */
  public long random(Rng rng) {
    if (count == 0) {
      return 0;
    }
    while (true) {
      long segment = segments[rng.nextInt(segments.length)];
      int slots = Segment.slotsOf(segment);
      int slot = rng.nextInt(depth == 0 ? slots : Segment.MAX_LINES * Segment.SLOTS_PER_LINE);
      // A segment that stands in several places of the directory counts once.
      if (slot < slots && rng.nextInt(placesOf(segment)) == 0) {
        long element = (pages.getLong(Segment.blockOf(segment) + slot * 8L) & ADDRESS_MASK) << 3;
        if (element != 0) {
          return element;
        }
      }
    }
  }

  /**
   * Shows a visitor some elements that stand side by side in a segment drawn by chance, and perhaps
   * in further ones: keys that are neighbours by hash have nothing else in common.
   *
   * @param wanted how many to show at most
   * @param onlyDeadlines only those with a deadline
   * @return how many were shown; may be 0 although there are some, when the segments tried have
   *     none left of the deadlines noted for them
   */
  public int sample(Rng rng, int wanted, boolean onlyDeadlines, Visitor visitor) {
    int shown = 0;
    for (int tries = 0; tries < SAMPLED_SEGMENTS && shown < wanted && count > 0; tries++) {
      if (onlyDeadlines && earliestDeadlineMs() == SegmentDeadlines.NONE) {
        break;
      }
      shown += sampleSegment(rng, wanted - shown, onlyDeadlines, visitor);
    }
    return shown;
  }

  /**
   * As {@link #sample}, from one segment. There must be an element, and a deadline if only those
   * count.
   */
  int sampleSegment(Rng rng, int wanted, boolean onlyDeadlines, Visitor visitor) {
    long mask = onlyDeadlines ? DEADLINE_BIT : ADDRESS_MASK;
    long hash = onlyDeadlines ? deadlines.random(rng) : rng.nextLong();
    long segment = segments[directoryIndex(hash)];
    int start = rng.nextInt(Segment.slotsOf(segment));
    int shown = showFrom(segment, start, wanted, mask, visitor);
    boolean noneLeft = shown == 0 && onlyDeadlines;
    if (noneLeft && showFrom(segment, 0, 1, INNER_BIT, inner -> {}) == 0) {
      deadlines.clear(hash, Segment.depthOf(segment));
    }
    return shown;
  }

  private int showFrom(long segment, int start, int wanted, long mask, Visitor visitor) {
    long block = Segment.blockOf(segment);
    int slots = Segment.slotsOf(segment);
    int shown = 0;
    int slot = start;
    for (int i = 0; i < slots && shown < wanted; i++) {
      long entry = pages.getLong(block + slot * 8L);
      if ((entry & mask) != 0) {
        visitor.visit((entry & ADDRESS_MASK) << 3);
        shown++;
      }
      slot = slot + 1 == slots ? 0 : slot + 1;
    }
    return shown;
  }

  // ---- Deadlines ----

  /** Says that an element of this hash, or something in it, has a deadline, in milliseconds. */
  public void noteDeadline(long hash, long deadlineMs) {
    deadlines.note(hash, Segment.depthOf(segments[directoryIndex(hash)]), deadlineMs);
  }

  /**
   * A moment no later than the earliest deadline of all elements; {@link Long#MAX_VALUE} if there
   * is none.
   */
  public long earliestDeadlineMs() {
    return deadlines.earliestMs();
  }

  /**
   * Collects the elements with deadlines, inner ones included, of the segment that is due first
   * into an array that is good until the next call, and leaves the segment without a deadline: the
   * caller says {@link #noteDeadline} again for what it keeps.
   */
  public int takeDueSegment() {
    long hash = deadlines.first();
    long segment = segments[directoryIndex(hash)];
    deadlines.clear(hash, Segment.depthOf(segment));
    long[] due = blocks.scratch(Segment.slotsOf(segment));
    int found = 0;
    long end = Segment.blockOf(segment) + Segment.linesOf(segment) * 64L;
    for (long slot = Segment.blockOf(segment); slot < end; slot += 8) {
      long entry = pages.getLong(slot);
      if ((entry & (DEADLINE_BIT | INNER_BIT)) != 0) {
        due[found++] = (entry & ADDRESS_MASK) << 3;
      }
    }
    return found;
  }

  /** One of the elements that {@link #takeDueSegment} collected. */
  public long dueElement(int index) {
    return blocks.scratch(0)[index];
  }

  // ---- Checks ----

  /** Bytes of the blocks this table owns. */
  public long blockBytes() {
    return blocks.bytes();
  }

  /** Checks the whole shape and every entry against its key, and fails where something is wrong. */
  public void verify() {
    long[] sums = new long[2];
    verify(sums);
    Invariant.check(sums[0] == slots(), "slots differ from the sum over segments");
    Invariant.check(sums[1] == blockBytes(), "bytes of blocks differ from the sum over segments");
  }

  /** As {@link #verify()}; adds the slots, and the bytes of the blocks, to {@code sums}. */
  void verify(long[] sums) {
    long total = 0;
    int atDepth = 0;
    int place = 0;
    while (place < segments.length && segments[place] != 0) {
      long segment = segments[place];
      int places = placesOf(segment);
      Invariant.check(place % places == 0, "segment in the wrong place");
      for (int i = place; i < place + places; i++) {
        Invariant.check(
            Segment.blockOf(segments[i]) == Segment.blockOf(segment)
                && Segment.depthOf(segments[i]) == Segment.depthOf(segment),
            "directory leads astray");
      }
      SegmentCheck.verify(segment, firstHashOf(place), this, allocator, elements);
      deadlines.verifySegment(firstHashOf(place), Segment.depthOf(segment));
      total += Segment.countOf(segment);
      sums[0] += Segment.slotsOf(segment);
      sums[1] += allocator.capacity(Segment.blockOf(segment));
      atDepth += Segment.depthOf(segment) == depth ? 1 : 0;
      place += places;
    }
    Invariant.check(place == segments.length || count == 0, "hashes without a segment");
    Invariant.check(total == count, "count differs from the sum over segments");
    Invariant.check(count == 0 || atDepth == segmentsAtDepth, "segments at full depth miscounted");
    deadlines.verify();
  }
}
