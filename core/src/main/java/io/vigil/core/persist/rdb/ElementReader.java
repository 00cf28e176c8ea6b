package io.vigil.core.persist.rdb;

import io.vigil.core.base.Numbers;
import io.vigil.core.type.array.ArrayReader;
import io.vigil.core.type.stream.StreamPart;
import io.vigil.core.type.stream.StreamReader;

/** The values of an RDB: strings and packed collections whole, others element by element. */
final class ElementReader {
  /** Stand for the length of the text of a score that is not a finite number. */
  private static final int NAN = 253;

  private static final int INFINITY = 254;
  private static final int MINUS_INFINITY = 255;

  private final RdbInput input;
  private final RdbValue.Text text = new RdbValue.Text();
  private final StreamReader stream;
  private final ArrayReader elementsOfArray;
  private int type;
  private long left;
  private boolean second;
  private boolean valkey;
  private boolean stringsInParts;

  /** What the deadlines of a hash's fields are counted from. */
  private long earliestDeadlineMs;

  ElementReader(RdbInput input) {
    this.input = input;
    this.stream = new StreamReader(input);
    this.elementsOfArray = new ArrayReader(input);
  }

  /** See {@link RdbVisitor#takesStringParts}. */
  void stringsInParts(boolean value) {
    stringsInParts = value;
  }

  /** Sets the RDB version, which decides what the types above 21 mean. */
  void version(int version) {
    valkey = version == RdbFormat.VALKEY_VERSION;
  }

  /** True when the type is one we have. */
  boolean knows(int type) {
    if (valkey && type > RdbFormat.TYPE_VALKEY_HASH) {
      return false;
    }
    return switch (type) {
      case RdbFormat.TYPE_STRING,
          RdbFormat.TYPE_LIST,
          RdbFormat.TYPE_SET,
          RdbFormat.TYPE_ZSET,
          RdbFormat.TYPE_HASH,
          RdbFormat.TYPE_ZSET_2,
          RdbFormat.TYPE_HASH_ZIPMAP,
          RdbFormat.TYPE_LIST_ZIPLIST,
          RdbFormat.TYPE_SET_INTSET,
          RdbFormat.TYPE_ZSET_ZIPLIST,
          RdbFormat.TYPE_HASH_ZIPLIST,
          RdbFormat.TYPE_LIST_QUICKLIST,
          RdbFormat.TYPE_HASH_LISTPACK,
          RdbFormat.TYPE_ZSET_LISTPACK,
          RdbFormat.TYPE_LIST_QUICKLIST_2,
          RdbFormat.TYPE_SET_LISTPACK,
          RdbFormat.TYPE_HASH_DEADLINES_EARLY,
          RdbFormat.TYPE_HASH_LISTPACK_DEADLINES_EARLY,
          RdbFormat.TYPE_HASH_DEADLINES,
          RdbFormat.TYPE_HASH_LISTPACK_DEADLINES,
          RdbFormat.TYPE_ARRAY ->
          true;
      default -> RdbFormat.isStream(type);
    };
  }

  /** Reads a value, or its beginning, of a type that this {@link #knows}; null when starved. */
  RdbValue begin(int newType) throws RdbException {
    type = newType;
    second = false;
    left = 0;
    if (type == RdbFormat.TYPE_HASH_DEADLINES || type == RdbFormat.TYPE_HASH_LISTPACK_DEADLINES) {
      earliestDeadlineMs = input.littleEndian(8);
    }
    if (RdbFormat.isStream(type)) {
      long nodes = input.length();
      left = 1;
      stream.begin(type, nodes);
      return input.starved() ? null : new RdbValue.Elements(type, nodes);
    }
    switch (type) {
      case RdbFormat.TYPE_ARRAY -> {
        long count = input.length();
        left = 1;
        elementsOfArray.begin(count);
        return input.starved() ? null : new RdbValue.Elements(type, count);
      }
      case RdbFormat.TYPE_LIST,
          RdbFormat.TYPE_SET,
          RdbFormat.TYPE_ZSET,
          RdbFormat.TYPE_HASH,
          RdbFormat.TYPE_ZSET_2,
          RdbFormat.TYPE_LIST_QUICKLIST,
          RdbFormat.TYPE_LIST_QUICKLIST_2,
          RdbFormat.TYPE_HASH_DEADLINES_EARLY,
          RdbFormat.TYPE_HASH_DEADLINES -> {
        long count = input.length();
        left = count;
        return input.starved() ? null : new RdbValue.Elements(type, count);
      }
      default -> {
        left = stringsInParts && type == RdbFormat.TYPE_STRING ? input.longStringLength() : 0;
        if (left > 0) {
          return new RdbValue.Elements(type, left);
        }
        input.string();
        if (input.starved()) {
          return null;
        }
        byte[] array = input.stringArray;
        if (type == RdbFormat.TYPE_STRING) {
          text.set(array, input.stringOffset, input.stringLength);
          return text;
        }
        return new RdbValue.Packed(type, array, input.stringOffset, input.stringLength);
      }
    }
  }

  /** True when no further element is due. */
  boolean isDone() {
    return left == 0;
  }

