package io.vigil.core.type.array;

import io.vigil.core.base.Numbers;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.type.ItemWriter;

/**
 * An element of an array as it stands in an RDB. Redis keeps what is short in the place of a
 * pointer, and writes it as it keeps it:
 *
 * <pre>
 *   0 string      what does not fit there
 *   1 int64       an integer of 62 bits
 *   2 double      see {@link KeptDouble}
 *   3 string      up to {@value #SHORT_BYTES} bytes
 * </pre>
 *
 * <p>Numbers are little-endian.
 */
final class ArrayElement extends ItemWriter {
  static final int STRING = 0;
  static final int INTEGER = 1;
  static final int DOUBLE = 2;
  static final int SHORT = 3;

  /** The longest string in the place of a pointer. */
  static final int SHORT_BYTES = 7;

  private static final long LEAST_INTEGER = -(1L << 61);
  private static final long GREATEST_INTEGER = (1L << 61) - 1;

  ArrayElement(RdbEncoder out) {
    super(out);
  }

  @Override
  public void beginString(long length) {
    out.octet(STRING);
    out.length(length);
  }

  @Override
  public void string(byte[] source, int offset, int length) {
    if (length <= Numbers.MAX_LONG_CHARS && Numbers.isLong(source, offset, length)) {
      long value = Numbers.parseLong(source, offset, length, 0);
      if (value >= LEAST_INTEGER && value <= GREATEST_INTEGER) {
        out.octet(INTEGER);
        out.littleEndian(value, Long.BYTES);
        return;
      }
    } else if (KeptDouble.is(source, offset, length)) {
      out.octet(DOUBLE);
      out.binaryDouble(Numbers.parseDouble(source, offset, length));
      return;
    }
    out.octet(length <= SHORT_BYTES ? SHORT : STRING);
    out.string(source, offset, length);
  }
}
