package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Whether words lie near each other. Each part is a list of alternatives. A span is the first and
 * the last position of an occurrence, in the halves of a long.
 */
record Proximity(Evaluation evaluation, List<List<Run>> parts, int slop, boolean inOrder) {
  /** The terms of one word, at consecutive positions. Only a Chinese word has several. */
  record Run(List<WordClause> terms) {}

  boolean holds(Entry entry) {
    long[][] spans = new long[parts.size()][];
    for (int i = 0; i < spans.length; i++) {
      LongStream.Builder found = LongStream.builder();
      for (Run run : parts.get(i)) {
        for (int start : starts(run, entry)) {
          found.add((long) start << 32 | (start + run.terms.size() - 1));
        }
      }
      spans[i] = found.build().toArray();
      if (spans[i].length == 0) {
        return false;
      }
      Arrays.sort(spans[i]);
    }
    return inOrder ? holdsInOrder(spans) : holdsInAnyOrder(spans);
  }

  private int[] starts(Run run, Entry entry) {
    int[] starts = positions(run.terms.get(0), entry);
    for (int i = 1; i < run.terms.size() && starts.length > 0; i++) {
      int[] later = positions(run.terms.get(i), entry);
      int kept = 0;
      for (int start : starts) {
        starts[kept] = start;
        kept += Arrays.binarySearch(later, start + i) < 0 ? 0 : 1;
      }
      starts = Arrays.copyOf(starts, kept);
    }
    return starts;
  }

  /** Ascending if the clause is a single term. */
  private int[] positions(WordClause word, Entry entry) {
    IntStream.Builder found = IntStream.builder();
    word.forEachPosition(entry, found);
    int[] positions = found.build().toArray();
    evaluation.spend(4L + positions.length);
    return positions;
  }

  private static int first(long span) {
    return (int) (span >>> 32);
  }

  private static int last(long span) {
    return (int) span;
  }

  private boolean holdsInOrder(long[][] spans) {
    int[] at = new int[spans.length];
    for (long start : spans[0]) {
      evaluation.spend(spans.length / 8);
      int last = last(start);
      int between = 0;
      for (int i = 1; i < spans.length; i++) {
        while (first(spans[i][at[i]]) <= last) {
          if (++at[i] == spans[i].length) {
            return false;
          }
        }
        between += first(spans[i][at[i]]) - last - 1;
        last = last(spans[i][at[i]]);
      }
      if (between <= slop) {
        return true;
      }
    }
    return false;
  }

  /** Moves a window over the text by advancing its leftmost word. */
  private boolean holdsInAnyOrder(long[][] spans) {
    int[] at = new int[spans.length];
    while (true) {
      evaluation.spend(spans.length / 8);
      int leftmost = 0;
      int last = 0;
      int covered = 0;
      for (int i = 0; i < spans.length; i++) {
        long span = spans[i][at[i]];
        leftmost = span < spans[leftmost][at[leftmost]] ? i : leftmost;
        last = Math.max(last, last(span));
        covered += last(span) - first(span) + 1;
      }
      long start = spans[leftmost][at[leftmost]];
      if (last > last(start) && last - first(start) + 1 - covered <= slop) {
        return true;
      }
      if (++at[leftmost] == spans[leftmost].length) {
        return false;
      }
    }
  }
}
