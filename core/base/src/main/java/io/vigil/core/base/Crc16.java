package io.vigil.core.base;

/**
 * CRC-16/XMODEM (polynomial 0x1021, initial value 0): the hash of cluster slots. Eight bytes are
 * taken at a time, each looked up for its distance from the eighth, so that no lookup waits for the
 * one before.
 */
public final class Crc16 {
  private static final int STRIDE = 8;

  /** What a byte comes to when 0 to 7 others follow it: 256 entries for each distance. */
  private static final char[] TABLE = table();

  private Crc16() {}

  private static char[] table() {
    char[] table = new char[STRIDE * 256];
    for (int i = 0; i < table.length; i++) {
      int crc = i < 256 ? i << 8 : table[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
      }
      table[i] = (char) crc;
    }
    return table;
  }

  public static int of(byte[] bytes, int offset, int length) {
    int crc = 0;
    int end = offset + length;
    int at = offset;
    for (; end - at >= STRIDE; at += STRIDE) {
      crc =
          TABLE[7 << 8 | (crc >>> 8 ^ bytes[at]) & 0xff]
              ^ TABLE[6 << 8 | (crc ^ bytes[at + 1]) & 0xff]
              ^ TABLE[5 << 8 | bytes[at + 2] & 0xff]
              ^ TABLE[4 << 8 | bytes[at + 3] & 0xff]
              ^ TABLE[3 << 8 | bytes[at + 4] & 0xff]
              ^ TABLE[2 << 8 | bytes[at + 5] & 0xff]
              ^ TABLE[1 << 8 | bytes[at + 6] & 0xff]
              ^ TABLE[bytes[at + 7] & 0xff];
    }
    for (; at < end; at++) {
      crc = (crc << 8 ^ TABLE[(crc >>> 8 ^ bytes[at]) & 0xff]) & 0xffff;
    }
    return crc;
  }
}
