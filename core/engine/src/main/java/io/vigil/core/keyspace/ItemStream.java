package io.vigil.core.keyspace;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The items of a big collection on their way into a snapshot: a stream of bytes that is cut into
 * pieces anywhere.
 *
 * <pre>
 *   item   [tag 1 byte | length 7 bytes, little-endian][bytes]
 * </pre>
 *
 * <p>Long strings are copied piece by piece, from a duplicate over shared chunks, so that no step
 * copies more than a piece; items that come after one wait.
 */
public final class ItemStream implements ItemSink {
  /** A step ends when so much is staged. */
  static final int STAGE_BYTES = 16 * 1024;

  /** Tags, one for each method of {@link ItemSink}. */
  public static final int STRING = 1;

  public static final int LENGTH = 2;
  public static final int BYTES = 3;
  public static final int NUMBER = 4;
  public static final int NOTE = 5;

  private byte[] stage = new byte[2 * STAGE_BYTES];
  private int staged;
  private int unstagedBytes;
  private final ArrayDeque<Part> waiting = new ArrayDeque<>();
  private long position;

  /** Bytes, or a long string of which this holds a duplicate. */
  private record Part(byte[] bytes, Records records, long root) {}

  @Override
  public void string(Item item) {
    long length = item.length();
    if (item.root() == 0) {
      append(head(STRING, length), 0, 8);
      append(item.array(), item.offset(), (int) length);
    } else {
      append(head(STRING, length), 0, 8);
      Records records = item.records();
      long root = records.big.duplicate(item.root());
      records.contents.takeOver(records.big.blockBytes(root));
      waiting.add(new Part(null, records, root));
    }
  }

  private static void free(Part part) {
    part.records.contents.takeOver(-part.records.big.blockBytes(part.root));
    part.records.big.free(part.root);
  }

  @Override
  public void number(long value) {
    append(head(NUMBER, 8), 0, 8);
    append(littleEndian(value), 0, 8);
  }

  @Override
  public void length(long value) {
    append(head(LENGTH, 8), 0, 8);
    append(littleEndian(value), 0, 8);
  }

  @Override
  public void bytes(byte[] bytes) {
    append(head(BYTES, bytes.length), 0, 8);
    append(bytes, 0, bytes.length);
  }

  /** The content of a {@code ValueNote}. Only other notes may follow it. */
  public void note(byte[] content) {
    append(head(NOTE, content.length), 0, 8);
    append(content, 0, content.length);
  }

  private static byte[] head(int tag, long length) {
    return littleEndian((long) tag << 56 | length);
  }

  private static byte[] littleEndian(long value) {
    byte[] bytes = new byte[8];
    for (int i = 0; i < 8; i++) {
      bytes[i] = (byte) (value >>> (8 * i));
    }
    return bytes;
  }

  private void append(byte[] source, int offset, int length) {
    if (waiting.isEmpty() && length <= STAGE_BYTES) {
      stageBytes(source, offset, length);
      return;
    }
    // Staged whole, a long array would grow every buffer of the snapshot, outside the budget.
    int end = offset + length;
    for (int at = offset; at < end; ) {
      int next = at + Math.min(STAGE_BYTES, end - at);
      waiting.add(new Part(Arrays.copyOfRange(source, at, next), null, 0));
      at = next;
    }
  }

  private void stageBytes(byte[] source, int offset, int length) {
    if (stage.length - staged < length) {
      stage = Arrays.copyOf(stage, Math.max(staged + length, 2 * stage.length));
    }
    System.arraycopy(source, offset, stage, staged, length);
    staged += length;
  }

  /** Moves waiting parts to the stage as far as it has room; true when none waits any more. */
  public boolean drain() {
    while (!waiting.isEmpty() && staged < STAGE_BYTES) {
      Part part = waiting.peek();
      if (part.bytes != null) {
        stageBytes(part.bytes, 0, part.bytes.length);
        waiting.remove();
        continue;
      }
      long left = part.records.big.length(part.root) - position;
      int piece = (int) Math.min(left, STAGE_BYTES);
      if (stage.length - staged < piece) {
        stage = Arrays.copyOf(stage, staged + piece);
      }
      part.records.big.read(part.root, position, stage, staged, piece);
      staged += piece;
      position += piece;
      if (piece == left) {
        free(part);
        waiting.remove();
        position = 0;
      }
    }
    return waiting.isEmpty();
  }

  public byte[] stage() {
    return stage;
  }

  public int staged() {
    return staged;
  }

  /** Counts work that staged nothing, such as measuring a value, as if it had staged so much. */
  public void worked(int bytes) {
    unstagedBytes += bytes;
  }

  /** The work since {@link #clearStage}, in bytes. */
  int workBytes() {
    return staged + unstagedBytes;
  }

  /** The stage has been copied. */
  public void clearStage() {
    staged = 0;
    unstagedBytes = 0;
  }

  /** Drops what has not been taken. */
  void abandon() {
    for (Part part : waiting) {
      if (part.bytes == null) {
        free(part);
      }
    }
    waiting.clear();
    staged = 0;
    position = 0;
  }
}
