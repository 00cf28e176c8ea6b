package io.vigil.core.type.array;

import io.vigil.core.base.BriefDouble;
import io.vigil.core.base.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Elements of arrays that Redis keeps as a double, since it has the same text: it computes with
 * them as such, and writes them so into files.
 */
public final class KeptDouble {
  /** What such a text has at most: a sign, 17 digits, 7 zeros, and a point with a zero. */
  private static final int LONGEST = 27;

  /** Bits that a double loses where Redis keeps it. */
  private static final long LOST_BITS = 3;

  /** Whole numbers up to this print with all their digits. */
  private static final double WHOLE_UP_TO = 0x1p62;

  private KeptDouble() {}

  /** True when an element is kept as a double: {@link Numbers#parseDouble} tells which. */
  public static boolean is(byte[] source, int offset, int length) {
    if (length < 3 || length > LONGEST || !hasPoint(source, offset, length)) {
      return false;
    }
    double value = Numbers.parseDouble(source, offset, length);
    if (!Double.isFinite(value) || (Double.doubleToRawLongBits(value) & LOST_BITS) != 0) {
      return false;
    }
    byte[] text = text(value);
    return Arrays.equals(text, 0, text.length, source, offset, offset + length);
  }

  /** True of digits with a point: in any other form a number is kept as text. */
  private static boolean hasPoint(byte[] source, int offset, int length) {
    boolean point = false;
    for (int i = offset; i < offset + length; i++) {
      byte c = source[i];
      point |= c == '.';
      if ((c < '0' || c > '9') && c != '.' && c != '-') {
        return false;
      }
    }
    return point;
  }

  /** The text of an element that is kept as a double: never that of an integer. */
  public static byte[] text(double value) {
    boolean whole = value == Math.rint(value) && Math.abs(value) <= WHOLE_UP_TO && value != 0;
    String text = whole ? Long.toString((long) value) : BriefDouble.text(value);
    boolean integer = Double.isFinite(value) && text.indexOf('.') < 0 && text.indexOf('e') < 0;
    return (integer ? text + ".0" : text).getBytes(StandardCharsets.ISO_8859_1);
  }
}
