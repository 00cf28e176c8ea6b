package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;

/** Parses JSON text into a {@link Packed} value. Errors have RedisJSON's texts and positions. */
final class JsonParser {
  private static final int END = -1;
  private static final String NO_VALUE = "EOF while parsing a value";
  private static final String NO_STRING_END = "EOF while parsing a string";
  private static final String INVALID_NUMBER = "invalid number";
  private static final String INVALID_ESCAPE = "invalid escape";
  private static final String LONE_SURROGATE = "lone leading surrogate in hex escape";

  /** Digits that a double holds exactly. */
  private static final int EXACT_DIGITS = 15;

  private final byte[] text;
  private final int start;
  private final int end;
  private final KeyHash hash;
  private final Packer out;
  private String errorPrefix = "";
  private Precision arrays;
  private int at;
  private int deepest;

  JsonParser(byte[] text, int offset, int length, KeyHash hash, Budget budget) {
    this(text, offset, length, hash, new Packer(budget, length + 8));
  }

  /** A parser that appends to {@code out}. Only objects need {@code hash}. */
  JsonParser(byte[] text, int offset, int length, KeyHash hash, Packer out) {
    this.text = text;
    this.start = offset;
    this.end = offset + length;
    this.at = offset;
    this.hash = hash;
    this.out = out;
  }

  /** Some commands begin the parser's errors with a code. */
  JsonParser withErrorCode() {
    errorPrefix = "ERR ";
    return this;
  }

  /** Converts arrays of numbers to a precision, unless it is null. */
  JsonParser withArraysOf(Precision precision) {
    arrays = precision;
    return this;
  }

  /** A parsed value, and how many containers it nests. */
  record Parsed(Value value, int depth) {}

  Parsed parse() {
    Utf8.require(text, start, end);
    value(0);
    if (skipSpace() != END) {
      throw errorAtNext("trailing characters");
    }
    return new Parsed(out.value(), deepest);
  }

  private int peek() {
    return at < end ? text[at] & 0xff : END;
  }

  private int skipSpace() {
    int c = peek();
    while (c == ' ' || c == '\n' || c == '\t' || c == '\r') {
      at++;
      c = peek();
    }
    return c;
  }

  private void value(int depth) {
    int c = skipSpace();
    switch (c) {
      case END -> throw error(NO_VALUE);
      case '"' -> string();
      case '{' -> object(deeper(depth));
      case '[' -> array(deeper(depth));
      case 'n' -> literal("null", Packed.NULL);
      case 't' -> literal("true", Packed.TRUE);
      case 'f' -> literal("false", Packed.FALSE);
      default -> {
        if (c != '-' && !isDigit(c)) {
          throw errorAtNext("expected value");
        }
        number();
      }
    }
  }

  private int deeper(int depth) {
    if (depth == out.budget.maxDepth()) {
      throw errorAtNext("recursion limit exceeded");
    }
    at++;
    deepest = Math.max(deepest, depth + 1);
    return depth + 1;
  }

  private void literal(String spelling, int tag) {
    for (int i = 0; i < spelling.length(); i++) {
      if (at == end) {
        throw error(NO_VALUE);
      }
      if (text[at++] != spelling.charAt(i)) {
        throw error("expected ident");
      }
    }
    out.put(tag);
  }

  // ---- Containers

  /** Passes the separator before an entry and returns true, or passes the end of the container. */
  private boolean hasEntry(char closer, boolean first) {
    int c = skipSpace();
    if (c == closer) {
      at++;
      return false;
    }
    if (c == END) {
      throw error(closer == ']' ? "EOF while parsing a list" : "EOF while parsing an object");
    }
    if (!first) {
      if (c != ',') {
        throw errorAtNext("expected `,` or `" + closer + "`");
      }
      at++;
      c = skipSpace();
      if (c == closer || c == END) {
        throw errorAtNext(c == END ? NO_VALUE : "trailing comma");
      }
    }
    return true;
  }

  private void object(int depth) {
    int header = out.open(Packed.OBJECT);
    int members = 0;
    for (; hasEntry('}', members == 0); members++) {
      if (peek() != '"') {
        throw errorAtNext("key must be a string");
      }
      string();
      int c = skipSpace();
      if (c != ':') {
        throw errorAtNext(c == END ? "EOF while parsing an object" : "expected `:`");
      }
      at++;
      value(depth);
    }
    out.closeObject(header, members, hash);
  }

  private void array(int depth) {
    int header = out.open(Packed.ARRAY);
    boolean converting = arrays != null;
    for (boolean first = true; hasEntry(']', first); first = false) {
      int element = out.size;
      value(depth);
      converting = converting && Packed.kind(out.array[element]).isNumeric();
      if (converting) {
        convert(element);
      }
    }
    out.close(header, converting ? arrays : Precision.F64);
  }

