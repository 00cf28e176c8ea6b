package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.env.Clock;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.Objects;

/** The asking end of the {@link HistoryExchange}: copies a node's observations into a history. */
final class HistorySource {
  /** A node that refuses the request counts that as an error. */
  private static final long RETRY_MS = 60_000;

  final GroupHistory history;

  /** What the node has said of its console, or empty. */
  String console = "";

  boolean refused;

  /** True from the first reply that has left nothing to fetch. */
  boolean caughtUp;

  private final PolledPeers peers;
  private final Clock clock;
  private String cursor = "-";
  private long refusedMs;

  HistorySource(GroupHistory history, PolledPeers peers, Clock clock) {
    this.history = history;
    this.peers = peers;
    this.clock = clock;
  }

  /** Another node than last time starts from its first observation. */
  void poll(Address node) {
    if (!refused || clock.monotonicMs() - refusedMs >= RETRY_MS) {
      peers.ask(node, HistoryExchange.VERB, cursor, reply -> replied(node, reply));
    }
  }

  private void replied(Address node, Reply reply) {
    List<String> lines =
        reply.elements().stream()
            .map(each -> each instanceof Reply.Bulk bulk ? bulk.text() : "")
            .toList();
    refused = lines.size() < 2;
    if (refused) {
      // A login may succeed a moment later, unlike a refused command.
      boolean lasts = reply.isError("ERR");
      refusedMs = clock.monotonicMs() - (lasts ? 0 : RETRY_MS);
      return;
    }
    cursor = lines.get(0);
    console = lines.get(1);
    lines.stream().skip(2).map(Observation::parse).filter(Objects::nonNull).forEach(history::add);
    if (lines.size() == 2 + HistoryExchange.MAX_PER_REPLY) {
      poll(node);
    } else {
      caughtUp = true;
    }
  }
}
