package io.vigil.core.search.query;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.search.aggregate.Results;
import io.vigil.core.search.aggregate.Values;
import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.query.Ranking.Hit;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Tokenizer;
import io.vigil.core.spec.CommandError;
import io.vigil.core.structure.SortedPairs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** FT.SEARCH. */
public final class SearchJob extends QueryJob {
  private final StagedReply rows;

  /** By the names that they have in the reply. */
  private final Map<String, Column> columns = new LinkedHashMap<>();

  private List<String> returned;
  private boolean hasContent = true;
  private boolean hasScores;
  private boolean hasPayloads;
  private boolean hasSortKeys;
  private String sortName;
  private boolean isDescending;
  private Column sortKey = (document, record) -> null;
  private long toSkip;
  private long limit = 10;
  private long count;

  public SearchJob(DataInvocation call, SearchIndex index, Slice slice) {
    super(index, slice);
    rows = new StagedReply(call, slice);
    Request request = new Request(call, index.schema());
    while (request.hasNext()) {
      option(request, request.option());
    }
    limit = Arithmetic.clamp(request.settings.maxSearchResults.get() - toSkip, 0, limit);
    select(request);
    selection.sort(order(), limit == 0 ? 0 : toSkip + limit);
    chooseColumns();
  }

  private void option(Request request, String option) {
    switch (option) {
      case "NOCONTENT" -> hasContent = false;
      case "WITHSCORES" -> hasScores = true;
      case "WITHSORTKEYS" -> hasSortKeys = true;
      case "WITHPAYLOADS" -> hasPayloads = true;
      case "INKEYS", "FILTER", "GEOFILTER" -> request.filter(option);
      case "RETURN" -> {
        returned = returned == null ? new ArrayList<>() : returned;
        returned.addAll(request.list(option));
        hasContent &= !returned.isEmpty();
      }
      case "LIMIT" -> {
        toSkip = request.integer(option, 0, Long.MAX_VALUE / 2);
        limit = request.integer(option, 0, Long.MAX_VALUE / 2);
        request.checkLimit(toSkip, limit, request.settings.maxSearchResults.get());
      }
      case "SORTBY" -> {
        String name = request.text(option);
        sortName =
            name.startsWith("@") && index.schema().indexOf(name) < 0 ? name.substring(1) : name;
        isDescending = !request.accept("ASC") && request.accept("DESC");
      }
      default -> request.commonOption(option);
    }
  }

  private void chooseColumns() {
    for (String name : selection.evaluation.distances.keySet()) {
      if (returned == null) {
        columns.put(name, column(name));
      }
    }
    if (returned == null && sortName != null) {
      columns.put(sortName, column(sortName));
    }
    for (int i = 0; returned != null && i < returned.size(); i++) {
      Column column = typedColumn(returned.get(i));
      if (i + 1 < returned.size() && returned.get(i + 1).equalsIgnoreCase("AS")) {
        i += 2;
        if (i == returned.size()) {
          throw SearchErrors.arguments("RETURN path AS name - must be accompanied with NAME");
        }
      }
      columns.putIfAbsent(returned.get(i), column);
    }
  }

  // ---- Sorting

