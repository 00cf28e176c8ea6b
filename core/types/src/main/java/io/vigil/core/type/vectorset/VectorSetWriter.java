package io.vigil.core.type.vectorset;

import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.type.ModuleWriter;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Graph;
import java.util.List;

/**
 * Writes a set in Redis's format, one element at a time.
 *
 * <pre>
 *   set       dimension, elements, quantization + 256 M, flags, [input dimension, matrix]
 *   element   name, [attributes], components, the count of the integers that follow,
 *             id, level + 2^24 version, each level, norm + 2^32 range as float bits
 *   level     links, capacity, linked ids, and in version 1 the longest link
 * </pre>
 *
 * <p>Elements are written in version 0, for which Redis finds the longest links itself.
 */
final class VectorSetWriter {
  static final List<Encoding> QUANTIZATIONS =
      List.of(Encoding.FLOAT32, Encoding.Q8, Encoding.BINARY);
  static final int HAS_MATRIX = 1;
  static final int HAS_ATTRIBUTES = 2;

  private final Shape shape;
  private final Graph.View graph;
  private final Elements elements;
  private int next = -1;

  VectorSetWriter(Shape shape, Graph.View graph, Elements elements) {
    this.shape = shape;
    this.graph = graph;
    this.elements = elements;
  }

  /** Returns false once the value is complete. */
  boolean writeNext(ItemSink sink) {
    ModuleWriter out = new ModuleWriter(sink);
    if (next < 0) {
      header(out);
    } else {
      element(out, next);
    }
    if (++next == graph.count()) {
      out.end();
    }
    return next < graph.count();
  }

  /** Only for a frozen graph. */
  void releaseWritten() {
    graph.releaseBefore(next);
  }

  private void header(ModuleWriter out) {
    out.integer(shape.dimension());
    out.integer(graph.count());
    out.integer(QUANTIZATIONS.indexOf(shape.encoding()) | shape.m() << 8);
    out.integer(
        (shape.isReduced() ? HAS_MATRIX : 0)
            | (elements.withAttributes() > 0 ? HAS_ATTRIBUTES : 0));
    if (shape.isReduced()) {
      out.integer(shape.inputDimension());
      out.string(elements.item(elements.matrix()));
    }
  }

  private void element(ModuleWriter out, int node) {
    out.string(elements.name(node));
    if (elements.withAttributes() > 0) {
      out.string(elements.item(elements.attributes(node)));
    }
    Embedding vector = new Embedding(shape, graph.vector(node), elements.norm(node));
    out.string(vector.probe().bytes(), 0, shape.componentBytes());
    int[][] links = new int[graph.level(node) + 1][];
    int integers = 3;
    for (int level = 0; level < links.length; level++) {
      links[level] = graph.links(node, level);
      integers += 2 + links[level].length;
    }
    out.integer(integers);
    out.integer(node + 1L);
    out.integer(links.length - 1L);
    for (int level = 0; level < links.length; level++) {
      out.integer(links[level].length);
      out.integer(level == 0 ? 2L * shape.m() : shape.m());
      for (int link : links[level]) {
        out.integer(link + 1L);
      }
    }
    out.integer(
        (long) Float.floatToIntBits(vector.range()) << 32
            | Integer.toUnsignedLong(Float.floatToIntBits(vector.norm())));
  }
}
