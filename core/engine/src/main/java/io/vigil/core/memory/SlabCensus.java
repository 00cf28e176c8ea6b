package io.vigil.core.memory;

import io.vigil.core.base.Arithmetic;

/** Counts blocks by size class, to tell how many slabs one allocator would need for them. */
public final class SlabCensus {
  private final long[] blocks = new long[SizeClasses.COUNT];

  /** Adds the blocks that {@code allocator} has in use, or subtracts them if {@code sign} is -1. */
  public void add(Allocator allocator, int sign) {
    for (int sizeClass = 0; sizeClass < blocks.length; sizeClass++) {
      blocks[sizeClass] += sign * allocator.blocksOfClass(sizeClass);
    }
  }

  /** Bytes of the blocks themselves. */
  public long blockBytes() {
    long bytes = 0;
    for (int sizeClass = 0; sizeClass < blocks.length; sizeClass++) {
      bytes += blocks[sizeClass] * SizeClasses.bytes(sizeClass);
    }
    return bytes;
  }

  /** Bytes of pages that these blocks take, partly filled slabs included. */
  public long pageBytes() {
    long slabs = 0;
    for (int sizeClass = 0; sizeClass < blocks.length; sizeClass++) {
      slabs += Arithmetic.ceilDiv(blocks[sizeClass], SizeClasses.blocksPerSlab(sizeClass));
    }
    return slabs * (Pages.PAGE_BYTES / SlabPool.SLABS_PER_PAGE);
  }
}
