package io.vigil.core.command.data.bitmap;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.StringValues;

/**
 * What BITOP does with the bytes of its sources; a shorter source goes on with zero bytes. The last
 * four are those of Redis 8.2.
 */
enum BitOperation {
  AND {
    @Override
    void join(byte[] result, byte[] other, int length) {
      for (int i = 0; i < length; i++) {
        result[i] &= other[i];
      }
    }
  },
  OR {
    @Override
    void join(byte[] result, byte[] other, int length) {
      for (int i = 0; i < length; i++) {
        result[i] |= other[i];
      }
    }
  },
  XOR {
    @Override
    void join(byte[] result, byte[] other, int length) {
      for (int i = 0; i < length; i++) {
        result[i] ^= other[i];
      }
    }
  },
  NOT {
    @Override
    void join(byte[] result, byte[] other, int length) {
      throw new IllegalStateException("NOT has one source");
    }
  },

  /** In the first source and in none of the others. */
  DIFF {
    @Override
    void join(byte[] result, byte[] other, int length) {
      for (int i = 0; i < length; i++) {
        result[i] &= (byte) ~other[i];
      }
    }
  },

  /** In any of the others and not in the first, which comes last. */
  DIFF1 {
    @Override
    void join(byte[] result, byte[] first, int length) {
      DIFF.join(result, first, length);
    }
  },

  /** In any of the others and in the first, which comes last. */
  ANDOR {
    @Override
    void join(byte[] result, byte[] first, int length) {
      AND.join(result, first, length);
    }
  },

  /** In exactly one source. */
  ONE {
    @Override
    void join(byte[] result, byte[] other, int length) {
      throw new IllegalStateException("ONE looks at all sources together");
    }
  };

  /** Joins the bytes of one more source to the result. */
  abstract void join(byte[] result, byte[] other, int length);

  /** Unknown to a Redis 7.0. */
  boolean isNewer() {
    return compareTo(NOT) > 0;
  }

  /** How many sources there must be at least. */
  int leastSources() {
    return this == DIFF || takesFirstLast() ? 2 : 1;
  }

  private boolean takesFirstLast() {
    return this == DIFF1 || this == ANDOR;
  }

  /** The operation that the word at {@code index} names, or null. */
  static BitOperation named(DataInvocation call, int index) {
    return call.arguments().constant(index, values());
  }

  /**
   * The result over the sources that the words from {@code firstKey} on name, piece by piece. Keys
   * are looked up anew for each piece, since making room for the result may move records.
   */
  StringValues.Source over(DataInvocation call, int firstKey) {
    if (this == ONE) {
      return inExactlyOne(call, firstKey);
    }
    int from = takesFirstLast() ? firstKey + 1 : firstKey;
    BitOperation among = takesFirstLast() ? OR : this;
    byte[][] other = new byte[1][];
    return (position, target, length) -> {
      readSource(call, from, position, target, length);
      if (this == NOT) {
        for (int i = 0; i < length; i++) {
          target[i] = (byte) ~target[i];
        }
      }
      if (other[0] == null && call.count() > firstKey + 1) {
        other[0] = new byte[target.length];
      }
      for (int key = from + 1; key < call.count(); key++) {
        readSource(call, key, position, other[0], length);
        among.join(target, other[0], length);
      }
      if (takesFirstLast()) {
        readSource(call, firstKey, position, other[0], length);
        join(target, other[0], length);
      }
    };
  }

  private static StringValues.Source inExactlyOne(DataInvocation call, int firstKey) {
    return (position, target, length) -> {
      byte[] other = new byte[length];
      byte[] several = new byte[length];
      readSource(call, firstKey, position, target, length);
      for (int key = firstKey + 1; key < call.count(); key++) {
        readSource(call, key, position, other, length);
        for (int i = 0; i < length; i++) {
          several[i] |= (byte) (target[i] & other[i]);
          target[i] |= other[i];
        }
      }
      DIFF.join(target, several, length);
    };
  }

  private static void readSource(
      DataInvocation call, int key, long position, byte[] target, int length) {
    StringValues strings = call.strings();
    long record = call.database().peek(call.arguments(), key);
    long left = record == 0 ? 0 : strings.length(record) - position;
    int present = Arithmetic.clamp(left, 0, length);
    if (present > 0) {
      strings.copy(record, position, target, 0, present);
    }
    java.util.Arrays.fill(target, present, length, (byte) 0);
  }
}
