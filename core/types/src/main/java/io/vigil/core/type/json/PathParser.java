package io.vigil.core.type.json;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Parses JSONPath and legacy paths. Errors have RedisJSON's texts and positions.
 *
 * <pre>
 *   path      $ step*
 *   step      .name  .*  ..name  ..*  [.|..][selector]
 *   selector  *  'a',"b"  0,-1  start:end:stride  ?filter
 *   filter    and (|| and)*        and    primary (&amp;&amp; primary)*
 *   primary   (filter)  operand  operand (== != &lt; &lt;= &gt; &gt;= =~) operand
 *   operand   number  string  true  false  null  &#64; step*  $ step*
 * </pre>
 */
final class PathParser {
  static final int MAX_PATH_BYTES = 64 * 1024;

  /** Filters and parentheses within one another. */
  static final int MAX_NESTING = 32;

  static final CommandError TOO_LONG = new CommandError("ERR JSON path exceeds 64 KB");
  static final CommandError TOO_NESTED = new CommandError("ERR JSON path is nested too deeply");

  private static final int END = -1;
  private static final String NAME_PUNCTUATION = "_-:/$#%^+~";
  private static final String NAME = "<string>, '*'";
  private static final String NUMBER = "'<number>'";
  private static final String SLICE = "['start:end:steps']";
  private static final String SELECTOR =
      "'<string>[,<string>,...]', " + NUMBER + ", " + SLICE + ", '*'";
  private static final String OPERAND =
      "decimal, from_current, from_root, boolean_true, boolean_false, null";
  private static final Step ALL_CHILDREN = new Step.Children(null);

  private final byte[] text;
  private final int end;

  /** Where the {@code $} is, or would be if a legacy path had one. */
  private int origin;

  private int at;
  private int nesting;

  /** What could have continued the condition that was parsed last. */
  private String continuations;

  private PathParser(byte[] text, int offset, int length) {
    this.text = text;
    this.at = offset;
    this.origin = offset;
    this.end = offset + length;
  }

  static boolean isLegacy(Arguments arguments, int index) {
    int length = arguments.length(index);
    return length == 0
        || arguments.byteAt(index, 0) != '$'
        || length > 1 && arguments.byteAt(index, 1) != '.' && arguments.byteAt(index, 1) != '[';
  }

  static JsonPath parse(Arguments arguments, int index) {
    int length = arguments.length(index);
    if (length == 1 && arguments.byteAt(index, 0) == '$') {
      return JsonPath.ROOT;
    }
    if (length == 1 && arguments.byteAt(index, 0) == '.') {
      return JsonPath.LEGACY_ROOT;
    }
    if (length > MAX_PATH_BYTES) {
      throw TOO_LONG;
    }
    return new PathParser(arguments.array(index), arguments.offset(index), length)
        .path(isLegacy(arguments, index));
  }

  /** As {@link #parse}, but null for a syntax error. */
  static JsonPath parseOrNull(Arguments arguments, int index) {
    try {
      return parse(arguments, index);
    } catch (CommandError e) {
      if (e == TOO_LONG || e == TOO_NESTED) {
        throw e;
      }
      return null;
    }
  }

  private JsonPath path(boolean legacy) {
    List<Step> steps = new ArrayList<>(4);
    if (!legacy) {
      at++;
    } else if (at < end && text[at] == '.') {
      origin--;
    } else {
      origin -= 2;
      steps.add(afterDot());
    }
    steps(steps);
    if (peek() != END) {
      throw expected("EOI, '..'", at);
    }
    return new JsonPath(steps, legacy);
  }

  private CommandError expected(String choices, int position) {
    int offset = position - origin;
    return new CommandError(
        "Error occurred at position "
            + offset
            + ", Error at position "
            + offset
            + ": expected one of the following: "
            + choices);
  }

