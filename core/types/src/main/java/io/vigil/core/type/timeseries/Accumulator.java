package io.vigil.core.type.timeseries;

/**
 * The running state of an aggregator over one bucket. Compaction rules store it in RDB files, so
 * both the fields and the arithmetic follow Redis: a bucket may be opened there and closed here.
 */
final class Accumulator {
  final Aggregator aggregator;

  /** Whether the bucket has a sample that the aggregator accepts. */
  boolean hasSamples;

  /** The sum, count, first or last value, or the area under the samples. */
  double value;

  double squares;
  double min = Double.MAX_VALUE;
  double max = -Double.MAX_VALUE;
  long count;

  /** The sum of an average has overflowed, so {@link #value} is the mean itself. */
  boolean overflowed;

  // A time-weighted average integrates from firstTime to lastTime. It interpolates the values at
  // its edges, entry and exit, if it is given the samples beyond them.
  boolean hasPrevious;
  long previousTime;
  double previousValue;
  long entry;
  long exit;
  long firstTime;
  long lastTime;

  Accumulator(Aggregator aggregator) {
    this.aggregator = aggregator;
  }

  Accumulator copy() {
    Accumulator copy = new Accumulator(aggregator);
    copy.hasSamples = hasSamples;
    copy.value = value;
    copy.squares = squares;
    copy.min = min;
    copy.max = max;
    copy.count = count;
    copy.overflowed = overflowed;
    copy.hasPrevious = hasPrevious;
    copy.previousTime = previousTime;
    copy.previousValue = previousValue;
    copy.entry = entry;
    copy.exit = exit;
    copy.firstTime = firstTime;
    copy.lastTime = lastTime;
    return copy;
  }

  /** Starts the next bucket. Samples pass from {@code newEntry} towards {@code newExit}. */
  void reset(long newEntry, long newExit) {
    hasPrevious = hasSamples;
    hasSamples = false;
    value = 0;
    squares = 0;
    min = Double.MAX_VALUE;
    max = -Double.MAX_VALUE;
    count = 0;
    overflowed = false;
    entry = newEntry;
    exit = newExit;
    firstTime = 0;
    lastTime = 0;
  }

  /** Gives the sample that precedes the bucket. */
  void before(long timestamp, double sample) {
    hasPrevious = !Double.isNaN(sample);
    previousTime = timestamp;
    previousValue = sample;
  }

  void add(long timestamp, double sample) {
    if (!aggregator.accepts(sample)) {
      return;
    }
    switch (aggregator) {
      case MIN -> min = !hasSamples || sample < min ? sample : min;
      case MAX -> max = !hasSamples || sample > max ? sample : max;
      case RANGE -> {
        min = !hasSamples || sample < min ? sample : min;
        max = !hasSamples || sample > max ? sample : max;
      }
      case SUM -> value += sample;
      case AVG -> average(sample);
      case COUNT, COUNTNAN, COUNTALL -> value++;
      case FIRST -> value = hasSamples ? value : sample;
      case LAST -> value = sample;
      case STD_P, STD_S, VAR_P, VAR_S -> {
        value += sample;
        squares += sample * sample;
      }
      case TWA -> integrate(timestamp, sample);
    }
    count++;
    hasSamples = true;
  }

  private void average(double sample) {
    if (!overflowed && (Double.isFinite(value + sample) || count == 0)) {
      value += sample;
      return;
    }
    double mean = overflowed ? value : value / count;
    value = mean * (count / (count + 1.0)) + sample / (count + 1.0);
    overflowed = true;
  }

  private void integrate(long timestamp, double sample) {
    if (hasSamples) {
      value += (previousValue + sample) * distance(previousTime, timestamp) / 2;
    } else if (hasPrevious) {
      double atEntry = interpolate(previousTime, previousValue, timestamp, sample, entry);
      value += (atEntry + sample) * distance(entry, timestamp) / 2;
      firstTime = entry;
    } else {
      firstTime = timestamp;
    }
    previousTime = timestamp;
    previousValue = sample;
    lastTime = timestamp;
  }

  /** Gives the sample that follows the bucket. */
  void after(long timestamp, double sample) {
    if (aggregator == Aggregator.TWA && hasSamples && !Double.isNaN(sample)) {
      double atExit = interpolate(previousTime, previousValue, timestamp, sample, exit);
      value += (previousValue + atExit) * distance(previousTime, exit) / 2;
      lastTime = exit;
    }
  }

  /** The value at a time on the line through two samples. */
  static double interpolate(long time, double value, long otherTime, double otherValue, long at) {
    return value + distance(time, at) * (otherValue - value) / distance(time, otherTime);
  }

  private static double distance(long one, long other) {
    return (double) Math.abs(other - one);
  }

  /** The aggregate of a bucket that {@link #hasSamples}. */
  double result() {
    return switch (aggregator) {
      case MIN -> min;
      case MAX -> max;
      case RANGE -> max - min;
      case SUM, COUNT, COUNTNAN, COUNTALL, FIRST, LAST -> value;
      case AVG -> overflowed ? value : value / count;
      case VAR_P -> variance(count);
      case VAR_S -> variance(count - 1);
      case STD_P -> Math.sqrt(variance(count));
      case STD_S -> Math.sqrt(variance(count - 1));
      case TWA -> firstTime == lastTime ? previousValue : value / distance(firstTime, lastTime);
    };
  }

  private double variance(long divisor) {
    if (count <= 1) {
      return 0;
    }
    double mean = value / count;
    // Rounding can leave the difference just below zero.
    double population =
        Math.max(0, (squares - 2 * value * value / count + mean * mean * count) / count);
    return divisor == count ? population : population * count / divisor;
  }
}
