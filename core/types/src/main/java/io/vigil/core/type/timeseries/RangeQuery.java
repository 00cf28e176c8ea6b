package io.vigil.core.type.timeseries;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The range and options of TS.RANGE and its relatives. Unknown arguments are ignored. */
final class RangeQuery {
  private static final int MAX_AGGREGATORS = 16;

  /** The least that a row takes in a reply. */
  private static final int ROW_BYTES = 12;

  /** The {@link WorkLimit} steps of one value of a row. */
  private static final int VALUE_STEPS = 16;

  private static final CommandError BAD_AGGREGATION =
      new CommandError("ERR TSDB: Couldn't parse AGGREGATION");

  /** Receives a result, row by row. */
  @FunctionalInterface
  interface Rows {
    /** The values are valid during the call. Returns false to end the query. */
    boolean accept(long timestamp, double[] values);
  }

  final long from;
  final long to;
  final boolean reverse;
  boolean latest;
  long count = Long.MAX_VALUE;

  /** Empty for raw samples, in which case the next three fields are unused. */
  List<Aggregator> aggregators = List.of();

  Buckets buckets;
  boolean empty;

  /** What BUCKETTIMESTAMP adds to the start of a bucket. */
  long reportedOffset;

  /** Sorted, or null without FILTER_BY_TS. */
  private long[] timestamps;

  private boolean filtersValues;
  private double min;
  private double max;

  // The positions of the options that depend on AGGREGATION, or -1.
  private int aggregationAt = -1;
  private int alignAt = -1;
  private int bucketTimestampAt = -1;
  private int emptyAt = -1;

  /**
   * Parses the range at argument {@code first} and the options up to {@code end}, exclusive.
   *
   * @param labels takes the options about labels; null for a query of one series
   */
  RangeQuery(DataInvocation call, int first, int end, boolean reverse, LabelReply labels) {
    this.from = from(call, first);
    this.to = to(call, first + 1);
    this.reverse = reverse;
    int at = first + 2;
    while (at < end) {
      int next = labels == null ? at : labels.parse(call, at, end);
      at = next > at ? next : parseOption(call, at, end);
    }
    if (aggregationAt >= 0) {
      parseAggregation(call, first, end);
    } else if (alignAt >= 0) {
      throw new CommandError("ERR TSDB: ALIGN parameter can only be used with AGGREGATION");
    }
  }

  static long from(DataInvocation call, int index) {
    return call.is(index, "-") ? 0 : bound(call, index, "ERR TSDB: wrong fromTimestamp");
  }

  static long to(DataInvocation call, int index) {
    return call.is(index, "+") ? Long.MAX_VALUE : bound(call, index, "ERR TSDB: wrong toTimestamp");
  }

  private static long bound(DataInvocation call, int index, String error) {
    if (!isTimestamp(call, index)) {
      throw new CommandError(error);
    }
    return call.integer(index);
  }

  private static boolean isTimestamp(DataInvocation call, int index) {
    return call.isInteger(index) && call.integer(index) >= 0;
  }

  /** Returns the index of the next option. */
  private int parseOption(DataInvocation call, int at, int end) {
    if (call.is(at, "COUNT")) {
      if (at + 1 == end) {
        throw new CommandError("ERR TSDB: COUNT argument is missing");
      }
      count = call.integer(at + 1, new CommandError("ERR TSDB: Couldn't parse COUNT"));
      if (count <= 0) {
        throw new CommandError("ERR TSDB: Invalid COUNT value");
      }
      return at + 2;
    }
    if (call.is(at, "AGGREGATION")) {
      aggregationAt = at;
      return at + 2; // The aggregator may be called COUNT.
    }
    if (call.is(at, "FILTER_BY_TS")) {
      return parseTimestamps(call, at + 1, end);
    }
    if (call.is(at, "FILTER_BY_VALUE")) {
      if (at + 2 >= end) {
        throw new CommandError("ERR TSDB: FILTER_BY_VALUE one or more arguments are missing");
      }
      min = call.real(at + 1, new CommandError("ERR TSDB: Couldn't parse MIN"));
      max = call.real(at + 2, new CommandError("ERR TSDB: Couldn't parse MAX"));
      filtersValues = true;
      return at + 3;
    }
    latest |= call.is(at, "LATEST");
    alignAt = call.is(at, "ALIGN") ? at : alignAt;
    bucketTimestampAt = call.is(at, "BUCKETTIMESTAMP") ? at : bucketTimestampAt;
    emptyAt = call.is(at, "EMPTY") ? at : emptyAt;
    return at + 1;
  }

  private int parseTimestamps(DataInvocation call, int first, int end) {
    int at = first;
    while (at < end && isTimestamp(call, at)) {
      at++;
    }
    if (at == first) {
      throw new CommandError("ERR TSDB: FILTER_BY_TS one or more arguments are missing");
    }
    timestamps = new long[at - first];
    Arrays.setAll(timestamps, i -> call.integer(first + i));
    Arrays.sort(timestamps);
    return at;
  }

