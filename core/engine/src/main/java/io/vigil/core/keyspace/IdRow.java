package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * Blocks of a stream in the order of their IDs: its nodes, or what is pending in a group. Nodes of
 * an array stand in one too: their IDs are indices.
 *
 * <pre>
 *   block     [epoch 2][flags 2: 1 big, 2 orphan][owner's own 4][first ID: ms 8, seq 8][...]
 *             of a big one the rest is the root of a BigBytes
 *
 *   segments  [ . . . ][ . . . . ][ . . ]      addresses of blocks, up to 256 in each
 * </pre>
 *
 * <p>Blocks come and go at the ends mostly, which costs the same at every size; between two others
 * it costs a move within one segment. A block is found by bisection, of segments and then in one.
 *
 * <p><b>Snapshots.</b> {@link #share} gives away the segments as they are: who changes one of an
 * older epoch copies it first, 2 KB. A block of an older epoch is copied before a change, and the
 * old one then is an orphan, which {@link Shared} gives back once it has been read.
 */
public final class IdRow {
  static final int BIG = 1;
  private static final int ORPHAN = 2;

  /** Bytes before what the owner keeps in a block. */
  public static final int HEADER_BYTES = 24;

  /** Bytes of a big block, which has the root behind its header. */
  public static final int BIG_BYTES = 32;

  public static final int OWN_AT = 4;
  private static final int FLAGS_AT = 2;
  public static final int MS_AT = 8;
  public static final int SEQ_AT = 16;

  /** Stands for no place. */
  public static final long NONE = -1;

  private static final int SEGMENT_BLOCKS = 256;
  private static final int SEGMENT_START = 2;

  /** Units of work for each block that is given back. */
  private static final long UNITS_PER_BLOCK = 8;

  private static final class Segment {
    long[] blocks = new long[SEGMENT_START];
    int count;
    int epoch;
  }

  private final Structure owner;
  private Segment[] segments = new Segment[1];
  private int segmentCount;
  private long blockCount;
  private long blockBytes;

  public IdRow(Structure owner) {
    this.owner = owner;
  }

  private Records records() {
    return owner.records();
  }

  private Pages pages() {
    return owner.records().pages;
  }

  /** Number of blocks. */
  public long blockCount() {
    return blockCount;
  }

  /** Bytes of the blocks. */
  public long blockBytes() {
    return blockBytes;
  }

  // ---- Places ----

  private static long place(int segment, int slot) {
    return (long) segment << 32 | slot;
  }

  private static int segment(long place) {
    return (int) (place >>> 32);
  }

  private static int slot(long place) {
    return (int) place;
  }

  /** The place of the first block, or {@link #NONE}. Places are good until blocks come or go. */
  public long first() {
    return segmentCount == 0 ? NONE : 0;
  }

  public long last() {
    return segmentCount == 0 ? NONE : place(segmentCount - 1, segments[segmentCount - 1].count - 1);
  }

  public long next(long place) {
    int segment = segment(place);
    if (slot(place) + 1 < segments[segment].count) {
      return place + 1;
    }
    return segment + 1 < segmentCount ? place(segment + 1, 0) : NONE;
  }

  public long previous(long place) {
    if (slot(place) > 0) {
      return place - 1;
    }
    int segment = segment(place) - 1;
    return segment < 0 ? NONE : place(segment, segments[segment].count - 1);
  }

  /** The last block whose ID is no greater than one, or {@link #NONE}. */
  public long floor(long ms, long seq) {
    int low = 0;
    int high = segmentCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(segments[middle].blocks[0], ms, seq) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return NONE;
    }
    Segment found = segments[low - 1];
    int from = 0;
    int to = found.count;
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (compare(found.blocks[middle], ms, seq) <= 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return place(low - 1, from - 1);
  }

  private int compare(long block, long ms, long seq) {
    int order = Long.compareUnsigned(ms(block), ms);
    return order != 0 ? order : Long.compareUnsigned(seq(block), seq);
  }

  public long block(long place) {
    return segments[segment(place)].blocks[slot(place)];
  }

  // ---- Blocks ----

  public long ms(long block) {
    return pages().getLong(block + MS_AT);
  }

  public long seq(long block) {
    return pages().getLong(block + SEQ_AT);
  }

  public void setId(long block, long ms, long seq) {
    pages().putLong(block + MS_AT, ms);
    pages().putLong(block + SEQ_AT, seq);
  }

  public boolean isBig(long block) {
    return (pages().getShort(block + FLAGS_AT) & BIG) != 0;
  }

  /** The root of a big block. */
  public long root(long block) {
    return pages().getLong(block + HEADER_BYTES);
  }

  /** Gives a big block another root, or says that the bytes of the root have become others. */
  public void setRoot(long block, long root, long bytesBefore) {
    pages().putLong(block + HEADER_BYTES, root);
    blockBytes += records().big.blockBytes(root) - bytesBefore;
  }

  /** A new block, not yet in the row, with room for so many bytes. */
  public long create(int bytes, int flags) {
    long block = records().allocator.allocate(bytes);
    pages().putShort(block, owner.currentEpoch());
    pages().putShort(block + FLAGS_AT, flags);
    blockBytes += records().allocator.capacity(block);
    return block;
  }

  /** A new big block, not yet in the row, with the root of a string. */
  public long createBig(long root) {
    long block = create(BIG_BYTES, BIG);
    setRoot(block, root, 0);
    return block;
  }

  public int capacity(long block) {
    return records().allocator.capacity(block);
  }

  private long bytesOf(long block) {
    long bytes = capacity(block);
    return isBig(block) ? bytes + records().big.blockBytes(root(block)) : bytes;
  }

  /** Gives a block back that is in no row. */
  void free(long block) {
    if (isBig(block)) {
      records().big.free(root(block));
    }
    records().allocator.free(block);
  }

  private boolean isFrozen(long block) {
    return owner.preserves() && pages().getShort(block) != owner.currentEpoch();
  }

  /** A block is no longer in the row: the snapshot gets it if it has yet to read it. */
  public void retire(long block) {
    long bytes = bytesOf(block);
    blockBytes -= bytes;
    if (isFrozen(block)) {
      pages().putShort(block + FLAGS_AT, pages().getShort(block + FLAGS_AT) | ORPHAN);
      owner.contents.takeOver(bytes);
    } else {
      free(block);
    }
  }

  private boolean isOrphan(long block) {
    return (pages().getShort(block + FLAGS_AT) & ORPHAN) != 0;
  }

  private void freeOrphan(long block) {
    owner.contents.takeOver(-bytesOf(block));
    free(block);
  }

  /**
   * The block at a place, with room for so many bytes, free to change. Of one that is copied so
   * many bytes stay.
   */
  public long own(long place, int usedBytes, int wantedBytes) {
    long block = block(place);
    return !isFrozen(block) && capacity(block) >= wantedBytes
        ? block
        : reallocate(place, usedBytes, wantedBytes);
  }

  /** Gives up the spare room of a block that will not grow any more. */
  public void shrink(long place, int usedBytes) {
    long block = block(place);
    if (!isBig(block) && capacity(block) > Allocator.blockBytes(usedBytes)) {
      reallocate(place, usedBytes, usedBytes);
    }
  }

  private long reallocate(long place, int usedBytes, int wantedBytes) {
    long block = block(place);
    boolean big = isBig(block);
    long root = big ? records().big.duplicate(root(block)) : 0;
    long copy = create(wantedBytes, big ? BIG : 0);
    pages().copy(block + OWN_AT, copy + OWN_AT, usedBytes - OWN_AT);
    if (big) {
      setRoot(copy, root, 0);
    }
    retire(block);
    replace(place, copy);
    return copy;
  }

  // ---- Change of the row ----

  /** The segment, free to change. */
  private Segment own(int index) {
    Segment segment = segments[index];
    if (!owner.preserves() || segment.epoch == owner.currentEpoch()) {
      return segment;
    }
    Segment copy = new Segment();
    copy.blocks = Arrays.copyOf(segment.blocks, segment.blocks.length);
    copy.count = segment.count;
    copy.epoch = owner.currentEpoch();
    segments[index] = copy;
    return copy;
  }

  /** Puts another block with the same ID in a place. */
  public void replace(long place, long block) {
    own(segment(place)).blocks[slot(place)] = block;
  }

  /** Adds a block whose ID is greater than all others'; returns its place. */
  public long append(long block) {
    if (segmentCount == 0 || segments[segmentCount - 1].count == SEGMENT_BLOCKS) {
      addSegment(segmentCount);
    }
    insert(segmentCount - 1, segments[segmentCount - 1].count, block);
    return last();
  }

  /** Adds a block behind the one at a place, {@link #NONE} for before all. */
  public void insertAfter(long place, long block) {
    if (segmentCount == 0) {
      append(block);
      return;
    }
    int segment = place == NONE ? 0 : segment(place);
    int slot = place == NONE ? 0 : slot(place) + 1;
    if (segments[segment].count == SEGMENT_BLOCKS) {
      split(segment, slot);
      if (slot >= segments[segment].count) {
        slot -= segments[segment].count;
        segment++;
      }
    }
    insert(segment, slot, block);
  }

  private void insert(int index, int slot, long block) {
    Segment segment = own(index);
    if (segment.count == segment.blocks.length) {
      segment.blocks = Arrays.copyOf(segment.blocks, Math.min(SEGMENT_BLOCKS, 2 * segment.count));
    }
    System.arraycopy(segment.blocks, slot, segment.blocks, slot + 1, segment.count - slot);
    segment.blocks[slot] = block;
    segment.count++;
    blockCount++;
  }

  private Segment addSegment(int index) {
    if (segmentCount == segments.length) {
      segments = Arrays.copyOf(segments, 2 * segmentCount);
    }
    System.arraycopy(segments, index, segments, index + 1, segmentCount - index);
    segmentCount++;
    Segment added = new Segment();
    added.epoch = owner.currentEpoch();
    segments[index] = added;
    return added;
  }

  private void split(int index, int slot) {
    int kept = slot == SEGMENT_BLOCKS ? SEGMENT_BLOCKS : SEGMENT_BLOCKS / 2;
    Segment right = addSegment(index + 1);
    Segment left = own(index);
    right.blocks = new long[SEGMENT_BLOCKS];
    right.count = left.count - kept;
    System.arraycopy(left.blocks, kept, right.blocks, 0, right.count);
    left.count = kept;
  }

  /** Takes a block out of the row; returns the place of the next one, or {@link #NONE}. */
  public long remove(long place) {
    int index = segment(place);
    Segment segment = own(index);
    int slot = slot(place);
    segment.count--;
    System.arraycopy(segment.blocks, slot + 1, segment.blocks, slot, segment.count - slot);
    blockCount--;
    if (segment.count == 0) {
      segmentCount--;
      System.arraycopy(segments, index + 1, segments, index, segmentCount - index);
      segments[segmentCount] = null;
      return index < segmentCount ? place(index, 0) : NONE;
    }
    return slot < segment.count ? place : next(place - 1);
  }

  // ---- Snapshots ----

  /** The row as it is, for a reader; it stays so when {@link Structure#preserves} is asked. */
  public Shared share() {
    return new Shared(Arrays.copyOf(segments, segmentCount), blockCount);
  }

  /** A row as it was, read block by block. */
  public final class Shared {
    private final Segment[] row;
    private final long count;
    private int segment;
    private int slot;

    private Shared(Segment[] row, long count) {
      this.row = row;
      this.count = count;
    }

    public long blockCount() {
      return count;
    }

    public boolean hasNext() {
      return segment < row.length;
    }

    /** The next block, which {@link #read} must follow where the row was frozen. */
    public long peek() {
      return row[segment].blocks[slot];
    }

    public void advance() {
      slot++;
      if (slot == row[segment].count) {
        segment++;
        slot = 0;
      }
    }

    /** The next block has been read: an orphan is given back, another may be changed in place. */
    public void read() {
      long block = peek();
      if (isOrphan(block)) {
        freeOrphan(block);
      } else {
        pages().putShort(block, owner.currentEpoch());
      }
      advance();
    }

    /** Gives back the orphans among what has not been read. */
    public void abandon() {
      for (; hasNext(); advance()) {
        if (isOrphan(peek())) {
          freeOrphan(peek());
        }
      }
    }
  }

  /** Marks every block as of epoch 0. */
  public void forgetEpochs() {
    for (int i = 0; i < segmentCount; i++) {
      segments[i].epoch = 0;
      for (int j = 0; j < segments[i].count; j++) {
        pages().putShort(segments[i].blocks[j], 0);
      }
    }
  }

  // ---- Whole ----

  /** Copies a block, with what it points to, to the end of another row. */
  public void copyTo(IdRow other, long block, int usedBytes) {
    long copy;
    if (isBig(block)) {
      copy = other.createBig(other.records().big.copyFrom(records().big, root(block)));
      other.pages().putInt(copy + OWN_AT, pages().getInt(block + OWN_AT));
      other.setId(copy, ms(block), seq(block));
    } else {
      copy = other.create(usedBytes, 0);
      other.pages().copyFrom(pages(), block + OWN_AT, copy + OWN_AT, usedBytes - OWN_AT);
    }
    other.append(copy);
  }

  /** Moves the blocks of one segment where the allocator asks for it. */
  public void moveSegment(int index) {
    Segment segment = segments[index];
    for (int i = 0; i < segment.count; i++) {
      long block = segment.blocks[i];
      if (isBig(block)) {
        pages().putLong(block + HEADER_BYTES, records().moveBig(root(block)));
      }
      if (records().allocator.shouldMove(block)) {
        int bytes = capacity(block);
        long moved = records().allocator.allocate(bytes);
        pages().copy(block, moved, bytes);
        records().allocator.free(block);
        segment.blocks[i] = moved;
      }
    }
  }

  public int segmentCount() {
    return segmentCount;
  }

  /** Gives back some blocks from the end; returns the units used, 0 when there is none left. */
  public long reclaim(long workUnits) {
    long used = 0;
    while (segmentCount > 0 && used < workUnits) {
      // No snapshot needs them any more: nothing is copied for one.
      Segment segment = segments[segmentCount - 1];
      segment.count--;
      long block = segment.blocks[segment.count];
      blockBytes -= bytesOf(block);
      blockCount--;
      free(block);
      if (segment.count == 0) {
        segmentCount--;
        segments[segmentCount] = null;
      }
      used += UNITS_PER_BLOCK;
    }
    return used;
  }

  /** Checks the shape and fails where something is wrong. */
  public void verify() {
    long blocks = 0;
    long bytes = 0;
    long before = 0;
    for (int i = 0; i < segmentCount; i++) {
      Invariant.check(segments[i].count > 0, "empty segment in a row of blocks");
      for (int j = 0; j < segments[i].count; j++) {
        long block = segments[i].blocks[j];
        records().allocator.verifyLive(block);
        blocks++;
        bytes += bytesOf(block);
        Invariant.check(
            before == 0 || compare(before, ms(block), seq(block)) < 0,
            "blocks of a row out of order");
        before = block;
      }
    }
    Invariant.check(blocks == blockCount, "blocks of a row miscounted");
    Invariant.check(bytes == blockBytes, "bytes of a stream's blocks miscounted");
  }
}
