package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Whether words lie near each other. Each part is a list of alternatives. */
record Proximity(Evaluation evaluation, List<List<WordClause>> parts, int slop, boolean inOrder) {
  /** The entry must have every part. */
  boolean holds(Entry entry) {
    int[][] positions = new int[parts.size()][];
    for (int i = 0; i < positions.length; i++) {
      IntStream.Builder found = IntStream.builder();
      parts.get(i).forEach(word -> word.forEachPosition(entry, found));
      positions[i] = found.build().toArray();
      Arrays.sort(positions[i]);
      evaluation.spend(4L + positions[i].length);
    }
    return inOrder ? holdsInOrder(positions) : holdsInAnyOrder(positions);
  }

  private boolean holdsInOrder(int[][] positions) {
    int[] at = new int[positions.length];
    for (int first : positions[0]) {
      evaluation.spend(positions.length / 8);
      int last = first;
      for (int i = 1; i < positions.length; i++) {
        while (positions[i][at[i]] <= last) {
          if (++at[i] == positions[i].length) {
            return false;
          }
        }
        last = positions[i][at[i]];
      }
      if (last - first - (positions.length - 1) <= slop) {
        return true;
      }
    }
    return false;
  }

  /** Moves a window over the text by advancing its leftmost word. */
  private boolean holdsInAnyOrder(int[][] positions) {
    int[] at = new int[positions.length];
    while (true) {
      evaluation.spend(positions.length / 8);
      int leftmost = 0;
      int last = 0;
      for (int i = 0; i < positions.length; i++) {
        leftmost = positions[i][at[i]] < positions[leftmost][at[leftmost]] ? i : leftmost;
        last = Math.max(last, positions[i][at[i]]);
      }
      int span = last - positions[leftmost][at[leftmost]];
      if (span > 0 && span - (positions.length - 1) <= slop) {
        return true;
      }
      if (++at[leftmost] == positions[leftmost].length) {
        return false;
      }
    }
  }
}
