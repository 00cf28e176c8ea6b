package io.vigil.core.type.timeseries;

import io.vigil.core.keyspace.Contents;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The series of one data set by label. It belongs to the {@code Contents}, so it follows SWAPDB,
 * flushes and full syncs. A deleted series stays in it until its memory is reclaimed.
 */
final class LabelIndex {
  /** Working state for appending to any series of the data set. */
  final Chunk scratch = new Chunk(true, 0);

  /** False while no series has had a compaction rule. */
  boolean hasHadRules;

  private final Map<Label, Set<Series>> byLabel = new TreeMap<>();

  static LabelIndex of(Contents contents) {
    return (LabelIndex) contents.index(SeriesValues.TYPE, LabelIndex::new);
  }

  void add(Series series, List<Label> labels) {
    for (Label label : labels) {
      byLabel.computeIfAbsent(label, unused -> new LinkedHashSet<>(2)).add(series);
    }
  }

  void remove(Series series, List<Label> labels) {
    for (Label label : labels) {
      Set<Series> members = byLabel.get(label);
      if (members != null && members.remove(series) && members.isEmpty()) {
        byLabel.remove(label);
      }
    }
  }

  Set<Series> with(Label label) {
    return byLabel.getOrDefault(label, Collections.emptySet());
  }
}
