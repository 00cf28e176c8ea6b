package io.vigil.mutants;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the output of {@code git diff --unified=0}. */
final class ChangedLines {
  private static final Pattern FILE = Pattern.compile("\\+\\+\\+ .*/src/main/java/(.*)\\.java");
  private static final Pattern HUNK = Pattern.compile("@@ \\S+ \\+(\\d+)(?:,(\\d+))? @@.*");

  private ChangedLines() {}

  /** The added and changed lines, by {@link Mutant#source}. */
  static Map<String, BitSet> of(List<String> diff) {
    Map<String, BitSet> changed = new TreeMap<>();
    BitSet lines = new BitSet();
    for (String line : diff) {
      Matcher file = FILE.matcher(line);
      Matcher hunk = HUNK.matcher(line);
      if (line.startsWith("diff ")) {
        lines = new BitSet();
      } else if (file.matches()) {
        changed.put(file.group(1), lines);
      } else if (hunk.matches()) {
        int first = Integer.parseInt(hunk.group(1));
        lines.set(first, first + (hunk.group(2) == null ? 1 : Integer.parseInt(hunk.group(2))));
      }
    }
    return changed;
  }
}
