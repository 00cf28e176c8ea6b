package io.vigil.lua.compiler;

import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import io.vigil.lua.value.NumberText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** Cuts a source into tokens. It holds the current token, and one more when asked to look ahead. */
final class Lexer {
  /** About what a token takes in the syntax tree and in the generated code. */
  private static final int TOKEN_BYTES = 64;

  /** Lines above this are refused, as in the reference implementation. */
  private static final int MAX_LINES = Integer.MAX_VALUE - 2;

  private static final int LONGEST_SHARED_BYTES = 40;

  private static final Map<String, Token> RESERVED = reserved();

  private final byte[] source;
  private final String chunk;
  private final Map<LuaString, LuaString> strings;
  private final LongConsumer memory;

  private int at;

  /** The line of the current token, and that of the token before it. */
  int line = 1;

  int lastLine = 1;

  Token token;
  LuaString text;
  double number;

  private boolean ahead;
  private Token nextToken;
  private LuaString nextText;
  private double nextNumber;
  private int nextStart;
  private int nextEnd;

  /** Where the current token begins and ends. */
  private int start;

  private int tokenEnd;

  /**
   * @param chunk the name of the source as messages show it
   * @param strings equal strings of all programs of an engine, so that they are one object
   */
  Lexer(byte[] source, String chunk, Map<LuaString, LuaString> strings, LongConsumer memory) {
    this.source = source;
    this.chunk = chunk;
    this.strings = strings;
    this.memory = memory;
  }

  private static Map<String, Token> reserved() {
    Map<String, Token> words = new HashMap<>();
    for (Token token : Token.values()) {
      if (token.isReserved()) {
        words.put(token.text, token);
      }
    }
    return words;
  }

  void next() {
    memory.accept(TOKEN_BYTES);
    lastLine = line;
    if (ahead) {
      ahead = false;
      token = nextToken;
      text = nextText;
      number = nextNumber;
      start = nextStart;
      tokenEnd = nextEnd;
    } else {
      token = scan();
    }
  }

  Token peek() {
    Token current = token;
    LuaString currentText = text;
    double currentNumber = number;
    int currentStart = start;
    int currentEnd = tokenEnd;
    nextToken = scan();
    nextText = text;
    nextNumber = number;
    nextStart = start;
    nextEnd = tokenEnd;
    ahead = true;
    token = current;
    text = currentText;
    number = currentNumber;
    start = currentStart;
    tokenEnd = currentEnd;
    return nextToken;
  }

  // Errors

  LuaError error(String message) {
    return new LuaError(chunk + ":" + line + ": " + message);
  }

  LuaError errorNear(String message) {
    boolean zero = token == Token.OTHER && source[start] == 0; // which C takes for no token
    return zero ? error(message) : errorNear(message, shown());
  }

  private LuaError errorNear(String message, String near) {
    return error(message + " near '" + near + "'");
  }

  /** The current token in the words of the reference implementation. */
  private String shown() {
    return switch (token) {
      case STRING -> shownString();
      case NAME, NUMBER -> printed(start, tokenEnd);
      case OTHER -> shownCharacter(source[start] & 0xFF);
      default -> token.text;
    };
  }

  /** A string shows what it is, not how it was written, between its quotes or brackets. */
  private String shownString() {
    int opening = start + 1;
    if (source[start] == '[') {
      while (source[opening++] == '=') {}
    }
    String open = printed(start, opening);
    boolean whole = text.printed().length() == text.length();
    return open + text.printed() + (whole ? open.replace('[', ']') : "");
  }

  private static String shownCharacter(int c) {
    boolean control = c < 32 || c == 127;
    return control ? "char(" + c + ")" : "" + (char) c;
  }

  private String printed(int from, int to) {
    return LuaString.copyOf(source, from, to - from).printed();
  }

  private LuaError errorSoFar(String message) {
    return errorNear(message, printed(start, at));
  }

  private LuaError errorAtEnd(String message) {
    return errorNear(message, Token.EOF.text);
  }

  /** An error inside a string between quotes, of which {@code out} is known. */
  private LuaError errorInString(String message, ByteArrayOutputStream out) {
    return errorNear(message, (char) source[start] + LuaString.wrap(out.toByteArray()).printed());
  }

  // Scanning

  private int current() {
    return at < source.length ? source[at] & 0xFF : -1;
  }

  private int following() {
    return at + 1 < source.length ? source[at + 1] & 0xFF : -1;
  }

  private Token scan() {
    Token found = scanToken();
    tokenEnd = at;
    return found;
  }

  private Token scanToken() {
    for (; ; ) {
      start = at;
      int c = current();
      switch (c) {
        case -1 -> {
          return Token.EOF;
        }
        case '\n', '\r' -> endLine();
        case ' ', '\t', 0x0B, '\f' -> at++;
        case '-' -> {
          if (following() != '-') {
            return single(Token.MINUS);
          }
          comment();
        }
        case '[' -> {
          int level = longBracket();
          if (level >= 0) {
            text = longString(level, "string");
            return Token.STRING;
          }
          if (level == -1) {
            return single(Token.LBRACKET);
          }
          throw errorSoFar("invalid long string delimiter");
        }
        case '=' -> {
          return either('=', Token.EQ, Token.ASSIGN);
        }
        case '<' -> {
          return either('=', Token.LE, Token.LT);
        }
        case '>' -> {
          return either('=', Token.GE, Token.GT);
        }
        case '~' -> {
          return either('=', Token.NE, Token.OTHER);
        }
        case '"', '\'' -> {
          shortString(c);
          return Token.STRING;
        }
        default -> {
          return wordOrSign(c);
        }
      }
    }
  }

