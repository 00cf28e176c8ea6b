package io.vigil.core.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * CRC-64 with the Jones polynomial, reflected, initial value and final xor 0: the checksum at the
 * end of RDB files and DUMP payloads. Sixteen bytes are folded in per step.
 */
public final class Crc64 {
  /** 0xad93d23594c935a9 with its bits reversed. */
  private static final long POLYNOMIAL = 0x95AC9329AC4BC9B5L;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Sixteen tables in one constant array, so that the compiler drops every bounds check. */
  private static final long[] TABLES = tables();

  private Crc64() {}

  private static long[] tables() {
    long[] tables = new long[16 * 256];
    for (int i = 0; i < 256; i++) {
      long crc = i;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 1) != 0 ? crc >>> 1 ^ POLYNOMIAL : crc >>> 1;
      }
      tables[i] = crc;
    }
    for (int i = 256; i < tables.length; i++) {
      long previous = tables[i - 256];
      tables[i] = previous >>> 8 ^ tables[(int) previous & 0xff];
    }
    return tables;
  }

  /** Checksum of the bytes so far when {@code crc} is that of the bytes before (0 at first). */
  public static long update(long crc, byte[] bytes, int offset, int length) {
    int at = offset;
    int end = offset + length;
    long sum = crc;
    for (; at < end - 15; at += 16) {
      long first = sum ^ (long) WORDS.get(bytes, at);
      long second = (long) WORDS.get(bytes, at + 8);
      sum =
          fold((int) (second >>> 32), 0)
              ^ fold((int) second, 1024)
              ^ (fold((int) (first >>> 32), 2048) ^ fold((int) first, 3072));
    }
    for (; at < end; at++) {
      sum = sum >>> 8 ^ TABLES[(int) (sum ^ bytes[at]) & 0xff];
    }
    return sum;
  }

  /** Four bytes through the four tables from {@code base} on. */
  private static long fold(int bytes, int base) {
    return (TABLES[base + 768 + (bytes & 0xff)] ^ TABLES[base + 512 + (bytes >>> 8 & 0xff)])
        ^ (TABLES[base + 256 + (bytes >>> 16 & 0xff)] ^ TABLES[base + (bytes >>> 24)]);
  }
}
