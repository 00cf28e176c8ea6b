package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;

/** Which labels a multi-series query replies with: none, WITHLABELS or SELECTED_LABELS. */
final class LabelReply {
  private static final int MAX_SELECTED = 50;

  /** These end the list of SELECTED_LABELS. */
  private static final List<String> OPTIONS =
      List.of(
          "WITHLABELS",
          "AGGREGATION",
          "ALIGN",
          "COUNT",
          "FILTER_BY_VALUE",
          "FILTER_BY_TS",
          "LATEST");

  private boolean all;
  private final List<ByteString> selected = new ArrayList<>();

  /** Takes the option at an argument. Returns the index after it, or {@code at} for another. */
  int parse(DataInvocation call, int at, int end) {
    int next = at;
    if (call.is(at, "WITHLABELS")) {
      all = true;
      next++;
    } else if (call.is(at, "SELECTED_LABELS")) {
      for (next++; next < end && !isOption(call, next); next++) {
        if (selected.size() == MAX_SELECTED) {
          throw new CommandError("ERR TSDB: reached max size for SELECT_LABELS");
        }
        selected.add(ByteString.copyOf(call.arguments(), next));
      }
      if (selected.isEmpty()) {
        throw new CommandError("ERR TSDB: SELECT_LABELS should have at least 1 parameter");
      }
    }
    if (all && !selected.isEmpty()) {
      throw new CommandError("ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together");
    }
    return next;
  }

  private static boolean isOption(DataInvocation call, int index) {
    return OPTIONS.stream().anyMatch(option -> call.is(index, option));
  }

  boolean wantsAll() {
    return all;
  }

  void reply(ReplyWriter reply, List<Label> labels) {
    write(reply, all ? labels : selected.stream().map(name -> find(labels, name)).toList());
  }

  /** Ignores the case of a name unless a label has it exactly. The value is null if none has. */
  private static Label find(List<Label> labels, ByteString name) {
    Label similar = new Label(name, null);
    for (Label label : labels) {
      if (label.name().equals(name)) {
        return label;
      }
      if (similar.value() == null
          && label.name().length() == name.length()
          && label.name().toString().equalsIgnoreCase(name.toString())) {
        similar = label;
      }
    }
    return similar;
  }

  static void write(ReplyWriter reply, List<Label> labels) {
    QueryCommands.beginEntries(reply, labels.size());
    for (Label label : labels) {
      if (reply.protocol() == 2) {
        reply.array(2);
      }
      reply.bulk(label.name().array());
      if (label.value() == null) {
        reply.nil();
      } else {
        reply.bulk(label.value().array());
      }
    }
  }
}
