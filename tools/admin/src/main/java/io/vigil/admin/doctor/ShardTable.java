package io.vigil.admin.doctor;

import io.vigil.admin.discovery.NodeView;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.List;

/**
 * The shards and the running move, for {@code vigil status} and the console.
 *
 * @param status SHARDS STATUS; empty if the first group has not answered
 * @param shards from there, or else the fewer fields that any node has in INFO
 */
record ShardTable(InfoFields status, List<InfoFields> shards) {
  private static final List<String> HEADINGS =
      List.of("SHARD", "PRIMARY", "STATE", "SLOTS", "SHARE", "KEYS", "MEMORY");

  static String name(InfoFields shard) {
    return ShardChecks.name(NodeView.nodesOf(shard));
  }

  List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
    for (InfoFields shard : shards) {
      long limit = shard.number("limit_bytes");
      rows.add(
          List.of(
              name(shard),
              cell(shard, "primary"),
              cell(shard, "state"),
              cell(shard, "slots"),
              cell(shard, "share"),
              cell(shard, "keys"),
              limit == 0
                  ? "-"
                  : StatusRow.size(shard.number("used_bytes")) + " / " + StatusRow.size(limit)));
    }
    return rows;
  }

  private static String cell(InfoFields shard, String field) {
    return shard.is(field, "") ? "-" : shard.text(field);
  }

  String summary() {
    if (!status.has("state")) {
      return "Shards: no status from the first group";
    }
    InfoFields move = status.parts("move");
    long left = status.number("slots_to_move");
    return ("Shards: " + status.text("state"))
        + (status.is("waiting_for", "") ? "" : " for " + status.text("waiting_for"))
        + (left == 0 ? "" : "; " + left + " slots to move")
        + (move.has("from")
            ? ", now %s from %s to %s".formatted(move.text("ranges"), end("from"), end("to"))
            : "");
  }

  private String end(String field) {
    return name(InfoFields.pairs("nodes=" + status.parts("move").text(field), ","));
  }

  JsonObject json() {
    InfoFields move = status.parts("move");
    return new JsonObject()
        .put("state", text(status, "state"))
        .put("waitingFor", text(status, "waiting_for"))
        .put("slotsToMove", number(status, "slots_to_move"))
        .put(
            "move",
            move.has("from")
                ? new JsonObject()
                    .put("from", end("from"))
                    .put("to", end("to"))
                    .put("ranges", move.text("ranges"))
                : null)
        .put("members", shards.stream().map(ShardTable::json).toList());
  }

  private static JsonObject json(InfoFields shard) {
    return new JsonObject()
        .put("name", name(shard))
        .put("nodes", NodeView.nodesOf(shard).stream().map(Object::toString).toList())
        .put("primary", text(shard, "primary"))
        .put("state", text(shard, "state"))
        .put("slots", number(shard, "slots"))
        .put("share", number(shard, "share"))
        .put("keyCount", number(shard, "keys"))
        .put("memoryBytes", number(shard, "used_bytes"))
        .put("memoryLimitBytes", number(shard, "limit_bytes"))
        .put("commands", number(shard, "commands"));
  }

  private static String text(InfoFields fields, String name) {
    return fields.is(name, "") ? null : fields.text(name);
  }

  private static Long number(InfoFields fields, String name) {
    return fields.has(name) ? Long.valueOf(fields.number(name)) : null;
  }
}
