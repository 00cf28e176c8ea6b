package io.vigil.lua;

import io.vigil.lua.value.LuaError;

/**
 * How much memory an engine's values need. Whoever allocates says so here; nobody says what became
 * garbage. So every time that a certain amount was allocated, the values that can still be reached
 * are counted anew, as a collector would mark them, and if they exceed the limit the script gets an
 * error. Between two counts the limit can be exceeded by a sixteenth.
 *
 * <p>A count cannot reach what a native function is still building. So all that it allocates counts
 * as live until it returns, unless it is released.
 */
final class MemoryAccount {
  private static final long SMALLEST_STEP = 1 << 20;
  private static final long NEGLIGIBLE_BYTES = 1 << 16;
  private static final String FULL = "not enough memory";

  /** Counts what can be reached. */
  interface Census {
    /**
     * The bytes that can be reached.
     *
     * @param allocatedBytes how many were allocated since the last count: work, as the count is
     */
    long reachableBytes(long allocatedBytes);
  }

  private final Census census;
  private long limitBytes;
  private long countedBytes;
  private long sinceBytes;
  private boolean inNative;
  private long nativeBytes;
  private long stepBytes = SMALLEST_STEP;

  MemoryAccount(Census census, long limitBytes) {
    this.census = census;
    this.limitBytes = limitBytes;
  }

  void setLimit(long bytes) {
    limitBytes = bytes;
    stepBytes = SMALLEST_STEP;
  }

  /**
   * Says that bytes are about to be allocated.
   *
   * @throws LuaError if they would exceed the limit
   */
  void charge(long bytes) {
    sinceBytes += bytes;
    if (sinceBytes > stepBytes) {
      recount(bytes);
    }
    nativeBytes += bytes;
  }

  /** Says that bytes which the running native function was charged for are garbage. */
  void release(long bytes) {
    nativeBytes = Math.max(0, nativeBytes - bytes);
  }

  /** Brings the next count closer, for bytes that may be allocated without a charge. */
  void expect(long bytes) {
    sinceBytes += bytes;
  }

  /** A native function begins, or resumes with the bytes that it held while it waited. */
  void enterNative(long heldBytes) {
    inNative = true;
    nativeBytes = heldBytes;
  }

  void leaveNative() {
    inNative = false;
  }

  private void recount(long bytes) {
    countedBytes = census.reachableBytes(sinceBytes);
    sinceBytes = bytes;
    long room = limitBytes - countedBytes - (inNative ? nativeBytes : 0);
    if (bytes > room) {
      sinceBytes = 0;
      stepBytes = Math.max(SMALLEST_STEP, limitBytes / 64);
      throw new LuaError(FULL);
    }
    long pace = Math.max(countedBytes, limitBytes / 8);
    stepBytes = Math.max(Math.max(SMALLEST_STEP, limitBytes / 16), Math.min(pace, room));
    stepBytes += bytes;
  }

  /** What was counted last and was allocated since, garbage included unless it may be much. */
  long estimatedBytes() {
    return sinceBytes > NEGLIGIBLE_BYTES ? count() : countedBytes + sinceBytes;
  }

  /** Counts now. */
  long count() {
    countedBytes = census.reachableBytes(sinceBytes);
    sinceBytes = 0;
    return countedBytes;
  }
}