  /** The bucket duration of the AGGREGATION at an argument. */
  static long duration(DataInvocation call, int at) {
    if (at + 2 >= call.count()) {
      throw BAD_AGGREGATION;
    }
    long duration = call.integer(at + 2, BAD_AGGREGATION);
    if (duration <= 0) {
      throw new CommandError("ERR TSDB: bucketDuration must be greater than zero");
    }
    return duration;
  }

  static List<Aggregator> aggregators(String list) {
    List<Aggregator> parsed = new ArrayList<>();
    for (String name : list.split(",", MAX_AGGREGATORS + 1)) {
      if (parsed.size() == MAX_AGGREGATORS) {
        throw new CommandError("ERR TSDB: Too many aggregation types");
      }
      if (name.isEmpty()) {
        throw new CommandError("ERR TSDB: Empty aggregation type in list");
      }
      parsed.add(Aggregator.named(name));
      if (Sequences.last(parsed) == null) {
        throw new CommandError("ERR TSDB: Unknown aggregation type");
      }
    }
    return parsed;
  }

  private void parseAggregation(DataInvocation call, int first, int end) {
    long duration = duration(call, aggregationAt);
    aggregators = aggregators(call.text(aggregationAt + 1));
    empty = emptyAt >= 0;
    if (empty && emptyAt != aggregationAt + 3 && emptyAt != aggregationAt + 5) {
      throw new CommandError(
          "ERR TSDB: EMPTY flag should be the 3rd or 5th flag after AGGREGATION flag");
    }
    int at = bucketTimestampAt;
    if (at >= 0 && at != aggregationAt + 3 && at != aggregationAt + 4) {
      throw new CommandError(
          "ERR TSDB: BUCKETTIMESTAMP flag should be the 3rd or 4th flag after AGGREGATION flag");
    }
    if (at == end - 1 || alignAt == end - 1) {
      throw call.wrongArity();
    }
    if (at >= 0) {
      reportedOffset =
          switch (call.text(at + 1).toLowerCase(Locale.ROOT)) {
            case "-", "start" -> 0;
            case "~", "mid" -> duration / 2;
            case "+", "end" -> duration;
            default -> throw new CommandError("ERR TSDB: unknown BUCKETTIMESTAMP parameter");
          };
    }
    buckets = new Buckets(duration, alignAt < 0 ? 0 : alignment(call, first, alignAt + 1));
  }

  private long alignment(DataInvocation call, int first, int at) {
    if (call.is(at, "START") || call.is(at, "-")) {
      if (call.is(first, "-")) {
        throw new CommandError(
            "ERR TSDB: start alignment can only be used with explicit start timestamp");
      }
      return from;
    }
    if (call.is(at, "END") || call.is(at, "+")) {
      if (call.is(first + 1, "+")) {
        throw new CommandError(
            "ERR TSDB: end alignment can only be used with explicit end timestamp");
      }
      return to;
    }
    return bound(call, at, "ERR TSDB: unknown ALIGN parameter");
  }

  /** The samples between two timestamps that pass the filters. */
  Samples samples(SeriesView view, long lowest, long highest, boolean backwards) {
    if (timestamps == null && !filtersValues) {
      return view.samples(lowest, highest, backwards);
    }
    Samples all =
        timestamps == null
            ? view.samples(lowest, highest, backwards)
            : view.samples(
                Math.max(lowest, timestamps[0]),
                Math.min(highest, timestamps[timestamps.length - 1]),
                backwards);
    return new Samples() {
      @Override
      boolean next() {
        while (all.next()) {
          if ((!filtersValues || min <= all.value && all.value <= max)
              && (timestamps == null || Arrays.binarySearch(timestamps, all.timestamp) >= 0)) {
            timestamp = all.timestamp;
            value = all.value;
            return true;
          }
        }
        return false;
      }
    };
  }

  /**
   * Refuses a query whose empty buckets exceed the memory or the cost limit: two samples can have
   * any number between them. Call before replying.
   */
  void requireRoom(DataInvocation call, List<SeriesView> views) {
    if (!empty) {
      return;
    }
    double rows = 0;
    long stored = 0;
    for (SeriesView view : views) {
      stored += view.series().sampleCount();
      Samples oldest = view.samples(0, Long.MAX_VALUE, false);
      if (oldest.next()) {
        long span = Math.min(to, view.lastTimestamp()) - Math.max(from, oldest.timestamp);
        rows += Arithmetic.clamp(span / buckets.duration(), 0, count);
      }
    }
    call.requireBuffer((long) Math.min(rows * ROW_BYTES, 0x1p56));
    new WorkLimit(call)
        .spend((long) (Math.max(0, rows - stored) * aggregators.size() * VALUE_STEPS));
  }

  /** Passes on up to COUNT rows, and returns their number. */
  long run(SeriesView view, Rows rows) {
    long[] passed = {0};
    Rows limited =
        (timestamp, values) -> {
          passed[0]++;
          return rows.accept(timestamp, values) && passed[0] < count;
        };
    if (aggregators.isEmpty()) {
      Samples samples = samples(view, from, to, reverse);
      double[] row = new double[1];
      boolean wanted = true;
      while (wanted && samples.next()) {
        row[0] = samples.value;
        wanted = limited.accept(samples.timestamp, row);
      }
    } else if (from <= to) {
      new Aggregation(this, view, limited).run();
    }
    return passed[0];
  }
}
