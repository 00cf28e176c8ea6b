package io.vigil.core.base;

import java.io.IOException;
import java.util.zip.Checksum;

/**
 * Bytes on their way out of one connection: a queue of slices. Small writes are packed into blocks
 * taken from a pool; an immutable array that many connections send (a block of the replication
 * stream) is queued by reference; a gap holds the place of a few bytes that are known only later.
 *
 * <pre>
 *   head (being written out)                               tail (being filled)
 *   [ own block ][ shared slice ][ own block | gap | same block ] ... [ own block  | free ]
 * </pre>
 *
 * <p>A block goes back to the pool as soon as its bytes have been consumed, so an idle connection
 * holds none. Of a client that does not read, much piles up, and would be copied by the collector
 * once as it grows old; so behind {@value #LARGE_FROM_BYTES} pending bytes blocks are as large as
 * what the collector leaves where it is. Used by one thread at a time.
 *
 * <p>A single command may answer with more than there is memory. Such a buffer overflows: it drops
 * everything after the last {@link #mark}, and whatever follows until {@link #resume}.
 */
public final class OutputBuffer {
  /** Size of a packed block, in bytes: Redis's static reply buffer. */
  public static final int BLOCK_BYTES = 16 * 1024;

  /** From this size on, a reply is worth a system call of its own. */
  public static final int LONG_REPLY_BYTES = 32 * 1024;

  /** Pending bytes behind which blocks are large. */
  static final int LARGE_FROM_BYTES = 1 << 20;

  /** The same for a buffer with its own pool, where a large block would be mostly empty. */
  private static final int UNPOOLED_LARGE_FROM_BYTES = 32 << 20;

  private static final int MIN_BLOCK_BYTES = 256;
  private static final int COMPACT_BYTES = 128;

  /** A block that holds this much changes buffers instead of being copied. */
  private static final int HANDED_OVER_BYTES = BLOCK_BYTES / 4 * 3;

  /** The heap taken by a slice, and by the header of its array. */
  private static final int SLICE_BYTES = 64;

  private final BlockPool pool;
  private int largeFromBytes = LARGE_FROM_BYTES;

  /** Null for a buffer whose owner accounts for it. */
  private MemoryBudget budget;

  private long chargedBytes;
  private long markedBytes;
  private long droppedBytes;

  /** Null for a buffer that never overflows. */
  private Bound bound;

  private boolean discarding;
  private boolean overflown;
  private Slice head;
  private Slice tail;

  /** The slice of a block that has been sent, so that the next reply allocates nothing. */
  private Slice spare;

  // The latest slice of SharedBytes while it is queued, and where it ends in the output.
  private Slice lastShared;
  private long sharedEnd;

  private int slices;
  private long pendingBytes;
  private long heldBytes;
  private long consumedBytes;
  private long heldFrom = Long.MAX_VALUE;

  /** Part of an array. A block cut in two by a gap belongs to its last slice. */
  private static final class Slice {
    byte[] array;
    int position;
    int limit;

    /** Bytes of memory that this slice keeps. */
    int held;

    /** True while the rest of the block is written into. */
    boolean open;

    boolean fromPool;
    boolean removed;
    int charged;
    SharedBytes shared;
    Loan loan;
    Slice next;
  }

  /** Tells the owner of a shared array when it may fill it again. */
  public static final class Loan {
    private int slices;

    /** Stays false once a slice was dropped unsent, since another thread may be copying it. */
    public boolean isReturned() {
      return slices == 0;
    }
  }

  /** Says how much may be pending before another block is taken. */
  @FunctionalInterface
  public interface Bound {
    long mostPendingBytes();
  }

  /** The place of bytes that are given later, by {@link #fill}. */
  public static final class Gap {
    private final Slice slice = new Slice();
  }

  /** A buffer with a pool of its own. */
  public OutputBuffer() {
    this(new BlockPool(1));
    largeFromBytes = UNPOOLED_LARGE_FROM_BYTES;
  }

