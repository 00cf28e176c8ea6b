package io.vigil.core.search.index;

import io.vigil.core.base.Xxh3;
import io.vigil.core.env.Kernels;
import io.vigil.core.memory.Allocator;
import io.vigil.core.search.schema.Field;
import io.vigil.core.structure.Rows;
import io.vigil.core.vector.Graph;

/** The vectors of one field: a graph whose labels are documents, and the node of each document. */
public final class VectorField {
  public final Graph graph;
  public final int field;
  final boolean isHnsw;

  /** True while saved nodes arrive, whose links have not been checked. */
  boolean isLoading;

  /** Sums of hashes: of the keys that have a node, and of those keys with their nodes' numbers. */
  long keySum;

  long orderSum;

  /** Null unless it is an HNSW field. */
  public final GraphCopy copy;

  private final Rows nodes;
  private final Documents documents;

  VectorField(SearchIndex index, Allocator allocator, Kernels kernels, int field, Storage storage) {
    Field.Vector options = index.schema().fields().get(field).vector();
    documents = index.documents;
    copy = options.isHnsw() ? new GraphCopy(index, this) : null;
    this.field = field;
    isHnsw = options.isHnsw();
    graph =
        new Graph(
            allocator,
            kernels,
            options.dimension(),
            options.type(),
            options.metric(),
            isHnsw ? options.m() : 0,
            options.efConstruction());
    nodes = new Rows(allocator, Integer.BYTES);
    storage.add(graph);
    storage.add(nodes);
  }

  /** -1 if the document has no vector. */
  public int nodeOf(int document) {
    return document < nodes.count() ? nodes.getInt(document, 0) : -1;
  }

  void setNode(int document, int node) {
    while (nodes.count() <= document) {
      nodes.add(0xff);
    }
    if (isHnsw) {
      byte[] key = documents.key(document);
      long hash = Xxh3.hash(key, 0, key.length);
      count(hash, nodeOf(document), -1);
      count(hash, node, 1);
    }
    nodes.putInt(document, 0, node);
  }

  private void count(long keyHash, int node, int sign) {
    if (node >= 0) {
      keySum += sign * keyHash;
      orderSum += sign * Graph.hash(keyHash, node);
    }
  }

  /** Gives a document's node the number of another. */
  void renumber(int document, int node) {
    int old = nodeOf(document);
    if (old != node) {
      graph.swap(old, node);
      setNode(document, node);
      setNode(graph.label(old), old);
    }
  }

  /** Null stands for no vector, here and below. */
  boolean holds(int document, byte[] vector) {
    int node = nodeOf(document);
    return node < 0 ? vector == null : vector != null && graph.holds(node, vector);
  }

  void update(int document, byte[] key, byte[] vector) {
    if (holds(document, vector)) {
      return;
    }
    int node = nodeOf(document);
    if (node >= 0) {
      graph.remove(node);
      setNode(document, -1);
      if (node < graph.count()) {
        setNode(graph.label(node), node);
      }
    }
    if (vector != null) {
      setNode(document, graph.add(document, Xxh3.hash(key, 0, key.length), vector));
    }
  }
}
