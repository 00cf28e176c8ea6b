package io.vigil.core.base;

/**
 * One node's budget for data pages and everything else that grows with client input. Buffers have a
 * reserve of their own and borrow what the data leave free.
 *
 * <pre>
 *   |------------ data limit ------------|-- reserve --|
 *   |---- data pages ----|---- free ----|-- buffers ---|
 *                        |--------- capacity ----------|
 * </pre>
 */
public final class MemoryBudget {
  /** Requests and replies up to this size may use the memory below {@link #floorBytes}. */
  public static final int SMALL_BYTES = 16 * 1024;

  /** Redis's error, on which clients match. */
  public static final String OOM = "OOM command not allowed when used memory > 'maxmemory'.";

  private static final long MIB = 1 << 20;
  private static final long UNLIMITED = 1L << 56;
  private static final long REGION_BYTES = 2 * MIB;
  private static final int ARRAY_HEADER_BYTES = 16;

  /** Null for a budget without limit. */
  private Usage usage;

  private long chargedBytes;
  private long stateBytes;

  /** The parts of a node that count their own memory instead of calling {@link #charge}. */
  public interface Usage {
    long dataLimitBytes();

    long pageBytes();

    long serverBufferBytes();

    /** See {@link MemoryBudget#growFor}. */
    default void growFor(long bytes) {}
  }

  public void bind(Usage value) {
    usage = value;
  }

  /**
   * Heap taken by a byte array: none spans G1 regions, and from half a region on it gets whole
   * ones.
   */
  public static long arrayBytes(long length) {
    long bytes = length + ARRAY_HEADER_BYTES;
    if (bytes < REGION_BYTES / 16) {
      return length;
    }
    return bytes < REGION_BYTES / 2
        ? REGION_BYTES / (REGION_BYTES / bytes)
        : Arithmetic.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES;
  }

  /** One request or reply needs so much. A proxy's budget then grows; a node's is fixed. */
  public void growFor(long bytes) {
    if (usage != null) {
      usage.growFor(bytes);
    }
  }

  /** Counts memory as used, or as free again if {@code bytes} is negative. */
  public void charge(long bytes) {
    chargedBytes += bytes;
  }

  /**
   * As {@link #charge}, for state outside the keyspace: scripts, functions, users and settings.
   *
   * @param spareBytes further heap that the data should leave free for it, as for copies in a save
   */
  public void chargeState(long bytes, long spareBytes) {
    chargedBytes += bytes;
    stateBytes += bytes + spareBytes;
  }

  /** The heap that state outside the keyspace needs, with its spare bytes. */
  public long stateBytes() {
    return stateBytes;
  }

  /** The part of the data limit that goes to that state, so that it does not use up the reserve. */
  public long stateRoomBytes() {
    return Math.max(0, Math.min(stateBytes - reserveBytes() / 4, dataLimitBytes() / 2));
  }

  public long dataLimitBytes() {
    return usage == null ? UNLIMITED : Math.min(UNLIMITED, usage.dataLimitBytes());
  }

  /** The part of the budget that data never take. */
  public long reserveBytes() {
    return Arithmetic.clamp(dataLimitBytes() / 16, 4 * MIB, 64 * MIB);
  }

  public long totalBytes() {
    return dataLimitBytes() + reserveBytes();
  }

  /**
   * What the data leave for buffers. A load's overdraft beyond 4 MiB takes up to half of the
   * reserve.
   */
  public long capacityBytes() {
    return capacityBeside(usage == null ? 0 : usage.pageBytes());
  }

  public long capacityBeside(long pageBytes) {
    long free = dataLimitBytes() - pageBytes;
    return free >= 0
        ? borrowable(free) + reserveBytes()
        : reserveBytes() - Arithmetic.clamp(-free - 4 * MIB, 0, reserveBytes() / 2);
  }

  /** An eighth of what is borrowed goes to the collector, which packs buffers worse than pages. */
  public static long borrowable(long pageBytes) {
    return pageBytes / 8 * 7;
  }

  public long bufferBytes() {
    return chargedBytes + (usage == null ? 0 : usage.serverBufferBytes());
  }

  /** The buffers without the backlog and the AOF, which a write to disk can free. */
  public long chargedBytes() {
    return chargedBytes;
  }

  /** Negative while the budget is overdrawn. */
  public long freeBytes() {
    return capacityBytes() - bufferBytes();
  }

  /** The most that the slow log or another in-memory log may hold, whatever its length limit. */
  public long logBytes() {
    return reserveBytes() / 4;
  }

  /** Free memory that is kept for small requests. */
  public long floorBytes() {
    return reserveBytes() / 8;
  }

  /** The most that one large allocation may take now. */
  public long availableBytes() {
    return freeBytes() - floorBytes();
  }

  /** How much buffers may grow before backpressure starts. */
  public long slackBytes() {
    long capacity = capacityBytes();
    return capacity - bufferBytes() - Math.max(capacity / 4, reserveBytes() / 8 * 5);
  }

  /**
   * True if there is room for a copy that only a failover needs. A full cache is often under
   * pressure, so copies of ordinary values may use part of the reserve.
   */
  public boolean mayKeepCopy(long bytes) {
    return 3 * bytes <= slackBytes()
        || (bytes <= reserveBytes() / 4 && bytes <= availableBytes() - floorBytes());
  }

  public boolean isUnderPressure() {
    return slackBytes() < 0;
  }

  /** The error for state that does not fit; {@code limit} is a sentence. */
  public String refusal(String limit) {
    return refusal() + " " + limit;
  }

  /** The error for a request that does not fit. */
  public String refusal() {
    return OOM + " The request does not fit in vigil_memory_budget (" + totalBytes() + " bytes).";
  }
}
