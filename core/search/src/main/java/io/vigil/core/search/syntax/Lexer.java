package io.vigil.core.search.syntax;

import static io.vigil.core.search.schema.SearchErrors.brief;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Numbers;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import java.util.List;

/**
 * The tokens of a query, one at a time, and the values of its parameters. As in Redis, punctuation
 * without a meaning separates tokens like a space.
 */
final class Lexer {
  private static final String SYMBOLS = "|(){}[]:;-~*%\"";
  private static final List<String> COMPARISONS = List.of("==", "!=", ">=", "<=", ">", "<");
  private static final int LONGEST_NUMBER = 400;

  /** Parsing cannot be interrupted, so this bounds how long other clients wait. */
  static final int MAX_TOKENS = 8 * QueryParser.MAX_TERMS;

  enum Kind {
    /** Also a number. */
    WORD,
    QUOTED,
    PARAMETER,
    FIELD,
    SYMBOL,
    END
  }

  /**
   * @param text without its sigil, quotes or stars, but with its escapes
   * @param match what its stars ask for
   */
  record Token(Kind kind, String text, Pattern.Kind match, int offset) {
    boolean is(String symbol) {
      return kind == Kind.SYMBOL && text.equals(symbol);
    }

    boolean isKeyword(String keyword) {
      return kind == Kind.WORD && isPlain() && text.equalsIgnoreCase(keyword);
    }

    boolean isTerm() {
      return kind == Kind.WORD || kind == Kind.QUOTED || kind == Kind.PARAMETER;
    }

    boolean isPlain() {
      return isTerm() && match == Pattern.Kind.EXACT;
    }
  }

  private final String query;
  private final QueryOptions options;
  private int at;
  private Token next;
  private long bytes;
  private int tokens;

  Lexer(String query, QueryOptions options) {
    this.query = query;
    this.options = options;
    charge(query.length());
    next = scan(false);
  }

  Token peek() {
    return next;
  }

  Token take() {
    if (++tokens > MAX_TOKENS) {
      throw SearchErrors.limit("tokens in a query", MAX_TOKENS);
    }
    Token token = next;
    next = scan(token.kind == Kind.FIELD);
    return token;
  }

  boolean accept(String symbol) {
    boolean found = next.is(symbol);
    if (found) {
      take();
    }
    return found;
  }

  void expect(String symbol) {
    if (!accept(symbol)) {
      throw unexpected(next);
    }
  }

  Token expect(Kind kind) {
    if (next.kind != kind || next.match != Pattern.Kind.EXACT) {
      throw unexpected(next);
    }
    return take();
  }

  /** Whether the token after the next one starts with {@code c}. */
  boolean isFollowedBy(char c) {
    int i = at;
    while (Tokenizer.isSpace(charAt(i))) {
      i++;
    }
    return charAt(i) == c;
  }

  /** Takes a word, a quoted string or a parameter, and returns its value. */
  String takeValue() {
    if (!next.isPlain()) {
      throw unexpected(next);
    }
    Token token = take();
    return token.kind == Kind.PARAMETER ? raw(token) : unescape(token.text);
  }

  double takeNumber() {
    boolean negated = accept("-");
    Token token = next;
    double value = number(takeValue());
    if (Double.isNaN(value)) {
      throw token.kind == Kind.PARAMETER
          ? error("Invalid numeric value of a parameter", token)
          : unexpected(token);
    }
    return (negated ? -value : value) + 0.0;
  }

  /** NaN if it is not a number. */
  static double number(String text) {
    return text.length() > LONGEST_NUMBER
        ? Double.NaN
        : Numbers.parseDouble(text.getBytes(ISO_8859_1), 0, text.length());
  }

  /** The token's text, or the value of a parameter. */
  String raw(Token token) {
    if (token.kind != Kind.PARAMETER) {
      return token.text;
    }
    requireDialect2(token);
    String value = options.parameters().get(token.text);
    if (value == null) {
      throw SearchErrors.arguments("No such parameter `" + brief(token.text) + "`");
    }
    charge(value.length());
    return value;
  }

  private void charge(int length) {
    bytes += length;
    if (bytes > QueryParser.MAX_BYTES) {
      throw SearchErrors.limit("bytes in a query and its parameters", QueryParser.MAX_BYTES);
    }
  }

  void requireDialect2(Token token) {
    if (options.dialect() < 2) {
      throw new CommandError(unexpected(token).text() + " (this needs DIALECT 2)");
    }
  }

  static CommandError unexpected(Token token) {
    return error("Syntax error", token);
  }

  /** Has no code, since clients look for its first words. */
  static CommandError error(String message, Token token) {
    String near = token.kind == Kind.END ? "the end of the query" : brief(token.text);
    return new CommandError(message + " at offset " + token.offset + " near " + near);
  }

