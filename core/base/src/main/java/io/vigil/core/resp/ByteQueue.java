package io.vigil.core.resp;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A window on a stream of bytes, in one array. Positions count from the stream's start. */
public final class ByteQueue {
  private static final byte[] EMPTY = {};
  private static final int MIN_BYTES = 64;
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  /** An empty queue keeps an array of up to this size until {@link #release}. */
  private static final int KEPT_BYTES = 128 * 1024;

  /** The same until {@link #trim}: a relay's input window, with room to slide. */
  private static final int KEPT_UNTIL_TRIM_BYTES = 512 * 1024;

  private final int keptBytes;
  private byte[] bytes = EMPTY;
  private int head;
  private int tail;
  private long start;

  public ByteQueue() {
    this(KEPT_BYTES);
  }

  private ByteQueue(int keptBytes) {
    this.keptBytes = keptBytes;
  }

  /** A queue that leaves no garbage after each long pipeline. Call {@link #trim} periodically. */
  public static ByteQueue forPipelines() {
    return new ByteQueue(KEPT_UNTIL_TRIM_BYTES);
  }

  public long start() {
    return start;
  }

  public long end() {
    return start + size();
  }

  public int size() {
    return tail - head;
  }

  public boolean isEmpty() {
    return head == tail;
  }

  /** Valid until the next change. */
  public byte[] array() {
    return bytes;
  }

  /** Where {@code position} is in {@link #array}. */
  public int indexOf(long position) {
    return head + (int) (position - start);
  }

  public long heapBytes() {
    return MemoryBudget.arrayBytes(bytes.length);
  }

  public byte[] copy() {
    return Arrays.copyOfRange(bytes, head, tail);
  }

  /** Forgets what precedes {@code position}, which may lie beyond the end. */
  public void dropTo(long position) {
    if (position >= end()) {
      restartAt(position);
    } else if (position > start) {
      head = indexOf(position);
      start = position;
      shrinkAbove(keptBytes);
    }
  }

  /** Frees a long array that is mostly empty. */
  public void trim() {
    shrinkAbove(KEPT_BYTES);
  }

  private void shrinkAbove(int length) {
    if (bytes.length > length && size() < bytes.length / 8) {
      moveTo(isEmpty() ? EMPTY : new byte[2 * size()]);
    }
  }

  public void restartAt(long position) {
    start = position;
    head = 0;
    tail = 0;
    shrinkAbove(keptBytes);
  }

  /** Frees the array if the queue is empty. */
  public void release() {
    if (isEmpty()) {
      bytes = EMPTY;
      restartAt(start);
    }
  }

  /** Makes room for so many more bytes. */
  public void reserve(int length) {
    if (bytes.length - tail >= length) {
      return;
    }
    long needed = (long) size() + length;
    long wanted = Arithmetic.clamp(needed + size() / 2, MIN_BYTES, MAX_BYTES);
    moveTo(wanted <= bytes.length ? bytes : new byte[(int) wanted]);
  }

  private void moveTo(byte[] target) {
    System.arraycopy(bytes, head, target, 0, size());
    bytes = target;
    tail -= head;
    head = 0;
  }

  public void append(byte[] source, int offset, int length) {
    reserve(length);
    System.arraycopy(source, offset, bytes, tail, length);
    tail += length;
  }

  /** Appends the part of {@code source} from {@code position} on. */
  public void append(ByteQueue source, long position) {
    append(source.bytes, source.indexOf(position), (int) (source.end() - position));
  }

  /** Appends pending bytes of {@code source}, after the first {@code skipped}. */
  public void append(OutputBuffer source, long skipped, int length) {
    reserve(length);
    source.peek(skipped, bytes, tail, length);
    tail += length;
  }

  /** Forgets what follows {@code position}. */
  public void truncate(long position) {
    Invariant.check(start <= position && position <= end(), "a queue is cut outside its bytes");
    tail = indexOf(position);
  }

  /** Appends a command: as it arrived if {@code parser} has just read it, or else encoded anew. */
  public void appendCommand(Arguments command, RequestParser parser) {
    if (parser != null && command.array(0) == parser.commandArray()) {
      append(parser.commandArray(), parser.commandOffset(), parser.commandLength());
      return;
    }
    header('*', command.count());
    for (int i = 0; i < command.count(); i++) {
      header('$', command.length(i));
      reserve(command.length(i) + 2);
      append(command.array(i), command.offset(i), command.length(i));
      bytes[tail++] = '\r';
      bytes[tail++] = '\n';
    }
  }

  /** Appends a line of RESP that gives a length. */
  public void header(char mark, int number) {
    reserve(Numbers.MAX_LONG_CHARS + 3);
    bytes[tail++] = (byte) mark;
    tail = Numbers.writeLong(number, bytes, tail);
    bytes[tail++] = '\r';
    bytes[tail++] = '\n';
  }

  // ---- what Fields reads

  /** Appends a number that is not negative, seven bits to a byte. */
  public ByteQueue number(long value) {
    reserve(Long.BYTES + 2);
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes[tail++] = (byte) (rest | 0x80);
    }
    bytes[tail++] = (byte) rest;
    return this;
  }

  /** Appends bytes, or null, with their length. */
  public ByteQueue bytes(byte[] value) {
    number(value == null ? 0 : value.length + 1L);
    if (value != null) {
      append(value, 0, value.length);
    }
    return this;
  }

  public ByteQueue text(String value) {
    return bytes(value == null ? null : value.getBytes(StandardCharsets.ISO_8859_1));
  }
}
