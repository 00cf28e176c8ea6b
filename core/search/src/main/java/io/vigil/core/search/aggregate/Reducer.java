package io.vigil.core.search.aggregate;

import io.vigil.core.base.Rng;
import io.vigil.core.base.Sequences;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;

/** One REDUCE, with the state of all groups in flat storage. */
abstract class Reducer {
  private static final int MAX_SAMPLE = 1000;

  Meter meter;
  Encoder encoder;

  /** By group: how many values counted. */
  Longs counts;

  static Reducer parse(String name, List<String> words, ToIntFunction<String> columnOf) {
    String kind = name.toUpperCase(Locale.ROOT);
    int expected =
        switch (kind) {
          case "COUNT" -> 0;
          case "SUM",
              "AVG",
              "MIN",
              "MAX",
              "STDDEV",
              "TOLIST",
              "COUNT_DISTINCT",
              "COUNT_DISTINCTISH" ->
              1;
          case "QUANTILE", "RANDOM_SAMPLE" -> 2;
          case "FIRST_VALUE" -> words.size() == 3 || words.size() == 4 ? words.size() : 1;
          case "HLL", "HLL_SUM", "COLLECT" ->
              throw new CommandError("ERR the reducer " + kind + " is not supported");
          default -> throw new CommandError("No such reducer: " + SearchErrors.brief(name));
        };
    if (words.size() != expected) {
      throw badArguments(kind, "wrong number of arguments");
    }
    int column = expected == 0 ? -1 : columnOf.applyAsInt(words.get(0));
    return switch (kind) {
      case "COUNT" -> new Count();
      case "COUNT_DISTINCT", "COUNT_DISTINCTISH" -> new CountDistinct(column);
      case "TOLIST" -> new ToList(column);
      case "QUANTILE" -> new Quantile(column, bounded(kind, words.get(1), 1));
      case "RANDOM_SAMPLE" -> new Sample(column, (int) bounded(kind, words.get(1), MAX_SAMPLE));
      case "FIRST_VALUE" -> firstValue(column, words, columnOf);
      default -> new Statistic(column, Statistic.Kind.valueOf(kind));
    };
  }

  private static Reducer firstValue(
      int column, List<String> words, ToIntFunction<String> columnOf) {
    if (words.size() == 1) {
      return new FirstValue(column, -1, false);
    }
    String order = words.size() == 4 ? words.get(3) : "ASC";
    if (!words.get(1).equalsIgnoreCase("BY")
        || !(order.equalsIgnoreCase("ASC") || order.equalsIgnoreCase("DESC"))) {
      throw badArguments("FIRST_VALUE", "expected property [BY property [ASC|DESC]]");
    }
    return new FirstValue(
        column, columnOf.applyAsInt(words.get(2)), order.equalsIgnoreCase("DESC"));
  }

  private static double bounded(String kind, String word, int most) {
    Double number = Values.number(word);
    if (number == null || number < 0 || number > most) {
      throw badArguments(kind, "expected a number from 0 to " + most);
    }
    return number;
  }

  static CommandError badArguments(String keyword, String reason) {
    return new CommandError("Bad arguments for " + keyword + ": " + reason);
  }

  /** The encoder is free for use within each call. */
  void start(Meter used, Encoder shared) {
    meter = used;
    encoder = shared;
    counts = new Longs(meter);
  }

  /** Groups are numbered in order of arrival. */
  final void add(int group, Object[] row) {
    if (group == counts.size()) {
      counts.add(0);
      addGroup();
    }
    if (take(group, row)) {
      counts.set(group, counts.get(group) + 1);
    }
  }

  void addGroup() {}

  /** Returns whether the row counts. */
  abstract boolean take(int group, Object[] row);

  /** After the last row, until it returns true. */
  boolean prepareStep() {
    return true;
  }

  /** Called once for each group, in order. */
  Object result(int group) {
    return (double) counts.get(group);
  }

  private static final class Count extends Reducer {
    @Override
    boolean take(int group, Object[] row) {
      return true;
    }
  }

  private static final class CountDistinct extends Reducer {
    private final int column;
    private KeyNumbers seen;

    CountDistinct(int column) {
      this.column = column;
    }

    @Override
    boolean take(int group, Object[] row) {
      seen = seen == null ? new KeyNumbers(meter) : seen;
      return !Values.isNull(row[column])
          && seen.add(encoder.clear().integer(group).value(row[column]));
    }
  }

  /** Ignores values that are no numbers. */
  private static final class Statistic extends Reducer {
    enum Kind {
      SUM,
      AVG,
      MIN,
      MAX,
      STDDEV
    }

    private final int column;
    private final Kind kind;
    private Longs values;

    /** For STDDEV, by Welford's method; {@code values} then has the squared deviations. */
    private Longs means;

    Statistic(int column, Kind kind) {
      this.column = column;
      this.kind = kind;
    }

    @Override
    void start(Meter used, Encoder shared) {
      super.start(used, shared);
      values = new Longs(meter);
      means = new Longs(meter);
    }

    @Override
    void addGroup() {
      double initial =
          kind == Kind.MIN
              ? Double.POSITIVE_INFINITY
              : kind == Kind.MAX ? Double.NEGATIVE_INFINITY : 0;
      values.add(Double.doubleToRawLongBits(initial));
      if (kind == Kind.STDDEV) {
        means.add(0);
      }
    }

