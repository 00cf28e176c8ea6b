package io.vigil.core.search.aggregate;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The steps of one FT.AGGREGATE. It is parsed, started, given the matching documents as rows, and
 * finished in short steps. Inside, a row has one more value than columns: what LOAD * read.
 */
public final class Pipeline {
  private static final int MAX_STAGES = 256;
  private static final int MAX_EXPRESSION_BYTES = 64 * 1024;

  /** A row cannot be interrupted, so this bounds how long other clients wait. */
  private static final long MAX_ROW_WORK = 1_200_000;

  private static final long STEP_WORK = 2000;

  /** An input, its column, and whether it appears in lower case. */
  private record Load(Input input, int column, boolean folds) {}

  private final Schema schema;
  private final RedisVersion version;
  private final Columns sourceColumns = new Columns();
  private final List<Load> loads = new ArrayList<>();
  private final List<Stage> stages = new ArrayList<>();
  private Columns columns = sourceColumns;
  private boolean loadsAll;
  private int expressionBytes;

  /** The one since the last GROUPBY, or null. */
  private Arrangement arrangement;

  private boolean filtersAfterArrangement;
  private Meter meter;
  private long rowWork;
  private int finished;
  private Results results;

  /** {@code computed} names what the source supplies unasked, such as distances and scores. */
  public Pipeline(Schema schema, List<String> computed, RedisVersion version) {
    this.version = version;
    this.schema = schema;
    for (String name : computed) {
      loads.add(new Load(new Input(name, -1), columns.add(name), false));
    }
  }

  /** One that accepts any property, and only serves to find where the steps end. */
  public static Pipeline lenient(Schema schema) {
    Pipeline outline = new Pipeline(schema, List.of(), RedisVersion.V8);
    outline.loadsAll = true;
    return outline;
  }

  // ---- Parsing

  /** Consumes the step at {@code at} and returns the index after it; {@code at} if it is none. */
  public int parse(Arguments words, int at) {
    if (stages.size() > MAX_STAGES) {
      throw new CommandError("ERR an aggregation may have at most " + MAX_STAGES + " steps");
    }
    return switch (words.text(at, 16).toUpperCase(Locale.ROOT)) {
      case "LOAD" -> parseLoad(words, at + 1);
      case "GROUPBY" -> parseGroupBy(words, at + 1);
      case "APPLY" -> parseApply(words, at + 1);
      case "FILTER" -> parseFilter(words, at + 1);
      case "SORTBY" -> parseSortBy(words, at + 1);
      case "LIMIT" -> {
        arrangement().limit(count(words, at + 1, "LIMIT"), count(words, at + 2, "LIMIT"));
        yield at + 3;
      }
      default -> at;
    };
  }

  private static String word(Arguments words, int at, String keyword) {
    if (at >= words.count()) {
      throw Reducer.badArguments(keyword, "Expected an argument, but none provided");
    }
    if (words.length(at) > MAX_EXPRESSION_BYTES) {
      throw Reducer.badArguments(keyword, "longer than " + MAX_EXPRESSION_BYTES + " bytes");
    }
    return words.text(at);
  }

  private static long count(Arguments words, int at, String keyword) {
    long count = Numbers.parseLong(word(words, at, keyword)).orElse(-1);
    if (count < 0) {
      throw Reducer.badArguments(keyword, "Could not convert argument to expected type");
    }
    return count;
  }

