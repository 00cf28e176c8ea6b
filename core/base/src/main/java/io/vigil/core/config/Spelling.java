package io.vigil.core.config;

import io.vigil.core.base.Arithmetic;
import java.util.Comparator;
import java.util.stream.Stream;

/** Finds the name that a misspelled one was meant to be. */
final class Spelling {
  private static final int MAX_EDITS = 3;

  private Spelling() {}

  /** The nearest of {@code names}, or null if none is near. */
  static String nearest(String typed, Stream<String> names) {
    String word = typed.replace('_', '-');
    int allowed = Arithmetic.clamp(word.length() / 4, 1, MAX_EDITS);
    return names
        .filter(name -> Math.abs(name.length() - word.length()) <= allowed)
        .filter(name -> edits(word, name) <= allowed)
        .min(Comparator.comparingInt(name -> edits(word, name)))
        .orElse(null);
  }

  /** The Levenshtein distance, with a swap of adjacent characters counted as one edit. */
  private static int edits(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(replaced, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[a.length()][b.length()];
  }
}
