package io.vigil.core.command.data.string;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Xxh3;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.spec.CommandError;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * What SET and DELEX may ask of the string that is there: that it is a certain one, by its bytes or
 * by its {@link Xxh3} hash, or that it is not.
 */
enum ValueCondition {
  IFEQ(false, true),
  IFNE(false, false),
  IFDEQ(true, true),
  IFDNE(true, false);

  private static final ValueCondition[] ALL = values();
  private static final int DIGEST_CHARS = 16;
  private static final CommandError NO_DIGEST =
      new CommandError("ERR must be exactly 16 hexadecimal characters");

  private final boolean byDigest;
  private final boolean wantsEqual;

  ValueCondition(boolean byDigest, boolean wantsEqual) {
    this.byDigest = byDigest;
    this.wantsEqual = wantsEqual;
  }

  /** The condition that a word names, or null. */
  static ValueCondition of(DataInvocation call, int index) {
    return call.arguments().constant(index, ALL);
  }

  /** An error if the word at {@code index} cannot be compared with. */
  void check(DataInvocation call, int index) {
    if (byDigest && call.arguments().length(index) != DIGEST_CHARS) {
      throw NO_DIGEST;
    }
  }

  /**
   * True if the string in {@code record} is, or is not, the one that the word at {@code index}
   * means. What is missing differs from every string.
   */
  boolean isMet(DataInvocation call, long record, int index) {
    if (record == 0) {
      return !wantsEqual;
    }
    call.requireString(record);
    boolean equal =
        byDigest
            ? digest(call, record).equalsIgnoreCase(call.text(index))
            : isEqual(call, record, index);
    return equal == wantsEqual;
  }

  private static boolean isEqual(DataInvocation call, long record, int index) {
    Arguments words = call.arguments();
    StringValues strings = call.strings();
    if (strings.length(record) != words.length(index)) {
      return false;
    }
    byte[] value = strings.bytes(record);
    int from = words.offset(index);
    return Arrays.equals(value, 0, value.length, words.array(index), from, from + value.length);
  }

  /** What DIGEST answers of a string. */
  static String digest(DataInvocation call, long record) {
    StringValues strings = call.strings();
    long hash =
        Xxh3.hash(
            strings.length(record),
            (position, target, length) -> strings.copy(record, position, target, 0, length));
    byte[] bytes = new byte[8];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (hash >>> 56 - 8 * i);
    }
    return HexFormat.of().formatHex(bytes);
  }
}