  private Token wordOrSign(int c) {
    if (c == '.') {
      if (following() == '.') {
        at += 2;
        return current() == '.' ? single(Token.DOTS) : Token.CONCAT;
      }
      if (!isDigit(following())) {
        return single(Token.DOT);
      }
    }
    if (c == '.' || isDigit(c)) {
      numeral();
      return Token.NUMBER;
    }
    if (isLetter(c)) {
      return name();
    }
    return single(
        switch (c) {
          case '+' -> Token.PLUS;
          case '*' -> Token.STAR;
          case '/' -> Token.SLASH;
          case '%' -> Token.PERCENT;
          case '^' -> Token.CARET;
          case '#' -> Token.HASH;
          case '(' -> Token.LPAREN;
          case ')' -> Token.RPAREN;
          case '{' -> Token.LBRACE;
          case '}' -> Token.RBRACE;
          case ']' -> Token.RBRACKET;
          case ';' -> Token.SEMICOLON;
          case ':' -> Token.COLON;
          case ',' -> Token.COMMA;
          default -> Token.OTHER;
        });
  }

  private Token single(Token found) {
    at++;
    return found;
  }

  private Token either(int second, Token both, Token one) {
    at++;
    return current() == second ? single(both) : one;
  }

  private void endLine() {
    int first = current();
    at++;
    int second = current();
    if ((second == '\n' || second == '\r') && second != first) {
      at++;
    }
    if (++line >= MAX_LINES) {
      throw errorSoFar("chunk has too many lines");
    }
  }

  private void comment() {
    at += 2;
    if (current() == '[') {
      start = at;
      int level = longBracket();
      if (level >= 0) {
        longString(level, "comment");
        return;
      }
    }
    while (current() != '\n' && current() != '\r' && current() != -1) {
      at++;
    }
  }

  /**
   * Reads what may open a long string and leaves the position behind it.
   *
   * @return its level; -1 for a lone bracket (the position stays), -2 for a broken opening
   */
  private int longBracket() {
    int first = at;
    at++;
    int level = 0;
    while (current() == '=') {
      at++;
      level++;
    }
    if (current() == '[') {
      at++;
      return level;
    }
    if (level == 0) {
      at = first;
      return -1;
    }
    return -2;
  }

  private LuaString longString(int level, String what) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (current() == '\n' || current() == '\r') {
      endLine();
    }
    for (; ; ) {
      int c = current();
      switch (c) {
        case -1 -> throw errorAtEnd("unfinished long " + what);
        case '\n', '\r' -> {
          endLine();
          out.write('\n');
        }
        case ']' -> {
          if (closes(level)) {
            return intern(LuaString.wrap(out.toByteArray()));
          }
          out.write(c);
          at++;
        }
        default -> {
          if (c == '[' && level == 0 && following() == '[') {
            throw errorNear("nesting of [[...]] is deprecated", "[");
          }
          out.write(c);
          at++;
        }
      }
    }
  }

  private boolean closes(int level) {
    int end = at + 1;
    while (end < source.length && source[end] == '=') {
      end++;
    }
    if (end - at - 1 == level && end < source.length && source[end] == ']') {
      at = end + 1;
      return true;
    }
    return false;
  }

  private void shortString(int quote) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    at++;
    for (; ; ) {
      int c = current();
      if (c == quote) {
        at++;
        text = intern(LuaString.wrap(out.toByteArray()));
        return;
      }
      switch (c) {
        case -1 -> throw errorAtEnd("unfinished string");
        case '\n', '\r' -> throw errorInString("unfinished string", out);
        case '\\' -> escape(out);
        default -> {
          out.write(c);
          at++;
        }
      }
    }
  }

  private void escape(ByteArrayOutputStream out) {
    at++;
    int c = current();
    switch (c) {
      case -1 -> {
        // The end of the source is reported by the caller.
      }
      case 'a' -> put(out, 7);
      case 'b' -> put(out, '\b');
      case 'f' -> put(out, '\f');
      case 'n' -> put(out, '\n');
      case 'r' -> put(out, '\r');
      case 't' -> put(out, '\t');
      case 'v' -> put(out, 0x0B);
      case '\n', '\r' -> {
        out.write('\n');
        endLine();
      }
      default -> {
        if (isDigit(c)) {
          decimalEscape(out);
        } else {
          put(out, c);
        }
      }
    }
  }

  private void put(ByteArrayOutputStream out, int c) {
    out.write(c);
    at++;
  }

  private void decimalEscape(ByteArrayOutputStream out) {
    int value = 0;
    for (int digits = 0; digits < 3 && isDigit(current()); digits++) {
      value = value * 10 + current() - '0';
      at++;
    }
    if (value > 255) {
      throw errorInString("escape sequence too large", out);
    }
    out.write(value);
  }

  private void numeral() {
    while (isDigit(current()) || current() == '.') {
      at++;
    }
    if ((current() | 0x20) == 'e') {
      at++;
      if (current() == '+' || current() == '-') {
        at++;
      }
    }
    while (isLetter(current()) || isDigit(current())) {
      at++;
    }
    Double value = NumberText.parse(source, start, at);
    if (value == null) {
      throw errorSoFar("malformed number");
    }
    number = value;
  }

  private Token name() {
    while (isLetter(current()) || isDigit(current())) {
      at++;
    }
    String word = new String(source, start, at - start, StandardCharsets.ISO_8859_1);
    Token reserved = RESERVED.get(word);
    if (reserved != null) {
      return reserved;
    }
    text = intern(LuaString.copyOf(source, start, at - start));
    return Token.NAME;
  }

  /** Other programs find it again, so it outlives this one: that is for names and words only. */
  LuaString intern(LuaString string) {
    if (string.length() > LONGEST_SHARED_BYTES) {
      return string;
    }
    LuaString known = strings.putIfAbsent(string, string);
    return known == null ? string : known;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }
}
