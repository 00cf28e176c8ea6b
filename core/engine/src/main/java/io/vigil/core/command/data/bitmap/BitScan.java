package io.vigil.core.command.data.bitmap;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.spec.CommandError;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Counting and finding bits in a part of a string, piece by piece. Bits are numbered from the
 * highest bit of the first byte on.
 */
final class BitScan {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final StringValues strings;
  private final long record;

  /** Of the string in {@code record}, which must stay where it is meanwhile. */
  BitScan(StringValues strings, long record) {
    this.strings = strings;
    this.record = record;
  }

  /**
   * The first and the last bit, inclusive, that two indices name, which count bytes or bits and,
   * below zero, from the end. The last is below the first where nothing lies between them.
   */
  record Range(long first, long last) {
    static Range of(long start, long end, boolean inBits, long lengthBytes) {
      long total = inBits ? lengthBytes * 8 : lengthBytes;
      long from = Math.max(0, start < 0 ? start + total : start);
      long to = Math.min(total - 1, Math.max(0, end < 0 ? end + total : end));
      if (from > to) {
        return new Range(0, -1);
      }
      return inBits ? new Range(from, to) : new Range(from * 8, to * 8 + 7);
    }

    boolean isEmpty() {
      return last < first;
    }
  }

  /** True when the word at {@code index} says BIT, false when it says BYTE; else an error. */
  static boolean inBits(DataInvocation call, int index) {
    boolean bits = call.is(index, "BIT");
    if (!bits && !call.is(index, "BYTE")) {
      throw CommandError.SYNTAX;
    }
    return bits;
  }

  /** Bits that are set in a range that is not empty. */
  long count(Range range) {
    long count = 0;
    long end = (range.last >>> 3) + 1;
    for (long at = range.first >>> 3; at < end; ) {
      Item piece = strings.piece(record, at);
      int length = (int) Math.min(piece.length(), end - at);
      count += ones(piece.array(), piece.offset(), length);
      at += length;
    }
    int before = strings.byteAt(record, range.first >>> 3) >>> (8 - (int) (range.first & 7));
    int after = strings.byteAt(record, end - 1) & (0x7f >>> (int) (range.last & 7));
    return count - Integer.bitCount(before) - Integer.bitCount(after);
  }

  /** The first bit in a range that is not empty that is {@code bit}, or -1. */
  long find(Range range, int bit) {
    int dull = bit == 1 ? 0 : 0xff;
    long lastByte = range.last >>> 3;
    long at = range.first >>> 3;
    int different = (strings.byteAt(record, at) ^ dull) & (0xff >>> (int) (range.first & 7));
    while (different == 0 && at < lastByte) {
      Item piece = strings.piece(record, ++at);
      int from = piece.offset();
      int last = from + (int) Math.min(piece.length() - 1, lastByte - at);
      if (piece.array()[from] == (byte) dull) {
        // Comparing the bytes with their neighbours finds the end of a run with vector
        // instructions.
        int same = Arrays.mismatch(piece.array(), from, last, piece.array(), from + 1, last + 1);
        at += same < 0 ? last - from : same + 1;
      }
      different = strings.byteAt(record, at) ^ dull;
    }
    long found = at * 8 + Integer.numberOfLeadingZeros(different) - 24;
    return found <= range.last ? found : -1;
  }

  private static int ones(byte[] array, int from, int length) {
    int count = 0;
    int second = 0;
    int third = 0;
    int fourth = 0;
    int whole = from + (length & -32);
    // Four independent sums keep up with the memory, so vector instructions would gain little.
    for (int at = from; at < whole; at += 32) {
      count += Long.bitCount((long) WORD.get(array, at));
      second += Long.bitCount((long) WORD.get(array, at + 8));
      third += Long.bitCount((long) WORD.get(array, at + 16));
      fourth += Long.bitCount((long) WORD.get(array, at + 24));
    }
    count += second + third + fourth;
    for (int at = whole; at < from + length; at++) {
      count += Integer.bitCount(array[at] & 0xff);
    }
    return count;
  }
}
