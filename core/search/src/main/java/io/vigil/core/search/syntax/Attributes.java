package io.vigil.core.search.syntax;

import static io.vigil.core.search.schema.SearchErrors.arguments;
import static io.vigil.core.search.schema.SearchErrors.brief;

import io.vigil.core.base.Numbers;
import io.vigil.core.search.schema.SearchErrors;
import java.util.Locale;
import java.util.Map;

/** Reads the attributes of a clause, as in <code>=&gt;{$weight: 2; $slop: 1}</code>. */
final class Attributes {
  private static final int MAX_COUNT = 16;

  private Attributes() {}

  /** Adds those between the braces, with their names in upper case. */
  static void read(Lexer lexer, Map<String, String> attributes) {
    lexer.expect("{");
    while (!lexer.accept("}")) {
      String name = lexer.expect(Lexer.Kind.PARAMETER).text().toUpperCase(Locale.ROOT);
      lexer.expect(":");
      put(attributes, name, lexer.takeValue());
      if (!lexer.peek().is("}")) {
        lexer.expect(";");
      }
    }
  }

  static void put(Map<String, String> attributes, String name, String value) {
    if (attributes.put(name, value) != null) {
      throw arguments("Parameter " + brief(name) + " was specified twice");
    }
    if (attributes.size() > MAX_COUNT) {
      throw SearchErrors.limit("attributes of a clause", MAX_COUNT);
    }
  }

  static boolean bool(String name, String text) {
    boolean value = text.equalsIgnoreCase("true") || text.equals("1");
    if (!value && !text.equalsIgnoreCase("false") && !text.equals("0")) {
      throw arguments("Invalid value (" + brief(text) + ") for `" + name + "`");
    }
    return value;
  }

  static long integer(String name, String text, long min, long max) {
    long value = Numbers.parseLong(text).orElse(Long.MIN_VALUE);
    if (value < min || value > max) {
      String range =
          max == Long.MAX_VALUE ? "of " + min + " or more" : "from " + min + " to " + max;
      throw arguments(
          "Invalid value (" + brief(text) + ") for `" + name + "`: expected an integer " + range);
    }
    return value;
  }

  static double nonNegative(String name, String text) {
    double value = Lexer.number(text);
    if (!(value >= 0 && value <= Float.MAX_VALUE)) {
      throw arguments("Invalid value (" + brief(text) + ") for `" + name + "`");
    }
    return value;
  }
}
