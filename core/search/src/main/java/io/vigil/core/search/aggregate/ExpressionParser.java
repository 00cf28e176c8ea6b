package io.vigil.core.search.aggregate;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/** Parses expressions by precedence climbing. */
final class ExpressionParser {
  private static final int MAX_NESTING = 64;
  private static final int MAX_OPERANDS = 1024;

  /** Where one is a prefix of another, the longer comes first. */
  private static final List<String> OPERATORS =
      List.of("||", "&&", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/", "%", "^");

  private static final int COMPARISON = 3;
  private static final int POWER = 6;

  private final String text;
  private final ToIntFunction<String> columnOf;
  private final RedisVersion version;
  private int at;
  private int nesting;
  private int operands;

  private ExpressionParser(String text, ToIntFunction<String> columnOf, RedisVersion version) {
    this.version = version;
    this.text = text;
    this.columnOf = columnOf;
  }

  static Expression parse(String text, ToIntFunction<String> columnOf, RedisVersion version) {
    ExpressionParser parser = new ExpressionParser(text, columnOf, version);
    Expression expression = parser.binary(0);
    if (parser.at < text.length()) {
      throw parser.syntaxError();
    }
    return expression;
  }

  private CommandError syntaxError() {
    return new CommandError(
        "Syntax error at offset " + at + " near '" + SearchErrors.brief(text.substring(at)) + "'");
  }

  /** Skips blanks; returns 0 at the end. */
  private char peek() {
    while (at < text.length() && text.charAt(at) <= ' ') {
      at++;
    }
    return current();
  }

  private char current() {
    return at < text.length() ? text.charAt(at) : 0;
  }

  private boolean take(char wanted) {
    boolean found = peek() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(char wanted) {
    if (!take(wanted)) {
      throw syntaxError();
    }
  }

  private static int precedence(String operator) {
    return switch (operator) {
      case "||" -> 1;
      case "&&" -> 2;
      case "+", "-" -> 4;
      case "*", "/", "%" -> 5;
      case "^" -> POWER;
      default -> COMPARISON;
    };
  }

  private Expression binary(int least) {
    if (++nesting > MAX_NESTING || ++operands > MAX_OPERANDS) {
      throw new CommandError(
          "ERR an expression is limited to "
              + MAX_OPERANDS
              + " operands and a depth of "
              + MAX_NESTING);
    }
    Expression left = operand();
    while (true) {
      peek();
      String operator =
          OPERATORS.stream().filter(each -> text.startsWith(each, at)).findFirst().orElse(null);
      if (operator == null || precedence(operator) < least) {
        nesting--;
        return left;
      }
      at += operator.length();
      left = combine(operator, left, binary(Math.min(POWER, precedence(operator) + 1)));
    }
  }

  private Expression combine(String operator, Expression left, Expression right) {
    return switch (operator) {
      case "||" -> (row, meter) -> truth(holds(left, row, meter) || holds(right, row, meter));
      case "&&" -> (row, meter) -> truth(holds(left, row, meter) && holds(right, row, meter));
      case "==" -> comparison(left, right, order -> order == 0);
      case "!=" -> comparison(left, right, order -> order != 0);
      case "<" -> comparison(left, right, order -> order < 0);
      case "<=" -> comparison(left, right, order -> order <= 0);
      case ">" -> comparison(left, right, order -> order > 0);
      case ">=" -> comparison(left, right, order -> order >= 0);
      case "+" -> arithmetic(left, right, (a, b) -> a + b);
      case "-" -> arithmetic(left, right, (a, b) -> a - b);
      case "*" -> arithmetic(left, right, (a, b) -> a * b);
      // Redis Stack has no infinite quotients.
      case "/" ->
          arithmetic(
              left, right, (a, b) -> b == 0 && version == RedisVersion.V7 ? Double.NaN : a / b);
      case "%" -> arithmetic(left, right, (a, b) -> a % b);
      default -> arithmetic(left, right, ExpressionParser::power);
    };
  }

  /** As in C, where 1 to any power and -1 to an infinite one are 1. */
  private static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent))
        ? 1
        : StrictMath.pow(base, exponent);
  }

  static Double truth(boolean value) {
    return value ? 1.0 : 0.0;
  }

  private static boolean holds(Expression condition, Object[] row, Meter meter) {
    return Values.isTrue(condition.evaluate(row, meter));
  }

  private static Expression comparison(Expression left, Expression right, IntPredicate test) {
    return (row, meter) ->
        truth(test.test(Values.compare(left.evaluate(row, meter), right.evaluate(row, meter))));
  }

  private static Expression arithmetic(
      Expression left, Expression right, DoubleBinaryOperator operator) {
    return (row, meter) -> {
      Double one = Values.number(left.evaluate(row, meter));
      Double other = Values.number(right.evaluate(row, meter));
      if (one == null || other == null) {
        throw new CommandError("Could not convert value to a number");
      }
      return operator.applyAsDouble(one, other);
    };
  }

  private static Expression constant(Object value) {
    long cost = Values.cost(value);
    return (row, meter) -> {
      meter.work(cost);
      return value;
    };
  }

  private Expression operand() {
    char first = peek();
    if (take('(')) {
      Expression inner = binary(0);
      expect(')');
      return inner;
    }
    if (take('!')) {
      Expression inner = binary(COMPARISON);
      return (row, meter) -> truth(!holds(inner, row, meter));
    }
    if (take('-') || take('+')) {
      // The sign belongs to its operand, as in Redis: -2^2 is 4.
      return combine("*", constant(first == '-' ? -1.0 : 1.0), binary(POWER + 1));
    }
    if (take('@')) {
      String name = name();
      return new Expression.Property(name, columnOf.applyAsInt(name));
    }
    if (take('"') || take('\'')) {
      return constant(quoted(first));
    }
    return isDigit(first) || first == '.' ? constant(number()) : symbol(name());
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private Double number() {
    int from = at;
    while (isDigit(current())
        || current() == '.'
        || (current() | 32) == 'e'
        || ((current() == '-' || current() == '+') && (text.charAt(at - 1) | 32) == 'e')) {
      at++;
    }
    Double number = Values.number(text.substring(from, at));
    if (number == null) {
      at = from;
      throw syntaxError();
    }
    return number;
  }

  private String name() {
    StringBuilder name = new StringBuilder();
    for (char c = current();
        c == '_' || c == '\\' || c > 127 || Character.isLetterOrDigit(c);
        c = current()) {
      at += c == '\\' && at + 1 < text.length() ? 1 : 0;
      name.append(text.charAt(at++));
    }
    if (name.isEmpty()) {
      throw syntaxError();
    }
    return name.toString();
  }

  private String quoted(char quote) {
    StringBuilder value = new StringBuilder();
    for (; at < text.length() && current() != quote; at++) {
      if (current() == '\\'
          && at + 1 < text.length()
          && !Character.isLetterOrDigit(text.charAt(at + 1))) {
        at++;
      }
      value.append(current());
    }
    expect(quote);
    return value.toString();
  }

  private Expression symbol(String name) {
    if (take('(')) {
      List<Expression> arguments = new ArrayList<>();
      if (!take(')')) {
        do {
          arguments.add(binary(0));
        } while (take(','));
        expect(')');
      }
      return Functions.call(name, arguments);
    }
    return switch (name) {
      case "NULL" -> constant(Values.NULL);
      case "inf" -> constant(Double.POSITIVE_INFINITY);
      default -> throw new CommandError("Unknown symbol '" + SearchErrors.brief(name) + "'");
    };
  }
}
