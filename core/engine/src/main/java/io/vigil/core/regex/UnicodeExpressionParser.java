package io.vigil.core.regex;

import io.vigil.core.regex.Expression.Place;
import io.vigil.core.regex.ExpressionParser.Bytes;
import io.vigil.core.regex.ExpressionParser.Choice;
import io.vigil.core.regex.ExpressionParser.Here;
import io.vigil.core.regex.ExpressionParser.Part;
import io.vigil.core.regex.ExpressionParser.Repeated;
import io.vigil.core.regex.ExpressionParser.Sequence;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Parses the regular expressions of JSONPath filters: Perl's syntax over Unicode, without
 * look-around and backreferences. The JDK's engine backtracks, so it only tests single characters.
 */
public final class UnicodeExpressionParser {
  public static final CommandError TOO_COMPLEX =
      new CommandError("ERR regular expression is too complex");

  private static final int MAX_LENGTH = 4096;
  private static final int MAX_NESTING = 50;
  private static final int MAX_CLASS_LENGTH = 512;
  private static final int END = -1;

  private static final Pattern COUNT = Pattern.compile("\\{([0-9]{1,9})(,([0-9]{1,9})?)?}");
  private static final Pattern GROUP = Pattern.compile("\\?(?:P?<\\w+>|([imsxuU-]*)([:)]))");
  private static final Pattern POSIX_CLASS = Pattern.compile("\\[:(\\^?)([a-z]+):]");
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:[pPxu]\\{[^}]*}|[pP].|x..|u....|[dDsSwWaftnrv]|[\\x20-\\x7e&&[^\\p{Alnum}]])");

  private static final class Invalid extends Exception {
    private static final long serialVersionUID = 1;

    Invalid() {
      super(null, null, false, false);
    }
  }

  private final String text;
  private int at;
  private int flags = Pattern.UNICODE_CHARACTER_CLASS | Pattern.UNIX_LINES;

  private UnicodeExpressionParser(String text) {
    this.text = text;
  }

  /** The expression, or null if it is invalid. Throws {@link #TOO_COMPLEX}. */
  public static Expression parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw TOO_COMPLEX;
    }
    UnicodeExpressionParser parser = new UnicodeExpressionParser(text);
    Part whole;
    try {
      whole = parser.choice(0);
      require(parser.peek() == END);
    } catch (Invalid | PatternSyntaxException invalid) {
      return null;
    }
    Expression.Builder program = new Expression.Builder();
    if (steps(whole) > Expression.MOST_STEPS - 1) {
      throw TOO_COMPLEX;
    }
    whole.write(program);
    return program.build(true);
  }

  /** An upper bound of the program's length, and of the work of writing it. */
  private static double steps(Part part) {
    return switch (part) {
      case Sequence all -> all.parts().stream().mapToDouble(UnicodeExpressionParser::steps).sum();
      case Choice any -> any.parts().stream().mapToDouble(one -> steps(one) + 2).sum();
      case Repeated more ->
          (steps(more.part()) + 1) * (Math.max(more.least(), more.most()) + 1) + 1;
      default -> 1;
    };
  }

  private static void require(boolean condition) throws Invalid {
    if (!condition) {
      throw new Invalid();
    }
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }

  private int peek() {
    while (has(Pattern.COMMENTS) && at < text.length()) {
      if (text.charAt(at) == '#') {
        int lineEnd = text.indexOf('\n', at);
        at = lineEnd < 0 ? text.length() : lineEnd;
      } else if (Character.isWhitespace(text.charAt(at))) {
        at++;
      } else {
        break;
      }
    }
    return at < text.length() ? text.codePointAt(at) : END;
  }

  private boolean skip(char wanted) {
    boolean found = peek() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  /** Passes a match of {@code pattern} and returns it, or returns null. */
  private Matcher take(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(at, text.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }

  private Part choice(int nesting) throws Invalid {
    List<Part> choices = new ArrayList<>();
    do {
      List<Part> parts = new ArrayList<>();
      while (peek() != END && peek() != '|' && peek() != ')') {
        parts.add(repeated(part(nesting), nesting));
      }
      choices.add(new Sequence(parts));
    } while (skip('|'));
    return choices.size() == 1 ? choices.get(0) : new Choice(choices);
  }

  private Part repeated(Part part, int nesting) throws Invalid {
    if (nesting > MAX_NESTING) {
      throw TOO_COMPLEX;
    }
    int least = 0;
    int most = ExpressionParser.NO_LIMIT;
    if (skip('+')) {
      least = 1;
    } else if (skip('?')) {
      most = 1;
    } else if (peek() == '{') {
      Matcher count = take(COUNT);
      require(count != null);
      least = Integer.parseInt(count.group(1));
      if (count.group(2) == null || count.group(3) != null) {
        most = Integer.parseInt(count.group(count.group(2) == null ? 1 : 3));
        require(least <= most);
      }
    } else if (!skip('*')) {
      return part;
    }
    skip('?'); // Laziness changes which match is found, not whether there is one.
    return repeated(new Repeated(part, least, most), nesting + 1);
  }

  private Part part(int nesting) throws Invalid {
    int c = peek();
    require("*+?{".indexOf(c) < 0);
    if (c == '\\') {
      return escape();
    }
    at += Character.charCount(c);
    return switch (c) {
      case '(' -> group(nesting + 1);
      case '[' -> oneOf(bracket());
      case '.' -> new Bytes(has(Pattern.DOTALL) ? any -> true : any -> any != '\n');
      case '^' -> new Here(has(Pattern.MULTILINE) ? Place.LINE_START : Place.START);
      case '$' -> new Here(has(Pattern.MULTILINE) ? Place.LINE_END : Place.END);
      default ->
          has(Pattern.CASE_INSENSITIVE)
              ? new Bytes(any -> fold(any) == fold(c))
              : new Bytes(any -> any == c);
    };
  }

  private static int fold(int character) {
    return Character.toLowerCase(Character.toUpperCase(character));
  }

  private Part group(int nesting) throws Invalid {
    if (nesting > MAX_NESTING) {
      throw TOO_COMPLEX;
    }
    int outerFlags = flags;
    Matcher options = take(GROUP);
    if (options != null && options.group(1) != null) {
      setFlags(options.group(1));
      if (options.group(2).equals(")")) {
        return new Sequence(List.of());
      }
    }
    Part inner = choice(nesting);
    require(skip(')'));
    flags = outerFlags;
    return inner;
  }

  private void setFlags(String letters) {
    boolean on = true;
    for (int i = 0; i < letters.length(); i++) {
      on &= letters.charAt(i) != '-';
      int flag =
          switch (letters.charAt(i)) {
            case 'i' -> Pattern.CASE_INSENSITIVE;
            case 'm' -> Pattern.MULTILINE;
            case 's' -> Pattern.DOTALL;
            case 'x' -> Pattern.COMMENTS;
            case 'u' -> Pattern.UNICODE_CHARACTER_CLASS;
            default -> 0;
          };
      flags = on ? flags | flag : flags & ~flag;
    }
  }

  private Part escape() throws Invalid {
    int letter = at + 1 < text.length() ? "AzbB<>".indexOf(text.charAt(at + 1)) : -1;
    if (letter < 0) {
      return oneOf(escapedCharacters());
    }
    at += 2;
    return new Here(
        List.of(
                Place.START,
                Place.END,
                Place.WORD_BORDER,
                Place.NO_WORD_BORDER,
                Place.WORD_START,
                Place.WORD_END)
            .get(letter));
  }

  /** An escape that stands for one character, in the JDK's syntax. */
  private String escapedCharacters() throws Invalid {
    Matcher escape = take(ESCAPE);
    require(escape != null);
    String spelling = escape.group().replace("u{", "x{");
    if (spelling.equals("\\v")) {
      return "\\x0b";
    }
    // The JDK wants a prefix before the name of a script or a property.
    return spelling.matches("..\\{\\w+}") && "pP".indexOf(spelling.charAt(1)) >= 0
        ? spelling.replace("{", "{Is")
        : spelling;
  }

  /** A class whose opening bracket has been passed, in the JDK's syntax. */
  private String bracket() throws Invalid {
    StringBuilder set = new StringBuilder("[");
    int open = 1;
    while (open > 0) {
      require(at < text.length());
      if (set.length() > MAX_CLASS_LENGTH) {
        throw TOO_COMPLEX;
      }
      Matcher named = take(POSIX_CLASS);
      if (named != null) {
        set.append(posixClass(named.group(2), !named.group(1).isEmpty()));
      } else if (text.charAt(at) == '\\') {
        set.append(escapedCharacters());
      } else {
        char c = text.charAt(at++);
        boolean leading = set.length() == 1 || set.length() == 2 && set.charAt(1) == '^';
        open += c == '[' ? 1 : c == ']' && !leading ? -1 : 0;
        set.append(c);
      }
    }
    return set.toString();
  }

  private static String posixClass(String name, boolean negated) throws Invalid {
    ByteSet members = name.equals("word") ? ByteSet.WORD : ByteSet.named(name);
    if (name.equals("blank") || name.equals("ascii")) {
      members =
          name.equals("blank") ? new ByteSet().with(' ').with('\t') : new ByteSet().with(0, 127);
    }
    require(members != null);
    StringBuilder set = new StringBuilder(negated ? "[^" : "[");
    for (int c = 0; c < 128; c++) {
      if (members.test(c)) {
        int first = c;
        while (members.test(c + 1)) {
          c++;
        }
        set.append(String.format(Locale.ROOT, "\\x%02x-\\x%02x", first, c));
      }
    }
    return set.append(']').toString();
  }

  private Part oneOf(String set) {
    Matcher matcher = Pattern.compile(set, flags & ~Pattern.COMMENTS).matcher("");
    BitSet tested = new BitSet();
    BitSet members = new BitSet();
    IntPredicate test = c -> matcher.reset(Character.toString(c)).matches();
    return new Bytes(
        c -> {
          if (c < 128 && !tested.get(c)) {
            tested.set(c);
            members.set(c, test.test(c));
          }
          return c < 128 ? members.get(c) : test.test(c);
        });
  }
}
