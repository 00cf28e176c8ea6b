package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.keyspace.Records;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.memory.Pages;
import io.vigil.core.resp.ReplyWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A view of one value's bytes, which lie in an array (a record, or its image) or in chunks. Numbers
 * are little-endian and must be aligned to their size, so that none spans two chunks. A view of a
 * record is valid as long as the record's address.
 */
final class SketchBytes {
  /** Stands for any size that no heap can hold, so that sums of sizes cannot overflow. */
  static final long TOO_LARGE = 1L << 44;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /** The window: positions from {@code start} to {@code end} lie in the array from {@code base}. */
  private byte[] array;

  private int base;
  private long start;
  private long end;

  /** True if no snapshot shares the chunk in the window. */
  private boolean writable;

  /** Null unless the bytes are in chunks; the window is then the chunk that was used last. */
  private Records records;

  private long root;
  private long length;

  /** The product of two sizes, or {@link #TOO_LARGE}. */
  static long times(long one, long other) {
    return (double) one * other >= TOO_LARGE ? TOO_LARGE : one * other;
  }

  SketchBytes inArray(byte[] bytes, int offset, int size) {
    array = bytes;
    base = offset;
    start = 0;
    end = size;
    records = null;
    length = size;
    return this;
  }

  SketchBytes inChunks(Records owner, long chunksRoot) {
    end = 0;
    records = owner;
    root = chunksRoot;
    length = owner.big.length(chunksRoot);
    return this;
  }

  long length() {
    return length;
  }

  /** Moves the window to a position, and returns its index in the array. */
  private int forReading(long at) {
    if (at < start || at >= end) {
      slide(at, records.big.address(root, at));
      writable = false;
    }
    return base + (int) (at - start);
  }

  private int forWriting(long at) {
    if (records != null && (!writable || at < start || at >= end)) {
      slide(at, records.big.writableAddress(root, at));
      writable = true;
    }
    return base + (int) (at - start);
  }

  private void slide(long at, long address) {
    int inChunk = (int) (at % BigBytes.CHUNK_BYTES);
    array = records.pages.array(address);
    base = Pages.index(address) - inChunk;
    start = at - inChunk;
    end = start + BigBytes.CHUNK_BYTES;
  }

  int getByte(long at) {
    int index = forReading(at);
    return array[index] & 0xff;
  }

  void putByte(long at, int value) {
    int index = forWriting(at);
    array[index] = (byte) value;
  }

  /**
   * Sets the bits {@code (first + i * step) mod modulus} of the bitmap at {@code at}, for each
   * {@code i} below {@code count}. No branch depends on a bit, so that their cache misses overlap.
   *
   * @return true if any was clear
   */
  boolean setBits(long at, int count, long first, long step, long modulus, long reciprocal) {
    boolean direct = records != null && records.allocator.sharedBytes() == 0;
    long table = direct ? records.big.chunkTable(root) : 0;
    long probe = first;
    int changed = 0;
    if (table == 0) {
      for (int i = 0; i < count; i++, probe += step) {
        long bit = remainder(probe, modulus, reciprocal);
        int index = forWriting(at + (bit >>> 3));
        changed |= setBit(array, index, (int) bit & 7);
      }
      return changed != 0;
    }
    // Bits lie far apart, so this bypasses the window.
    Pages pages = records.pages;
    byte[] chunks = pages.array(table);
    int chunksAt = Pages.index(table);
    for (int i = 0; i < count; i++, probe += step) {
      long bit = remainder(probe, modulus, reciprocal);
      int position = (int) (at + (bit >>> 3));
      int chunk = position / BigBytes.CHUNK_BYTES;
      long address = (long) LONG.get(chunks, chunksAt + chunk * Long.BYTES);
      int index = Pages.index(address) + position - chunk * BigBytes.CHUNK_BYTES;
      changed |= setBit(pages.array(address), index, (int) bit & 7);
    }
    return changed != 0;
  }

  /** Barrett reduction, which avoids a division. The estimated quotient is at most 1 too small. */
  static long remainder(long unsigned, long modulus, long reciprocal) {
    long rest =
        unsigned - Arithmetic.unsignedMultiplyHigh(unsigned, reciprocal) * modulus - modulus;
    return rest + (rest >> 63 & modulus);
  }

  private static int setBit(byte[] bytes, int index, int bit) {
    int old = bytes[index];
    bytes[index] = (byte) (old | 1 << bit);
    return ~old >>> bit & 1;
  }

  int getInt(long at) {
    int index = forReading(at);
    return (int) INT.get(array, index);
  }

  long getUnsigned(long at) {
    return Integer.toUnsignedLong(getInt(at));
  }

  /** Stores the low 32 bits. */
  void putInt(long at, long value) {
    int index = forWriting(at);
    INT.set(array, index, (int) value);
  }

  long getLong(long at) {
    int index = forReading(at);
    return (long) LONG.get(array, index);
  }

  void putLong(long at, long value) {
    int index = forWriting(at);
    LONG.set(array, index, value);
  }

  double getDouble(long at) {
    return Double.longBitsToDouble(getLong(at));
  }

  void putDouble(long at, double value) {
    putLong(at, Double.doubleToRawLongBits(value));
  }

  byte[] read(long at, int size) {
    byte[] copy = new byte[size];
    if (records == null) {
      System.arraycopy(array, base + (int) at, copy, 0, size);
    } else {
      records.big.read(root, at, copy, 0, size);
    }
    return copy;
  }

  void write(long at, byte[] source, int offset, int size) {
    if (records == null) {
      System.arraycopy(source, offset, array, base + (int) at, size);
    } else {
      records.big.write(root, at, source, offset, size);
      end = 0; // The chunk in the window may have been replaced by a copy.
    }
  }

  /** Copies a range to a lower position, or to one that it does not overlap. */
  void copy(long from, long to, long size) {
    for (long done = 0; done < size; done += BigBytes.CHUNK_BYTES) {
      byte[] piece = read(from + done, (int) Math.min(size - done, BigBytes.CHUNK_BYTES));
      write(to + done, piece, 0, piece.length);
    }
  }

  boolean matches(long at, byte[] other, int offset, int size) {
    for (int i = 0; i < size; i++) {
      if (getByte(at + i) != (other[offset + i] & 0xff)) {
        return false;
      }
    }
    return true;
  }

  /** Replies with a range as a bulk string. */
  void reply(ReplyWriter reply, long at, long size) {
    if (records == null) {
      reply.bulk(array, base + (int) at, (int) size);
    } else {
      reply.bulkHeader(size);
      records.big.copyOut(root, at, size, reply.output());
      reply.crlf();
    }
  }
}
