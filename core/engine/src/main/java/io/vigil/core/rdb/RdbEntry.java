package io.vigil.core.rdb;

import java.util.Arrays;

/**
 * One key with its value as read from an RDB. One instance serves a whole file: what a visitor
 * wants to keep it copies.
 */
public final class RdbEntry {
  /** Stands for "no deadline", "no idle time", "no frequency". */
  public static final long NONE = -1;

  /** Follows the name of a key that {@link #isProtected}. */
  public static final String LOSES_PROTECTION =
      " loses its protection from eviction (BLESS), which Vigil does not have. So does any other"
          + " such key. The policies noeviction and volatile-* spare keys without a TTL.";

  int database;
  byte[] keyArray;
  int keyOffset;
  int keyLength;
  int type;
  RdbValue value;
  long valueOffset;
  long deadlineMs = NONE;
  long idleSeconds = NONE;
  int frequency = (int) NONE;
  boolean isProtected;

  /** Number of the database. */
  public int database() {
    return database;
  }

  /**
   * The array in which the key lies: {@code [keyOffset, keyOffset + keyLength)}. It is valid as
   * long as the value: during the call, or until the end of the elements that follow.
   */
  public byte[] keyArray() {
    return keyArray;
  }

  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  /** The key, in an array of its own. */
  public byte[] key() {
    return Arrays.copyOfRange(keyArray, keyOffset, keyOffset + keyLength);
  }

  void key(byte[] array, int offset, int length) {
    // One array serves for many keys, and a reference costs the collector more than a comparison.
    if (keyArray != array) {
      keyArray = array;
    }
    keyOffset = offset;
    keyLength = length;
  }

  /** Gives the key an array of its own: what it lies in is about to change. */
  void keepKey() {
    key(key(), 0, keyLength);
  }

  /** The RDB type of the value. */
  public int type() {
    return type;
  }

  /** Where the value begins in the file. */
  public long valueOffset() {
    return valueOffset;
  }

  public RdbValue value() {
    return value;
  }

  /** Wall clock deadline in milliseconds, or {@link #NONE}. */
  public long deadlineMs() {
    return deadlineMs;
  }

  /** Seconds since the last access under an LRU policy, or {@link #NONE}. */
  public long idleSeconds() {
    return idleSeconds;
  }

  /** Logarithmic access counter (0 to 255) under an LFU policy, or {@link #NONE}. */
  public int frequency() {
    return frequency;
  }

  /** True if Redis 8.12's BLESS has protected the key from eviction, which Vigil cannot do. */
  public boolean isProtected() {
    return isProtected;
  }

  void forgetMetadata() {
    isProtected = false;
    deadlineMs = NONE;
    idleSeconds = NONE;
    frequency = (int) NONE;
  }
}