  private Selection.Order order() {
    if (sortName == null) {
      return selection.knn() != null
          ? null
          : (document, version, score) ->
              new Hit(~SortedPairs.keyOf(score), null, document, version);
    }
    VectorSearch distance = selection.evaluation.distances.get(sortName);
    int field = index.schema().indexOf(sortName);
    if (distance == null && field < 0) {
      throw new CommandError(
          "Property `" + SearchErrors.brief(sortName) + "` not loaded nor in schema");
    }
    Field declared = field < 0 ? null : index.schema().fields().get(field);
    Column value = typedColumn(sortName);
    boolean folds =
        declared != null && declared.has(Field.Option.SORTABLE) && !declared.has(Field.Option.UNF);
    sortKey =
        (document, record) -> {
          Object key = value.of(document, record);
          return folds && key instanceof String text ? Tokenizer.fold(text) : key;
        };
    if (distance != null && distance == selection.knn() && !isDescending) {
      return null;
    }
    boolean isInEntry =
        declared != null
            && declared.type() == Field.Type.NUMERIC
            && !declared.has(Field.Option.NOINDEX);
    return new Selection.Order() {
      @Override
      public Hit hit(int document, int version, double score) {
        if (isInEntry) {
          return new Hit(
              firstNumber(selection.evaluation.entry(document), field), null, document, version);
        }
        return switch (sortKey.of(document, distance == null ? record(document) : 0)) {
          case Double number ->
              new Hit(directed(SortedPairs.keyOf(number)), null, document, version);
          case String text -> new Hit(Long.MAX_VALUE - 1, text, document, version);
          case null, default -> new Hit(Long.MAX_VALUE, null, document, version);
        };
      }

      @Override
      public boolean reversesText() {
        return isDescending;
      }
    };
  }

  /** Documents without a value come last in both directions. */
  private long firstNumber(Entry entry, int field) {
    for (int i = 0; i < entry.numberCount(); i++) {
      if (entry.numberField(i) == field) {
        return directed(entry.number(i));
      }
    }
    return Long.MAX_VALUE;
  }

  private long directed(long number) {
    return isDescending ? ~number : number;
  }

  // ---- The reply

  @Override
  boolean wantsMore() {
    return count < limit;
  }

  private int partsPerRow() {
    return 1
        + (hasScores ? 1 : 0)
        + (hasPayloads ? 1 : 0)
        + (hasSortKeys ? 1 : 0)
        + (hasContent ? 1 : 0);
  }

  @Override
  void read(int document) {
    if (toSkip > 0) {
      toSkip--;
      return;
    }
    count++;
    slice.spend(6);
    ReplyWriter out = rows.out;
    if (out.protocol() == 3) {
      out.map(partsPerRow() + 1L);
    }
    label("id").bulk(index.documents.key(document));
    if (hasScores) {
      label("score").doubleValue(score(document));
    }
    if (hasPayloads) {
      label("payload").nil(); // No index has a PAYLOAD_FIELD.
    }
    if (hasSortKeys) {
      switch (sortKey.of(document, record(document))) {
        case Double number -> label("sortkey").bulk("#" + Numbers.doubleText(number));
        case String text -> label("sortkey").bulk("$" + text);
        case null, default -> label("sortkey").nil();
      }
    }
    if (hasContent) {
      List<String> fields = fields(document);
      label("extra_attributes").map(fields.size() / 2);
      fields.forEach(out::bulk);
    }
    if (out.protocol() == 3) {
      label("values").emptyArray();
    }
    rows.charge();
  }

  private ReplyWriter label(String name) {
    if (rows.out.protocol() == 3) {
      rows.out.simple(name);
    }
    return rows.out;
  }

  private List<String> fields(int document) {
    long record = record(document);
    index.database().touchForRead(record);
    List<String> fields = new ArrayList<>();
    columns.forEach(
        (name, column) -> {
          Object value = column.of(document, record);
          if (value != null) {
            fields.add(name);
            fields.add(
                value instanceof Double number
                    ? Values.text(number.doubleValue())
                    : (String) value);
          }
        });
    List<String> content = returned == null ? content(record) : List.of();
    for (int i = 0; i < content.size(); i += 2) {
      if (!columns.containsKey(content.get(i))) {
        fields.addAll(content.subList(i, i + 2));
      }
    }
    return fields;
  }

  @Override
  boolean reply() {
    ReplyWriter out = call.reply();
    Results.writeHead(out, selection.total(), out.protocol() == 2 ? count * partsPerRow() : count);
    rows.moveTo(out);
    Results.writeTail(out, selection.total());
    return true;
  }
}
