package io.vigil.core.persist.store;

import io.vigil.core.keyspace.Database;
import io.vigil.core.persist.rdb.FieldTtlFormat;
import io.vigil.core.persist.rdb.RdbEncoder;
import io.vigil.core.persist.rdb.RdbFormat;

/**
 * Takes the items of a big collection (see {@code ItemStream}), cut into pieces anywhere, and
 * writes them as the elements of an RDB. Behind each deadline of a field come the field and its
 * value; where the RDB cannot say it, it is left out. What is longer than {@link #packedBytes}
 * bytes passes through as it comes, not packed.
 */
final class ItemReader {

  /** Tags of the parts of a stream or an array that are no strings. */
  private static final int LENGTH = 2;

  private static final int BYTES = 3;
  private static final int HEAD_BYTES = 8;

  private final RdbEncoder out;
  private final int rdbType;
  private final int packedBytes;
  private final boolean array;

  /** True of streams and arrays, whose items are not all strings. */
  private final boolean tagged;

  private final byte[] head = new byte[HEAD_BYTES];
  private int headBytes;
  private long left;
  private boolean passesThrough;
  private byte[] whole = new byte[256];
  private int collected;
  private boolean score;
  private boolean isLength;
  private final FieldTtlFormat ttls;
  private long fieldExpiryMs;

  /** Of a hash whose fields have deadlines: a moment no later than any of them. */
  private final long earliestMs;

  /** Items until the next deadline: it, a field, a value. */
  private int untilDeadline;

  /**
   * @param earliestMs of a hash whose fields have deadlines, a moment no later than any of them;
   *     else {@link Database#NO_DEADLINE}
   */
  ItemReader(RdbEncoder out, int rdbType, FieldTtlFormat ttls, long earliestMs, int packedBytes) {
    this.ttls = ttls;
    this.packedBytes = packedBytes;
    this.out = out;
    this.rdbType = rdbType;
    this.array = rdbType == RdbFormat.TYPE_ARRAY;
    this.tagged = array || rdbType == RdbFormat.TYPE_STREAM_2;
    this.earliestMs = earliestMs;
  }

  private boolean isDeadline() {
    return earliestMs != Database.NO_DEADLINE && untilDeadline == 0;
  }

  /** Takes the next piece. */
  void feed(byte[] source, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end) {
      if (headBytes < HEAD_BYTES) {
        head[headBytes++] = source[at++];
        if (headBytes == HEAD_BYTES) {
          begin();
        }
      } else {
        int part = (int) Math.min(left, end - at);
        body(source, at, part);
        at += part;
      }
    }
  }

  private void begin() {
    long number = littleEndian(head);
    left = number & (1L << 56) - 1;
    if (rdbType == RdbFormat.TYPE_LIST_QUICKLIST_2) {
      out.length(number >>> 56);
    }
    collected = 0;
    if (tagged && number >>> 56 == BYTES) {
      passesThrough = true;
      return;
    }
    isLength = tagged && number >>> 56 == LENGTH;
    passesThrough = left > packedBytes || score;
    if (passesThrough && array) {
      out.longArrayElement(left);
    } else if (passesThrough && !score) {
      out.length(left);
    }
    if (left == 0) {
      end();
    }
  }

  private void body(byte[] source, int at, int length) {
    left -= length;
    if (passesThrough) {
      out.raw(source, at, length);
    } else if (collected == 0 && left == 0 && !isLength && !isDeadline()) {
      string(source, at, length);
      ended();
      return;
    } else {
      if (whole.length - collected < length) {
        whole = java.util.Arrays.copyOf(whole, (int) Math.max(collected + length + left, 64));
      }
      System.arraycopy(source, at, whole, collected, length);
      collected += length;
    }
    if (left == 0) {
      end();
    }
  }

  private void end() {
    if (isDeadline()) {
      fieldExpiryMs = littleEndian(whole);
      ttls.beforeField(out, earliestMs, fieldExpiryMs);
    } else if (isLength) {
      out.length(littleEndian(whole));
    } else if (!passesThrough) {
      string(whole, 0, collected);
    }
    ended();
  }

  private void string(byte[] source, int offset, int length) {
    if (array) {
      out.arrayElement(source, offset, length);
    } else {
      out.string(source, offset, length);
    }
  }

  private static long littleEndian(byte[] bytes) {
    long number = 0;
    for (int i = Long.BYTES - 1; i >= 0; i--) {
      number = number << 8 | bytes[i] & 0xFF;
    }
    return number;
  }

  private void ended() {
    headBytes = 0;
    isLength = false;
    if (untilDeadline == 1) {
      ttls.afterValue(out, fieldExpiryMs);
    }
    untilDeadline = untilDeadline == 0 ? 2 : untilDeadline - 1;
    score = rdbType == RdbFormat.TYPE_ZSET_2 && !score;
  }
}
