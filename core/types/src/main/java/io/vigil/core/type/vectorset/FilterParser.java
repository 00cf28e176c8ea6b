package io.vigil.core.type.vectorset;

import io.vigil.core.spec.CommandError;
import io.vigil.core.type.vectorset.Filter.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Parses a FILTER expression by precedence climbing. */
final class FilterParser {
  static final int MAX_BYTES = 256 << 10;

  private static final int MAX_DEPTH = 128;
  private static final int LONGEST_EXCERPT = 256;

  private final String text;
  private final List<Object> program = new ArrayList<>();
  private int at;

  private FilterParser(String text) {
    this.text = text;
  }

  /** Each character of the text is one byte. */
  static Filter parse(String text) {
    if (text.length() > MAX_BYTES) {
      throw new CommandError("ERR FILTER expression exceeds 256 KiB");
    }
    FilterParser parser = new FilterParser(text);
    parser.expression(0, 0);
    if (parser.peek() >= 0) {
      throw parser.unexpected();
    }
    return new Filter(parser.program);
  }

  private void expression(int precedence, int depth) {
    if (depth > MAX_DEPTH) {
      throw new CommandError("ERR FILTER expression is nested deeper than " + MAX_DEPTH);
    }
    operand(depth);
    for (Operator next = infix(precedence); next != null; next = infix(precedence)) {
      expression(next.precedence + (next == Operator.POWER ? 0 : 1), depth + 1);
      program.add(next);
    }
  }

  /** Consumes the next operator unless it binds less tightly. */
  private Operator infix(int precedence) {
    for (Operator each : Operator.values()) {
      if (each != Operator.NOT && each.precedence >= precedence && accept(each)) {
        return each;
      }
    }
    return null;
  }

  private void operand(int depth) {
    if (accept(Operator.NOT)) {
      expression(Operator.NOT.precedence, depth + 1);
      program.add(Operator.NOT);
    } else if (accept("(")) {
      expression(0, depth + 1);
      if (!accept(")")) {
        throw unexpected();
      }
    } else if (accept(".")) {
      program.add(
          new Filter.Selector(
              takeWhile(c -> c < 128 && Character.isLetterOrDigit(c) || c == '_' || c == '-')));
    } else if (accept("[")) {
      List<Object> members = new ArrayList<>();
      while (!accept("]")) {
        if ("\"'-0123456789".indexOf(peek()) < 0) {
          throw error(at);
        }
        members.add(literal());
        if (!accept(",") && peek() != ']') {
          throw error(at);
        }
      }
      program.add(members);
    } else {
      program.add(literal());
    }
  }

  private Object literal() {
    int first = peek();
    if (first == '"' || first == '\'') {
      int start = ++at;
      while (at < text.length() && text.charAt(at) != first) {
        at += text.charAt(at) == '\\' ? 2 : 1;
      }
      if (at >= text.length()) {
        throw error(0);
      }
      return Attributes.unescape(text.substring(start, at++));
    }
    if (accept("null")) {
      return Filter.NULL;
    }
    int start = at;
    double number =
        Filter.parseNumber(
            takeWhile(c -> at == start ? c == '-' || Character.isDigit(c) : continuesNumber(c)));
    if (Double.isNaN(number)) {
      throw unexpected();
    }
    return number;
  }

  private boolean continuesNumber(int c) {
    return "0123456789.eE".indexOf(c) >= 0
        || (c == '-' || c == '+') && "eE".indexOf(text.charAt(at - 1)) >= 0;
  }

  private String takeWhile(IntPredicate belongs) {
    int start = at;
    while (at < text.length() && belongs.test(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  /** The next character after white space, or -1. */
  private int peek() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : -1;
  }

  private boolean accept(Operator operator) {
    return accept(operator.symbol) || accept(operator.word);
  }

  private boolean accept(String token) {
    boolean found = peek() == token.charAt(0) && text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  /** As in Redis, the excerpt follows an unknown word or operator, or else is the whole text. */
  private CommandError unexpected() {
    int first = peek();
    if (first < 0 || "0123456789.\"'[()+-*/%<>!".indexOf(first) >= 0 || infix(0) != null) {
      return error(0);
    }
    takeWhile(c -> c < 128 && Character.isLetter(c) || "=&|".indexOf(c) >= 0);
    return error(at);
  }

  private CommandError error(int position) {
    int from = position < text.length() ? position : 0;
    String excerpt = text.substring(from, Math.min(text.length(), from + LONGEST_EXCERPT));
    return new CommandError(
        "ERR syntax error in FILTER expression near: "
            + excerpt.replace('\r', ' ').replace('\n', ' '));
  }
}
