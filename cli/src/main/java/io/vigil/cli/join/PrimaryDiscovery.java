package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One attempt to find the primary of a Sentinel group. Starting as a replica is harmless, since the
 * Sentinels correct a wrong choice. Starting as the primary could overwrite newer data, so it takes
 * the agreement of a majority of the Sentinels or of all other servers.
 */
final class PrimaryDiscovery {
  static final Duration COLD_START_WAIT = Duration.ofMinutes(2);

  private record View(Tcp primary, long epoch, String flags) {}

  private final JoinOptions options;
  private final Peers peers;
  private final boolean strong;
  private final List<String> unreachable = new ArrayList<>();

  PrimaryDiscovery(JoinOptions options, Peers peers, boolean strong) {
    this.strong = strong;
    this.options = options;
    this.peers = peers;
  }

  /**
   * Returns the primary, which may be this node.
   *
   * @param saved the primary when this node last ran; null if its directory is new
   * @param waited the time since the first attempt
   * @throws IOException with the reason to wait and try again
   */
  Tcp find(Tcp saved, Duration waited) throws IOException {
    if (options.mode() != JoinOptions.Mode.SENTINEL) {
      return forServer(saved, waited);
    }
    if (saved != null) {
      return saved; // It belongs to the saved epoch; hello messages bring any newer one.
    }
    return newest(askSentinels())
        .or(this::runningPrimary)
        .orElseThrow(
            () -> new IOException("no single primary is running; unreachable: " + unreachable));
  }

  private Tcp forServer(Tcp saved, Duration waited) throws IOException {
    List<View> views = askSentinels();
    boolean majority = views.size() >= options.quorum();
    Tcp primary =
        majority || saved == null
            ? newest(views).or(this::runningPrimary).orElse(options.servers().getFirst())
            : saved;
    if (strong && saved != null) {
      return primary; // An election protects the data, and it may need this node.
    }
    if (!primary.equals(options.self())) {
      // After a restart of everything the old primary may have the most data, and the first replica
      // to start would be promoted over it.
      if (saved != null
          && waited.compareTo(COLD_START_WAIT) < 0
          && (flagged(views, "s_down") || infoIfRunning(primary).isEmpty())
          && !anyDataBesides(primary)) {
        throw new IOException("the last primary, " + primary + ", should start first");
      }

      return primary;
    }
    if (saved != null && majority) {
      if (flagged(views, "failover_in_progress") && anyDataBesides(primary)) {
        throw new IOException("a failover is in progress");
      }
      return primary;
    }
    for (Tcp server : options.others(options.servers())) {
      Map<String, String> info = info(server);
      if (!primary.equals(followed(info))) {
        throw new IOException(server + " does not replicate from this node");
      }
      if (saved == null && hasData(info)) {
        throw new IOException(
            "this node is new and "
                + server
                + " has data; a failover must come first. If no Sentinel is running, send REPLICAOF"
                + " NO ONE to the best copy");
      }
    }
    return primary;
  }

  private static boolean flagged(List<View> views, String flag) {
    return views.stream().anyMatch(view -> view.flags().contains(flag));
  }

  private boolean anyDataBesides(Tcp primary) {
    return options.others(options.servers()).stream()
        .anyMatch(server -> !server.equals(primary) && hasData(infoIfRunning(server)));
  }

  private Map<String, String> infoIfRunning(Tcp server) {
    try {
      return info(server);
    } catch (IOException e) {
      unreachable.add(e.getMessage());
      return Map.of();
    }
  }

  private static Tcp followed(Map<String, String> info) {
    String host = info.get("master_host");
    return host == null ? null : new Tcp(host, Integer.parseInt(info.get("master_port")));
  }

  private static boolean hasData(Map<String, String> info) {
    return "1".equals(info.get("loading"))
        || !info.getOrDefault("number_of_functions", "0").equals("0")
        || info.keySet().stream().anyMatch(field -> field.matches("db\\d+"));
  }

  private static Optional<Tcp> newest(List<View> views) {
    return views.stream().max(Comparator.comparingLong(View::epoch)).map(View::primary);
  }

  private List<View> askSentinels() {
    List<View> views = new ArrayList<>();
    for (Tcp sentinel : options.others(options.sentinels())) {
      try {
        List<Reply> reply = peers.call(sentinel, "SENTINEL", "MASTER", options.name()).elements();
        Map<String, String> fields = new HashMap<>();
        for (int i = 0; i + 1 < reply.size(); i += 2) {
          fields.put(reply.get(i).utf8(), reply.get(i + 1).utf8());
        }
        views.add(
            new View(
                new Tcp(fields.get("ip"), Integer.parseInt(fields.get("port"))),
                Long.parseUnsignedLong(fields.get("config-epoch")),
                fields.get("flags")));
      } catch (IOException e) {
        unreachable.add(e.getMessage());
      }
    }
    return views;
  }

  private Optional<Tcp> runningPrimary() {
    List<Tcp> primaries = new ArrayList<>();
    for (Tcp server : options.others(options.servers())) {
      try {
        if (followed(info(server)) == null) {
          primaries.add(server);
        }
      } catch (IOException e) {
        unreachable.add(e.getMessage());
      }
    }
    return primaries.size() == 1 ? Optional.of(primaries.getFirst()) : Optional.empty();
  }

  private Map<String, String> info(Tcp server) throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line : peers.call(server, "INFO").utf8().split("\r\n")) {
      String[] field = line.split(":", 2);
      if (field.length == 2) {
        fields.put(field[0], field[1]);
      }
    }
    return fields;
  }
}