    @Override
    boolean take(int group, Object[] row) {
      meter.work(Values.cost(row[column]));
      Double number = Values.number(row[column]);
      if (number == null) {
        return false;
      }
      double value = values.getDouble(group);
      values.setDouble(
          group,
          switch (kind) {
            case SUM, AVG -> value + number;
            case MIN -> Math.min(value, number);
            case MAX -> Math.max(value, number);
            case STDDEV -> {
              double deviation = number - means.getDouble(group);
              means.setDouble(group, means.getDouble(group) + deviation / (counts.get(group) + 1));
              yield value + deviation * (number - means.getDouble(group));
            }
          });
      return true;
    }

    @Override
    Object result(int group) {
      double value = values.getDouble(group);
      long count = counts.get(group);
      return switch (kind) {
        case MIN, MAX -> value;
        case SUM -> count == 0 ? Double.NaN : value;
        case AVG -> value / count;
        case STDDEV -> count < 2 ? 0.0 : StrictMath.sqrt(value / (count - 1));
      };
    }
  }

  private static final class FirstValue extends Reducer {
    private final int column;
    private final int byColumn;
    private final boolean descending;
    private Records records;
    private Longs addresses;

    FirstValue(int column, int byColumn, boolean descending) {
      this.column = column;
      this.byColumn = byColumn;
      this.descending = descending;
    }

    @Override
    void start(Meter used, Encoder shared) {
      super.start(used, shared);
      records = new Records(meter);
      addresses = new Longs(meter);
    }

    @Override
    boolean take(int group, Object[] row) {
      encoder.clear().sortKey(byColumn < 0 ? null : row[byColumn], descending);
      if (group == addresses.size()) {
        addresses.add(0);
      } else if (records.compare(addresses.get(group), encoder) > 0) {
        records.free(addresses.get(group));
      } else {
        return false;
      }
      int keyLength = encoder.length();
      encoder.value(row[column] == null ? Values.NULL : row[column]);
      addresses.set(group, records.add(encoder, keyLength));
      return true;
    }

    @Override
    Object result(int group) {
      Object value = Encoder.decode(records.payload(addresses.get(group)));
      meter.work(Values.cost(value));
      return value;
    }
  }

  /** Keeps values, and sorts them by group and then by a key of the subclass. */
  private abstract static class Collecting extends Reducer {
    final int column;
    private Sorter sorter;
    private int groupStart;

    Collecting(int column) {
      this.column = column;
    }

    @Override
    void start(Meter used, Encoder shared) {
      super.start(used, shared);
      sorter = new Sorter(meter, Long.MAX_VALUE);
    }

    final boolean keep(int group, Object sortKey, Object value) {
      int keyLength = encoder.clear().integer(group).value(sortKey).length();
      sorter.add(encoder.value(value), keyLength);
      return true;
    }

    @Override
    final boolean prepareStep() {
      return sorter.sortStep();
    }

    /** Some of the next group's values. */
    final List<Object> slice(int group, long from, long count) {
      List<Object> values = new ArrayList<>();
      for (long i = from; i < Math.min(counts.get(group), from + count); i++) {
        values.add(Encoder.decode(sorter.take(groupStart + (int) i)));
        meter.work(Values.cost(Sequences.last(values)));
      }
      groupStart += (int) counts.get(group);
      return values;
    }
  }

  private static final class ToList extends Collecting {
    private KeyNumbers seen;

    ToList(int column) {
      super(column);
    }

    @Override
    boolean take(int group, Object[] row) {
      seen = seen == null ? new KeyNumbers(meter) : seen;
      for (Object value :
          row[column] instanceof List<?> list ? list : Collections.singletonList(row[column])) {
        if (value != null && seen.add(encoder.clear().integer(group).value(value))) {
          if (counts.get(group) == Values.MAX_LIST_ELEMENTS) {
            throw new CommandError(
                "ERR TOLIST is limited to " + Values.MAX_LIST_ELEMENTS + " values per group");
          }
          keep(group, null, value);
          counts.set(group, counts.get(group) + 1);
        }
      }
      return false;
    }

    @Override
    Object result(int group) {
      return slice(group, 0, Values.MAX_LIST_ELEMENTS);
    }
  }

  /** Exact, by nearest rank. */
  private static final class Quantile extends Collecting {
    private final double fraction;

    Quantile(int column, double fraction) {
      super(column);
      this.fraction = fraction;
    }

    @Override
    boolean take(int group, Object[] row) {
      meter.work(Values.cost(row[column]));
      Double number = Values.number(row[column]);
      return number != null && keep(group, number, number);
    }

    @Override
    Object result(int group) {
      List<Object> found =
          slice(group, Math.max(0, (long) StrictMath.ceil(fraction * counts.get(group)) - 1), 1);
      return found.isEmpty() ? Double.NaN : found.get(0);
    }
  }

  /** Its seed is fixed, so that every node gives the same answer. */
  private static final class Sample extends Collecting {
    private final Rng rng = new Rng(0);
    private final int size;

    Sample(int column, int size) {
      super(column);
      this.size = size;
    }

    @Override
    boolean take(int group, Object[] row) {
      return row[column] != null && keep(group, (double) rng.nextLong(), row[column]);
    }

    @Override
    Object result(int group) {
      return slice(group, 0, size);
    }
  }
}
