package io.vigil.cli.join;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Survey;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
    Collection<InfoFields> views = askSentinels();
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
          && (flagged(views, "s_down") || ask(List.of(primary), peers::info).isEmpty())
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
      NodeView info = peers.info(server);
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

  private static boolean flagged(Collection<InfoFields> views, String flag) {
    return views.stream().anyMatch(view -> view.text("flags").contains(flag));
  }

  private boolean anyDataBesides(Tcp primary) {
    List<Tcp> rest =
        options.others(options.servers()).stream().filter(each -> !each.equals(primary)).toList();
    return ask(rest, peers::info).values().stream().anyMatch(PrimaryDiscovery::hasData);
  }

  private static boolean hasData(NodeView node) {
    return node.info().is("loading", "1")
        || node.info().number("number_of_functions") != 0
        || node.info().all().keySet().stream().anyMatch(field -> field.matches("db\\d+"));
  }

  private static Optional<Tcp> newest(Collection<InfoFields> views) {
    return views.stream()
        .max(Comparator.comparingLong(view -> view.number("config-epoch")))
        .map(Address::of);
  }

  private Collection<InfoFields> askSentinels() {
    return ask(
            options.others(options.sentinels()),
            each -> Replies.fields(peers.call(each, "SENTINEL", "MASTER", options.name())))
        .values();
  }

  private Optional<Tcp> runningPrimary() {
    Map<Tcp, NodeView> running = ask(options.others(options.servers()), peers::info);
    running.values().removeIf(NodeView::isReplica);
    return running.size() == 1 ? running.keySet().stream().findAny() : Optional.empty();
  }

  private <A> Map<Tcp, A> ask(List<Tcp> nodes, Survey.Question<Tcp, A> question) {
    Survey<Tcp, A> survey = Survey.of(nodes, question);
    survey.failures().values().forEach(why -> unreachable.add(why.getMessage()));
    return survey.answers();
  }
}
