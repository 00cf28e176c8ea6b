package io.vigil.transport;

import io.vigil.core.base.Arithmetic;

/** Heap set aside so that a node can report and clean up after an {@link OutOfMemoryError}. */
public final class HeapReserve {
  /** G1 reuses only whole regions, and gives an array of half a region one to itself. */
  private static final int HALF_SERVER_REGION_BYTES = 1 << 20;

  @SuppressWarnings("UnusedVariable") // It only occupies memory.
  private volatile byte[] reserve;

  private HeapReserve(int bytes) {
    reserve = new byte[bytes];
  }

  /** For a JVM started by Vigil's launcher, which sets the region size. */
  public static HeapReserve forServer() {
    return new HeapReserve(HALF_SERVER_REGION_BYTES);
  }

  /**
   * For an application's JVM, where a region is 1/2048 of the heap rounded up to a power of two.
   */
  public static HeapReserve forEmbeddedNode() {
    return new HeapReserve(
        Arithmetic.clamp(Runtime.getRuntime().maxMemory() / 2048, 1 << 19, 16 << 20));
  }

  /** For an embedded proxy, which instead waits until {@link #isHeapFull} is false. */
  public static HeapReserve none() {
    return new HeapReserve(0);
  }

  /** True if not even a reserve can be allocated now. */
  public boolean isHeapFull() {
    try {
      reserve = new byte[2 * HALF_SERVER_REGION_BYTES];
      release();
      return false;
    } catch (OutOfMemoryError full) {
      return true;
    }
  }

  /** Frees the reserve without allocating. */
  public void release() {
    reserve = null;
  }
}