  /** Reads one element, field, value, score or node, unless starved. */
  void next(ValueVisitor visitor) throws RdbException {
    if (RdbFormat.isStream(type)) {
      StreamPart part = stream.next();
      if (part != null) {
        visitor.stream(part);
      }
      left = stream.isDone() ? 0 : 1;
      return;
    }
    switch (type) {
      case RdbFormat.TYPE_ARRAY -> {
        elementsOfArray.next(visitor);
        left = elementsOfArray.isDone() ? 0 : 1;
      }
      case RdbFormat.TYPE_STRING -> {
        input.stringPart(left);
        if (!input.starved()) {
          visitor.element(input.stringArray, input.stringOffset, input.stringLength);
          left -= input.stringLength;
        }
      }
      case RdbFormat.TYPE_LIST_QUICKLIST -> node(RdbFormat.TYPE_LIST_ZIPLIST, visitor);
      case RdbFormat.TYPE_LIST_QUICKLIST_2 -> {
        long at = input.offset();
        long container = input.length();
        if (!input.starved()
            && container != RdbFormat.NODE_PLAIN
            && container != RdbFormat.NODE_PACKED) {
          throw RdbInput.corrupt(at, "Quicklist integrity check failed.");
        }
        node((int) container, visitor);
      }
      case RdbFormat.TYPE_ZSET, RdbFormat.TYPE_ZSET_2 -> {
        if (second) {
          score(visitor);
        } else {
          element(visitor, false);
        }
      }
      case RdbFormat.TYPE_HASH -> element(visitor, second);
      case RdbFormat.TYPE_HASH_DEADLINES_EARLY, RdbFormat.TYPE_HASH_DEADLINES -> {
        if (valkey) {
          valkeyField(visitor);
        } else if (second) {
          element(visitor, true);
        } else {
          fieldWithDeadline(visitor);
        }
      }
      default -> element(visitor, true);
    }
  }

  private void node(int nodeType, ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    input.string();
    if (!input.starved()) {
      if (input.stringLength == 0) {
        throw RdbInput.corrupt(at, "Quicklist integrity check failed.");
      }
      visitor.node(nodeType, input.stringArray, input.stringOffset, input.stringLength);
      left--;
    }
  }

  private void element(ValueVisitor visitor, boolean last) throws RdbException {
    input.string();
    if (!input.starved()) {
      visitor.element(input.stringArray, input.stringOffset, input.stringLength);
      told(last);
    }
  }

  private void fieldWithDeadline(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    long number = input.length();
    input.string();
    if (input.starved()) {
      return;
    }
    if (number != 0) {
      long deadlineMs =
          type == RdbFormat.TYPE_HASH_DEADLINES ? earliestDeadlineMs + number - 1 : number;
      if (deadlineMs < 0) {
        throw RdbInput.corrupt(at, "a field expiry time that is out of range");
      }
      visitor.fieldDeadline(deadlineMs);
    }
    visitor.element(input.stringArray, input.stringOffset, input.stringLength);
    told(false);
  }

  /** The expiry time comes last, but visitors need it first. */
  private void valkeyField(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    input.string();
    byte[] field = input.stringArray;
    int fieldOffset = input.stringOffset;
    int fieldLength = input.stringLength;
    input.string();
    long expiryMs = input.littleEndian(8);
    if (input.starved()) {
      return;
    }
    if (expiryMs < FieldTtlFormat.NO_TTL) {
      throw RdbInput.corrupt(at, "a field expiry time that is out of range");
    }
    if (expiryMs != FieldTtlFormat.NO_TTL) {
      // The keyspace reserves both ends of the range for "no TTL".
      visitor.fieldDeadline(Math.clamp(expiryMs, 1L, Long.MAX_VALUE - 1));
    }
    visitor.element(field, fieldOffset, fieldLength);
    visitor.element(input.stringArray, input.stringOffset, input.stringLength);
    left--;
  }

  private void told(boolean last) {
    if (last) {
      left--;
    }
    second = !last;
  }

  private void score(ValueVisitor visitor) throws RdbException {
    long at = input.offset();
    double score =
        type == RdbFormat.TYPE_ZSET_2
            ? Double.longBitsToDouble(input.littleEndian(8))
            : textScore(at);
    if (input.starved()) {
      return;
    }
    if (Double.isNaN(score)) {
      throw RdbInput.corrupt(at, "Zset with NAN score detected");
    }
    visitor.score(score);
    told(true);
  }

  private double textScore(long at) throws RdbException {
    int length = input.octet();
    switch (length) {
      case NAN -> {
        return Double.NaN;
      }
      case INFINITY -> {
        return Double.POSITIVE_INFINITY;
      }
      case MINUS_INFINITY -> {
        return Double.NEGATIVE_INFINITY;
      }
      default -> {
        byte[] text = new byte[length];
        for (int i = 0; i < length; i++) {
          text[i] = (byte) input.octet();
        }
        double score = input.starved() ? 0 : Numbers.parseDouble(text, 0, length);
        if (Double.isNaN(score)) {
          throw RdbInput.corrupt(at, "a score that is not a number");
        }
        return score;
      }
    }
  }
}