  public OutputBuffer(BlockPool pool) {
    this(pool, false);
  }

  private OutputBuffer(BlockPool pool, boolean discarding) {
    this.pool = pool;
    this.discarding = discarding;
  }

  /**
   * Lets the buffer overflow instead of growing without end, once more bytes are pending than
   * {@code most} says.
   */
  public void bound(Bound most) {
    if (bound != most) { // To read is cheaper than to tell the collector.
      bound = most;
    }
  }

  /** Charges new blocks to {@code value}, and takes smaller ones while that is under pressure. */
  public void budget(MemoryBudget value) {
    budget = value;
  }

  /** Returns everything charged to the budget, and stops charging. */
  public void leaveBudget() {
    for (Slice slice = head; slice != null; slice = slice.next) {
      refund(slice);
    }
    budget = null;
  }

  public long chargedBytes() {
    return chargedBytes;
  }

  private void charge(Slice slice, int arrayBytes) {
    if (budget != null) {
      slice.charged = arrayBytes + SLICE_BYTES;
      chargedBytes += slice.charged;
      budget.charge(slice.charged);
    }
  }

  private void refund(Slice slice) {
    if (slice.charged > 0) {
      chargedBytes -= slice.charged;
      budget.charge(-slice.charged);
      slice.charged = 0;
      if (slice.shared != null) {
        slice.shared.release(budget);
        lastShared = lastShared == slice ? null : lastShared;
      }
    }
  }

  /** Marks the end of complete replies, which an overflow keeps. */
  public void mark() {
    markedBytes = writtenBytes();
  }

  /** Bytes lost since the buffer overflowed: the size of the reply that did not fit. */
  public long droppedBytes() {
    return droppedBytes;
  }

  /** Accepts writes again after an overflow, at the mark. */
  public void resume() {
    overflown = false;
    discarding = false;
  }

  /** Frees everything pending and ignores further writes. */
  public void discard() {
    markedBytes = 0;
    overflow();
  }

  /** Keeps what is pending, and ignores further writes. */
  public void seal() {
    if (tail != null) {
      tail.open = false;
    }
    discarding = true;
  }

  /** True once more was written than there was room for. */
  public boolean isOverflown() {
    return overflown;
  }

  /** True while writes are ignored, so that there is no point in producing more. */
  public boolean isDiscarding() {
    return discarding;
  }

  /** An empty buffer on the same pool, for bytes that will be moved to this one. */
  public OutputBuffer newStaging() {
    OutputBuffer staging = newSibling();
    staging.largeFromBytes = UNPOOLED_LARGE_FROM_BYTES;
    return staging;
  }

  /** An empty buffer on the same pool, for another connection. */
  public OutputBuffer newSibling() {
    return new OutputBuffer(pool);
  }

  /** A buffer that forgets what is written to it and stays empty. */
  public static OutputBuffer discarding() {
    return new OutputBuffer(new BlockPool(1), true);
  }

  /**
   * Makes room for {@code bytes} more (at most {@link #BLOCK_BYTES}) in one array: write at {@link
   * #tailPosition}.
   */
  public byte[] reserve(int bytes) {
    Slice slice = tail;
    if (slice == null || !slice.open || slice.array.length - slice.limit < bytes) {
      slice = appendBlock(newArray(bytes));
    }
    return slice.array;
  }

  /** Index in the array that {@link #reserve} returned at which to write. */
  public int tailPosition() {
    return tail.limit;
  }

  /** Says that the array was written up to {@code position}, exclusive. */
  public void advanceTo(int position) {
    if (discarding) {
      droppedBytes += position - tail.limit;
      return;
    }
    pendingBytes += position - tail.limit;
    tail.limit = position;
  }

