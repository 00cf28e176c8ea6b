package io.vigil.core.session;

/**
 * The memory that a client needs to continue.
 *
 * @param bufferBytes free bytes of the budget
 * @param dataBytes bytes in the pages of {@code database}
 */
public record MemoryDemand(long bufferBytes, long dataBytes, int database) {
  public static MemoryDemand ofBuffers(long bytes) {
    return new MemoryDemand(bytes, 0, 0);
  }

  public long totalBytes() {
    return bufferBytes + dataBytes;
  }
}
