package io.vigil.core.type.timeseries;

/**
 * One aggregating query over one series: turns samples into a row of values for each bucket.
 *
 * <p>With EMPTY, buckets without samples are reported too, but none that lies before the first or
 * after the last sample of the series.
 */
final class Aggregation {
  private final RangeQuery query;
  private final SeriesView view;
  private final RangeQuery.Rows rows;
  private final Buckets buckets;
  private final boolean reverse;
  private final Accumulator[] states;
  private final double[] row;
  private final boolean looksOutside;

  /** The last number in the range so far, for the empty buckets of a forward query. */
  private double carried = Double.NaN;

  /** Whether {@link #states} hold the bucket that is reported next. */
  private boolean filled;

  private final Neighbor earlier = new Neighbor();
  private final Neighbor later = new Neighbor();
  private final Neighbor lastInRange = new Neighbor();
  private final Neighbor beforeRange = new Neighbor();

  /** The result of a search for the nearest number, valid between two timestamps. */
  private static final class Neighbor {
    long validFrom = Long.MAX_VALUE;
    long validTo = -1;
    long timestamp;
    double value;

    boolean covers(long time) {
      return validFrom <= time && time <= validTo;
    }

    /** Takes the first number of a cursor that runs from {@code time} towards {@code limit}. */
    void find(Samples samples, long time, long limit) {
      boolean found = samples.nextNumber();
      timestamp = found ? samples.timestamp : limit;
      value = found ? samples.value : Double.NaN;
      validFrom = Math.min(time, timestamp);
      validTo = Math.max(time, timestamp);
    }
  }

  Aggregation(RangeQuery query, SeriesView view, RangeQuery.Rows rows) {
    this.query = query;
    this.view = view;
    this.rows = rows;
    this.buckets = query.buckets;
    this.reverse = query.reverse;
    this.states =
        query.aggregators.stream()
            .map(aggregator -> new Accumulator(inScanOrder(aggregator)))
            .toArray(Accumulator[]::new);
    this.row = new double[states.length];
    this.looksOutside = query.empty || query.aggregators.contains(Aggregator.TWA);
  }

  private Aggregator inScanOrder(Aggregator aggregator) {
    if (reverse && aggregator == Aggregator.FIRST) {
      return Aggregator.LAST;
    }
    return reverse && aggregator == Aggregator.LAST ? Aggregator.FIRST : aggregator;
  }

  void run() {
    Samples preceding = outside(!reverse);
    Samples following = outside(reverse);
    Samples samples = query.samples(view, query.from, query.to, reverse);
    boolean more = samples.next();
    long scanStart = reverse ? query.to : query.from;
    long scanEnd = reverse ? query.from : query.to;
    if (!more && (following == null || preceding == null || !query.empty)) {
      return;
    }
    // A timestamp in the next bucket to report.
    long time = preceding != null && query.empty ? scanStart : samples.timestamp;
    while (true) {
      long start = buckets.start(time);
      long last = buckets.last(time);
      if (more && start <= samples.timestamp && samples.timestamp <= last) {
        open(start, preceding);
        preceding = null;
        more = consume(samples, start, last);
        close(more ? samples : following);
      }
      boolean isFinal = start <= scanEnd && scanEnd <= last;
      if (!report(start, last) || isFinal || !more && (following == null || !query.empty)) {
        return;
      }
      long adjacent = reverse ? start - 1 : last + 1;
      time = query.empty ? adjacent : samples.timestamp;
    }
  }

  /** A cursor at the sample just before or after the range; null if there is none or no need. */
  private Samples outside(boolean before) {
    if (!looksOutside || !before && query.to == Long.MAX_VALUE) {
      return null;
    }
    Samples samples =
        before
            ? view.samples(0, query.from - 1, true)
            : view.samples(query.to + 1, Long.MAX_VALUE, false);
    return samples.next() ? samples : null;
  }

  private long lowerEdge(long start) {
    return Math.max(start, query.from);
  }

  private long upperEdge(long start) {
    return Math.min(buckets.end(start), query.to);
  }

  private void open(long start, Samples preceding) {
    long lower = lowerEdge(start);
    long upper = upperEdge(start);
    for (Accumulator state : states) {
      state.reset(reverse ? upper : lower, reverse ? lower : upper);
      if (preceding != null) {
        state.before(preceding.timestamp, preceding.value);
      }
    }
    filled = true;
  }

  /** Adds the samples of one bucket; false if no other follows. */
  private boolean consume(Samples samples, long start, long last) {
    do {
      for (Accumulator state : states) {
        state.add(samples.timestamp, samples.value);
      }
      carried = Double.isNaN(samples.value) ? carried : samples.value;
      if (!samples.next()) {
        return false;
      }
    } while (start <= samples.timestamp && samples.timestamp <= last);
    return true;
  }

  private void close(Samples following) {
    if (following != null) {
      for (Accumulator state : states) {
        state.after(following.timestamp, following.value);
      }
    }
  }

  /** Returns false once no more rows are wanted. */
  private boolean report(long start, long last) {
    boolean wasFilled = filled;
    filled = false;
    boolean wanted = query.empty;
    for (Accumulator state : states) {
      wanted |= state.hasSamples;
    }
    if (!wanted) {
      return true;
    }
    for (int i = 0; i < row.length; i++) {
      row[i] =
          wasFilled && states[i].hasSamples
              ? states[i].result()
              : emptyValue(query.aggregators.get(i), start, last);
    }
    return rows.accept(Buckets.saturatedSum(start, query.reportedOffset), row);
  }

  private double emptyValue(Aggregator aggregator, long start, long last) {
    if (aggregator == Aggregator.LAST) {
      return lastBefore(start);
    }
    if (aggregator == Aggregator.TWA) {
      return interpolated(start, last);
    }
    return aggregator == Aggregator.SUM || aggregator.counts() ? 0 : Double.NaN;
  }

  /** The last number in the range before a bucket, or else the last before the first bucket. */
  private double lastBefore(long start) {
    double value = carried;
    if (reverse) {
      if (!lastInRange.covers(start - 1)) {
        lastInRange.find(query.samples(view, query.from, start - 1, true), start - 1, -1);
      }
      value = lastInRange.value;
    }
    if (!Double.isNaN(value)) {
      return value;
    }
    long limit = buckets.start(query.from) - 1;
    if (!beforeRange.covers(limit)) {
      beforeRange.find(query.samples(view, 0, limit, true), limit, -1);
    }
    return beforeRange.value;
  }

  private double interpolated(long start, long last) {
    long lower = lowerEdge(start);
    long upper = upperEdge(start);
    long beyond = Buckets.saturatedSum(Math.min(last, query.to), 1);
    if (!earlier.covers(lower - 1)) {
      earlier.find(view.samples(0, lower - 1, true), lower - 1, -1);
    }
    if (!later.covers(beyond)) {
      later.find(view.samples(beyond, Long.MAX_VALUE, false), beyond, Long.MAX_VALUE);
    }
    return (valueAt(lower) + valueAt(upper)) / 2;
  }

  private double valueAt(long time) {
    return Accumulator.interpolate(
        earlier.timestamp, earlier.value, later.timestamp, later.value, time);
  }
}
