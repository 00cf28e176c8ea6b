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

  private final Search search;
  private final Env env;
  private final Propagation propagation;
  private final Search.Conditions node;
  private long nextRoundMs = Long.MIN_VALUE;
  private int nextCheck;
  private boolean isStopped;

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

  void stop() {
    isStopped = true;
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

  /** Waits for the slowest replica, so that none falls behind and no commit queues for long. */
  private void step() {
    if (isStopped || !propagation.isPrimary() || !sending.isPossible()) {
      sending.stopSending();
    } else if (sending.isSending() && node.mayBuild() && node.haveReplicasReached(sentOffset)) {
      sending.send().forEach(this::send);
      sentOffset = node.offset();
      node.askForAcknowledgements();
    }
    if (sending.isSending()) {
      env.timers().schedule(STEP_PERIOD_MS, this::step);
    } else {
      sending.isWanted = false;
      sending = null;
    }
  }

  /** The primary's own AOF needs none of this. */
  private void send(byte[] record) {
    propagation.control("PING", new String(IndexRecord.command(record)[1], ISO_8859_1));
  }
}
