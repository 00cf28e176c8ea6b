package io.vigil.core.search.index;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.Quote;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.vector.Graph;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Both ends of the copy of one HNSW graph's links from a primary to its replicas, through the
 * replication stream. The primary sends each node, and again if a write changes it. A replica
 * collects them beside its own links, which it uses until the last record.
 */
public final class GraphCopy {
  // The steps of a copy.
  private static final int FIRST = 0;
  private static final int MORE = 1;
  private static final int LAST = 2;

  private static final int FREED_BLOCKS_PER_STEP = 4096;
  private static final int MOST_CHECKS_PER_REQUEST = 64;

  /** This node or one of its replicas has other links than the primary. */
  public boolean isWanted;

  private final SearchIndex index;
  private final VectorField field;

  /** On a primary, the nodes that it has yet to send; null unless it is sending. */
  private BitSet unsent;

  private int unsentBefore;
  private int mismatches;
  private boolean lacksMemory;
  private boolean hasAdopted;

  /** Of a graph's keys, their nodes' numbers and its links, at one point of the stream. */
  record Checksums(long keys, long order, long links) {}

  static final class Node {
    int number;
    byte[] key;
    int[][] links;
  }

  GraphCopy(SearchIndex index, VectorField field) {
    this.index = index;
    this.field = field;
  }

  public String indexName() {
    return index.schema().name();
  }

  public int field() {
    return field.field;
  }

  /** During a build, nodes need not have the same keys in their graphs. */
  public boolean isPossible() {
    return index.isLive() && index.build.isComplete();
  }

  private Checksums checksums() {
    return new Checksums(field.keySum, field.orderSum, field.graph.checksum());
  }

  // ---- The primary

  public byte[] check() {
    return head(IndexRecord.GRAPH_CHECK).toBytes();
  }

  private RecordWriter head(byte kind) {
    Checksums sums = checksums();
    return new RecordWriter(kind, index)
        .number(field.field)
        .checksum(sums.keys)
        .checksum(sums.order)
        .checksum(sums.links);
  }

  /** Returns the first record. */
  public byte[] beginSending() {
    unsent = new BitSet();
    unsent.set(0, field.graph.count());
    unsentBefore = field.graph.count();
    field.graph.trackChanges(unsent);
    return head(IndexRecord.GRAPH_LINKS).number(FIRST).toBytes();
  }

  public boolean isSending() {
    return unsent != null;
  }

  /** The next nodes, and {@code perChange} more for each that writes have changed since. */
  public List<byte[]> send(int nodes, int perChange) {
    Graph graph = field.graph;
    unsent.clear(graph.count(), Integer.MAX_VALUE);
    int left = nodes + perChange * Math.max(0, unsent.cardinality() - unsentBefore);
    List<byte[]> records = new ArrayList<>();
    for (int node = unsent.nextSetBit(0); node >= 0 && left > 0; ) {
      RecordWriter out = head(IndexRecord.GRAPH_LINKS).number(MORE);
      for (; node >= 0 && left > 0 && !out.isFull(); node = unsent.nextSetBit(node), left--) {
        int[][] links = graph.links(node);
        out.number(node).bytes(index.documents.key(graph.label(node))).number(links.length);
        for (int[] level : links) {
          out.numbers(level);
        }
        unsent.clear(node);
      }
      records.add(out.toBytes());
    }
    unsentBefore = unsent.cardinality();
    if (unsent.isEmpty()) {
      records.add(head(IndexRecord.GRAPH_LINKS).number(LAST).toBytes());
      stopSending();
    }
    return records;
  }

  public void stopSending() {
    unsent = null;
    field.graph.trackChanges(null);
  }

  // ---- A replica

  /** Applies a {@link #check}. If copies do not help, it asks for them less and less often. */
  void compare(Checksums primary) {
    stopReceiving();
    mismatches = canUse(primary) && !primary.equals(checksums()) ? mismatches + 1 : 0;
    isWanted |=
        Integer.bitCount(mismatches) == 1
            || (mismatches > 0 && mismatches % MOST_CHECKS_PER_REQUEST == 0);
  }

  /** A writable replica may have other keys. The stream's writes need memory more than a copy. */
  private boolean canUse(Checksums primary) {
    if (!isPossible() || primary.keys != field.keySum) {
      return false;
    }
    Database database = index.database();
    long bytes = field.graph.isReceiving() ? 0 : field.graph.linkBytes();
    boolean fits = database.keyspace().canTake(database, bytes);
    lacksMemory |= !fits && !primary.equals(checksums());
    return fits;
  }

  void receive(Checksums primary, long step, List<Node> nodes) {
    Graph graph = field.graph;
    stopSending();
    isWanted = false; // If this copy does not help, the next check tells.
    if (!canUse(primary)) {
      stopReceiving();
    } else if (step == FIRST) {
      stopReceiving();
      if (!primary.equals(checksums())) {
        graph.beginReceiving();
      }
    } else if (graph.isReceiving()) {
      if (!nodes.stream().allMatch(this::take)
          || (step == LAST && primary.order != field.orderSum)) {
        stopReceiving();
      } else if (step == LAST && graph.adopt(primary.links)) {
        hasAdopted = true;
        index.build.needsRewrite = true;
        mismatches = 0;
      }
    }
  }

  /** Numbers the nodes as the primary does, so that no vector has to move at the end. */
  private boolean take(Node node) {
    int document = index.documents.keys.find(node.key);
    if (document < 0 || field.nodeOf(document) < 0 || node.number >= field.graph.count()) {
      return false;
    }
    field.renumber(document, node.number);
    return field.graph.receive(node.number, node.links);
  }

  public void stopReceiving() {
    field.graph.stopReceiving();
  }

  void maintain(Log log) {
    field.graph.freeDiscarded(FREED_BLOCKS_PER_STEP);
    if (lacksMemory) {
      index.warn(log, "lacks memory to copy its primary's graph, so HNSW answers can differ.");
    }
    if (hasAdopted) {
      log.notice("The search index " + Quote.of(indexName()) + " now has its primary's graph.");
      hasAdopted = false;
    }
  }
}
