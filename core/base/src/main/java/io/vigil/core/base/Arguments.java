package io.vigil.core.base;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The words of one command: views of byte arrays, not copies. Views into a connection's read buffer
 * die with the command; {@link #retain} makes a copy that lives on. One instance is reused for many
 * commands.
 */
public final class Arguments {
  private static final int INITIAL_CAPACITY = 16;
  private static final int KEPT_CAPACITY = 16 * 1024;
  private static final int OBJECT_BYTES = 112;
  private static final int ARGUMENT_BYTES = 32;

  private byte[][] arrays;
  private int[] offsets;
  private int[] lengths;
  private int count;
  private long totalBytes;
  private boolean immutable;

  public Arguments() {
    this(INITIAL_CAPACITY);
  }

  private Arguments(int capacity) {
    allocate(Math.max(1, capacity));
  }

  private void allocate(int capacity) {
    arrays = new byte[capacity][];
    offsets = new int[capacity];
    lengths = new int[capacity];
  }

  /** Arguments over whole arrays, not copied. */
  public static Arguments of(byte[]... words) {
    Arguments arguments = new Arguments(words.length);
    for (byte[] word : words) {
      arguments.add(word, 0, word.length);
    }
    return arguments;
  }

  /** Arguments from text in ISO 8859-1, one byte per character. */
  public static Arguments of(String... words) {
    Arguments arguments = new Arguments(words.length);
    for (String word : words) {
      byte[] bytes = word.getBytes(StandardCharsets.ISO_8859_1);
      arguments.add(bytes, 0, bytes.length);
    }
    return arguments;
  }

  public void clear() {
    // Drops references so that a large argument is not kept alive by an idle connection.
    for (int i = 0; i < count; i++) {
      arrays[i] = null;
    }
    if (count > KEPT_CAPACITY) {
      allocate(INITIAL_CAPACITY);
    }
    count = 0;
    totalBytes = 0;
  }

  public void add(byte[] array, int offset, int length) {
    if (count == arrays.length) {
      grow();
    }
    arrays[count] = array;
    offsets[count] = offset;
    lengths[count] = length;
    count++;
    totalBytes += length;
  }

  /** Becomes the slices {@code [from, to)} of {@code array}. */
  public void view(byte[] array, int[] sliceOffsets, int[] sliceLengths, int from, int to) {
    if (to - from != count) {
      clear();
      for (int i = from; i < to; i++) {
        add(array, sliceOffsets[i], sliceLengths[i]);
      }
      return;
    }
    totalBytes = 0;
    for (int i = 0; i < count; i++) {
      if (arrays[i] != array) { // Storing a reference costs the collector a memory fence.
        arrays[i] = array;
      }
      offsets[i] = sliceOffsets[from + i];
      lengths[i] = sliceLengths[from + i];
      totalBytes += lengths[i];
    }
  }

  private void grow() {
    int capacity = count * 2;
    arrays = java.util.Arrays.copyOf(arrays, capacity);
    offsets = java.util.Arrays.copyOf(offsets, capacity);
    lengths = java.util.Arrays.copyOf(lengths, capacity);
  }

  /** Number of words, the command's name included. */
  public int count() {
    return count;
  }

  public byte[] array(int index) {
    return arrays[index];
  }

  public int offset(int index) {
    return offsets[index];
  }

  public int length(int index) {
    return lengths[index];
  }

  public byte byteAt(int index, int position) {
    return arrays[index][offsets[index] + position];
  }

  /** A copy of one word. */
  public byte[] copy(int index) {
    int from = offsets[index];
    return java.util.Arrays.copyOfRange(arrays[index], from, from + lengths[index]);
  }

  /** One word as text, one character per byte. */
  public String text(int index) {
    return new String(arrays[index], offsets[index], lengths[index], StandardCharsets.ISO_8859_1);
  }

  /** The first {@code most} bytes of a word, one per character. */
  public String text(int index, int most) {
    int length = Math.min(lengths[index], most);
    return new String(arrays[index], offsets[index], length, StandardCharsets.ISO_8859_1);
  }

  /** True when a word has the same bytes as one of {@code other}. */
  public boolean isSame(int index, Arguments other, int otherIndex) {
    int from = offset(index);
    int otherFrom = other.offset(otherIndex);
    return Arrays.equals(
        array(index),
        from,
        from + length(index),
        other.array(otherIndex),
        otherFrom,
        otherFrom + other.length(otherIndex));
  }

  /** The first index of that word at or after {@code from}, or -1. */
  public int find(int from, String upperCase) {
    for (int i = from; i < count(); i++) {
      if (is(i, upperCase)) {
        return i;
      }
    }
    return -1;
  }

  /** The constant that the word names, or null. */
  public <T extends Enum<T>> T constant(int index, T[] constants) {
    for (T each : constants) {
      if (is(index, each.name())) {
        return each;
      }
    }
    return null;
  }

  /** True when the word equals {@code upperCase} without regard to the case of ASCII letters. */
  public boolean is(int index, String upperCase) {
    int length = lengths[index];
    if (length != upperCase.length()) {
      return false;
    }
    byte[] array = arrays[index];
    int from = offsets[index];
    for (int i = 0; i < length; i++) {
      int b = array[from + i];
      if (b >= 'a' && b <= 'z') {
        b -= 32;
      }
      if (b != upperCase.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Sum of the lengths of all words, in bytes. */
  public long totalBytes() {
    return totalBytes;
  }

  /** The heap that {@link #retain} takes. */
  public long retainedBytes() {
    long bytes = OBJECT_BYTES;
    for (int i = 0; i < count; i++) {
      bytes += ARGUMENT_BYTES + MemoryBudget.arrayBytes(lengths[i]);
    }
    return bytes;
  }

  /** Views of a copy, which takes {@link #totalBytes} of {@code target}. */
  public Arguments copyTo(byte[] target, int offset) {
    Arguments copy = new Arguments(count);
    int at = offset;
    for (int i = 0; i < count; i++) {
      System.arraycopy(arrays[i], offsets[i], target, at, lengths[i]);
      copy.add(target, at, lengths[i]);
      at += lengths[i];
    }
    return copy;
  }

  /** A copy that owns its bytes. */
  public Arguments retain() {
    Arguments copy = new Arguments(count);
    copy.immutable = immutable;
    for (int i = 0; i < count; i++) {
      copy.add(immutable ? arrays[i] : copy(i), immutable ? offsets[i] : 0, lengths[i]);
    }
    return copy;
  }

  /** While set, the bytes of these views never change, so {@link #retain} shares them. */
  public void immutable(boolean value) {
    immutable = value;
  }

  public boolean isImmutable() {
    return immutable;
  }
}
