package io.vigil.cli.join;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.NodeView;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One attempt to find the primary of a Sentinel group. Starting as a replica is harmless, since the
 * Sentinels correct a wrong choice. Starting as the primary could overwrite newer data, so it takes
 * the agreement of a majority of the Sentinels or of all other servers.
 */
final class PrimaryDiscovery {
  static final Duration COLD_START_WAIT = Duration.ofMinutes(2);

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
    List<InfoFields> views = askSentinels();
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
      NodeView info = info(server);
      if (!primary.equals(info.source())) {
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

  private static boolean flagged(List<InfoFields> views, String flag) {
    return views.stream().anyMatch(view -> view.text("flags").contains(flag));
  }

  private boolean anyDataBesides(Tcp primary) {
    return options.others(options.servers()).stream()
        .anyMatch(
            server ->
                !server.equals(primary)
                    && infoIfRunning(server).filter(PrimaryDiscovery::hasData).isPresent());
  }

  private Optional<NodeView> infoIfRunning(Tcp server) {
    try {
      return Optional.of(info(server));
    } catch (IOException e) {
      unreachable.add(e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean hasData(NodeView node) {
    return node.info().is("loading", "1")
        || node.info().number("number_of_functions") != 0
        || node.info().all().keySet().stream().anyMatch(field -> field.matches("db\\d+"));
  }

  private static Optional<Tcp> newest(List<InfoFields> views) {
    return views.stream()
        .max(Comparator.comparingLong(view -> view.number("config-epoch")))
        .map(Address::of);
  }

  private List<InfoFields> askSentinels() {
    List<InfoFields> views = new ArrayList<>();
    for (Tcp sentinel : options.others(options.sentinels())) {
      try {
        views.add(Replies.fields(peers.call(sentinel, "SENTINEL", "MASTER", options.name())));
      } catch (IOException e) {
        unreachable.add(e.getMessage());
      }
    }
    return views;
  }

  private Optional<Tcp> runningPrimary() {
    List<Tcp> primaries = new ArrayList<>();
    for (Tcp server : options.others(options.servers())) {
      infoIfRunning(server)
          .filter(node -> !node.isReplica())
          .ifPresent(node -> primaries.add(server));
    }
    return primaries.size() == 1 ? Optional.of(primaries.getFirst()) : Optional.empty();
  }

  private NodeView info(Tcp server) throws IOException {
    return NodeView.of(peers.call(server, "INFO"));
  }
}
