package io.vigil.core.type.timeseries;

import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;

/** The commands that read samples, from one series or from those that match label filters. */
final class QueryCommands {
  private static final CommandError PARTIAL =
      new CommandError(
          "ERR TSDB: multi-series queries are not supported in a cluster with several shards");
  private static final CommandError UNREADABLE =
      new CommandError(
          "NOPERM TSDB: current user doesn't have read permission to one or more keys that match"
              + " the specified filter");

  private QueryCommands() {}

  static List<CommandSpec> all() {
    return List.of(GET, RANGE, REVRANGE, QUERYINDEX, MGET, MRANGE, MREVRANGE);
  }

  static final CommandSpec GET =
      SeriesSyntax.reading("ts.get", "1.0.0", -2)
          .categories(AclCategory.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"), SeriesSyntax.latest())
          .summary("Returns the last sample of a time series.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> get(call));

  private static void get(DataInvocation call) {
    call.limitArity(3);
    Series series = SeriesValues.forReading(call, 1);
    if (call.count() == 3 && !call.is(2, "LATEST")) {
      throw new CommandError("ERR TSDB: wrong 3rd argument");
    }
    replyLast(call.reply(), view(call, series, call.count() == 3));
  }

  static final CommandSpec RANGE = range("ts.range", "1.0.0", false);
  static final CommandSpec REVRANGE = range("ts.revrange", "1.4.0", true);

  private static CommandSpec range(String name, String since, boolean reverse) {
    return SeriesSyntax.reading(name, since, -4)
        .keys(key(1).ro())
        .arguments(SeriesSyntax.withRange(keyArg("key")))
        .summary("Returns or aggregates a range of a time series, " + order(reverse))
        .complexity("O(log(M)+N) where M is the number of chunks and N that of samples read.")
        .handler((DataInvocation call) -> range(call, reverse));
  }

  private static String order(boolean reverse) {
    return reverse ? "newest first." : "oldest first.";
  }

  private static void range(DataInvocation call, boolean reverse) {
    Series series = SeriesValues.forReading(call, 1);
    RangeQuery query = new RangeQuery(call, 2, call.count(), reverse, null);
    SeriesView view = view(call, series, query.latest);
    query.requireRoom(call, List.of(view));
    replyRows(call.reply(), query, view);
  }

  static final CommandSpec QUERYINDEX =
      SeriesSyntax.reading("ts.queryindex", "1.0.0", -2)
          .routing(Routing.QUERY)
          .arguments(SeriesSyntax.string("filter").multiple())
          .summary("Returns the keys of the time series that match label filters.")
          .complexity(
              "O(N*log(N)) where N is the number of series that match the narrowest filter.")
          .handler((DataInvocation call) -> queryIndex(call));

  private static void queryIndex(DataInvocation call) {
    List<Series> found = select(call, new LabelFilter(call, 1, call.count()));
    found.removeIf(series -> !mayRead(call, series));
    call.reply().set(found.size());
    for (Series series : found) {
      call.track(series.key().array());
      call.reply().bulk(series.key().array());
    }
  }

  static final CommandSpec MGET =
      SeriesSyntax.reading("ts.mget", "1.0.0", -3)
          .routing(Routing.QUERY)
          .arguments(SeriesSyntax.withFilters(SeriesSyntax.latest()))
          .summary("Returns the last sample of each time series that matches label filters.")
          .complexity(
              "O(N*log(N)) where N is the number of series that match the narrowest filter.")
          .handler((DataInvocation call) -> getMany(call));

  private static void getMany(DataInvocation call) {
    int filterAt = call.arguments().find(1, "FILTER");
    if (filterAt < 0) {
      throw call.wrongArity();
    }
    LabelReply labels = new LabelReply();
    boolean latest = false;
    for (int at = 1; at < filterAt; at = Math.max(at + 1, labels.parse(call, at, filterAt))) {
      latest |= call.is(at, "LATEST");
    }
    List<SeriesView> views = views(call, new LabelFilter(call, filterAt + 1, call.count()), latest);
    ReplyWriter reply = call.reply();
    beginEntries(reply, views.size());
    for (SeriesView view : views) {
      beginEntry(reply, view.series().key().array(), 2);
      labels.reply(reply, view.series().options().labels());
      replyLast(reply, view);
    }
  }

  static final CommandSpec MRANGE = rangeMany("ts.mrange", "1.0.0", false);
  static final CommandSpec MREVRANGE = rangeMany("ts.mrevrange", "1.4.0", true);

  private static CommandSpec rangeMany(String name, String since, boolean reverse) {
    ArgumentSpec grouping =
        block(
            "groupby",
            SeriesSyntax.string("label").token("GROUPBY"),
            SeriesSyntax.string("reducer").token("REDUCE"));
    return SeriesSyntax.reading(name, since, -4)
        .routing(Routing.QUERY)
        .arguments(
            SeriesSyntax.join(
                SeriesSyntax.withFilters(SeriesSyntax.withRange()), grouping.optional()))
        .summary(
            "Queries a range of each time series that matches label filters, " + order(reverse))
        .complexity("O(S*log(S)+N) where S is the number of series and N that of samples read.")
        .handler((DataInvocation call) -> rangeMany(call, reverse));
  }

  private static void rangeMany(DataInvocation call, boolean reverse) {
    int filterAt = call.arguments().find(3, "FILTER");
    int groupAt = call.arguments().find(3, "GROUPBY");
    LabelReply labels = new LabelReply();
    RangeQuery query =
        new RangeQuery(call, 1, filterAt < 0 ? call.count() : filterAt, reverse, labels);
    if (filterAt < 0) {
      throw new CommandError("ERR TSDB: missing FILTER argument");
    }
    if (groupAt >= 0 && groupAt < filterAt) {
      throw new CommandError("ERR TSDB: GROUPBY should always come after filter");
    }
    int end = groupAt < 0 ? call.count() : groupAt;
    if (end == filterAt + 1) {
      throw new CommandError("ERR TSDB: missing labels for filter argument");
    }
    LabelFilter filter = new LabelFilter(call, filterAt + 1, end);
    Grouping grouping = groupAt < 0 ? null : new Grouping(call, groupAt, query);
    List<SeriesView> views = views(call, filter, query.latest);
    query.requireRoom(call, views);
    ReplyWriter reply = call.reply();
    if (grouping != null) {
      views.forEach(view -> grouping.add(call, view));
      grouping.reply(reply, labels);
      return;
    }
    List<String> aggregators = query.aggregators.stream().map(one -> one.lowerCase).toList();
    beginEntries(reply, views.size());
    for (SeriesView view : views) {
      beginEntry(reply, view.series().key().array(), reply.protocol() == 2 ? 2 : 3);
      labels.reply(reply, view.series().options().labels());
      if (reply.protocol() != 2) {
        metadata(reply, "aggregators", aggregators);
      }
      replyRows(reply, query, view);
    }
  }

  // ---- Selecting ----

  private static List<Series> select(DataInvocation call, LabelFilter filter) {
    if (!call.services().role().holdsAllKeys()) {
      throw PARTIAL;
    }
    return filter.select(call);
  }

  private static boolean mayRead(DataInvocation call, Series series) {
    return call.mayUseKey(series.key().array(), KeyFlag.ACCESS.mask());
  }

  private static List<SeriesView> views(DataInvocation call, LabelFilter filter, boolean latest) {
    List<Series> found = select(call, filter);
    if (!found.stream().allMatch(series -> mayRead(call, series))) {
      throw UNREADABLE;
    }
    List<SeriesView> views = new ArrayList<>();
    for (Series series : found) {
      byte[] key = series.key().array();
      call.database().lookupRead(key, 0, key.length); // Counts as a use, for eviction.
      call.track(key);
      views.add(view(call, series, latest));
    }
    return views;
  }

  private static SeriesView view(DataInvocation call, Series series, boolean latest) {
    if (!latest || series.source() == null) {
      return new SeriesView(series, null);
    }
    Links.requireLocal(call, series);
    call.readUnnamed();
    Series source = Links.forReading(call.database()).source(series);
    Rule rule = source == null ? null : Links.ruleTo(source, series.key());
    return new SeriesView(series, rule != null && rule.state.hasSamples ? rule : null);
  }

  // ---- Replies ----

  private static void replyLast(ReplyWriter reply, SeriesView view) {
    if (view.open() != null) {
      SampleText.reply(reply, view.open().start(), view.open().state.result());
    } else if (view.series().isEmpty()) {
      reply.emptyArray();
    } else {
      SampleText.reply(reply, view.series().lastTimestamp(), view.series().lastValue());
    }
  }

  private static void replyRows(ReplyWriter reply, RangeQuery query, SeriesView view) {
    ReplyWriter.Deferred length = reply.deferred();
    long rows =
        query.run(
            view,
            (timestamp, values) -> {
              SampleText.reply(reply, timestamp, values);
              return true;
            });
    reply.setArray(length, rows);
  }

  /** Starts named entries: a map in RESP3, and an array of arrays in RESP2. */
  static void beginEntries(ReplyWriter reply, int count) {
    if (reply.protocol() == 2) {
      reply.array(count);
    } else {
      reply.map(count);
    }
  }

  static void beginEntry(ReplyWriter reply, byte[] name, int fields) {
    if (reply.protocol() == 2) {
      reply.array(1L + fields);
      reply.bulk(name);
    } else {
      reply.bulk(name);
      reply.array(fields);
    }
  }

  static void metadata(ReplyWriter reply, String name, List<String> values) {
    reply.map(1);
    reply.bulk(name);
    reply.array(values.size());
    values.forEach(reply::bulk);
  }
}
