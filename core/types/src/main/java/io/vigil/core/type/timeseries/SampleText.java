package io.vigil.core.type.timeseries;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.ShortestDecimal;
import io.vigil.core.resp.ReplyWriter;
import java.math.BigDecimal;
import java.math.MathContext;

/** The syntax of sample values in arguments and replies. */
final class SampleText {
  /** Up to here, whole numbers are printed with their trailing zeros. */
  private static final double PLAIN_LIMIT = 0x1p52;

  private SampleText() {}

  /** Parses a finite JSON number or NaN; infinity stands for anything else. */
  static double parse(Arguments arguments, int index) {
    byte[] text = arguments.array(index);
    int offset = arguments.offset(index);
    int length = arguments.length(index);
    if (!isNumber(text, offset, offset + length)) {
      boolean nan =
          arguments.is(index, "NAN") || arguments.is(index, "-NAN") || arguments.is(index, "+NAN");
      return nan ? Double.NaN : Double.POSITIVE_INFINITY;
    }
    double value = Numbers.parseDouble(text, offset, length);
    // That parser refuses an underflow, which counts as zero here.
    return Double.isNaN(value) ? Double.parseDouble(arguments.text(index)) : value;
  }

  private static boolean isNumber(byte[] text, int from, int end) {
    int start = from < end && text[from] == '-' ? from + 1 : from;
    int at = skipDigits(text, start, end);
    if (at == start || at - start > 1 && text[start] == '0') {
      return false;
    }
    if (at < end && text[at] == '.') {
      start = at + 1;
      at = skipDigits(text, start, end);
    }
    if (at > start && at < end && (text[at] == 'e' || text[at] == 'E')) {
      start = at + 1 < end && (text[at + 1] == '+' || text[at + 1] == '-') ? at + 2 : at + 1;
      at = skipDigits(text, start, end);
    }
    return at > start && at == end;
  }

  private static int skipDigits(byte[] text, int from, int end) {
    int at = from;
    while (at < end && text[at] >= '0' && text[at] <= '9') {
      at++;
    }
    return at;
  }

  /** Replies with a timestamp and its values. */
  static void reply(ReplyWriter reply, long timestamp, double... values) {
    reply.array(1 + values.length);
    reply.integer(timestamp);
    for (double value : values) {
      if (reply.protocol() == 2) {
        reply.simple(format(value));
      } else {
        reply.doubleValue(value, RedisVersion.V8);
      }
    }
  }

  /** The RESP2 form: the shortest digits, plain from 1 to 2^52 and otherwise like 2.5E-1. */
  static String format(double value) {
    double magnitude = Math.abs(value);
    if (value == 0) {
      return Double.doubleToRawLongBits(value) == 0 ? "0" : "-0";
    }
    if (magnitude <= PLAIN_LIMIT && value == Math.rint(value)) {
      return Long.toString((long) value);
    }
    if (!Double.isFinite(value) || magnitude > 1 && magnitude < 1e7) {
      return ShortestDecimal.ofDouble(value);
    }
    BigDecimal decimal = shortest(magnitude);
    String sign = value < 0 ? "-" : "";
    if (magnitude > 1 && decimal.scale() >= 0) {
      return sign + decimal.toPlainString();
    }
    String digits = decimal.unscaledValue().toString();
    String fraction = digits.length() == 1 ? "" : "." + digits.substring(1);
    return sign + digits.charAt(0) + fraction + "E" + (digits.length() - 1 - decimal.scale());
  }

  private static BigDecimal shortest(double magnitude) {
    BigDecimal decimal = new BigDecimal(ShortestDecimal.ofDouble(magnitude)).stripTrailingZeros();
    if (magnitude >= Double.MIN_NORMAL) {
      return decimal;
    }
    // Java prints at least two digits, of which the smallest numbers need one.
    BigDecimal oneDigit = decimal.round(new MathContext(1));
    return oneDigit.doubleValue() == magnitude ? oneDigit : decimal;
  }
}