  /** A reply of about {@code bytes} follows: a long one is kept in one array if that is cheap. */
  public void expect(long bytes) {
    if (bytes < LONG_REPLY_BYTES
        || bytes > BlockPool.WIDE_BLOCK_BYTES
        || tail != null
        || discarding
        || (bound != null && bound.mostPendingBytes() < BlockPool.WIDE_BLOCK_BYTES)
        || (budget != null && budget.slackBytes() < BlockPool.WIDE_BLOCK_BYTES)) {
      return;
    }
    byte[] block = pool.takeWide();
    if (block != null) {
      appendBlock(block);
    }
  }

  private Slice appendBlock(byte[] array) {
    Slice slice = spare == null ? new Slice() : spare;
    spare = null;
    slice.fromPool = array.length >= BLOCK_BYTES;
    charge(slice, array.length);
    slice.array = array;
    slice.open = true;
    slice.held = slice.array.length;
    heldBytes += slice.held;
    append(slice);
    return slice;
  }

  private byte[] newArray(int bytes) {
    long room = Long.MAX_VALUE;
    if (bound != null && pendingBytes > MemoryBudget.SMALL_BYTES && !discarding) {
      room = bound.mostPendingBytes() - pendingBytes;
      if (room <= 0) {
        overflow();
      }
    }
    long slack = budget == null ? Long.MAX_VALUE : budget.slackBytes();
    if (slack < 0) {
      pool.shrink();
    }
    if (pendingBytes >= largeFromBytes
        && Math.min(room, slack) > 8L * BlockPool.LARGE_BLOCK_BYTES
        && !discarding) {
      return pool.takeLarge();
    }
    long needed = Math.max(Math.max(bytes, MIN_BLOCK_BYTES), Math.min(pendingBytes, chargedBytes));
    return slack < 0 && needed < BLOCK_BYTES && !discarding ? new byte[(int) needed] : pool.take();
  }

  private void truncate(long keptBytes) {
    Slice last = head;
    long left = keptBytes;
    while (left > last.limit - last.position) {
      left -= last.limit - last.position;
      last = last.next;
    }
    last.limit = last.position + (int) left;
    last.open = false;
    // Not returned to the pool: a block that a gap has split may also hold kept bytes.
    for (Slice slice = last.next; slice != null; slice = slice.next) {
      forget(slice);
    }
    last.next = null;
    tail = last;
    pendingBytes = keptBytes;
  }

  private void overflow() {
    long kept = Arithmetic.clamp(markedBytes - consumedBytes, 0, pendingBytes);
    droppedBytes = pendingBytes - kept;
    if (kept == 0) {
      clear();
    } else {
      truncate(kept);
    }
    discarding = true;
    overflown = true;
  }

  private void append(Slice slice) {
    if (tail == null) {
      head = slice;
    } else {
      tail.open = false;
      tail.next = slice;
    }
    tail = slice;
    slices++;
  }

  public void write(byte value) {
    byte[] array = reserve(1);
    int at = tail.limit;
    array[at] = value;
    advanceTo(at + 1);
  }

  public void write(byte[] source, int offset, int length) {
    if (discarding) {
      droppedBytes += length;
      return;
    }
    int from = offset;
    int left = length;
    while (left > 0) {
      reserve(1);
      int part = Math.min(left, tail.array.length - tail.limit);
      System.arraycopy(source, from, tail.array, tail.limit, part);
      advanceTo(tail.limit + part);
      from += part;
      left -= part;
    }
  }

  public void write(byte[] source) {
    write(source, 0, source.length);
  }

  /**
   * Queues a slice by reference. The bytes must never change. A slice that goes on where the last
   * one ended joins it.
   */
  public void writeShared(byte[] source, int offset, int length) {
    writeShared(source, offset, length, null);
  }

  /** The same for bytes that stay as they are until {@code loan}, one per array, is returned. */
  public void writeShared(byte[] source, int offset, int length, Loan loan) {
    if (length == 0 || discarding) {
      return;
    }
    if (tail != null && tail.array == source && tail.limit == offset && !tail.open) {
      tail.limit += length;
      tail.held += length;
      pendingBytes += length;
      heldBytes += length;
      return;
    }
    Slice slice = new Slice();
    place(slice, source, offset, length);
    if (loan != null) {
      slice.loan = loan;
      loan.slices++;
    }
    append(slice);
  }

