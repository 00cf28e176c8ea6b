package io.vigil.core.type.vectorset;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Item;
import io.vigil.core.spec.CommandError;
import java.util.List;

/**
 * A FILTER expression in postfix order. Its values are doubles, strings of bytes, lists and {@link
 * #NULL}; booleans are 1 and 0. An element that lacks a selected field never matches.
 */
final class Filter {
  static final Object NULL = new Object();

  private static final long MAX_NANOS = 40_000_000;
  private static final int STEP_NANOS = 20;
  private static final int NUMBER_NANOS = 200;
  private static final int LONGEST_NUMBER = 255;

  /** A spelling comes before those that it starts with. */
  enum Operator {
    OR(0, "||", "or"),
    AND(1, "&&", "and"),
    EQUAL(2, "=="),
    UNEQUAL(2, "!="),
    AT_MOST(2, "<="),
    AT_LEAST(2, ">="),
    LESS(2, "<"),
    GREATER(2, ">"),
    IN(2, "in"),
    PLUS(3, "+"),
    MINUS(3, "-"),
    POWER(5, "**"),
    TIMES(4, "*"),
    DIVIDED(4, "/"),
    REMAINDER(4, "%"),
    NOT(6, "!", "not");

    final int precedence;
    final String symbol;
    final String word;

    Operator(int precedence, String symbol) {
      this(precedence, symbol, symbol);
    }

    Operator(int precedence, String symbol, String word) {
      this.precedence = precedence;
      this.symbol = symbol;
      this.word = word;
    }
  }

  record Selector(String field) {}

  /** Operators, selectors and values. */
  private final List<Object> program;

  private final Object[] stack;
  private long nanos;

  Filter(List<Object> program) {
    this.program = program;
    this.stack = new Object[program.size()];
  }

  boolean matches(Item attributes) {
    nanos = 0;
    spend(100 + attributes.length());
    Attributes json = new Attributes(attributes.bytes(), this);
    int size = 0;
    for (Object step : program) {
      spend(STEP_NANOS);
      if (step instanceof Operator operator) {
        Object right = stack[--size];
        Object left = operator == Operator.NOT ? NULL : stack[--size];
        stack[size] = apply(operator, left, right);
      } else {
        stack[size] = step instanceof Selector selector ? json.field(selector.field) : step;
      }
      if (stack[size++] == null) {
        return false;
      }
    }
    return isTrue(stack[0]);
  }

  /** The estimated time of the last match. */
  long nanos() {
    return nanos;
  }

  void spend(long more) {
    nanos += more;
    if (nanos > MAX_NANOS) {
      throw new CommandError("ERR FILTER is too costly for the attributes of an element");
    }
  }

  private double apply(Operator operator, Object left, Object right) {
    return switch (operator) {
      case OR -> isTrue(left) || isTrue(right) ? 1 : 0;
      case AND -> isTrue(left) && isTrue(right) ? 1 : 0;
      case NOT -> isTrue(right) ? 0 : 1;
      case EQUAL -> areEqual(left, right) ? 1 : 0;
      case UNEQUAL -> areEqual(left, right) ? 0 : 1;
      case AT_MOST -> number(left) <= number(right) ? 1 : 0;
      case AT_LEAST -> number(left) >= number(right) ? 1 : 0;
      case LESS -> number(left) < number(right) ? 1 : 0;
      case GREATER -> number(left) > number(right) ? 1 : 0;
      case IN -> contains(right, left) ? 1 : 0;
      case PLUS -> number(left) + number(right);
      case MINUS -> number(left) - number(right);
      case POWER -> StrictMath.pow(number(left), number(right));
      case TIMES -> number(left) * number(right);
      case DIVIDED -> number(left) / number(right);
      case REMAINDER -> number(left) % number(right);
    };
  }

  private static boolean isTrue(Object value) {
    return value instanceof Double number ? number != 0 : value != NULL && !value.equals("");
  }

  /** What is no number, nor a string that spells one, counts as 0. */
  private double number(Object value) {
    if (value instanceof String text && text.length() <= LONGEST_NUMBER) {
      spend(NUMBER_NANOS + (long) STEP_NANOS * text.length());
      double number = parseNumber(text.stripLeading());
      return Double.isNaN(number) ? 0 : number;
    }
    return value instanceof Double number ? number : 0;
  }

  /** NaN if it is none. */
  static double parseNumber(String text) {
    return text.isEmpty() || text.length() > LONGEST_NUMBER
        ? Double.NaN
        : Numbers.scanDouble(Ascii.bytes(text), 0, text.length());
  }

  private boolean areEqual(Object left, Object right) {
    spend(STEP_NANOS / 4);
    if (left instanceof String one && right instanceof String other) {
      spend(Math.min(one.length(), other.length()) / 8);
      return one.equals(other);
    }
    return left == NULL || right == NULL ? left == right : number(left) == number(right);
  }

  private boolean contains(Object whole, Object part) {
    if (whole instanceof String text && part instanceof String piece) {
      spend(text.length() * (1 + piece.length() / 8L));
      return text.contains(piece);
    }
    if (whole instanceof List<?> members) {
      for (Object member : members) {
        if (areEqual(part, member)) {
          return true;
        }
      }
    }
    return false;
  }
}
