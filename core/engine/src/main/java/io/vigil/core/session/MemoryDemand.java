package io.vigil.core.session;

/**
 * The memory that a client needs to continue.
 *
 * @param bufferBytes free bytes of the budget
 * @param dataBytes bytes in the pages of the data
 */
public record MemoryDemand(long bufferBytes, long dataBytes) {
  public static MemoryDemand ofBuffers(long bytes) {
    return new MemoryDemand(bytes, 0);
  }

  public long totalBytes() {
    return bufferBytes + dataBytes;
  }
}