  /**
   * Queues bytes by reference. A buffer without a budget copies them, so that its bound applies.
   */
  public void writeShared(SharedBytes bytes) {
    writeShared(bytes, 0, bytes.array.length);
  }

  /** The same for a part, which joins the last slice if it continues that. */
  public void writeShared(SharedBytes bytes, int offset, int length) {
    if (budget == null || discarding) {
      write(bytes.array, offset, length);
      return;
    }
    Slice slice = lastShared;
    if (slice == null
        || slice.shared != bytes
        || slice.limit != offset
        || sharedEnd != writtenBytes()) {
      slice = gap().slice;
      lastShared = slice;
      place(slice, bytes.array, offset, 0);
      slice.shared = bytes;
      bytes.retain(budget);
    }
    int share = Arithmetic.ceilDiv(length, bytes.receivers);
    slice.limit += length;
    slice.held += share;
    pendingBytes += length;
    heldBytes += share;
    sharedEnd = writtenBytes();
  }

  private void place(Slice slice, byte[] source, int offset, int length) {
    slice.array = source;
    slice.position = offset;
    slice.limit = offset + length;
    slice.held = length;
    pendingBytes += length;
    heldBytes += length;
  }

  /** Leaves a gap here. Nothing behind it may be consumed before it has been filled. */
  public Gap gap() {
    Gap gap = new Gap();
    if (discarding) {
      return gap;
    }
    Slice before = tail;
    boolean split = before != null && before.open && before.limit < before.array.length;
    append(gap.slice);
    charge(gap.slice, SLICE_BYTES);
    if (split) {
      // What follows goes on in the same block, so that many gaps do not take a block each.
      Slice rest = new Slice();
      rest.array = before.array;
      rest.position = before.limit;
      rest.limit = before.limit;
      rest.held = before.held;
      rest.fromPool = before.fromPool;
      rest.open = true;
      rest.charged = before.charged;
      before.charged = 0;
      before.held = 0;
      before.fromPool = false;
      append(rest);
    }
    return gap;
  }

  /**
   * Puts {@code bytes}, which must never change, into a gap of this buffer. Does nothing when the
   * gap went with a {@link #clear}.
   */
  public void fill(Gap gap, byte[] bytes) {
    if (!discarding && !gap.slice.removed) {
      place(gap.slice, bytes, 0, bytes.length);
    }
  }

  /** Bytes not yet consumed. */
  public long pendingBytes() {
    return pendingBytes;
  }

  /** Keeps bytes from being sent, from {@code position} (as {@link #writtenBytes} counts) on. */
  public void holdFrom(long position) {
    heldFrom = position;
  }

  /** Moves a few pending bytes out of their block, which can serve others while they wait. */
  public void compact() {
    Slice slice = head;
    if (slice == null || slice != tail || !slice.fromPool || pendingBytes > COMPACT_BYTES / 2) {
      return;
    }
    byte[] small = new byte[COMPACT_BYTES];
    int length = peek(small, 0, small.length);
    removeHead();
    appendBlock(small).limit = length;
  }

  public void releaseHold() {
    heldFrom = Long.MAX_VALUE;
  }

  public boolean isHeld() {
    return heldFrom != Long.MAX_VALUE;
  }

  /** Ends the hold, and forgets the held bytes from {@code position} on. */
  public void releaseUpTo(long position) {
    if (position == consumedBytes) {
      clear();
    } else if (position < writtenBytes()) {
      truncate(position - consumedBytes);
    }
    releaseHold();
  }

  /** Pending bytes before the hold: all that a transport may send. */
  public long sendableBytes() {
    return Math.min(pendingBytes, heldFrom - consumedBytes);
  }

  /** Bytes written so far, consumed or not. */
  public long writtenBytes() {
    return consumedBytes + pendingBytes;
  }

  /** Bytes consumed so far: what went out. */
  public long consumedBytes() {
    return consumedBytes;
  }

