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

  private final Rows nodes;

  VectorField(
      Allocator allocator, Kernels kernels, int field, Field.Vector options, Storage storage) {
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
    nodes.putInt(document, 0, node);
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
