package io.vigil.core.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.Quote;
import io.vigil.core.env.Env;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.search.index.GraphCopy;
import java.util.List;

/**
 * Gives replicas their primary's HNSW graphs. The primary puts checksums into the stream, a replica
 * that has others asks for that graph, and the primary sends one {@link GraphCopy} at a time.
 */
final class GraphSync {
  private static final long CHECK_PERIOD_MS = 5_000;
  private static final long STEP_PERIOD_MS = 2;
  private static final int NODES_PER_ROUND_TRIP = 256;
  private static final long MAX_LAG_BYTES = 4 << 20;

  private final Search search;
  private final Env env;
  private final Propagation propagation;
  private final Search.Conditions node;
  private long nextRoundMs = Long.MIN_VALUE;
  private int nextCheck;

  /** Null unless a copy is under way. */
  private GraphCopy sending;

  private long sentOffset;

  GraphSync(Search search, Env env, Propagation propagation, Search.Conditions node) {
    this.search = search;
    this.env = env;
    this.propagation = propagation;
    this.node = node;
  }

  void tick() {
    List<GraphCopy> all =
        search.all().stream().flatMap(index -> index.graphCopies().stream()).toList();
    if (!propagation.isPrimary()) {
      for (GraphCopy copy : all) {
        copy.isWanted = copy.isWanted && !node.askForGraph(copy.indexName(), copy.field());
      }
      return;
    }
    all.forEach(GraphCopy::stopReceiving);
    if (sending == null && !all.isEmpty() && node.hasOnlineReplicas() && node.mayBuild()) {
      all.stream()
          .filter(copy -> copy.isWanted && copy.isPossible())
          .findFirst()
          .ifPresentOrElse(this::begin, () -> checkNext(all));
    }
  }

  private void checkNext(List<GraphCopy> all) {
    long nowMs = env.clock().monotonicMs();
    if (nowMs >= nextRoundMs) {
      nextRoundMs = nowMs + CHECK_PERIOD_MS;
      nextCheck = nextCheck < all.size() ? nextCheck : 0;
    }
    if (nextCheck < all.size()) {
      GraphCopy copy = all.get(nextCheck++);
      if (copy.isPossible()) {
        send(copy.check());
      }
    }
  }

  private void begin(GraphCopy copy) {
    env.log()
        .notice(
            "Sending a graph of the search index "
                + Quote.of(copy.indexName())
                + " to the replicas that have another.");
    sending = copy;
    sentOffset = 0;
    send(copy.beginSending());
    env.timers().schedule(STEP_PERIOD_MS, this::step);
  }

  /**
   * Waits for the slowest replica, so that no commit queues for long. Meanwhile it sends twice what
   * writes change, so that they cannot outrun the copy however long a round trip takes.
   */
  private void step() {
    boolean hasArrived = node.haveReplicasReached(sentOffset);
    boolean isDone = hasArrived && !sending.isSending();
    if (isDone || !propagation.isPrimary() || !sending.isPossible()) {
      sending.stopSending();
      sending.isWanted = false; // These requests have crossed the copy.
      sending = null;
      return;
    }
    if (sending.isSending() && node.mayBuild()) {
      boolean keepsUp = node.haveReplicasReached(node.offset() - MAX_LAG_BYTES);
      sending.send(hasArrived ? NODES_PER_ROUND_TRIP : 0, keepsUp ? 2 : 0).forEach(this::send);
      if (hasArrived || !sending.isSending()) {
        sentOffset = node.offset();
        node.askForAcknowledgements();
      }
    }
    env.timers().schedule(STEP_PERIOD_MS, this::step);
  }

  /** The primary's own AOF needs none of this. */
  private void send(byte[] record) {
    propagation.control("PING", new String(IndexRecord.command(record)[1], ISO_8859_1));
  }
}