  /** Slices not yet consumed. */
  public int blockCount() {
    return slices;
  }

  /**
   * Bytes of memory the queue holds: whole blocks of its own, and shared slices as their length.
   */
  public long heldBytes() {
    return heldBytes;
  }

  public boolean isEmpty() {
    return pendingBytes == 0;
  }

  /** Array of the first pending slice; only when not empty. */
  public byte[] headArray() {
    dropEmptyHead();
    return head.array;
  }

  public int headOffset() {
    dropEmptyHead();
    return head.position;
  }

  public int headLength() {
    dropEmptyHead();
    return head.limit - head.position;
  }

  private void dropEmptyHead() {
    while (head.position == head.limit && head != tail) {
      removeHead();
    }
  }

  /**
   * Copies up to {@code length} pending bytes, from the first on, without consuming them; returns
   * how many.
   */
  public int peek(byte[] target, int offset, int length) {
    return peek(0, target, offset, length);
  }

  /** The same after the first {@code skipped} pending bytes. */
  public int peek(long skipped, byte[] target, int offset, int length) {
    int done = 0;
    long toSkip = skipped;
    for (Slice slice = head; slice != null && done < length; slice = slice.next) {
      int from = slice.position + (int) Math.min(toSkip, slice.limit - slice.position);
      toSkip -= from - slice.position;
      int part = Math.min(length - done, slice.limit - from);
      if (part > 0) {
        System.arraycopy(slice.array, from, target, offset + done, part);
        done += part;
      }
    }
    return done;
  }

  /** Appends {@code length} pending bytes, after the first {@code skipped}, to {@code target}. */
  public void copyTo(OutputBuffer target, long skipped, int length) {
    int left = length;
    long toSkip = skipped;
    for (Slice slice = head; left > 0; slice = slice.next) {
      int from = slice.position + (int) Math.min(toSkip, slice.limit - slice.position);
      toSkip -= from - slice.position;
      int part = Math.min(left, slice.limit - from);
      target.write(slice.array, from, part);
      left -= part;
    }
  }

  /** Takes slices by reference; returns false when it wants no more. */
  @FunctionalInterface
  public interface SliceSink {
    boolean accept(byte[] array, int offset, int length);
  }

  /** Lists up to {@code maxBytes} sendable bytes, from the first on; consumes nothing. */
  public void listSendable(int maxBytes, SliceSink sink) {
    int left = (int) Math.min(maxBytes, sendableBytes());
    for (Slice slice = head; slice != null && left > 0; slice = slice.next) {
      int part = Math.min(left, slice.limit - slice.position);
      if (part > 0 && !sink.accept(slice.array, slice.position, part)) {
        return;
      }
      left -= part;
    }
  }

  /** The checksum of the pending bytes. */
  public long crc64() {
    long sum = 0;
    for (Slice slice = head; slice != null; slice = slice.next) {
      if (slice.limit > slice.position) {
        sum = Crc64.update(sum, slice.array, slice.position, slice.limit - slice.position);
      }
    }
    return sum;
  }

  /** Takes pending bytes, part of an array that it may not keep. */
  @FunctionalInterface
  public interface Target {
    void write(byte[] array, int offset, int length) throws IOException;
  }

  /** Shows all pending bytes to {@code target}, from the first on; consumes nothing. */
  public void writeTo(Target target) throws IOException {
    for (Slice slice = head; slice != null; slice = slice.next) {
      if (slice.limit > slice.position) {
        target.write(slice.array, slice.position, slice.limit - slice.position);
      }
    }
  }

  /** Adds the pending bytes after the first {@code skipped} to {@code checksum}. */
  public void addTo(Checksum checksum, long skipped) {
    long toSkip = skipped;
    for (Slice slice = head; slice != null; slice = slice.next) {
      int from = slice.position + (int) Math.min(toSkip, slice.limit - slice.position);
      toSkip -= from - slice.position;
      if (slice.limit > from) {
        checksum.update(slice.array, from, slice.limit - from);
      }
    }
  }

