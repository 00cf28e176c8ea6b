package io.vigil.core.search.query;

import static io.vigil.core.search.schema.SearchErrors.arguments;
import static io.vigil.core.search.schema.SearchErrors.unsupported;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.SearchSettings;
import io.vigil.core.search.schema.Analysis;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.syntax.Query;
import io.vigil.core.search.syntax.QueryOptions;
import io.vigil.core.search.syntax.QueryParser;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the arguments of FT.SEARCH and FT.AGGREGATE, and the options that both have. */
final class Request {
  private static final int MAX_LIST = 2 * QueryParser.MAX_TERMS;
  private static final int MAX_FILTERS = 128;

  final Arguments words;
  int at = 3;

  long timeoutMs;
  Scoring scoring;
  final SearchSettings settings;

  private final Schema schema;
  private final Map<String, String> parameters = new TreeMap<>();
  private final List<Query> filters = new ArrayList<>();
  private int dialect;
  private boolean verbatim;
  private boolean keepsStopwords;
  private int slop = -1;
  private boolean inOrder;
  private BitSet textFields;

  Request(DataInvocation call, Schema schema) {
    this.schema = schema;
    words = call.arguments();
    settings = call.keyspace().settings().search;
    dialect = settings.defaultDialect.getInt();
    timeoutMs = settings.timeoutMs.get();
    scoring = Scoring.named(settings.defaultScorer.get());
    if (words.totalBytes() > 4L * QueryParser.MAX_BYTES) {
      throw SearchErrors.limit("bytes in the arguments of a query", 4L * QueryParser.MAX_BYTES);
    }
  }

  boolean hasNext() {
    return at < words.count();
  }

  boolean accept(String keyword) {
    boolean found = hasNext() && words.is(at, keyword);
    at += found ? 1 : 0;
    return found;
  }

  String option() {
    return words.text(at++, 100).toUpperCase(Locale.ROOT);
  }

  String text(String option) {
    if (!hasNext()) {
      throw arguments("Bad arguments for " + option + ": Expected an argument, but none provided");
    }
    return words.text(at++);
  }

  long integer(String option, long min, long max) {
    long value = Numbers.parseLong(text(option)).orElse(Long.MIN_VALUE);
    if (value < min || value > max) {
      throw arguments(
          "Bad arguments for " + option + ": expected an integer from " + min + " to " + max);
    }
    return value;
  }

  /** A count and that many arguments. */
  List<String> list(String option) {
    List<String> list = new ArrayList<>();
    for (long left = integer(option, 0, MAX_LIST); left > 0; left--) {
      list.add(text(option));
    }
    return list;
  }

  void commonOption(String option) {
    switch (option) {
      case "DIALECT" -> dialect = (int) integer(option, 1, 4);
      case "TIMEOUT" -> timeoutMs = integer(option, 0, Long.MAX_VALUE);
      case "VERBATIM" -> verbatim = true;
      case "NOSTOPWORDS" -> keepsStopwords = true;
      case "SLOP" -> slop = (int) integer(option, -1, Integer.MAX_VALUE);
      case "INORDER" -> inOrder = true;
      case "PARAMS" -> parameters(list(option));
      case "INFIELDS" -> {
        List<String> names = list(option);
        textFields = names.isEmpty() ? null : new BitSet();
        Set<String> named = new HashSet<>(names);
        for (int i = 0; textFields != null && i < schema.fields().size(); i++) {
          textFields.set(i, named.contains(schema.fields().get(i).name()));
        }
      }
      case "SCORER" -> scoring = Scoring.named(text(option));
      // The index decides how text is split. Chinese has no stems.
      case "LANGUAGE" -> verbatim |= Analysis.isChinese(text(option));
      case "FORMAT" -> requireValue(option, "STRING");
      case "WITHCOUNT", "WITHOUTCOUNT" -> {} // The count is always exact.
      case "HIGHLIGHT", "SUMMARIZE", "EXPANDER", "EXPLAINSCORE", "PAYLOAD" ->
          throw unsupported(option);
      default ->
          throw arguments(
              "Unknown argument `" + words.text(at - 1, 100) + "` at position " + (at - 3));
    }
  }

  private void requireValue(String option, String supported) {
    String value = text(option);
    if (!value.equalsIgnoreCase(supported)) {
      throw unsupported(option + " " + SearchErrors.brief(value));
    }
  }

  private void parameters(List<String> pairs) {
    if (pairs.size() % 2 != 0) {
      throw arguments("Parameters must be specified in PARAM VALUE pairs");
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      if (parameters.put(pairs.get(i), pairs.get(i + 1)) != null) {
        throw arguments("Duplicate parameter `" + SearchErrors.brief(pairs.get(i)) + "`");
      }
    }
  }

  /** Checks a LIMIT against the directives; {@code most} is that for the command's results. */
  void checkLimit(long offset, long count, long most) {
    long mostSkipped = settings.maxSearchResults.get();
    if (count > most && most < SearchSettings.UNLIMITED) {
      throw new CommandError("LIMIT exceeds maximum of " + most);
    } else if (offset > mostSkipped && mostSkipped < SearchSettings.UNLIMITED) {
      throw new CommandError("OFFSET exceeds maximum of " + mostSkipped);
    }
  }

  /** INKEYS, FILTER or GEOFILTER. */
  void filter(String option) {
    if (filters.size() == MAX_FILTERS) {
      throw SearchErrors.limit("filter options", MAX_FILTERS);
    }
    if (option.equals("INKEYS")) {
      filters.add(new Query.Keys(new TreeSet<>(list(option))));
      return;
    }
    String field = text(option);
    String bounds = text(option) + " " + text(option);
    bounds += option.equals("GEOFILTER") ? " " + text(option) + " " + text(option) : "";
    filters.add(QueryParser.filter(field, bounds, schema));
  }

  /** After the options. */
  Query query() {
    QueryOptions options =
        new QueryOptions(
            dialect,
            parameters,
            verbatim,
            keepsStopwords,
            slop,
            inOrder,
            textFields,
            settings.minPrefixBytes.get());
    Query query = QueryParser.parse(words.text(2), schema, options);
    return query instanceof Query.Nearest knn
        ? new Query.Nearest(
            filtered(knn.filter()),
            knn.field(),
            knn.vector(),
            knn.k(),
            knn.ef(),
            knn.distanceName())
        : filtered(query);
  }

  private Query filtered(Query query) {
    return filters.isEmpty() ? query : new Query.And(List.of(new Query.And(filters), query));
  }
}
