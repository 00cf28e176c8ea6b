package io.vigil.core.base;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * Free blocks shared by the output buffers of many connections, last in first out so that the one
 * still in the cache goes out next. Used by one thread at a time, like the buffers.
 *
 * <p>Large blocks are kept only as long as they are asked for. They serve again since the first
 * touch of fresh memory costs many times what filling it does, and clients that let much pile up
 * come in rows. The collector may take them before that, where memory runs out.
 */
public final class BlockPool {
  /** Blocks kept for later when nothing else is said: 4 MiB. */
  public static final int DEFAULT_BLOCKS = 256;

  private static final int BLOCKS_UNDER_PRESSURE = 16;

  /** Size of a large block, in bytes: a region of the collector, less an array's header. */
  static final int LARGE_BLOCK_BYTES = (4 << 20) - 16;

  /** Size of the block that keeps one long reply in one piece. */
  static final int WIDE_BLOCK_BYTES = 256 * 1024 - 16;

  private final byte[][] free;
  private byte[] freeWide;
  private boolean offersWide;
  private boolean mayCreateWide;
  private SoftReference<ArrayDeque<byte[]>> freeLarge = new SoftReference<>(null);
  private int count;
  private boolean largeWasAskedFor;
  private boolean pinned;

  public BlockPool() {
    this(DEFAULT_BLOCKS);
  }

  /** A pool that keeps at most {@code maxBlocks} free blocks; more are left to the collector. */
  public BlockPool(int maxBlocks) {
    this.free = new byte[maxBlocks][];
  }

  byte[] take() {
    if (count == 0) {
      return new byte[OutputBuffer.BLOCK_BYTES];
    }
    byte[] block = free[--count];
    free[count] = null;
    return block;
  }

  /** Drops most free blocks, which no budget counts. */
  void shrink() {
    while (count > BLOCKS_UNDER_PRESSURE) {
      free[--count] = null;
    }
  }

  byte[] takeLarge() {
    largeWasAskedFor = true;
    ArrayDeque<byte[]> blocks = freeLarge.get();
    return blocks == null || blocks.isEmpty() ? new byte[LARGE_BLOCK_BYTES] : blocks.pop();
  }

  /** For a transport that sends a long reply at once, and without a copy if it is in one piece. */
  public void offerWideBlock() {
    offersWide = true;
    mayCreateWide = true;
  }

  /** Null while it is in use. */
  byte[] takeWide() {
    byte[] block = freeWide == null && mayCreateWide ? new byte[WIDE_BLOCK_BYTES] : freeWide;
    freeWide = null;
    mayCreateWide = false;
    return block;
  }

  /**
   * Forgets free large blocks if none was asked for since the last call, and gives up on a wide
   * block that a slow client holds.
   */
  public void releaseLarge() {
    mayCreateWide = offersWide;
    if (!largeWasAskedFor) {
      freeLarge.clear();
    }
    largeWasAskedFor = false;
  }

  /** While pinned, blocks that come back are not reused: another thread may be reading them. */
  public void pin(boolean value) {
    pinned = value;
  }

  /** Takes back a block of any size. */
  void give(byte[] block) {
    if (pinned) {
      return;
    }
    if (block.length == LARGE_BLOCK_BYTES) {
      giveLarge(block);
    } else if (block.length == WIDE_BLOCK_BYTES) {
      freeWide = block;
    } else if (count < free.length) {
      free[count++] = block;
    }
  }

  private void giveLarge(byte[] block) {
    ArrayDeque<byte[]> blocks = freeLarge.get();
    if (blocks == null) {
      blocks = new ArrayDeque<>();
      freeLarge = new SoftReference<>(blocks);
    }
    blocks.push(block);
  }

  /** Blocks ready to be used, without the large ones. */
  public int freeBlocks() {
    return count;
  }
}
