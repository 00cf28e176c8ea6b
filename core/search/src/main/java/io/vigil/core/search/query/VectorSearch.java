package io.vigil.core.search.query;

import io.vigil.core.search.index.VectorField;
import io.vigil.core.search.query.Clause.Source;
import io.vigil.core.search.schema.Field;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Graph;
import io.vigil.core.vector.Neighbors;
import io.vigil.core.vector.Probe;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The distances from one vector. A graph proposes the candidates where that is cheaper than a scan
 * and fits one step. The choice counts work, not time, so every node makes the same one.
 */
final class VectorSearch {
  /** A walk through the graph cannot be interrupted. */
  private static final long MAX_WALK_UNITS = 200_000;

  /** About how many nodes a walk visits for each one that it keeps. */
  private static final int VISITS_PER_RESULT = 20;

  private static final int FIRST_RANGE_EF = 64;

  private final Evaluation evaluation;
  private final VectorField field;
  private final Field.Vector options;
  private final Probe probe;
  private final int distanceUnits;

  VectorSearch(Evaluation evaluation, int field, byte[] vector) {
    this.evaluation = evaluation;
    this.field = evaluation.index.vectorField(field);
    options = evaluation.index.schema().fields().get(field).vector();
    probe = this.field.graph.probe(vector);
    distanceUnits = evaluation.index.distanceUnits(field) + 1;
  }

  /** NaN if the document has no vector. */
  double distance(int document) {
    int node = field.nodeOf(document);
    evaluation.spend(distanceUnits);
    return node < 0 || evaluation.isExpired(document, field.field)
        ? Double.NaN
        : field.graph.exactDistance(probe, node);
  }

  /**
   * At least {@code k} documents, or null if all {@code matches} should be compared instead.
   *
   * @param filter null accepts every document
   */
  Source nearest(int k, int requestedEf, long matches, IntPredicate filter) {
    int ef = Math.max(k, requestedEf == 0 ? options.efRuntime() : requestedEf);
    Neighbors found = walk(ef, matches, filter, evaluation.units() + MAX_WALK_UNITS);
    if (found == null || found.size() < k) {
      return null;
    }
    int count = k;
    while (count < found.size() && found.distance(count) == found.distance(k - 1)) {
      count++; // Their keys decide.
    }
    return documents(found, count);
  }

  /** A radius in the precision of the distances. */
  double rounded(double radius) {
    return options.type() == Encoding.FLOAT64 ? radius : (float) radius;
  }

  long rangeEstimate() {
    return Math.min(
        evaluation.documentCount,
        options.isHnsw() ? FIRST_RANGE_EF * VISITS_PER_RESULT : Long.MAX_VALUE);
  }

  /** Widens the walk until half of what it finds lies outside the radius. */
  Source within(double radius) {
    long endUnits = evaluation.units() + MAX_WALK_UNITS;
    for (int ef = Math.max(FIRST_RANGE_EF, options.efRuntime()); ; ef *= 4) {
      Neighbors found = walk(ef, evaluation.documentCount, null, endUnits);
      if (found == null || found.size() < ef) {
        return evaluation.allDocuments();
      }
      if (found.distance(ef / 2) > radius * (1 + options.epsilon())) {
        return documents(found, ef);
      }
    }
  }

  private Neighbors walk(int ef, long matches, IntPredicate filter, long endUnits) {
    Graph graph = field.graph;
    double visits =
        (double) ef * VISITS_PER_RESULT * evaluation.documentCount / Math.max(1, matches);
    if (!options.isHnsw() || evaluation.isExact || visits >= matches) {
      return null;
    }
    long before = graph.distances();
    // Accepting everything ends a walk whose filter has become too costly.
    IntPredicate accepts =
        filter == null ? null : document -> evaluation.units() > endUnits || filter.test(document);
    Neighbors found =
        graph.search(probe, ef, accepts, (endUnits - evaluation.units()) / distanceUnits);
    boolean isWhole = evaluation.units() <= endUnits;
    evaluation.spend((graph.distances() - before) * distanceUnits);
    return isWhole && found != null && !exceedsFloats(found) ? found : null;
  }

  /** A walk compares floats, so it is blind where all distances overflow or vanish in them. */
  private boolean exceedsFloats(Neighbors found) {
    float farthest = found.size() == 0 ? 0 : Math.abs(found.distance(found.size() - 1));
    return options.type() == Encoding.FLOAT64
        && (farthest < Float.MIN_NORMAL || Float.isInfinite(farthest));
  }

  private Source documents(Neighbors found, int count) {
    int[] documents = new int[count];
    Arrays.setAll(documents, i -> field.graph.label(found.node(i)));
    return Source.of(documents);
  }
}