  /** The next byte after any spaces. */
  private int peek() {
    while (at < end && text[at] == ' ') {
      at++;
    }
    return at < end ? text[at] & 0xff : END;
  }

  private boolean skip(char wanted) {
    boolean found = peek() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private boolean skip(String wanted) {
    peek();
    for (int i = 0; i < wanted.length(); i++) {
      if (at + i == end || text[at + i] != wanted.charAt(i)) {
        return false;
      }
    }
    at += wanted.length();
    return true;
  }

  // ---- Steps

  private List<Step> steps(List<Step> steps) {
    while (true) {
      if (peek() == '[') {
        steps.add(bracket());
      } else if (!skip('.')) {
        return steps;
      } else if (at < end && text[at] == '.') {
        at++;
        steps.add(new Step.Descendants(afterDot()));
      } else {
        steps.add(afterDot());
      }
    }
  }

  private Step afterDot() {
    if (peek() == '[') {
      return bracket();
    }
    if (skip('*')) {
      return ALL_CHILDREN;
    }
    int from = at;
    while (at < end && isInName(text[at])) {
      at++;
    }
    if (at == from) {
      throw expected(NAME, at);
    }
    return new Step.Member(Arrays.copyOfRange(text, from, at));
  }

  private static boolean isInName(int c) {
    return c >= 'a' && c <= 'z'
        || JsonParser.isDigit(c)
        || c >= 'A' && c <= 'Z'
        || c > 0 && NAME_PUNCTUATION.indexOf(c) >= 0;
  }

  private Step bracket() {
    int open = at++;
    int c = peek();
    int first = at;
    if (c == '\'' || c == '"') {
      return names(first);
    }
    if (c == ':' || startsInteger()) {
      return indexes(open, first);
    }
    if (skip('?')) {
      Filter filter = nestedFilter();
      if (!skip(']')) {
        throw expected(continuations, at);
      }
      return new Step.Children(filter);
    }
    if (!skip('*') || !skip(']')) {
      throw expected(SELECTOR, first);
    }
    return ALL_CHILDREN;
  }

  private Step names(int first) {
    List<Step> names = new ArrayList<>(1);
    do {
      peek();
      int from = at;
      byte[] name = quoted(false);
      if (name == null) {
        throw expected(
            names.isEmpty() ? SELECTOR : NUMBER + ", " + SLICE, names.isEmpty() ? from : first);
      }
      names.add(new Step.Member(name));
    } while (skip(','));
    if (!skip(']')) {
      throw expected(NUMBER + ", " + SLICE, first);
    }
    return names.size() == 1 ? names.get(0) : new Step.Union(names);
  }

  /**
   * A string in either kind of quotes, or null. A backslash escapes a quote or itself. Before
   * anything else it is an error, unless it is to be kept for a regular expression.
   */
  private byte[] quoted(boolean keepsBackslashes) {
    int quote = peek();
    if (quote != '\'' && quote != '"') {
      return null;
    }
    Buffer out = Packer.small();
    for (at++; at < end && text[at] != quote; at++) {
      if (text[at] == '\\') {
        if (at + 1 < end && "\\'\"".indexOf(text[at + 1]) >= 0) {
          at++;
        } else if (!keepsBackslashes) {
          return null;
        }
      }
      out.put(text[at]);
    }
    if (at == end) {
      return null;
    }
    at++;
    Utf8.require(out.array, 0, out.size);
    return Arrays.copyOf(out.array, out.size);
  }

  private Step indexes(int open, int first) {
    long index = startsInteger() ? integer() : 0;
    if (skip(':')) {
      return slice(index, open);
    }
    Step step = new Step.Index(index);
    if (peek() == ',') {
      List<Step> all = new ArrayList<>(List.of(step));
      while (skip(',')) {
        if (!startsInteger()) {
          throw expected(NUMBER, at);
        }
        all.add(new Step.Index(integer()));
      }
      step = new Step.Union(all);
    }
    if (!skip(']')) {
      throw expected(SLICE, first);
    }
    return step;
  }

  private Step slice(long start, int open) {
    boolean hasEnd = startsInteger();
    long stop = hasEnd ? integer() : Long.MAX_VALUE;
    long stride = 1;
    if (skip(':') && peek() != ']') {
      if (peek() == '0' || !JsonParser.isDigit(peek())) {
        throw expected("pos_number", at);
      }
      stride = integer();
    } else if (!hasEnd && peek() != ']') {
      throw expected(NUMBER, at);
    }
    if (!skip(']')) {
      throw expected(open - origin == 1 ? "EOI, root" : "EOI, '..'", open);
    }
    return new Step.Slice(start, stop, stride);
  }

  private boolean startsInteger() {
    return JsonParser.isDigit(peek())
        || peek() == '-' && at + 1 < end && JsonParser.isDigit(text[at + 1]);
  }

  /** An index without leading zeros. One beyond any array is reduced to another such index. */
  private long integer() {
    boolean negative = skip('-');
    long value = text[at++] - '0';
    while (value != 0 && at < end && JsonParser.isDigit(text[at])) {
      value = Math.min(1L << 40, 10 * value + text[at++] - '0');
    }
    return negative ? -value : value;
  }

  // ---- Filters

  private Filter nestedFilter() {
    if (++nesting > MAX_NESTING) {
      throw TOO_NESTED;
    }
    Filter filter = junction(false);
    nesting--;
    return filter;
  }

  private Filter junction(boolean all) {
    List<Filter> conditions = new ArrayList<>(2);
    do {
      conditions.add(all ? primary() : junction(true));
    } while (skip(all ? "&&" : "||"));
    return conditions.size() == 1 ? conditions.get(0) : new Filter.Junction(all, conditions);
  }

  private Filter primary() {
    if (skip('(')) {
      Filter inner = nestedFilter();
      if (!skip(')')) {
        throw expected(continuations, at);
      }
      continuations = "and, or";
      return inner;
    }
    Filter.Operand left = operand("single_filter");
    for (Filter.Operator operator : Filter.Operator.values()) {
      if (skip(operator.symbol)) {
        Filter.Operand right = operand(OPERAND);
        continuations = right.isPath() ? "and, or, '..'" : "and, or";
        return new Filter.Comparison(left, operator, right);
      }
    }
    continuations = "ge, gt, le, lt, eq, ne, re, and, or" + (left.isPath() ? ", '..'" : "");
    return new Filter.Exists(left);
  }

  private Filter.Operand operand(String choices) {
    int c = peek();
    int from = at;
    if (skip('@') || skip('$')) {
      return new Filter.Operand(new JsonPath(steps(new ArrayList<>(2)), false), c == '@');
    }
    Packer literal = Packer.small();
    if (startsInteger()) {
      number(literal);
    } else if (skip("true")) {
      literal.put(Packed.TRUE);
    } else if (skip("false")) {
      literal.put(Packed.FALSE);
    } else if (skip("null")) {
      literal.put(Packed.NULL);
    } else {
      byte[] string = quoted(true);
      if (string == null) {
        throw expected(choices, from);
      }
      literal.string(string, 0, string.length);
    }
    return new Filter.Operand(literal.value());
  }

  private void number(Packer literal) {
    int from = at;
    skipDigits();
    if (at + 1 < end && text[at] == '.' && JsonParser.isDigit(text[at + 1])) {
      skipDigits();
    }
    if (Numbers.isLong(text, from, at - from)) {
      literal.integer(Numbers.parseLong(text, from, at - from, 0));
    } else {
      literal.real(
          Double.parseDouble(new String(text, from, at - from, StandardCharsets.ISO_8859_1)));
    }
  }

  /** Passes one byte and the digits that follow it. */
  private void skipDigits() {
    do {
      at++;
    } while (at < end && JsonParser.isDigit(text[at]));
  }
}