  /** A count and that many words. */
  private static List<String> counted(Arguments words, int at, String keyword) {
    long count = count(words, at, keyword);
    if (count > 3 * Columns.MAX_COLUMNS) {
      throw Reducer.badArguments(keyword, "Value is outside acceptable bounds");
    }
    List<String> list = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      list.add(word(words, at + i, keyword));
    }
    return list;
  }

  private static boolean has(Arguments words, int at, String keyword) {
    return at < words.count() && words.is(at, keyword);
  }

  private int parseLoad(Arguments words, int at) {
    if (columns != sourceColumns) {
      throw new CommandError("LOAD cannot be applied after projectors or reducers");
    }
    if (has(words, at, "*")) {
      loadsAll = true;
      return at + 1;
    }
    List<String> list = counted(words, at, "LOAD");
    for (int i = 0; i < list.size(); i++) {
      String source = Columns.withoutSigil(list.get(i));
      String name = source;
      if (i + 1 < list.size() && list.get(i + 1).equalsIgnoreCase("AS")) {
        i += 2;
        if (i == list.size()) {
          throw new CommandError("LOAD path AS name - must be accompanied with NAME");
        }
        name = list.get(i);
      }
      if (columns.find(name) < 0) {
        loads.add(new Load(new Input(source, schema.indexOf(source)), columns.add(name), false));
      }
    }
    return at + 1 + list.size();
  }

  /** The column of a property. Before the first GROUPBY, schema fields are loaded on demand. */
  private int column(String property) {
    String name = Columns.withoutSigil(property);
    int column = columns.find(name);
    if (column >= 0) {
      return column;
    }
    int field = schema.indexOf(name);
    if (columns != sourceColumns || (field < 0 && !loadsAll && !name.equals(Input.KEY))) {
      throw new CommandError(
          "Property `" + SearchErrors.brief(name) + "` not loaded nor in schema");
    }
    boolean folds = field >= 0 && !loadsAll && isNormalized(schema.fields().get(field));
    loads.add(new Load(new Input(name, field), columns.add(name), folds));
    return columns.size() - 1;
  }

  /** Redis reads such a field from its sorting table, in lower case, unless it is loaded. */
  private static boolean isNormalized(Field field) {
    return field.has(Field.Option.SORTABLE) && !field.has(Field.Option.UNF);
  }

  private int parseGroupBy(Arguments words, int from) {
    List<String> properties = counted(words, from, "GROUPBY");
    Columns output = new Columns();
    int[] keys = new int[properties.size()];
    for (int i = 0; i < keys.length; i++) {
      String property = properties.get(i);
      if (!property.startsWith("@")) {
        String shown = SearchErrors.brief(property);
        throw Reducer.badArguments(
            "GROUPBY", "Unknown property `" + shown + "`. Did you mean `@" + shown + "`?");
      }
      keys[i] = column(property);
      output.add(property.substring(1));
    }
    List<Reducer> reducers = new ArrayList<>();
    int at = from + 1 + keys.length;
    while (has(words, at, "REDUCE")) {
      String name = word(words, at + 1, "REDUCE");
      List<String> arguments = counted(words, at + 2, "REDUCE");
      reducers.add(Reducer.parse(name, arguments, this::column));
      at += 3 + arguments.size();
      if (has(words, at, "AS")) {
        output.add(word(words, at + 1, "AS"));
        at += 2;
      } else {
        String joined = String.join(",", arguments.stream().map(Columns::withoutSigil).toList());
        output.add(Tokenizer.fold("__generated_alias" + name + joined));
      }
    }
    stages.add(new Grouping(keys, reducers, output));
    columns = output;
    arrangement = null;
    return at;
  }

  private Expression expression(String text) {
    expressionBytes += text.length();
    if (expressionBytes > MAX_EXPRESSION_BYTES) {
      throw new CommandError(
          "ERR expressions are limited to " + MAX_EXPRESSION_BYTES + " bytes in all");
    }
    return ExpressionParser.parse(text, this::column, version);
  }

  private int parseApply(Arguments words, int at) {
    String text = word(words, at, "APPLY");
    Expression expression = expression(text);
    boolean isNamed = has(words, at + 1, "AS");
    String name = isNamed ? word(words, at + 2, "AS") : text;
    int column = columns.find(name) >= 0 ? columns.find(name) : columns.add(name);
    stages.add(
        new Stage() {
          @Override
          boolean accept(Object[] row) {
            row[column] = expression.evaluate(row, meter);
            return next.accept(row);
          }
        });
    return at + (isNamed ? 3 : 1);
  }

  private int parseFilter(Arguments words, int at) {
    Expression expression = expression(word(words, at, "FILTER"));
    stages.add(
        new Stage() {
          @Override
          boolean accept(Object[] row) {
            return !Values.isTrue(expression.evaluate(row, meter)) || next.accept(row);
          }
        });
    filtersAfterArrangement = true;
    return at + 1;
  }

  private Arrangement arrangement() {
    if (arrangement == null) {
      arrangement = new Arrangement(columns, columns != sourceColumns);
      stages.add(arrangement);
      filtersAfterArrangement = false;
    }
    return arrangement;
  }

  private int parseSortBy(Arguments words, int from) {
    if (arrangement().sorts()) {
      throw new CommandError(
          "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
    }
    // An earlier LIMIT must not put the sort before the APPLY that makes its key.
    stages.remove(arrangement);
    stages.add(arrangement);
    filtersAfterArrangement = false;
    List<String> list = counted(words, from, "SORTBY");
    for (int i = 0; i < list.size(); i++) {
      String property = list.get(i);
      if (!property.startsWith("@")) {
        throw new CommandError(
            "MISSING ASC or DESC after sort field (" + SearchErrors.brief(property) + ")");
      }
      String order = i + 1 < list.size() ? list.get(i + 1) : "";
      arrangement.sortBy(column(property), order.equalsIgnoreCase("DESC"));
      i += order.equalsIgnoreCase("DESC") || order.equalsIgnoreCase("ASC") ? 1 : 0;
    }
    int at = from + 1 + list.size();
    if (!has(words, at, "MAX")) {
      return at;
    }
    arrangement.max(count(words, at + 1, "MAX"));
    return at + 2;
  }

  // ---- Running

  /** What to read of each document. A NUMERIC field arrives as a Double, a missing one as null. */
  public List<Input> inputs() {
    return loads.stream().map(Load::input).toList();
  }

  /** True if a list of all names and values, alternating, must follow the inputs in each row. */
  public boolean loadsAll() {
    return loadsAll;
  }

  public void start(Meter outer, int protocol) {
    meter =
        new Meter() {
          @Override
          public void work(long units) {
            rowWork += units;
            if (rowWork > MAX_ROW_WORK) {
              throw new CommandError("ERR a row of the aggregation exceeds the cost limit");
            }
            outer.work(units);
          }

          @Override
          public void memory(long deltaBytes) {
            outer.memory(deltaBytes);
          }
        };
    results = new Results(columns, meter, protocol);
    stages.add(results);
    for (int i = 0; i + 1 < stages.size(); i++) {
      stages.get(i).start(meter, stages.get(i + 1));
    }
  }

  /** Takes the next document. Returns false once no more are wanted. */
  public boolean accept(Object[] values) {
    rowWork = 0;
    Object[] row = new Object[sourceColumns.size() + 1];
    meter.work(row.length + stages.size());
    for (int i = 0; i < loads.size(); i++) {
      Load load = loads.get(i);
      row[load.column] = values[i];
      if (load.folds && values[i] instanceof String text) {
        meter.work(Values.cost(text));
        row[load.column] = Tokenizer.fold(text);
      }
    }
    row[row.length - 1] = loadsAll ? values[loads.size()] : null;
    return stages.get(0).accept(row);
  }

  /** After the last document, until it returns true. */
  public boolean finishStep() {
    for (long work = 0; work < STEP_WORK && finished < stages.size(); work += rowWork) {
      rowWork = 0;
      meter.work(1);
      finished += stages.get(finished).finishStep() ? 1 : 0;
    }
    return finished == stages.size();
  }

  public Results results() {
    results.total(
        arrangement == null || filtersAfterArrangement ? results.remaining() : arrangement.seen());
    return results;
  }
}
