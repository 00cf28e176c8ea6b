package io.vigil.core.structure;

import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * A dense array of fixed-size rows in paged memory. A row lies within one block, and its address is
 * valid until the next change. A {@link #freeze frozen} view shares the blocks, which a writer then
 * copies.
 */
public final class Rows {
  private static final int LEAST_BLOCK_BYTES = 1024;
  private static final int USUAL_BLOCK_BYTES = 4352;

  private final Allocator allocator;
  private final Pages pages;
  private final int rowBytes;
  private final int shift;
  private long[] blocks = new long[1];
  private int blockCount;
  private int count;

  /** The first block grows with its rows, so that a few rows take little. */
  private int firstBlockRows;

  private Rows view;

  /** Of a view: the rows that it was taken from, and its first block that is still held. */
  private Rows origin;

  private int firstHeld;
  private long viewBytes;

  /** {@code rowBytes} is at most {@link Allocator#MAX_BLOCK_BYTES}. */
  public Rows(Allocator allocator, int rowBytes) {
    this.allocator = allocator;
    this.pages = allocator.pages();
    this.rowBytes = rowBytes;
    this.shift = leastWastefulShift(rowBytes);
  }

  private static int leastWastefulShift(int rowBytes) {
    int best = 0;
    for (int shift = 1; rowBytes << shift <= Allocator.MAX_BLOCK_BYTES; shift++) {
      int bytes = rowBytes << shift;
      long bestBytes = (long) Allocator.blockBytes(rowBytes << best) << (shift - best);
      if (rowBytes << best < LEAST_BLOCK_BYTES
          || Allocator.blockBytes(bytes) < bestBytes + (bytes <= USUAL_BLOCK_BYTES ? 1 : 0)) {
        best = shift;
      }
    }
    return best;
  }

  public int count() {
    return count;
  }

  /** For reading. */
  public long address(int row) {
    return blocks[row >>> shift] + (long) (row & (1 << shift) - 1) * rowBytes;
  }

  /** For writing. */
  public long writable(int row) {
    int block = row >>> shift;
    if (isShared(block)) {
      relocate(block, blockBytes(block));
    }
    return address(row);
  }

  public int getInt(int row, int offset) {
    return pages.getInt(address(row) + offset);
  }

  public void putInt(int row, int offset, int value) {
    pages.putInt(writable(row) + offset, value);
  }

  public long getLong(int row, int offset) {
    return pages.getLong(address(row) + offset);
  }

  public void putLong(int row, int offset, long value) {
    pages.putLong(writable(row) + offset, value);
  }

  /** Appends a row whose bytes are all {@code fill}, and returns its number. */
  public int add(int fill) {
    int block = count >>> shift;
    if (block == blockCount) {
      if (block == blocks.length) {
        blocks = Arrays.copyOf(blocks, 2 * block);
      }
      firstBlockRows = block == 0 ? 1 : firstBlockRows;
      blocks[blockCount++] = allocator.allocate(blockBytes(block));
    } else if (block == 0 && count == firstBlockRows) {
      relocate(0, 2 * blockBytes(0));
      firstBlockRows *= 2;
    }
    pages.fill(writable(count), rowBytes, fill);
    return count++;
  }

  /** Removes a row. The last one takes its place. */
  public void remove(int row) {
    if (row != count - 1) {
      long target = writable(row);
      pages.copy(address(count - 1), target, rowBytes);
    }
    count--;
    if (count <= (blockCount - 1) << shift) {
      drop(--blockCount);
    }
  }

  private int blockBytes(int block) {
    return block == 0 ? firstBlockRows * rowBytes : rowBytes << shift;
  }

  private boolean isShared(int block) {
    return view != null
        && block >= view.firstHeld
        && block < view.blockCount
        && view.blocks[block] == blocks[block];
  }

  private void relocate(int block, int bytes) {
    long moved = allocator.allocate(bytes);
    pages.copy(blocks[block], moved, blockBytes(block));
    drop(block);
    blocks[block] = moved;
  }

  private void drop(int block) {
    if (isShared(block)) {
      viewBytes += allocator.capacity(blocks[block]);
    } else {
      allocator.free(blocks[block]);
    }
    blocks[block] = 0;
  }

  // ---- Snapshots ----

  /** A read-only view of the present rows, until {@link #thaw}. There is one at a time. */
  public Rows freeze() {
    view = new Rows(allocator, rowBytes);
    view.origin = this;
    view.blocks = Arrays.copyOf(blocks, blockCount);
    view.blockCount = blockCount;
    view.count = count;
    return view;
  }

  /** Of a view: the rows before {@code row} will not be read again. */
  public void releaseBefore(int row) {
    int end = row >= count ? blockCount : row >>> shift;
    for (; firstHeld < end; firstHeld++) {
      if (firstHeld >= origin.blockCount || !origin.isShared(firstHeld)) {
        origin.viewBytes -= allocator.capacity(blocks[firstHeld]);
        allocator.free(blocks[firstHeld]);
      }
    }
  }

  /** Ends the view, if there is one. */
  public void thaw() {
    if (view != null) {
      view.releaseBefore(view.count);
      view = null;
    }
  }

  /** Bytes that only the view still needs. */
  public long viewBytes() {
    return viewBytes;
  }

  // ---- Memory ----

  public long bytes() {
    return blockCount == 0
        ? 0
        : Allocator.blockBytes(blockBytes(0))
            + (long) (blockCount - 1) * Allocator.blockBytes(rowBytes << shift);
  }

  /** Moves a few blocks where the allocator asks for it; returns the next cursor, 0 at the end. */
  public int moveStep(int cursor) {
    int end = Math.min(blockCount, cursor + 4);
    for (int block = cursor; block < end; block++) {
      if (allocator.shouldMove(blocks[block]) && !isShared(block)) {
        relocate(block, blockBytes(block));
      }
    }
    return end >= blockCount ? 0 : end;
  }

  /** Removes the rows of the last {@code units} blocks; returns how many blocks there were. */
  public long reclaim(long units) {
    int freed = (int) Math.min(units, blockCount);
    for (int i = 0; i < freed; i++) {
      drop(--blockCount);
    }
    count = Math.min(count, blockCount << shift);
    return freed;
  }

  public Rows copyTo(Allocator other) {
    Rows copy = new Rows(other, rowBytes);
    for (int row = 0; row < count; row++) {
      copy.pages.copyFrom(pages, address(row), copy.address(copy.add(0)), rowBytes);
    }
    return copy;
  }
}
