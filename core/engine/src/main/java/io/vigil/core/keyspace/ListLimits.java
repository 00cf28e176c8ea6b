package io.vigil.core.keyspace;

/**
 * How much goes into a node of a list, and which nodes are packed: {@code list-max-listpack-size}
 * and {@code list-compress-depth}. They hold for every list from its next change on.
 *
 * @param maxSize at least 0: so many elements (1 at least); -1 to -5: so many bytes, 4 KB and each
 *     time the double, of which a node takes {@link CollectionValues#SMALL_BYTES} at most
 * @param compressDepth how many nodes at either end are never packed; 0 to pack none
 * @param largeBytes an element this long is kept by itself, and so is one that fits no node
 */
public record ListLimits(int maxSize, int compressDepth, long largeBytes) {
  /** What Redis begins with. */
  public static final ListLimits DEFAULT = new ListLimits(-2, 0, 1L << 30);

  /** The same with another {@link #largeBytes}. */
  public ListLimits withLargeBytes(long bytes) {
    return new ListLimits(maxSize, compressDepth, bytes);
  }

  public boolean isLarge(int length) {
    return length >= largeBytes;
  }

  /** True if a node of so many elements may have one more, and then be so many bytes long. */
  public boolean admits(int elements, long bytes) {
    if (maxSize >= 0) {
      return elements < Math.max(maxSize, 1) && bytes <= CollectionValues.SMALL_BYTES;
    }
    return bytes <= (maxSize == -1 ? 4096 : CollectionValues.SMALL_BYTES);
  }
}
