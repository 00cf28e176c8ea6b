package io.vigil.core.persist.aof;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The annotation that ends a section of an AOF: {@code #CRC:tag:unsynced:crc}, in hexadecimal.
 *
 * @param tag the same throughout a file; tells its trailers from text inside a value
 * @param unsyncedBytes how many bytes before this line had not been fsynced when it was written.
 *     Only those can be lost in a power cut.
 * @param crc the CRC-32C from the start of the previous trailer to the start of this one
 */
record Trailer(int tag, long unsyncedBytes, int crc) {
  static final int MAX_TAG = 0xffff;
  static final int MAX_BYTES = 36;

  private static final byte[] PREFIX = "#CRC:".getBytes(StandardCharsets.ISO_8859_1);
  private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.ISO_8859_1);
  private static final int TAG_DIGITS = 4;
  private static final int CRC_DIGITS = 8;
  private static final int MAX_UNSYNCED_DIGITS = 15;
  private static final int FIXED_BYTES = PREFIX.length + TAG_DIGITS + CRC_DIGITS + 4;

  byte[] encode() {
    int digits = Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(unsyncedBytes) + 3) / 4);
    byte[] line = Arrays.copyOf(PREFIX, FIXED_BYTES + digits);
    int at = put(line, PREFIX.length, tag, TAG_DIGITS, ':');
    at = put(line, at, unsyncedBytes, digits, ':');
    line[put(line, at, crc, CRC_DIGITS, '\r')] = '\n';
    return line;
  }

  private static int put(byte[] line, int at, long value, int digits, char separator) {
    for (int i = 0; i < digits; i++) {
      line[at + i] = DIGITS[(int) (value >>> (4 * (digits - 1 - i))) & 0xf];
    }
    line[at + digits] = (byte) separator;
    return at + digits + 1;
  }

  static boolean hasPrefix(byte[] line, int length) {
    return length >= PREFIX.length
        && Arrays.equals(line, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** Parses a line with its line end; null if it is not a well-formed trailer. */
  static Trailer parse(byte[] line, int length) {
    int digits = length - FIXED_BYTES;
    if (digits < 1 || digits > MAX_UNSYNCED_DIGITS || !hasPrefix(line, length)) {
      return null;
    }
    int unsyncedAt = PREFIX.length + TAG_DIGITS + 1;
    long tag = field(line, PREFIX.length, TAG_DIGITS, ':');
    long unsynced = field(line, unsyncedAt, digits, ':');
    long crc = field(line, unsyncedAt + digits + 1, CRC_DIGITS, '\r');
    return (tag | unsynced | crc) < 0 ? null : new Trailer((int) tag, unsynced, (int) crc);
  }

  /** Returns -1 unless exactly {@code digits} digits precede the separator. */
  private static long field(byte[] line, int at, int digits, char separator) {
    long value = 0;
    for (int i = at; i < at + digits; i++) {
      int digit = Character.digit(line[i], 16);
      if (digit < 0) {
        return -1;
      }
      value = (value << 4) | digit;
    }
    return line[at + digits] == separator ? value : -1;
  }
}
