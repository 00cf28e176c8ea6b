package io.vigil.core.regex;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * A regular expression, ready to say whether a text contains a match of it.
 *
 * <p>It is run as Ken Thompson described it ("Regular Expression Search Algorithm", 1968): all ways
 * in which the text may match are followed at once, a byte at a time. So a search takes no longer
 * than the length of the text times that of the expression, whatever they are. Where a match lies,
 * and which of several it is, is never asked here; nor are there back references, which no such
 * machine can follow.
 *
 * <pre>
 *   BYTES set        goes on behind it if the next byte is in the set
 *   EITHER a b       goes on at both places
 *   HERE condition   goes on if the place in the text is such a one
 *   FOUND            the end
 * </pre>
 */
public final class Expression {
  /** The longest program: counted repetitions are written out. */
  static final int MOST_STEPS = 10_000;

  /** Conditions about places in the text. */
  enum Place {
    START,
    END,
    WORD_START,
    WORD_END,
    WORD_BORDER,
    NO_WORD_BORDER,
    LINE_START,
    LINE_END
  }

  private sealed interface Step {}

  private record Bytes(IntPredicate set) implements Step {}

  private record Either(int one, int other) implements Step {}

  private record Here(Place place) implements Step {}

  private record Found() implements Step {}

  /** Puts a program together. */
  static final class Builder {
    private final List<Step> steps = new ArrayList<>();

    private void add(Step step) {
      if (steps.size() == MOST_STEPS) {
        throw ExpressionParser.invalid("Out of memory");
      }
      steps.add(step);
    }

    void bytes(IntPredicate set) {
      add(new Bytes(set));
    }

    void here(Place place) {
      add(new Here(place));
    }

    /** Where the next step will be. */
    int position() {
      return steps.size();
    }

    /** A step that goes on at two places, which {@link #either} says later. */
    int fork() {
      add(new Either(0, 0));
      return steps.size() - 1;
    }

    void either(int fork, int one, int other) {
      steps.set(fork, new Either(one, other));
    }

    /** With {@code utf8}, the sets are of code points. */
    Expression build(boolean utf8) {
      steps.add(new Found());
      return new Expression(steps, utf8);
    }
  }

  private final Step[] steps;
  private final boolean utf8;

  /** For each step the place in the text, counted up over all texts, at which it was met last. */
  private final long[] metAt;

  /** Steps yet to be followed at this place. */
  private final int[] pending;

  /** Steps that wait for the next byte, and those behind the ones that got theirs. */
  private final int[] waiting;

  private final int[] reached;
  private int waitingCount;
  private long place;
  private int followed;

  private Expression(List<Step> program, boolean utf8) {
    this.utf8 = utf8;
    int count = program.size();
    this.steps = program.toArray(Step[]::new);
    this.metAt = new long[count];
    this.pending = new int[2 * count + 1];
    this.waiting = new int[count];
    this.reached = new int[count];
  }

  /** The length of the program. */
  public int size() {
    return steps.length;
  }

  /** True when part of the text matches. */
  public boolean isIn(byte[] text) {
    return isIn(text, work -> {});
  }

  /** The same; {@code work} is given the steps taken at each character, and may throw. */
  public boolean isIn(byte[] text, LongConsumer work) {
    int reachedCount = 0;
    for (int at = 0; ; at += width(text[at])) {
      place++;
      waitingCount = 0;
      for (int i = 0; i < reachedCount; i++) {
        if (follow(reached[i], text, at)) {
          return true;
        }
      }
      if (follow(0, text, at)) {
        return true;
      }
      if (at == text.length) {
        return false;
      }
      work.accept(followed);
      followed = 0;
      reachedCount = 0;
      int character = characterAt(text, at);
      for (int i = 0; i < waitingCount; i++) {
        if (((Bytes) steps[waiting[i]]).set.test(character)) {
          reached[reachedCount++] = waiting[i] + 1;
        }
      }
    }
  }

  private int width(byte first) {
    return utf8 && first < 0 ? Integer.numberOfLeadingZeros(~first << 24) : 1;
  }

  private int characterAt(byte[] text, int at) {
    int width = width(text[at]);
    int character = text[at] & (width == 1 ? 0xFF : 0x7F >> width);
    for (int i = 1; i < width; i++) {
      character = character << 6 | text[at + i] & 0x3F;
    }
    return character;
  }

  /** True if the character that the byte at {@code at} belongs to may be part of a word. */
  private boolean isWord(byte[] text, int at) {
    if (!utf8 || text[at] >= 0) {
      return ByteSet.WORD.contains(text[at]);
    }
    int first = at;
    while ((text[first] & 0xC0) == 0x80) {
      first--;
    }
    return Character.isLetterOrDigit(characterAt(text, first));
  }

  /** Goes from a step on as far as that takes no byte; true when this leads to the end. */
  private boolean follow(int from, byte[] text, int at) {
    int count = 0;
    pending[count++] = from;
    while (count > 0) {
      int step = pending[--count];
      if (metAt[step] == place) {
        continue;
      }
      metAt[step] = place;
      followed++;
      switch (steps[step]) {
        case Found unused -> {
          return true;
        }
        case Bytes unused -> waiting[waitingCount++] = step;
        case Either either -> {
          pending[count++] = either.other;
          pending[count++] = either.one;
        }
        case Here here -> {
          if (holds(here.place, text, at)) {
            pending[count++] = step + 1;
          }
        }
      }
    }
    return false;
  }

  private boolean holds(Place place, byte[] text, int at) {
    boolean before = at > 0 && isWord(text, at - 1);
    boolean after = at < text.length && isWord(text, at);
    // As in Redis, both ends of a text are borders of words, whatever stands there.
    boolean border = !utf8 && (at == 0 || at == text.length) || before != after;
    return switch (place) {
      case START -> at == 0;
      case END -> at == text.length;
      case WORD_START -> !before && after;
      case WORD_END -> before && !after;
      case WORD_BORDER -> border;
      case NO_WORD_BORDER -> !border;
      case LINE_START -> at == 0 || text[at - 1] == '\n';
      case LINE_END -> at == text.length || text[at] == '\n';
    };
  }
}