  /** Removes the first {@code bytes} pending bytes: they have been written out. */
  public void consume(long bytes) {
    if (bytes > pendingBytes) {
      throw new IllegalArgumentException("consume " + bytes + " of " + pendingBytes + " bytes");
    }
    pendingBytes -= bytes;
    consumedBytes += bytes;
    long left = bytes;
    while (left > 0) {
      int part = (int) Math.min(left, head.limit - head.position);
      head.position += part;
      left -= part;
      if (head.position == head.limit && head != tail) {
        removeHead();
      }
    }
    if (pendingBytes == 0) {
      while (head != null) {
        removeHead();
      }
    }
  }

  /** Moves everything pending to the end of {@code target}, which overflows if this one has. */
  public void moveTo(OutputBuffer target) {
    if (overflown && !target.discarding) {
      target.overflow();
    }
    moveTo(target, pendingBytes);
  }

  /** Moves the first {@code bytes} pending bytes to the end of {@code target}. */
  public void moveTo(OutputBuffer target, long bytes) {
    for (long left = bytes; left > 0; ) {
      int length = (int) Math.min(left, headLength());
      if (length < HANDED_OVER_BYTES || length < headLength() || !target.takesBlockOf(head)) {
        target.write(head.array, head.position, length);
      }
      consume(length);
      left -= length;
    }
  }

  /**
   * Appends the bytes of another buffer's slice by giving it an empty block for its own, so that
   * neither pool runs dry. False if they must be copied.
   */
  private boolean takesBlockOf(Slice other) {
    if (!other.fromPool || other.array.length != BLOCK_BYTES || discarding) {
      return false;
    }
    // The rest of the last block stays unused, which only a short queue with free memory can
    // afford.
    int unused = tail == null || !tail.open ? 0 : tail.array.length - tail.limit;
    if (unused > BLOCK_BYTES - HANDED_OVER_BYTES
        && (pendingBytes >= LARGE_FROM_BYTES || (budget != null && budget.isUnderPressure()))) {
      return false;
    }
    byte[] empty = newArray(BLOCK_BYTES);
    Slice slice = appendBlock(empty);
    if (empty.length != BLOCK_BYTES || discarding) {
      return false;
    }
    slice.array = other.array;
    other.array = empty;
    slice.position = other.position;
    slice.limit = other.position;
    advanceTo(other.limit);
    return true;
  }

  /** As {@link #moveTo(OutputBuffer, long)}, but {@link SharedBytes} move by reference. */
  public void moveSharingTo(OutputBuffer target, long bytes) {
    for (long left = bytes; left > 0; ) {
      int length = (int) Math.min(left, headLength());
      if (isHeadShared()) {
        target.writeShared(head.shared, head.position, length);
        consume(length);
      } else {
        moveTo(target, length);
      }
      left -= length;
    }
  }

  /** True if the first pending slice is of {@link SharedBytes}; only when not empty. */
  public boolean isHeadShared() {
    dropEmptyHead();
    return head.shared != null;
  }

  private void removeHead() {
    Slice slice = head;
    head = slice.next;
    slice.next = null; // Else one that the collector takes for old would keep all that ever follow.
    if (head == null) {
      tail = null;
    }
    forget(slice);
    if (slice.loan != null && slice.position == slice.limit) {
      slice.loan.slices--;
    }
    if (slice.fromPool) {
      pool.give(slice.array);
      slice.array = null;
      slice.position = 0;
      slice.limit = 0;
      slice.removed = false;
      spare = slice;
    }
  }

  private void forget(Slice slice) {
    slices--;
    heldBytes -= slice.held;
    slice.removed = true;
    refund(slice);
  }

  /** Begins anew after an overflow. */
  public void reopen() {
    clear();
    resume();
  }

  /** Forgets everything pending. */
  public void clear() {
    while (head != null) {
      removeHead();
    }
    pendingBytes = 0;
  }
}
