package io.vigil.core.search.aggregate;

import io.vigil.core.spec.CommandError;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.Locale;

/** Unix times in expressions, in UTC, with the common conversions of strftime and strptime. */
final class Times {
  private static final int MAX_FORMAT_BYTES = 256;
  private static final double MAX_SECONDS = 1e16;

  /** The conversions that {@link #parse} reads as numbers, in the order of its fields. */
  private static final String NUMERIC = "YmdHMSy";

  private Times() {}

  /** Null if the value is no time. */
  static LocalDateTime of(Object value) {
    Double seconds = Values.number(value);
    return seconds != null && Math.abs(seconds) < MAX_SECONDS
        ? LocalDateTime.ofEpochSecond(seconds.longValue(), 0, ZoneOffset.UTC)
        : null;
  }

  static long seconds(LocalDateTime time) {
    return time.toEpochSecond(ZoneOffset.UTC);
  }

  /** Replaces the conversions that stand for several others. */
  private static String expand(String format) {
    if (format.length() > MAX_FORMAT_BYTES) {
      throw new CommandError("ERR a time format is limited to " + MAX_FORMAT_BYTES + " bytes");
    }
    StringBuilder expanded = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      if (format.charAt(i) != '%') {
        expanded.append(format.charAt(i));
        continue;
      }
      char conversion = ++i < format.length() ? format.charAt(i) : '%';
      expanded.append(
          switch (conversion) {
            case 'F' -> "%Y-%m-%d";
            case 'T', 'X' -> "%H:%M:%S";
            case 'R' -> "%H:%M";
            case 'D', 'x' -> "%m/%d/%y";
            case 'c' -> "%a %b %e %H:%M:%S %Y";
            case 'h' -> "%b";
            case 'Z' -> "GMT";
            default -> "%" + conversion;
          });
    }
    return expanded.toString();
  }

  static Object format(Object value, String format) {
    LocalDateTime time = of(value);
    if (time == null) {
      return Values.NULL;
    }
    String expanded = expand(format);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < expanded.length(); i++) {
      if (expanded.charAt(i) == '%') {
        text.append(convert(time, expanded.charAt(++i)));
      } else {
        text.append(expanded.charAt(i));
      }
    }
    return text.toString();
  }

  private static String convert(LocalDateTime time, char conversion) {
    return switch (conversion) {
      case 'Y' -> Integer.toString(time.getYear());
      case 'y' -> padded(Math.floorMod(time.getYear(), 100), "00");
      case 'm' -> padded(time.getMonthValue(), "00");
      case 'd' -> padded(time.getDayOfMonth(), "00");
      case 'e' -> padded(time.getDayOfMonth(), "  ");
      case 'j' -> padded(time.getDayOfYear(), "000");
      case 'H' -> padded(time.getHour(), "00");
      case 'I' -> padded((time.getHour() + 11) % 12 + 1, "00");
      case 'M' -> padded(time.getMinute(), "00");
      case 'S' -> padded(time.getSecond(), "00");
      case 'p' -> time.getHour() < 12 ? "AM" : "PM";
      case 'A' -> title(time.getDayOfWeek());
      case 'a' -> title(time.getDayOfWeek()).substring(0, 3);
      case 'B' -> title(time.getMonth());
      case 'b' -> title(time.getMonth()).substring(0, 3);
      case 'u' -> Integer.toString(time.getDayOfWeek().getValue());
      case 'w' -> Integer.toString(time.getDayOfWeek().getValue() % 7);
      case 's' -> Long.toString(seconds(time));
      case 'z' -> "+0000";
      case '%' -> "%";
      default -> throw unsupported(conversion);
    };
  }

  private static CommandError unsupported(char conversion) {
    return new CommandError("ERR the time conversion %" + conversion + " is not supported");
  }

  private static String padded(int value, String padding) {
    String digits = Integer.toString(value);
    return padding.substring(digits.length()) + digits;
  }

  private static String title(Enum<?> constant) {
    return constant.name().charAt(0) + constant.name().substring(1).toLowerCase(Locale.ROOT);
  }

  /** The Unix time, or NULL if the text does not fit the format. */
  static Object parse(String text, String format) {
    String expanded = expand(format);
    int[] fields = {1900, 1, 1, 0, 0, 0, -1};
    int at = 0;
    for (int i = 0; i < expanded.length(); i++) {
      char c = expanded.charAt(i);
      int from = at;
      if (c != '%' || expanded.charAt(++i) == '%') {
        at += at < text.length() && text.charAt(at) == c ? 1 : 0;
      } else {
        at = read(text, at, expanded.charAt(i), fields);
      }
      if (at == from && c != ' ') {
        return Values.NULL;
      }
    }
    int year = fields[6] < 0 ? fields[0] : fields[6] + (fields[6] < 69 ? 2000 : 1900);
    try {
      return (double)
          seconds(LocalDateTime.of(year, fields[1], fields[2], fields[3], fields[4], fields[5]));
    } catch (DateTimeException outOfRange) {
      return Values.NULL;
    }
  }

  /** Returns the index after what it read. */
  private static int read(String text, int from, char conversion, int[] fields) {
    if (conversion == 'b' || conversion == 'B') {
      for (Month month : Month.values()) {
        if (text.regionMatches(true, from, month.name(), 0, 3)) {
          fields[1] = month.getValue();
          int length = month.name().length();
          return from + (text.regionMatches(true, from, month.name(), 0, length) ? length : 3);
        }
      }
      return from;
    }
    int field = NUMERIC.indexOf(conversion == 'e' ? 'd' : conversion);
    if (field < 0) {
      throw unsupported(conversion);
    }
    int end = Math.min(text.length(), from + (field == 0 ? 4 : 2));
    int at = from;
    for (fields[field] = 0; at < end && text.charAt(at) >= '0' && text.charAt(at) <= '9'; at++) {
      fields[field] = 10 * fields[field] + text.charAt(at) - '0';
    }
    return at;
  }
}