  private void convert(int element) {
    double rounded = arrays.round(Packed.real(out.array, element));
    if (Double.isInfinite(rounded)) {
      skipSpace();
      throw errorAtNext("value out of range for " + arrays);
    }
    out.size = element;
    out.real(rounded);
  }

  // ---- Strings

  private void string() {
    int from = ++at;
    if (endsPlainly()) {
      out.string(text, from, at++ - from);
      return;
    }
    int header = out.open(Packed.STRING);
    do {
      out.put(text, from, at++ - from);
      escape();
      from = at;
    } while (!endsPlainly());
    out.put(text, from, at++ - from);
    out.close(header);
  }

  /** Advances to the closing quote and returns true, or to a backslash. */
  private boolean endsPlainly() {
    for (int i = at; i < end; i++) {
      int c = text[i];
      if (c == '"' || c == '\\' || c >= 0 && c < ' ') {
        at = i;
        if (c < ' ') {
          throw errorAtNext("control character (\\u0000-\\u001F) found while parsing a string");
        }
        return c == '"';
      }
    }
    at = end;
    throw error(NO_STRING_END);
  }

  private int nextInString() {
    if (at == end) {
      throw error(NO_STRING_END);
    }
    return text[at++];
  }

  /** Decodes what follows a backslash. */
  void escape() {
    int c = nextInString();
    int code =
        switch (c) {
          case '"', '\\', '/' -> c;
          case 'b' -> '\b';
          case 'f' -> '\f';
          case 'n' -> '\n';
          case 'r' -> '\r';
          case 't' -> '\t';
          case 'u' -> codePoint();
          default -> throw error(INVALID_ESCAPE);
        };
    Utf8.encode(code, out);
  }

  private int codePoint() {
    char first = codeUnit();
    if (Character.isLowSurrogate(first)) {
      throw error(LONE_SURROGATE);
    }
    if (!Character.isHighSurrogate(first)) {
      return first;
    }
    if (nextInString() != '\\' || nextInString() != 'u') {
      throw error("unexpected end of hex escape");
    }
    char second = codeUnit();
    if (!Character.isLowSurrogate(second)) {
      throw error(LONE_SURROGATE);
    }
    return Character.toCodePoint(first, second);
  }

  private char codeUnit() {
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      unit = unit << 4 | Character.digit(nextInString(), 16);
    }
    if (unit < 0) {
      throw error(INVALID_ESCAPE);
    }
    return (char) unit;
  }

  // ---- Numbers

  static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  /** Passes at least one digit. Returns them appended to {@code before}, modulo 2^64. */
  private long digits(long before) {
    if (!isDigit(peek())) {
      throw errorAtNext(at == end ? NO_VALUE : INVALID_NUMBER);
    }
    long value = before;
    while (isDigit(peek())) {
      value = 10 * value + text[at++] - '0';
    }
    return value;
  }

  private void number() {
    int from = at;
    boolean negative = peek() == '-';
    int first = negative ? ++at : at;
    long value = digits(0);
    int whole = at - first;
    if (whole > 1 && text[first] == '0') {
      at = first + 1;
      throw errorAtNext(INVALID_NUMBER);
    }
    int scale = 0;
    if (peek() == '.') {
      int fraction = ++at;
      value = digits(value);
      scale = at - fraction;
    }
    if (peek() == 'e' || peek() == 'E') {
      at++;
      at += peek() == '+' || peek() == '-' ? 1 : 0;
      digits(0);
      real(from);
    } else if (scale == 0 && fitsInteger(first, value, negative)) {
      if (negative) {
        out.integer(-value);
      } else {
        out.unsigned(value);
      }
    } else if (whole + scale <= EXACT_DIGITS) {
      double size = value / Decimals.powerOfTen(scale);
      out.real(negative ? -size : size);
    } else {
      real(from);
    }
  }

  /** Negative zero and numbers beyond 64 bits are floats. */
  private boolean fitsInteger(int first, long value, boolean negative) {
    int length = at - first;
    if (length < 19) {
      return !negative || value != 0;
    }
    String limit = negative ? "9223372036854775808" : "18446744073709551615";
    return length < limit.length()
        || length == limit.length() && slice(first).compareTo(limit) <= 0;
  }

  private String slice(int from) {
    return new String(text, from, at - from, StandardCharsets.ISO_8859_1);
  }

  private void real(int from) {
    double value = Double.parseDouble(slice(from));
    if (Double.isInfinite(value)) {
      throw error("number out of range");
    }
    out.real(value);
  }

  // ---- Errors

  private CommandError errorAtNext(String message) {
    at = Math.min(at + 1, end);
    return error(message);
  }

  /** An error at the last byte that was read. */
  private CommandError error(String message) {
    int line = 1;
    int lineStart = start;
    for (int i = start; i < at; i++) {
      if (text[i] == '\n') {
        line++;
        lineStart = i + 1;
      }
    }
    return new CommandError(
        errorPrefix + message + " at line " + line + " column " + (at - lineStart));
  }
}
