package io.vigil.core.search.aggregate;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Earth;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The functions of expressions. */
final class Functions {
  private static final int MAX_STRING_BYTES = 1 << 20;

  private final String name;
  private final List<Expression> arguments;

  private Functions(String name, List<Expression> arguments) {
    this.name = name;
    this.arguments = arguments;
  }

  static Expression call(String name, List<Expression> arguments) {
    return new Functions(name.toLowerCase(Locale.ROOT), arguments).compile();
  }

  private Expression compile() {
    return switch (name) {
      case "exists" -> exists();
      case "case" -> choice();
      case "abs" -> math(Math::abs);
      case "ceil" -> math(StrictMath::ceil);
      case "floor" -> math(StrictMath::floor);
      case "sqrt" -> math(StrictMath::sqrt);
      case "exp" -> math(StrictMath::exp);
      case "log" -> math(StrictMath::log);
      case "log2" -> math(Functions::log2);
      case "lower" -> letters(Tokenizer::fold);
      case "upper" -> letters(Values::upper);
      case "strlen" -> of(1, 1, v -> (double) string(v, 0).length());
      case "startswith" ->
          of(2, 2, v -> ExpressionParser.truth(string(v, 0).startsWith(string(v, 1))));
      case "contains" -> of(2, 2, v -> occurrences(string(v, 0), string(v, 1)));
      case "substr" ->
          of(3, 3, v -> substring(string(v, 0), (int) number(v, 1), (int) number(v, 2)));
      case "format" -> of(1, Integer.MAX_VALUE, this::format);
      case "split" ->
          of(
              1,
              3,
              v ->
                  split(
                      string(v, 0),
                      v.length > 1 ? string(v, 1) : ",",
                      v.length > 2 ? string(v, 2) : " "));
      case "to_number" -> of(1, 1, v -> number(v, 0));
      case "to_str" -> of(1, 1, v -> Values.text(v[0]));
      case "geodistance" -> of(2, 4, Functions::distance);
      case "timefmt" -> of(1, 2, v -> Times.format(v[0], v.length > 1 ? string(v, 1) : "%FT%TZ"));
      case "parsetime" -> of(2, 2, v -> Times.parse(string(v, 0), string(v, 1)));
      case "minute" -> time(t -> Times.seconds(t.truncatedTo(ChronoUnit.MINUTES)));
      case "hour" -> time(t -> Times.seconds(t.truncatedTo(ChronoUnit.HOURS)));
      case "day" -> time(t -> Times.seconds(t.truncatedTo(ChronoUnit.DAYS)));
      case "month" -> time(t -> Times.seconds(t.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1)));
      case "dayofweek" -> time(t -> t.getDayOfWeek().getValue() % 7);
      case "dayofmonth" -> time(LocalDateTime::getDayOfMonth);
      case "dayofyear" -> time(t -> t.getDayOfYear() - 1);
      case "monthofyear" -> time(t -> t.getMonthValue() - 1);
      case "year" -> time(LocalDateTime::getYear);
      case "matched_terms" ->
          throw new CommandError("ERR the function matched_terms is not supported");
      default -> throw new CommandError("Unknown function name '" + SearchErrors.brief(name) + "'");
    };
  }

  private void requireArguments(int least, int most) {
    if (arguments.size() < least || arguments.size() > most) {
      throw new CommandError("Invalid number of arguments for function '" + name + "'");
    }
  }

  private Expression of(int least, int most, Function<Object[], Object> body) {
    requireArguments(least, most);
    return (row, meter) -> {
      Object[] values = new Object[arguments.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments.get(i).evaluate(row, meter);
        meter.work(2 * Values.cost(values[i]));
      }
      Object result = body.apply(values);
      meter.work(Values.cost(result));
      return result;
    };
  }

  private Expression exists() {
    requireArguments(1, 1);
    return arguments.get(0) instanceof Expression.Property property
        ? (row, meter) -> ExpressionParser.truth(!Values.isNull(row[property.column()]))
        : of(1, 1, v -> ExpressionParser.truth(!Values.isNull(v[0])));
  }

  private Expression choice() {
    requireArguments(3, 3);
    return (row, meter) ->
        arguments
            .get(Values.isTrue(arguments.get(0).evaluate(row, meter)) ? 1 : 2)
            .evaluate(row, meter);
  }

  private Expression math(DoubleUnaryOperator function) {
    return of(
        1,
        1,
        v -> {
          Double number = Values.number(v[0]);
          return number == null ? Double.NaN : function.applyAsDouble(number);
        });
  }

  private Expression letters(UnaryOperator<String> function) {
    return of(1, 1, v -> v[0] instanceof String text ? function.apply(text) : Values.NULL);
  }

  private Expression time(Function<LocalDateTime, Number> function) {
    return of(
        1,
        1,
        v -> {
          LocalDateTime time = Times.of(v[0]);
          return time == null || time.getYear() < 1970
              ? Values.NULL
              : function.apply(time).doubleValue();
        });
  }

  private String string(Object[] values, int index) {
    if (values[index] instanceof String text) {
      return text;
    }
    throw wrongType(index, "string");
  }

  private double number(Object[] values, int index) {
    Double number = Values.number(values[index]);
    if (number == null) {
      throw wrongType(index, "number");
    }
    return number;
  }

  private CommandError wrongType(int index, String expected) {
    return new CommandError(
        "Invalid type for argument "
            + index
            + " in function '"
            + name
            + "': expected a "
            + expected);
  }

  /** Exact for powers of two. */
  private static double log2(double value) {
    int exponent = Math.getExponent(value);
    return exponent + StrictMath.log(Math.scalb(value, -exponent)) / StrictMath.log(2);
  }

  /** Counts overlapping ones too, in linear time (Knuth, Morris and Pratt). */
  private static double occurrences(String text, String part) {
    if (part.isEmpty() || part.length() > text.length()) {
      return part.isEmpty() ? text.length() + 1 : 0;
    }
    requireLength(part.length());
    int[] borders = new int[part.length() + 1];
    borders[0] = -1;
    for (int i = 0; i < part.length(); i++) {
      borders[i + 1] = extend(part, borders, borders[i], part.charAt(i));
    }
    int count = 0;
    int matched = 0;
    for (int i = 0; i < text.length(); i++) {
      matched = extend(part, borders, matched, text.charAt(i));
      count += matched == part.length() ? 1 : 0;
    }
    return count;
  }

  private static int extend(String part, int[] borders, int matched, char next) {
    int length = matched;
    while (length >= 0 && (length == part.length() || part.charAt(length) != next)) {
      length = borders[length];
    }
    return length + 1;
  }

  /** A negative offset counts from the end, and a negative count leaves that many bytes out. */
  private static String substring(String text, int offset, int count) {
    long length = text.length();
    long from = offset < 0 ? length + offset : offset;
    if (from < 0 || from > length) {
      return "";
    }
    return text.substring(
        (int) from,
        (int) Arithmetic.clamp(count < 0 ? length + count : from + count, from, length));
  }

  private static void requireLength(long bytes) {
    if (bytes > MAX_STRING_BYTES) {
      throw new CommandError(
          "ERR a string in an expression is limited to " + MAX_STRING_BYTES + " bytes");
    }
  }

  private String format(Object[] values) {
    String format = string(values, 0);
    StringBuilder text = new StringBuilder();
    int used = 1;
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (c != '%') {
        text.append(c);
      } else if (format.startsWith("%", ++i)) {
        text.append('%');
      } else if (!format.startsWith("s", i)) {
        throw new CommandError("Unknown format specifier passed");
      } else if (used == values.length) {
        throw new CommandError("Not enough arguments for format");
      } else {
        Object value = values[used++];
        String inserted = Values.isNull(value) ? "(null)" : Values.text(value);
        requireLength((long) text.length() + inserted.length());
        text.append(inserted);
      }
    }
    return text.toString();
  }

  private static List<Object> split(String text, String separators, String stripped) {
    boolean[] separates = byteSet(separators);
    boolean[] strips = byteSet(stripped);
    List<Object> parts = new ArrayList<>();
    for (int at = 0; at < text.length(); at++) {
      int from = at;
      while (at < text.length() && !separates[text.charAt(at)]) {
        at++;
      }
      int end = at;
      while (from < end && strips[text.charAt(from)]) {
        from++;
      }
      while (from < end && strips[text.charAt(end - 1)]) {
        end--;
      }
      if (from < end) {
        parts.add(text.substring(from, end));
      }
      if (parts.size() > Values.MAX_LIST_ELEMENTS) {
        throw new CommandError("ERR split is limited to " + Values.MAX_LIST_ELEMENTS + " parts");
      }
    }
    return parts;
  }

  private static boolean[] byteSet(String members) {
    boolean[] set = new boolean[256];
    members.chars().forEach(c -> set[c] = true);
    return set;
  }

  /** Metres, to two decimals, between two points: each "longitude,latitude" or two numbers. */
  private static Object distance(Object[] values) {
    List<Double> degrees = new ArrayList<>();
    for (Object value : values) {
      for (Object part : value instanceof String text ? split(text, ", ", "") : List.of(value)) {
        degrees.add(Values.number(part));
      }
    }
    if (degrees.size() != 4 || degrees.contains(null)) {
      return Double.NaN;
    }
    return Math.rint(
            100 * Earth.distance(degrees.get(0), degrees.get(1), degrees.get(2), degrees.get(3)))
        / 100;
  }
}
