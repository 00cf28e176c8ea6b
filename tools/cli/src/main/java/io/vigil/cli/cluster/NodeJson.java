package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeLine;
import java.util.List;

/** A node as the description of a backup has it. */
final class NodeJson {
  private NodeJson() {}

  /**
   * The object of a node.
   *
   * @param problems how many the check of the cluster found
   */
  static String of(Node node, int problems) {
    StringBuilder json = new StringBuilder("  {\n");
    json.append("    \"name\": \"").append(node.id).append("\",\n");
    json.append("    \"host\": \"").append(node.given.host()).append("\",\n");
    json.append("    \"port\": ").append(node.given.port()).append(",\n");
    String primary = node.isReplica() ? '"' + node.primary + '"' : "null";
    json.append("    \"replicate\": ").append(primary).append(",\n");
    String slots = Slots.text(node.slots).replace('-', ',');
    json.append("    \"slots\": [").append(slots).append("],\n");
    json.append("    \"slots_count\": ").append(node.slots.cardinality()).append(",\n");
    json.append("    \"flags\": \"").append(node.flagText()).append("\",\n");
    json.append("    \"current_epoch\": ").append(node.epoch);
    if (problems > 0) {
      json.append(",\n    \"cluster_errors\": ").append(problems);
    }
    append(json, "migrating", node.migrating);
    append(json, "importing", node.importing);
    return json.append("\n  }").toString();
  }

  private static void append(StringBuilder json, String name, List<NodeLine.OpenSlot> slots) {
    if (!slots.isEmpty()) {
      List<String> pairs =
          slots.stream().map(open -> "\"" + open.slot() + "\": \"" + open.other() + "\"").toList();
      json.append(",\n    \"").append(name).append("\": {");
      json.append(String.join(",", pairs)).append('}');
    }
  }
}
