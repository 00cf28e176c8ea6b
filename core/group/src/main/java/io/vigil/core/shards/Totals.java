package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.List;

/**
 * The keys and memory of all shards, for INFO. The first group's primary adds up the shards'
 * reports, and every other node polls it. A sum that would lack a shard is left out.
 */
final class Totals {
  static final String REQUEST = "TOTALS";
  private static final long VALID_MS = 3_000;

  /** After an error. */
  private static final long RETRY_MS = 2_000;

  private final Shards node;
  private long nextPollMs = Long.MIN_VALUE;
  private long validUntilMs = Long.MIN_VALUE;
  private String received = "";

  Totals(Shards node) {
    this.node = node;
  }

  /** In the format of INFO; empty while they are unknown. */
  String text() {
    if (!node.slots.isSpread()) {
      return sum(List.of(node.host.load()));
    }
    if (node.coordinator == null) {
      return node.nowMs() < validUntilMs ? received : "";
    }
    List<ShardHost.Load> loads =
        node.coordinator.links.values().stream()
            .filter(each -> each.report != null && node.nowMs() - each.reportedMs < VALID_MS)
            .map(each -> each.report.load())
            .toList();
    return node.map() != null && loads.size() == node.map().shards().size() ? sum(loads) : "";
  }

  /** Runs in the first group, which alone has the other databases. */
  private String sum(List<ShardHost.Load> loads) {
    long keys = node.host.wholeKeys() + loads.stream().mapToLong(ShardHost.Load::keys).sum();
    long usedBytes = loads.stream().mapToLong(ShardHost.Load::usedBytes).sum();
    return "vigil_shards_keys:" + keys + "\r\nvigil_shards_used_memory:" + usedBytes + "\r\n";
  }

  InfoFields fields() {
    return InfoFields.parse(text());
  }

  void step() {
    boolean polls =
        node.coordinator == null
            && node.map() != null
            && node.map().spread()
            && !node.isDisplaced()
            && !node.joining.hasLeft();
    Address primary = polls ? node.directory.first().primary() : null;
    if (primary != null && node.nowMs() >= nextPollMs) {
      nextPollMs = node.nowMs() + ShardLink.POLL_MS;
      node.peers.ask(primary, "SHARD", REQUEST, this::replied);
    }
  }

  private void replied(Reply reply) {
    if (reply instanceof Reply.Bulk totals) {
      received = totals.text();
      validUntilMs = node.nowMs() + VALID_MS;
    } else {
      nextPollMs = node.nowMs() + RETRY_MS;
    }
  }
}
