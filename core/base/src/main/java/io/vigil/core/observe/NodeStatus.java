package io.vigil.core.observe;

import io.vigil.core.base.JsonObject;
import java.util.stream.Stream;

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
    if (info.has("vigil_in_sync_replicas")) {
      node.put("inSyncReplicas", info.number("vigil_in_sync_replicas"));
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
  static Long lagBytes(InfoFields source, InfoFields replica) {
    long acknowledged = replica.number("offset");
    return acknowledged == 0
        ? null
        : Math.max(0, source.number("master_repl_offset") - acknowledged);
  }

  /** The lower of {@code maxmemory} and what the heap allows; 0 if there is no limit. */
  public static long memoryLimitBytes(InfoFields info) {
    return Stream.of("maxmemory", "vigil_maxmemory_effective")
        .mapToLong(info::number)
        .filter(bytes -> bytes > 0)
        .min()
        .orElse(0);
  }

  static long keys(InfoFields info) {
    return info.all().keySet().stream()
        .filter(name -> name.startsWith("db"))
        .mapToLong(name -> info.parts(name).number("keys"))
        .sum();
  }

  /** Adds what the console's table and details show of a node. */
  public static JsonObject details(JsonObject node, InfoFields info) {
    node.put("uptimeSeconds", info.number("uptime_in_seconds"))
        .put("clients", info.number("connected_clients"))
        .put("maxClients", info.number("maxclients"));
    if (info.has("sentinel_masters")) {
      return node;
    }
    return node.put("memoryBytes", info.number("used_memory"))
        .put("memoryLimitBytes", memoryLimitBytes(info))
        .put("policy", info.text("maxmemory_policy"))
        .put("keyCount", keys(info))
        .put("hits", info.number("keyspace_hits"))
        .put("misses", info.number("keyspace_misses"))
        .put("evicted", info.number("evicted_keys"))
        .put("commandsPerSecond", info.number("instantaneous_ops_per_sec"))
        .put("aof", info.is("aof_enabled", "1"))
        .put("offset", info.number("master_repl_offset"));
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
