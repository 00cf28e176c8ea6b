package io.vigil.core.rdb;

/** A value as it stands in an RDB. Arrays are valid during the call that hands them over. */
public sealed interface RdbValue {
  /** Passes on the elements that have arrived. Called again as long as the input starves. */
  default void read(ValueVisitor visitor) throws RdbException {}

  /**
   * A string: {@code array[offset, offset + length)}. One instance serves a whole file, as there
   * may be very many.
   */
  final class Text implements RdbValue {
    private byte[] array;
    private int offset;
    private int length;

    Text() {}

    void set(byte[] newArray, int newOffset, int newLength) {
      if (array != newArray) {
        array = newArray;
      }
      offset = newOffset;
      length = newLength;
    }

    public byte[] array() {
      return array;
    }

    public int offset() {
      return offset;
    }

    public int length() {
      return length;
    }
  }

  /** Validates a listpack or similar string and passes on its elements. */
  interface Unpacker {
    void unpack(byte[] array, int offset, int length, ValueVisitor visitor) throws RdbException;
  }

  /** A collection in one string. */
  record Packed(Unpacker format, byte[] array, int offset, int length) implements RdbValue {
    @Override
    public void read(ValueVisitor visitor) throws RdbException {
      if (visitor != ValueVisitor.SKIP) {
        visitor.holding(length);
        format.unpack(array, offset, length, visitor);
      }
    }
  }

  /** A collection that is read and committed element by element; by default, each is a string. */
  non-sealed class Elements implements RdbValue {
    protected final RdbInput input;
    protected long left;

    public Elements(RdbInput input, long count) {
      this.input = input;
      this.left = count;
    }

    @Override
    public void read(ValueVisitor visitor) throws RdbException {
      while (left > 0 && element(visitor)) {
        left--;
      }
    }

    /** Names the state that was read but not passed on; null if there was none. */
    public String omission() {
      return null;
    }

    /** Reads, passes on and commits one string; false if the input starves. */
    protected final boolean element(ValueVisitor visitor) throws RdbException {
      input.string();
      return input.passString(visitor);
    }
  }

  /** A string whose parts are passed on as they arrive. */
  final class LongText extends Elements {
    LongText(RdbInput input, long length) {
      super(input, length);
    }

    public long remainingBytes() {
      return left;
    }

    @Override
    public void read(ValueVisitor visitor) throws RdbException {
      input.stringPart(left);
      while (input.passString(visitor) && (left -= input.stringLength) > 0) {
        input.stringPart(left);
      }
    }
  }
}
