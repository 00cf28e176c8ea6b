package io.vigil.core.info;

import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.BlockedKeys;
import io.vigil.core.observe.InfoText;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Sessions;
import io.vigil.core.tracking.Tracking;
import java.util.Locale;

/** INFO clients, of a server and of a Sentinel. */
public record ClientsSection(
    Sessions sessions, Tracking tracking, BlockedKeys blockedKeys, Settings settings) {
  public void write(InfoText out) {
    long[] largest = new long[2];
    int[] replicas = {0};
    int[] subscribers = {0};
    int[] watchers = {0};
    sessions.forEach(
        session -> {
          largest[0] = Math.max(largest[0], session.parser().heldBytes());
          largest[1] = Math.max(largest[1], session.outputBytes());
          replicas[0] += session.type() == ClientType.REPLICA ? 1 : 0;
          subscribers[0] += session.isSubscribed() && session.client() == null ? 1 : 0;
          watchers[0] += session.isWatching() ? 1 : 0;
        });
    int blocked = 0;
    for (BlockedReason reason : BlockedReason.values()) {
      boolean waits = reason != BlockedReason.RUNNING;
      blocked += waits ? sessions.blockedCount(reason) : 0;
    }
    out.field("connected_clients", sessions.count() - replicas[0]);
    out.field("cluster_connections", sessions.clusterConnections());
    out.field("maxclients", settings.maxClients.text());
    out.field("client_recent_max_input_buffer", largest[0]);
    out.field("client_recent_max_output_buffer", largest[1]);
    out.field("blocked_clients", blocked);
    out.field("tracking_clients", tracking.clients());
    out.field("clients_in_timeout_table", sessions.blockedWithTimeout());
    out.field("total_blocking_keys", blockedKeys.count());
    out.field("total_blocking_keys_on_nokey", blockedKeys.countNeeded());
    out.field("pubsub_clients", subscribers[0]);
    out.field("watching_clients", watchers[0]);
    out.field("total_watched_keys", sessions.watches().keyCount());
    ClientPause pause = sessions.pause();
    out.field("paused_reason", pause.reason());
    out.field(
        "paused_actions", pause.isActive() ? pause.mode().name().toLowerCase(Locale.ROOT) : "none");
    out.field("paused_timeout_milliseconds", pause.remainingMs());
  }
}
