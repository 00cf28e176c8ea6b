package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.env.Clock;
import io.vigil.core.group.status.Observation.Kind;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.router.KnownShard;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Copies of the other shards' histories. Each takes about 1 MB, so they are fetched and kept only
 * while this node's console is open.
 */
final class OtherShards {
  private static final long OPEN_MS = 60_000;

  private final PolledPeers peers;
  private final Clock clock;
  private final Map<KnownShard, HistorySource> copies = new LinkedHashMap<>();

  /** The nodes that are known to record, and that make the rest of their groups do so. */
  private final Set<Address> recording = new LinkedHashSet<>();

  private long viewedMs = Long.MIN_VALUE / 2;

  OtherShards(PolledPeers peers, Clock clock) {
    this.peers = peers;
    this.clock = clock;
  }

  void viewed() {
    viewedMs = clock.monotonicMs();
  }

  /** Null until it has been fetched. */
  GroupHistory historyOf(KnownShard shard) {
    HistorySource copy = copies.get(shard);
    return copy != null && copy.caughtUp ? copy.history : null;
  }

  void poll(List<KnownShard> shards, long keptFromMs) {
    boolean open = clock.monotonicMs() - viewedMs < OPEN_MS;
    copies.keySet().retainAll(open ? shards : List.of());
    copies.values().forEach(copy -> copy.history.dropBefore(Kind.SAMPLE, keptFromMs));
    Set<Address> asked = new LinkedHashSet<>();
    for (KnownShard shard : shards) {
      Address node = reachableNode(shard);
      if (node == null) {
        continue;
      }
      asked.add(node);
      if (open) {
        copies
            .computeIfAbsent(shard, any -> new HistorySource(new GroupHistory(), peers, clock))
            .poll(node);
      } else if (!recording.contains(node)) {
        startRecording(node);
      }
    }
    recording.retainAll(asked);
  }

  /** A shard without an HTTP port records nothing until its first request. */
  private void startRecording(Address node) {
    peers.ask(
        node,
        HistoryExchange.VERB,
        "-",
        reply -> {
          if (!reply.elements().isEmpty()) {
            recording.add(node);
          }
        });
  }

  /** Any node has the history of its whole group, unless it is cut off from it. */
  private static Address reachableNode(KnownShard shard) {
    return Stream.concat(Stream.ofNullable(shard.primary()), shard.nodes().stream())
        .filter(shard::isReachable)
        .findFirst()
        .orElse(null);
  }
}
