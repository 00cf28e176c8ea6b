package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The conditions on labels that select the series of a query. */
final class LabelFilter {
  private static final CommandError MALFORMED = new CommandError("ERR TSDB: failed parsing labels");
  private static final CommandError NO_MATCHER =
      new CommandError("ERR TSDB: please provide at least one matcher");

  /** So many conditions can be tested on any number of series. */
  private static final int FREE_CONDITIONS = 32;

  /**
   * Holds if a series has the label with one of the values, or else if it has not.
   *
   * @param values null for any value
   */
  private record Condition(ByteString name, Set<ByteString> values, boolean present) {
    boolean holds(List<Label> labels) {
      for (Label label : labels) {
        if (label.name().equals(name) && (values == null || values.contains(label.value()))) {
          return present;
        }
      }
      return !present;
    }

    /** True if the index can list the series that satisfy it. */
    boolean isMatcher() {
      return present && values != null;
    }

    List<Set<Series>> members(LabelIndex index) {
      return values.stream().map(value -> index.with(new Label(name, value))).toList();
    }

    long size(LabelIndex index) {
      return members(index).stream().mapToLong(Set::size).sum();
    }
  }

  private final List<Condition> conditions = new ArrayList<>();

  /** Parses the arguments from {@code first} up to {@code end}, exclusive. */
  LabelFilter(DataInvocation call, int first, int end) {
    for (int i = first; i < end; i++) {
      conditions.add(parse(call, call.text(i)));
    }
    if (conditions.stream().noneMatch(Condition::isMatcher)) {
      throw NO_MATCHER;
    }
  }

  private static Condition parse(DataInvocation call, String text) {
    int inequality = text.indexOf("!=");
    boolean negated = inequality >= 0;
    int operator = negated ? inequality : text.indexOf('=');
    if (operator < 0) {
      throw MALFORMED;
    }
    int start = operator + 1;
    while (start < text.length() && text.charAt(start) == '=') {
      start++;
    }
    String operand = text.substring(start);
    if (operator == 0 && operand.isEmpty()) {
      throw MALFORMED;
    }
    if (operator == 0 || operand.isEmpty()) {
      String name = operator == 0 ? operand : text.substring(0, operator);
      return new Condition(ByteString.of(name), null, negated);
    }
    Set<ByteString> values =
        operand.startsWith("(")
            ? list(call, operand)
            : Collections.singleton(ByteString.of(operand.split("=", 2)[0]));
    return new Condition(ByteString.of(text.substring(0, operator)), values, !negated);
  }

  private static Set<ByteString> list(DataInvocation call, String operand) {
    if (!operand.endsWith(")")) {
      throw MALFORMED;
    }
    Set<ByteString> values = new TreeSet<>();
    int close = operand.length() - 1;
    for (int start = 1; close > 1 && start <= close; ) {
      int comma = operand.indexOf(',', start);
      int end = comma < 0 ? close : comma;
      if (end == start) {
        throw MALFORMED;
      }
      call.useBuffer(end - start);
      values.add(ByteString.of(operand.substring(start, end)));
      start = end + 1;
    }
    return values;
  }

  /** The matching series of the client's database, ordered by key. */
  List<Series> select(DataInvocation call) {
    Database database = call.database();
    LabelIndex index = LabelIndex.of(database.contents());
    Condition narrowest =
        conditions.stream()
            .filter(Condition::isMatcher)
            .min(Comparator.comparingLong(condition -> condition.size(index)))
            .orElseThrow();
    Set<Series> found = new TreeSet<>(Comparator.comparing(Series::key));
    WorkLimit limit = new WorkLimit(call);
    long charged = Math.max(0, conditions.size() - FREE_CONDITIONS);
    for (Set<Series> members : narrowest.members(index)) {
      for (Series series : members) {
        limit.spend(charged * series.indexedLabels().size());
        if (matches(series.indexedLabels()) && isVisible(database, series)) {
          call.useBuffer(0);
          found.add(series);
        }
      }
    }
    return new ArrayList<>(found);
  }

  private boolean matches(List<Label> labels) {
    for (Condition condition : conditions) {
      if (!condition.holds(labels)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isVisible(Database database, Series series) {
    ByteString key = series.key();
    return SeriesValues.of(database, database.peek(key.array(), 0, key.length())) == series;
  }
}
