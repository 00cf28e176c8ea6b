package io.vigil.core.memory;

import io.vigil.core.base.Arithmetic;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * What the data sets of one node hold, to the byte, and the limit they keep to. All allocators of a
 * node share one.
 */
public final class MemoryAccount {
  static final long LEAST_READ_BUFFER_BYTES = 2L << 20;
  private static final long SLAB_MARGIN_BYTES = 12 << 20;

  /** How many stored elements need a read buffer of each size. */
  private final TreeMap<Long, Integer> longElements = new TreeMap<>();

  private long headroomBytes;
  private long graceBytes;
  private long stateRoomBytes;
  private long withheldBytes;
  private long eventRoomBytes;
  private long usedBytes;
  private long committedBytes;
  private long limitBytes;
  private long ownLimitBytes;
  private long capBytes = Long.MAX_VALUE;
  private IntFunction<byte[]> source = byte[]::new;

  /**
   * @param limitBytes most bytes of pages that may be committed; {@link Long#MAX_VALUE} for no
   *     limit
   */
  public MemoryAccount(long limitBytes) {
    setLimitBytes(limitBytes);
  }

  /** Bytes of blocks in use, each counted with the size of its class. */
  public long usedBytes() {
    return usedBytes;
  }

  /** Bytes of pages held, in use or not, and of the data's Java objects. */
  public long committedBytes() {
    return committedBytes;
  }

  /** Most bytes of pages that may be committed. */
  public long limitBytes() {
    return limitBytes;
  }

  public void setLimitBytes(long bytes) {
    ownLimitBytes = bytes;
    cap(capBytes);
  }

  /** The limit without the {@link #cap}. */
  public long ownLimitBytes() {
    return ownLimitBytes;
  }

  /** Lowers the limit to that of a smaller node, which must hold the same data. */
  public void cap(long bytes) {
    capBytes = bytes;
    limitBytes = Math.min(ownLimitBytes, bytes);
    updateHeadroom();
  }

  /** What eviction leaves free of {@code limitBytes}, for partly filled slabs. */
  public static long marginBytes(long limitBytes) {
    return Math.max(limitBytes / 32, Math.min(SLAB_MARGIN_BYTES, limitBytes / 8));
  }

  /**
   * The limit for writes. A load holds each key or element of a collection in a buffer before it
   * stores it, and the longest may come last, so writes leave room for that buffer. In a large heap
   * they also leave what the overdraft lacks of 1/64 of the limit.
   */
  public long writeLimitBytes() {
    return limitBytes - headroomBytes + graceBytes - withheldBytes - eventRoomBytes;
  }

  /** The pages above which compaction releases free ones, even if writes could take more. */
  public long targetBytes() {
    return limitBytes - headroomBytes + graceBytes - stateRoomBytes - eventRoomBytes;
  }

  /**
   * Leaves room for state outside the keyspace. Loads ignore it.
   *
   * @param keptBytes the limit for writes does not fall below this
   */
  public void leaveRoom(long bytes, long keptBytes) {
    stateRoomBytes = bytes;
    withheldBytes = Arithmetic.clamp(Math.max(0, limitBytes - headroomBytes) - keptBytes, 0, bytes);
  }

  /** Keeps pages from writes, so that deletions and expiries can still add their events. */
  public void leaveRoomForEvents(boolean wanted) {
    long bytes = Math.min(Math.max(2L * Pages.PAGE_BYTES, overdraftBytes()), limitBytes / 4);
    eventRoomBytes = wanted ? bytes : 0;
  }

  /** The limit for the entries of event streams. */
  public long eventLimitBytes() {
    return writeLimitBytes() + eventRoomBytes;
  }

  /** The part of {@link #writeLimitBytes} that only a primary's stream may use. */
  public long graceBytes() {
    return graceBytes;
  }

  /** A replica gets a page of the overdraft, since its layout differs from its primary's. */
  public void grantGrace(boolean granted) {
    graceBytes = granted ? Pages.PAGE_BYTES : 0;
  }

  /** True if {@link #readBufferBytes} could not hold two copies of some stored element. */
  public boolean hasLongElements() {
    return !longElements.isEmpty() && 2 * longElements.lastKey() > readBufferBytes();
  }

  /** Counts a read buffer of {@code bytes}, or takes one back if negative. */
  void noteElement(long bytes) {
    longElements.merge(Math.abs(bytes), Long.signum(bytes), Integer::sum);
    longElements.remove(Math.abs(bytes), 0);
    updateHeadroom();
  }

  private void updateHeadroom() {
    long forElement = longElements.isEmpty() ? 0 : headroomFor(longElements.lastKey());
    headroomBytes = forElement + Math.max(0, limitBytes / 64 - overdraftBytes());
  }

  /**
   * How far a load may exceed the limit, since the same data can take a little more in another
   * order. It comes out of the reserve for buffers, which are idle meanwhile.
   */
  public long overdraftBytes() {
    return Arithmetic.clamp(limitBytes / 32, Pages.PAGE_BYTES, 32L << 20);
  }

  /** The buffer that a load may use for one element, however full the pages are. */
  public long readBufferBytes() {
    return Arithmetic.clamp(limitBytes / 32, LEAST_READ_BUFFER_BYTES, 32L << 20);
  }

  /** Bytes below the limit that loading an element of this length needs besides the element. */
  public long headroomFor(long elementBytes) {
    return Math.max(0, elementBytes - readBufferBytes());
  }

  /**
   * Says who makes the arrays of pages: given a length in bytes, a new one of zeros. By default
   * they are made when they are needed.
   */
  public void setSource(IntFunction<byte[]> source) {
    this.source = source;
  }

  byte[] newArray(int bytes) {
    return source.apply(bytes);
  }

  /** Counts Java objects that are part of the data, or gives them back if negative. */
  public void chargeObjects(long bytes) {
    use(bytes);
    commit(bytes);
  }

  void use(long bytes) {
    usedBytes += bytes;
  }

  void commit(long bytes) {
    committedBytes += bytes;
  }
}
