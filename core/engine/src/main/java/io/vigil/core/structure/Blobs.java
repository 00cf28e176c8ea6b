package io.vigil.core.structure;

import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.memory.Pages;
import java.util.Arrays;

/**
 * Immutable byte strings of any length in paged memory. The owner keeps their handles, which are
 * never 0. While it is frozen, freed strings stay readable and none moves.
 */
public final class Blobs {
  private static final int LENGTH_BYTES = Short.BYTES;
  private static final int LONGEST_INLINE = Allocator.MAX_BLOCK_BYTES - LENGTH_BYTES;

  private final Allocator allocator;
  private final Pages pages;
  private final BigBytes big;
  private long bytes;

  /** Null unless frozen. */
  private long[] freed;

  private int freedCount;
  private long freedBytes;

  public Blobs(Allocator allocator) {
    this.allocator = allocator;
    this.pages = allocator.pages();
    this.big = new BigBytes(allocator);
  }

  /** Returns a block's address, or the negated root of a long string. */
  public long store(byte[] source, int offset, int length) {
    long handle;
    if (length > LONGEST_INLINE) {
      handle = -big.create(source, offset, length);
    } else {
      handle = allocator.allocate(LENGTH_BYTES + length);
      pages.putShort(handle, length);
      pages.copyIn(source, offset, handle + LENGTH_BYTES, length);
    }
    bytes += blockBytes(handle);
    return handle;
  }

  public int length(long handle) {
    return handle > 0 ? pages.getShort(handle) : (int) big.length(-handle);
  }

  /** The array that holds the string at {@link #offset}: its page, or a copy if it is long. */
  public byte[] array(long handle) {
    return handle > 0 ? pages.array(handle) : copy(handle);
  }

  public static int offset(long handle) {
    return handle > 0 ? Pages.index(handle) + LENGTH_BYTES : 0;
  }

  public byte[] copy(long handle) {
    return copy(handle, 0, length(handle));
  }

  public byte[] copy(long handle, int from, int length) {
    byte[] copy = new byte[length];
    if (handle > 0) {
      pages.copyOut(handle + LENGTH_BYTES + from, copy, 0, length);
    } else {
      big.read(-handle, from, copy, 0, length);
    }
    return copy;
  }

  public boolean equal(long handle, byte[] other, int offset, int length) {
    return handle > 0
        ? length(handle) == length && pages.equal(handle + LENGTH_BYTES, other, offset, length)
        : big.equal(-handle, other, offset, length);
  }

  public void free(long handle) {
    bytes -= blockBytes(handle);
    if (freed == null) {
      release(handle);
      return;
    }
    if (freedCount == freed.length) {
      freed = Arrays.copyOf(freed, 2 * freedCount);
    }
    freed[freedCount++] = handle;
    freedBytes += blockBytes(handle);
  }

  private void release(long handle) {
    if (handle > 0) {
      allocator.free(handle);
    } else {
      big.free(-handle);
    }
  }

  private long blockBytes(long handle) {
    return handle > 0 ? allocator.capacity(handle) : big.blockBytes(-handle);
  }

  /** Moves a string where the allocator asks for it, and returns its handle. */
  public long move(long handle) {
    if (freed != null) {
      return handle;
    }
    if (handle < 0) {
      for (int chunk = 0; chunk < big.chunkCount(-handle); chunk++) {
        big.moveChunk(-handle, chunk);
      }
      return -big.moveIndex(-handle);
    }
    if (!allocator.shouldMove(handle)) {
      return handle;
    }
    long moved = allocator.allocate(LENGTH_BYTES + length(handle));
    pages.copy(handle, moved, LENGTH_BYTES + length(handle));
    allocator.free(handle);
    return moved;
  }

  public long bytes() {
    return bytes;
  }

  public void freeze() {
    freed = new long[16];
  }

  /** Bytes of the strings that were freed since {@link #freeze}. */
  public long viewBytes() {
    return freedBytes;
  }

  public void thaw() {
    while (freedCount > 0) {
      release(freed[--freedCount]);
    }
    freed = null;
    freedBytes = 0;
  }
}
