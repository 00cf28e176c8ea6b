package io.vigil.core.type.zset;

import io.vigil.core.base.Numbers;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.PackedElements;

/** Decodes the RDB encodings of a sorted set. */
final class ZsetReader extends RdbValue.Elements {
  /** Stand for the length of the text of a score that is not a finite number. */
  private static final int NAN = 253;

  private static final int INFINITY = 254;

  private static final int MINUS_INFINITY = 255;

  private final boolean binary;
  private boolean hasMember;

  ZsetReader(RdbInput input, boolean binary) throws RdbException {
    super(input, input.length());
    this.binary = binary;
  }

  @Override
  public void read(ValueVisitor visitor) throws RdbException {
    for (; left > 0 && (hasMember || element(visitor)); left--) {
      long at = input.offset();
      double score = binary ? Double.longBitsToDouble(input.littleEndian(8)) : textScore(at);
      hasMember = input.starved();
      if (input.starved()) {
        return;
      }
      if (Double.isNaN(score)) {
        throw RdbInput.corrupt(at, "Zset with NAN score detected");
      }
      visitor.real(score);
      input.commit();
    }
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

  static void listpack(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements.requirePairs(PackedElements.listpack(array, offset, length, parsing(visitor)));
  }

  static void ziplist(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    PackedElements.requirePairs(
        PackedElements.old("Zset ziplist", array, offset, length, parsing(visitor)));
  }

  /** Parses every second entry as a score. */
  private static ValueVisitor parsing(ValueVisitor visitor) {
    return new ValueVisitor() {
      private boolean isMember;

      @Override
      public void element(byte[] array, int offset, int length) throws RdbException {
        isMember = !isMember;
        if (isMember) {
          visitor.element(array, offset, length);
          return;
        }
        double score = Numbers.parseDouble(array, offset, length);
        if (Double.isNaN(score)) {
          throw RdbException.corrupt("a score that is not a number");
        }
        visitor.real(score);
      }
    };
  }
}
