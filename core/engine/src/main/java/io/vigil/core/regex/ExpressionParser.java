package io.vigil.core.regex;

import io.vigil.core.base.Sequences;
import io.vigil.core.regex.Expression.Place;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Reads regular expressions in the language of Redis, that of the library TRE: the extended ones of
 * POSIX, over bytes, with some of what Perl has.
 *
 * <pre>
 *   choice    sequence | sequence | ...
 *   sequence  (part * + ? {n} {n,} {,m} {n,m})...            a ? behind these changes nothing here
 *   part      ( choice )  (?: )  (?i: )  (?i)  (?#...)  [a-z[:digit:]]  .  ^  $  \w \W \d \D \s \S
 *             \&lt; \&gt; \b \B  \t \n \r \f \a \e  \x41 \x{41}  \Q...\E
 * </pre>
 *
 * <p>Nothing may stand where a part is due: it matches the empty text. Approximate matching, which
 * TRE has too, is not among this.
 */
public final class ExpressionParser {
  /** Parentheses within one another: as many calls are. */
  private static final int DEEPEST = 200;

  private static final int MOST_REPETITIONS = 255;
  static final int NO_LIMIT = -1;
  private static final int END = -1;

  private final byte[] text;
  private int at;

  /** Parentheses that are open, and calls within one another. */
  private int depth;

  private int nesting;
  private boolean ignoresCase;
  private int groups;
  private int highestReference = -1;

  private ExpressionParser(byte[] text, boolean ignoresCase) {
    this.text = text;
    this.ignoresCase = ignoresCase;
  }

  static CommandError invalid(String reason) {
    return new CommandError("ERR invalid regular expression: " + reason);
  }

  /** The expression that a text spells, or an error that says why it is none. */
  public static Expression parse(byte[] text, boolean ignoresCase) {
    ExpressionParser parser = new ExpressionParser(text, ignoresCase);
    Part whole = parser.choice();
    if (parser.highestReference > parser.groups) {
      throw invalid("Invalid back reference");
    }
    if (parser.highestReference >= 0) {
      throw new CommandError("ERR regular expression backreferences are not supported");
    }
    Expression.Builder program = new Expression.Builder();
    whole.write(program);
    return program.build(false);
  }

  // ---- Parts ----

  /** A part of an expression, which can write itself into a program. */
  sealed interface Part {
    void write(Expression.Builder program);
  }

  record Bytes(IntPredicate set) implements Part {
    @Override
    public void write(Expression.Builder program) {
      program.bytes(set);
    }
  }

  record Here(Place place) implements Part {
    @Override
    public void write(Expression.Builder program) {
      program.here(place);
    }
  }

  /** Parts one after the other; none at all is the empty text. */
  record Sequence(List<Part> parts) implements Part {
    @Override
    public void write(Expression.Builder program) {
      parts.forEach(part -> part.write(program));
    }
  }

  record Choice(List<Part> parts) implements Part {
    @Override
    public void write(Expression.Builder program) {
      List<Integer> ends = new ArrayList<>();
      for (int i = 0; i < parts.size() - 1; i++) {
        int fork = program.fork();
        parts.get(i).write(program);
        ends.add(program.fork());
        program.either(fork, fork + 1, program.position());
      }
      Sequences.last(parts).write(program);
      ends.forEach(end -> program.either(end, program.position(), program.position()));
    }
  }

  record Repeated(Part part, int least, int most) implements Part {
    @Override
    public void write(Expression.Builder program) {
      int from = program.position();
      for (int i = 0; i < least; i++) {
        part.write(program);
        if (program.position() == from) {
          return; // The empty text, however often.
        }
      }
      if (most == NO_LIMIT) {
        int fork = program.fork();
        part.write(program);
        int back = program.fork();
        program.either(back, fork, fork);
        program.either(fork, fork + 1, program.position());
        return;
      }
      List<Integer> forks = new ArrayList<>();
      for (int i = least; i < most; i++) {
        forks.add(program.fork());
        part.write(program);
      }
      forks.forEach(fork -> program.either(fork, fork + 1, program.position()));
    }
  }

  // ---- Text ----

  private int peek() {
    return at < text.length ? text[at] & 0xFF : END;
  }

  private boolean skip(int wanted) {
    if (peek() != wanted) {
      return false;
    }
    at++;
    return true;
  }

  private Part choice() {
    List<Part> choices = new ArrayList<>();
    do {
      choices.add(sequence());
    } while (skip('|'));
    return choices.size() == 1 ? choices.get(0) : new Choice(choices);
  }

  private Part sequence() {
    List<Part> parts = new ArrayList<>();
    while (peek() != END && peek() != '|' && (peek() != ')' || depth == 0)) {
      parts.add(repeated(part()));
    }
    return new Sequence(parts);
  }

  private Part repeated(Part part) {
    Part result = part;
    while (true) {
      int least = 0;
      int most = NO_LIMIT;
      if (skip('+')) {
        least = 1;
      } else if (skip('?')) {
        most = 1;
      } else if (skip('{')) {
        least = peek() == ',' ? 0 : number();
        most = skip(',') ? (peek() == '}' ? NO_LIMIT : number()) : least;
        endCount(least, most);
      } else if (!skip('*')) {
        return result;
      }
      if (!skip('?') && (peek() == '*' || peek() == '+')) {
        throw invalid("Invalid use of repetition operators");
      }
      result = new Repeated(result, least, most);
    }
  }

  private int number() {
    int from = at;
    int number = 0;
    while (peek() >= '0' && peek() <= '9') {
      number = Math.min(MOST_REPETITIONS + 1, 10 * number + peek() - '0');
      at++;
    }
    if (at == from) {
      throw invalid(peek() == END ? "Missing '}'" : "Invalid contents of {}");
    }
    return number;
  }

  private void endCount(int least, int most) {
    if (Math.max(least, most) > MOST_REPETITIONS) {
      throw invalid("Maximum repetition in {} larger than " + MOST_REPETITIONS);
    }
    if (peek() == END) {
      throw invalid("Missing '}'");
    }
    if (!skip('}') || most != NO_LIMIT && least > most) {
      throw invalid("Invalid contents of {}");
    }
  }

  private Part part() {
    int c = peek();
    switch (c) {
      case '*', '+', '?', '{' -> {
        return new Sequence(List.of());
      }
      case '(' -> {
        at++;
        return group();
      }
      case '[' -> {
        at++;
        return new Bytes(bracket());
      }
      case '\\' -> {
        at++;
        return escape();
      }
      case '.' -> {
        at++;
        return new Bytes(ByteSet.ALL);
      }
      case '^', '$' -> {
        at++;
        return new Here(c == '^' ? Place.START : Place.END);
      }
      default -> {
        at++;
        return letter(c);
      }
    }
  }

  private Bytes letter(int value) {
    ByteSet set = new ByteSet().with(value);
    return new Bytes(ignoresCase ? set.withBothCases() : set);
  }

  // ---- Groups ----

  private Part group() {
    boolean before = ignoresCase;
    if (skip('?')) {
      if (skip('#')) {
        return comment();
      }
      if (options()) {
        return nested(); // All up to the end of the group around it, other choices included.
      }
    } else {
      groups++;
    }
    depth++;
    Part inner = nested();
    depth--;
    if (!skip(')')) {
      throw invalid("Missing ')'");
    }
    ignoresCase = before;
    return inner;
  }

  private Part nested() {
    if (++nesting > DEEPEST) {
      throw invalid("Out of memory");
    }
    Part inner = choice();
    nesting--;
    return inner;
  }

  private Part comment() {
    while (peek() != ')') {
      if (peek() == END) {
        throw invalid("Invalid regexp");
      }
      at++;
    }
    at++;
    return new Sequence(List.of());
  }

  /** Reads letters up to a parenthesis, for which it is true, or a colon. */
  private boolean options() {
    boolean on = true;
    while (true) {
      int c = peek();
      at++;
      switch (c) {
        case 'i' -> ignoresCase = on;
        case '-' -> on = false;
        case 'n', 'r', 'U' -> {
          // New lines are not special here, and which match is found does not matter.
        }
        case ')' -> {
          return true;
        }
        case ':' -> {
          return false;
        }
        default -> throw invalid("Invalid regexp");
      }
    }
  }

  // ---- Sets ----

  private ByteSet bracket() {
    boolean negated = skip('^');
    ByteSet set = new ByteSet();
    boolean first = true;
    while (first || peek() != ']') {
      first = false;
      element(set);
    }
    at++;
    if (ignoresCase) {
      set.withBothCases();
    }
    return negated ? set.not() : set;
  }

  private void element(ByteSet set) {
    int c = next();
    if (c == '[' && (peek() == '.' || peek() == '=')) {
      throw invalid("Unknown collating element");
    }
    if (c == '[' && peek() == ':') {
      set.with(characterClass());
      if (peek() == '-' && at + 1 < text.length && text[at + 1] != ']') {
        throw invalid("Invalid character range");
      }
      return;
    }
    int last = c;
    if (peek() == '-' && at + 1 < text.length && text[at + 1] != ']') {
      at++;
      last = next();
      boolean special = last == '[' && (peek() == ':' || peek() == '.' || peek() == '=');
      boolean chained = peek() == '-' && at + 1 < text.length && text[at + 1] != ']';
      if (last < c || special || chained) {
        throw invalid("Invalid character range");
      }
    }
    set.with(c, last);
  }

  private int next() {
    int c = peek();
    if (c == END) {
      throw invalid("Missing ']'");
    }
    at++;
    return c;
  }

  private ByteSet characterClass() {
    StringBuilder name = new StringBuilder();
    at++;
    while (peek() != ':' && peek() != END) {
      name.append((char) next());
    }
    at++;
    ByteSet set = ByteSet.named(name.toString());
    if (set == null || !skip(']')) {
      throw invalid("Unknown character class name");
    }
    return set;
  }

  // ---- Escapes ----

  private Part escape() {
    int c = peek();
    if (c == END) {
      throw invalid("Trailing backslash");
    }
    at++;
    return switch (c) {
      case 'w' -> new Bytes(ByteSet.WORD);
      case 'W' -> new Bytes(ByteSet.WORD.not());
      case 'd' -> new Bytes(ByteSet.named("digit"));
      case 'D' -> new Bytes(ByteSet.named("digit").not());
      case 's' -> new Bytes(ByteSet.named("space"));
      case 'S' -> new Bytes(ByteSet.named("space").not());
      case '<' -> new Here(Place.WORD_START);
      case '>' -> new Here(Place.WORD_END);
      case 'b' -> new Here(Place.WORD_BORDER);
      case 'B' -> new Here(Place.NO_WORD_BORDER);
      case 't' -> letter('\t');
      case 'n' -> letter('\n');
      case 'r' -> letter('\r');
      case 'f' -> letter('\f');
      case 'a' -> letter(7);
      case 'e' -> letter(27);
      case 'x' -> new Bytes(hexadecimal());
      case 'Q' -> quoted();
      case 'E' -> new Sequence(List.of());
      case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> {
        highestReference = Math.max(highestReference, c - '0');
        yield new Sequence(List.of());
      }
      default -> letter(c);
    };
  }

  private Part quoted() {
    List<Part> letters = new ArrayList<>();
    while (peek() != END) {
      if (peek() == '\\' && at + 1 < text.length && text[at + 1] == 'E') {
        break;
      }
      letters.add(letter(peek()));
      at++;
    }
    return new Sequence(letters);
  }

  /**
   * The byte of up to two digits, or of any number between braces. It has no other case, and what
   * is greater than a byte is never found.
   */
  private ByteSet hexadecimal() {
    boolean braces = skip('{');
    int value = 0;
    for (int i = 0; braces || i < 2; i++) {
      int digit = Character.digit(peek(), 16);
      if (digit < 0) {
        break;
      }
      value = Math.min(0xFFFF, 16 * value + digit);
      at++;
    }
    if (braces && !skip('}')) {
      throw invalid("Missing '}'");
    }
    return value > 255 ? new ByteSet() : new ByteSet().with(value);
  }
}
