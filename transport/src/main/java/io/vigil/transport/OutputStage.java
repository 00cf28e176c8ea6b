package io.vigil.transport;

import io.vigil.core.base.BlockPool;
import io.vigil.core.base.OutputBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Gathers the output of several connections in one direct buffer. Slices are only listed under the
 * core's lock, and copied after it is released.
 */
final class OutputStage implements OutputBuffer.SliceSink {
  private static final int MAX_SLICES = 1024;

  final ByteBuffer buffer;
  private final BlockPool pool;
  private final byte[][] arrays = new byte[MAX_SLICES][];
  private final int[] offsets = new int[MAX_SLICES];
  private final int[] lengths = new int[MAX_SLICES];
  private int slices;
  private int size;

  OutputStage(BlockPool pool, int capacity) {
    this.pool = pool;
    this.buffer = ByteBuffer.allocateDirect(capacity);
  }

  /** Under the lock. Another loop may drop a listed block, which must then not be refilled. */
  void begin() {
    size = 0;
    pool.pin(true);
  }

  int size() {
    return size;
  }

  int remaining() {
    return slices == MAX_SLICES ? 0 : buffer.capacity() - size;
  }

  @Override
  public boolean accept(byte[] array, int offset, int length) {
    arrays[slices] = array;
    offsets[slices] = offset;
    lengths[slices++] = length;
    size += length;
    return slices < MAX_SLICES;
  }

  /** Outside the lock. */
  void copy() {
    buffer.clear();
    for (int i = 0; i < slices; i++) {
      buffer.put(arrays[i], offsets[i], lengths[i]);
    }
    Arrays.fill(arrays, 0, slices, null);
    slices = 0;
  }

  /** Under the lock, after {@link #copy}. */
  void end() {
    pool.pin(false);
  }
}
