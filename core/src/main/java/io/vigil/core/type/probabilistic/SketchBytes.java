package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Records;
import io.vigil.core.memory.BigBytes;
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

  private byte[] array;
  private int base;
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
    length = size;
    return this;
  }

  SketchBytes inChunks(Records owner, long chunksRoot) {
    array = null;
    records = owner;
    root = chunksRoot;
    length = owner.big.length(chunksRoot);
    return this;
  }

  long length() {
    return length;
  }

  int getByte(long at) {
    return array != null ? array[base + (int) at] & 0xff : records.big.getByte(root, at);
  }

  void putByte(long at, int value) {
    if (array != null) {
      array[base + (int) at] = (byte) value;
    } else {
      records.big.putByte(root, at, value);
    }
  }

  int getInt(long at) {
    return array != null
        ? (int) INT.get(array, base + (int) at)
        : records.pages.getInt(records.big.address(root, at));
  }

  long getUnsigned(long at) {
    return Integer.toUnsignedLong(getInt(at));
  }

  /** Stores the low 32 bits. */
  void putInt(long at, long value) {
    if (array != null) {
      INT.set(array, base + (int) at, (int) value);
    } else {
      records.pages.putInt(records.big.writableAddress(root, at), (int) value);
    }
  }

  long getLong(long at) {
    return array != null
        ? (long) LONG.get(array, base + (int) at)
        : records.pages.getLong(records.big.address(root, at));
  }

  void putLong(long at, long value) {
    if (array != null) {
      LONG.set(array, base + (int) at, value);
    } else {
      records.pages.putLong(records.big.writableAddress(root, at), value);
    }
  }

  double getDouble(long at) {
    return Double.longBitsToDouble(getLong(at));
  }

  void putDouble(long at, double value) {
    putLong(at, Double.doubleToRawLongBits(value));
  }

  byte[] read(long at, int size) {
    byte[] copy = new byte[size];
    if (array != null) {
      System.arraycopy(array, base + (int) at, copy, 0, size);
    } else {
      records.big.read(root, at, copy, 0, size);
    }
    return copy;
  }

  void write(long at, byte[] source, int offset, int size) {
    if (array != null) {
      System.arraycopy(source, offset, array, base + (int) at, size);
    } else {
      records.big.write(root, at, source, offset, size);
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
    if (array != null) {
      reply.bulk(array, base + (int) at, (int) size);
    } else {
      reply.bulkHeader(size);
      records.big.copyOut(root, at, size, reply.output());
      reply.crlf();
    }
  }
}
