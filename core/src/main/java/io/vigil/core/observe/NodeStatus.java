package io.vigil.core.observe;

import io.vigil.core.base.JsonObject;
import java.util.Objects;

/** Selects what the web console shows of a data node's INFO. No other field reaches the browser. */
public final class NodeStatus {
  private NodeStatus() {}

  public static String address(String host, long port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** A box in the topology. {@code state} is up, suspected, down or unknown. */
  public static JsonObject node(String address, String role, String state) {
    return new JsonObject()
        .putBytes("id", address)
        .putBytes("address", address)
        .put("role", role)
        .put("state", state);
  }

  /** Adds what a node reports of itself. */
  public static JsonObject describe(JsonObject node, InfoFields info) {
    if (info.is("master_sync_in_progress", "1")) {
      node.put("link", "syncing")
          .put("syncedBytes", info.number("master_sync_read_bytes"))
          .put("syncTotalBytes", info.number("master_sync_total_bytes"));
    } else if (info.has("master_link_status")) {
      node.put("link", info.is("master_link_status", "up") ? "up" : "down");
    }
    return node.put("voter", info.is("vigil_is_voter", "1"));
  }

  /** Adds what a node's INFO reports of one of its replicas. */
  public static JsonObject describeReplica(JsonObject node, InfoFields source, InfoFields replica) {
    return replica.is("state", "online")
        ? node.put("link", "up")
            .put("lagBytes", lagBytes(source, replica))
            .put("lagSeconds", replica.number("lag"))
        : node.put("link", "syncing")
            .put("snapshotKeys", source.number("current_save_keys_processed"))
            .put("snapshotTotalKeys", source.number("current_save_keys_total"));
  }

  /** Null until the replica's first acknowledgement. */
  private static Long lagBytes(InfoFields source, InfoFields replica) {
    long acknowledged = replica.number("offset");
    return acknowledged == 0
        ? null
        : Math.max(0, source.number("master_repl_offset") - acknowledged);
  }

  /** One point of the charts; {@code info} includes the commandstats section. */
  public static JsonObject sample(String address, InfoFields info, long atMs) {
    long calls = 0;
    long micros = 0;
    for (String name : info.all().keySet()) {
      // On a quiet server, the console's own INFO would dominate the mean.
      if (name.startsWith("cmdstat_") && !name.equals("cmdstat_info")) {
        InfoFields command = info.parts(name);
        calls += command.number("calls");
        micros += command.number("usec");
      }
    }
    boolean isReplica = info.is("role", "slave");
    Long lag =
        isReplica
            ? Long.valueOf(
                Math.max(
                    0, info.number("slave_read_repl_offset") - info.number("slave_repl_offset")))
            : info.replicas().stream()
                .filter(each -> each.is("state", "online"))
                .map(each -> lagBytes(info, each))
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElse(null);
    return new JsonObject()
        .putBytes("source", address)
        .put("atMs", atMs)
        .put("replica", isReplica)
        .put("commands", info.number("total_commands_processed"))
        .put("calls", calls)
        .put("micros", micros)
        .put("memoryBytes", info.number("used_memory"))
        .put("maxMemoryBytes", info.number("maxmemory"))
        .put("lagBytes", lag);
  }

  /** The state of strong consistency; null in asynchronous mode. */
  public static JsonObject consensus(InfoFields info) {
    if (info.number("vigil_voters") == 0 && !info.is("vigil_consistency", "strong")) {
      return null;
    }
    return new JsonObject()
        .put("voters", info.number("vigil_voters"))
        .put("online", info.has("vigil_voters_online") ? info.number("vigil_voters_online") : null)
        .putBytes("problem", info.text("vigil_consensus_problem"));
  }
}