  static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    int i = 0;
    while (i < text.length()) {
      i += isEscape(text, i) ? 1 : 0;
      plain.append(text.charAt(i++));
    }
    return plain.toString();
  }

  private static boolean isEscape(String text, int i) {
    return text.charAt(i) == '\\'
        && i + 1 < text.length()
        && (Tokenizer.isPunctuation(text.charAt(i + 1)) || Tokenizer.isSpace(text.charAt(i + 1)));
  }

  private Token scan(boolean afterField) {
    for (; at < query.length(); at++) {
      int start = at;
      char c = query.charAt(at);
      Token term = term(start, c == '*');
      if (term != null) {
        return term;
      }
      if (c == '@' && wordEnd(start + 1) > start + 1) {
        // Unlike in Redis, a name may have unescaped dots, as those of LangChain.js do.
        do {
          at = wordEnd(at + 1);
        } while (charAt(at) == '.');
        return new Token(Kind.FIELD, query.substring(start + 1, at), Pattern.Kind.EXACT, start);
      }
      String symbol = symbol(c, afterField);
      if (symbol != null) {
        at += symbol.length();
        return new Token(Kind.SYMBOL, symbol, Pattern.Kind.EXACT, start);
      }
    }
    return new Token(Kind.END, "", Pattern.Kind.EXACT, at);
  }

  private String symbol(char c, boolean afterField) {
    for (int i = 0; afterField && i < COMPARISONS.size(); i++) {
      if (query.startsWith(COMPARISONS.get(i), at)) {
        return COMPARISONS.get(i);
      }
    }
    return query.startsWith("=>", at) ? "=>" : SYMBOLS.indexOf(c) < 0 ? null : String.valueOf(c);
  }

  /** Scans a term with its stars, or returns null. */
  private Token term(int start, boolean leadingStar) {
    int from = leadingStar ? start + 1 : start;
    int first = charAt(from);
    int end = first == 'w' && !leadingStar ? quotedEnd(from + 1) : 0;
    if (end > 0) {
      at = end;
      String text = query.substring(from + 2, end - 1);
      boolean isParameter = text.startsWith("$") && wordEnd(from + 3) == end - 1;
      return isParameter
          ? new Token(Kind.PARAMETER, text.substring(1), Pattern.Kind.WILDCARD, start)
          : new Token(Kind.QUOTED, text, Pattern.Kind.WILDCARD, start);
    }
    end = quotedEnd(from);
    Kind kind = end > 0 ? Kind.QUOTED : first == '$' ? Kind.PARAMETER : Kind.WORD;
    from += kind == Kind.WORD ? 0 : 1;
    if (kind != Kind.QUOTED) {
      end = Math.max(wordEnd(from), kind == Kind.WORD ? numberEnd(from) : from);
      if (end == from) {
        return null;
      }
    }
    boolean trailingStar = charAt(end) == '*';
    at = trailingStar ? end + 1 : end;
    Pattern.Kind match =
        leadingStar
            ? (trailingStar ? Pattern.Kind.INFIX : Pattern.Kind.SUFFIX)
            : (trailingStar ? Pattern.Kind.PREFIX : Pattern.Kind.EXACT);
    return new Token(
        kind, query.substring(from, kind == Kind.QUOTED ? end - 1 : end), match, start);
  }

  /** The position after the string that is quoted at {@code from}, or 0. */
  private int quotedEnd(int from) {
    int quote = charAt(from);
    if (quote != '"' && (quote != '\'' || options.dialect() < 2)) {
      return 0;
    }
    int i = from + 1;
    while (i < query.length() && query.charAt(i) != quote) {
      i += query.charAt(i) == '\\' ? 2 : 1;
    }
    return i < query.length() ? i + 1 : 0;
  }

  private int wordEnd(int from) {
    int i = from;
    while (i < query.length() && (isWordCharacter(query.charAt(i)) || isEscape(query, i))) {
      i += query.charAt(i) == '\\' ? 2 : 1;
    }
    return i;
  }

  private static boolean isWordCharacter(int c) {
    return c == '_' || !(c == ' ' || Tokenizer.isControl(c) || Tokenizer.isPunctuation(c));
  }

  /** The position after the number at {@code from}; {@code from} if there is none. */
  private int numberEnd(int from) {
    int start = afterSign(from);
    int end = digitsEnd(start);
    if (charAt(end) == '.' && (end > start || digitsEnd(end + 1) > end + 1)) {
      end = digitsEnd(end + 1);
    }
    if (end == start) {
      end = query.regionMatches(true, start, "inf", 0, 3) ? start + 3 : from;
    } else if (charAt(end) == 'e' || charAt(end) == 'E') {
      int exponent = afterSign(end + 1);
      end = digitsEnd(exponent) > exponent ? digitsEnd(exponent) : end;
    }
    return isWordCharacter(charAt(end)) ? from : end;
  }

  private int afterSign(int from) {
    return charAt(from) == '-' || charAt(from) == '+' ? from + 1 : from;
  }

  private int digitsEnd(int from) {
    int i = from;
    while (charAt(i) >= '0' && charAt(i) <= '9') {
      i++;
    }
    return i;
  }

  /** NUL beyond the end. */
  private int charAt(int i) {
    return i < query.length() ? query.charAt(i) : 0;
  }
}
