package io.vigil.backup.archive;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Times or offsets from one to another, both included. */
public record Interval(long from, long to) {
  public boolean contains(long value) {
    return from <= value && value <= to;
  }

  public boolean overlaps(Interval other) {
    return from <= other.to && other.from <= to;
  }

  /** Joins the intervals that share a value. The result is sorted. */
  public static List<Interval> union(Collection<Interval> intervals) {
    List<Interval> joined = new ArrayList<>();
    for (Interval next :
        intervals.stream().sorted(Comparator.comparingLong(Interval::from)).toList()) {
      if (!joined.isEmpty() && joined.getLast().overlaps(next)) {
        Interval last = joined.removeLast();
        joined.add(new Interval(last.from, Math.max(last.to, next.to)));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }

  /** Up to two parts that are not in {@code hole}. */
  List<Interval> without(Interval hole) {
    if (!overlaps(hole)) {
      return List.of(this);
    }
    List<Interval> parts = new ArrayList<>();
    if (from < hole.from) {
      parts.add(new Interval(from, hole.from - 1));
    }
    if (hole.to < to) {
      parts.add(new Interval(hole.to + 1, to));
    }
    return parts;
  }

  void write(DataOutput out) throws IOException {
    out.writeLong(from);
    out.writeLong(to);
  }

  static Interval read(DataInput in) throws IOException {
    return new Interval(in.readLong(), in.readLong());
  }
}
