package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** GROUPBY: reduces the results of the series that share a label's value to one. */
final class Grouping {
  private static final int ROW_BYTES = 96;

  private static final class Group {
    final List<ByteString> sources = new ArrayList<>();
    final TreeMap<Long, Accumulator> rows;

    Group(boolean reverse) {
      rows = new TreeMap<>(reverse ? Comparator.<Long>reverseOrder() : null);
    }
  }

  private final ByteString name;
  private final Aggregator reducer;
  private final RangeQuery query;
  private final Map<ByteString, Group> groups = new TreeMap<>();

  /** Parses the GROUPBY at an argument. */
  Grouping(DataInvocation call, int at, RangeQuery query) {
    if (at + 4 != call.count() || !call.is(at + 2, "REDUCE")) {
      throw call.wrongArity();
    }
    this.name = ByteString.copyOf(call.arguments(), at + 1);
    this.reducer = Aggregator.named(call.text(at + 3));
    this.query = query;
    if (reducer == null || !reducer.reduces()) {
      throw new CommandError("ERR TSDB: Invalid reducer type");
    }
    if (query.aggregators.size() > 1) {
      throw new CommandError(
          "ERR TSDB: GROUPBY is not allowed when multiple aggregators are specified");
    }
  }

  /** Adds a series to its group; one without the label belongs to none. */
  void add(DataInvocation call, SeriesView view) {
    for (Label label : view.series().options().labels()) {
      if (label.name().equals(name)) {
        Group group = groups.computeIfAbsent(label.value(), unused -> new Group(query.reverse));
        group.sources.add(view.series().key());
        query.run(view, (timestamp, values) -> reduce(call, group, timestamp, values[0]));
        return;
      }
    }
  }

  private boolean reduce(DataInvocation call, Group group, long timestamp, double value) {
    Accumulator row = group.rows.get(timestamp);
    if (row == null) {
      row = new Accumulator(reducer);
      group.rows.put(timestamp, row);
      if (group.rows.size() > query.count) {
        group.rows.pollLastEntry();
      } else {
        call.useBuffer(ROW_BYTES);
      }
    }
    row.add(timestamp, value);
    return true;
  }

  void reply(ReplyWriter reply, LabelReply labels) {
    QueryCommands.beginEntries(reply, groups.size());
    groups.forEach((value, group) -> reply(reply, labels, new Label(name, value), group));
  }

  private void reply(ReplyWriter reply, LabelReply labels, Label label, Group group) {
    boolean resp3 = reply.protocol() != 2;
    List<String> sources = group.sources.stream().map(Grouping::text).toList();
    byte[] title = ByteString.of(text(name) + "=" + text(label.value())).array();
    QueryCommands.beginEntry(reply, title, resp3 ? 4 : 2);
    labels.reply(
        reply,
        resp3 && labels.wantsAll()
            ? List.of(label)
            : List.of(
                label,
                Label.of("__reducer__", reducer.lowerCase),
                Label.of("__source__", String.join(",", sources))));
    if (resp3) {
      QueryCommands.metadata(reply, "reducers", List.of(reducer.lowerCase));
      QueryCommands.metadata(reply, "sources", sources);
    }
    reply.array(group.rows.size());
    double otherwise = reducer.counts() ? 0 : Double.NaN;
    group.rows.forEach(
        (timestamp, row) ->
            SampleText.reply(reply, timestamp, row.hasSamples ? row.result() : otherwise));
  }

  private static String text(ByteString bytes) {
    return new String(bytes.array(), StandardCharsets.ISO_8859_1);
  }
}
