package io.vigil.core.search.query;

import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.search.index.Documents;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.query.Clause.Source;
import io.vigil.core.search.query.Ranking.Hit;
import io.vigil.core.search.syntax.Query;
import io.vigil.core.spec.CommandError;
import io.vigil.core.structure.SortedPairs;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds and orders the matches of a query. Documents that are written between two slices are tested
 * again, so the result is that of the moment at which the search ends.
 */
final class Selection implements Documents.Watcher {
  static final int END = -2;

  /** What a slice may spend on top, to keep up with the writers. */
  private static final int CATCH_UP_UNITS = 100_000;

  private static final int MAX_SLICES_BEHIND = 200;
  private static final int PAGE_ROWS = 1_000;
  private static final int CHANGE_BYTES = 128;
  private static final CommandError OVERTAKEN =
      new CommandError("TRYAGAIN The matching keys changed faster than the query could read them");

  final Evaluation evaluation;
  private final Slice slice;
  private final Clause clause;

  /** Both null without KNN. */
  private final Query.Nearest nearest;

  private final VectorSearch vectors;

  private final Map<Integer, Integer> versions = new TreeMap<>();
  private final LinkedHashSet<Integer> retests = new LinkedHashSet<>();
  private int chargedChanges;
  private boolean isWatching;
  private boolean isWritten;
  private int slicesBehind;
  private boolean isSearched;

  private Order order;
  private long wanted;
  private Source source;
  private boolean isApproximate;
  private IdSet tested;
  private IdSet matches;
  private Ranking ranking;

  /** The nearest matches, while they are sorted by something else. */
  private Ranking reordered;

  private long left;
  private long total;

  /** How matches are sorted. */
  interface Order {
    Hit hit(int document, int version, double score);

    default boolean reversesText() {
      return false;
    }
  }

  Selection(SearchIndex index, Query query, Scoring scoring, Slice slice) {
    this.slice = slice;
    evaluation = new Evaluation(index, scoring, slice);
    nearest = query instanceof Query.Nearest knn ? knn : null;
    vectors =
        nearest == null
            ? null
            : evaluation.vectorSearch(nearest.field(), nearest.vector(), nearest.distanceName());
    clause = evaluation.compile(query);
  }

  /** Null without KNN. */
  VectorSearch knn() {
    return vectors;
  }

  /** Before the search. With KNN, a null order is that of the distances. */
  void sort(Order value, long count) {
    order = value;
    wanted = count;
  }

  /** {@link Clause#NO_MATCH} for a document that does not match now. */
  double score(int document) {
    double score = evaluation.score(clause, document);
    if (score >= 0 && evaluation.hidesExpired) {
      byte[] key = evaluation.documents.key(document);
      slice.spend(6);
      return evaluation.index.database().peek(key, 0, key.length) == 0 ? Clause.NO_MATCH : score;
    }
    return score;
  }

  // ---- Searching

  /** Returns true once the matches are known and sorted. */
  boolean search() {
    slice.hold((long) CHANGE_BYTES * (versions.size() - chargedChanges));
    chargedChanges = versions.size();
    while (!isSearched) {
      if (source == null) {
        begin();
      }
      if (!retest() || !source.resume(this::offer)) {
        return false;
      }
      if (isShort()) {
        evaluation.isExact = true;
        source = null;
      } else {
        isSearched = true;
        total = nearest == null ? matches.size() : Math.min(nearest.k(), matches.size());
        left = total;
        reordered =
            nearest == null || order == null
                ? null
                : new Ranking(evaluation, Long.MAX_VALUE, order.reversesText(), this::isCurrent);
        if (Math.min(total, wanted) <= PAGE_ROWS) {
          slice.extend(CATCH_UP_UNITS); // An ordinary page is then read at the same moment.
        }
      }
    }
    return reordered == null || reorder();
  }

  private long ranked() {
    return nearest == null ? wanted : nearest.k();
  }

  private void begin() {
    tested = new IdSet(slice);
    matches = new IdSet(slice);
    ranking =
        new Ranking(
            evaluation,
            evaluation.isExact ? Long.MAX_VALUE : ranked(),
            order != null && order.reversesText(),
            this::isCurrent);
    if (nearest != null) {
      boolean acceptsAll = nearest.filter() instanceof Query.All && !evaluation.hidesExpired;
      source =
          nearest.k() == 0
              ? sink -> true
              : vectors.nearest(
                  nearest.k(),
                  nearest.ef(),
                  clause.estimate(),
                  acceptsAll ? null : document -> score(document) >= 0);
    }
    isApproximate = source != null;
    if (isApproximate) {
      slice.extend(CATCH_UP_UNITS);
    } else {
      source = clause.candidates();
    }
  }

  /** True if writes have displaced hits whose successors are unknown. */
  private boolean isShort() {
    return (isApproximate && matches.size() < ranked())
        || (!versions.isEmpty() && ranking.hasForgotten() && ranking.prune() < ranked());
  }

  private boolean retest() {
    long endUnits = evaluation.units() + CATCH_UP_UNITS;
    while (!retests.isEmpty() && evaluation.units() < endUnits) {
      int document = Sequences.removeFirst(retests);
      tested.remove(document);
      matches.remove(document);
      evaluation.spend(8);
      offer(document);
      slice.extend(SlicedReads.SLICE_UNITS);
    }
    slicesBehind = retests.isEmpty() ? 0 : slicesBehind + (isWritten ? 1 : 0);
    isWritten = false;
    if (slicesBehind > MAX_SLICES_BEHIND) {
      throw OVERTAKEN;
    }
    return retests.isEmpty();
  }

  private boolean offer(int document) {
    slice.spend(1);
    double score = document >= 0 && tested.add(document) ? score(document) : Clause.NO_MATCH;
    double distance = score < 0 ? Double.NaN : vectors == null ? 0 : vectors.distance(document);
    if (!Double.isNaN(distance)) {
      matches.add(document);
      if (vectors != null) {
        ranking.add(new Hit(SortedPairs.keyOf(distance), null, document, version(document)));
      } else if (wanted > 0) {
        ranking.add(order.hit(document, version(document), score));
      }
    }
    return !slice.isSpent();
  }

  private boolean reorder() {
    for (int document = next(); document != END; document = next()) {
      if (document >= 0) {
        reordered.add(order.hit(document, version(document), 0));
      }
      if (slice.isSpent()) {
        return false;
      }
    }
    ranking = reordered;
    reordered = null;
    left = total;
    return true;
  }

  // ---- Results

  long total() {
    return total;
  }

  /**
   * The next match, {@link Source#NOTHING} or {@link #END}. One that was written after the search
   * keeps its place if it still matches.
   */
  int next() {
    Hit hit = left == 0 ? null : ranking.poll();
    if (hit == null) {
      if (left > 0 && ranking.hasForgotten()) {
        throw OVERTAKEN;
      }
      return END;
    }
    slice.spend(1);
    if (!isCurrent(hit)) {
      return Source.NOTHING;
    }
    left--;
    if (versions.containsKey(hit.document()) && score(hit.document()) < 0) {
      total--;
      return Source.NOTHING;
    }
    return hit.document();
  }

  // ---- Writes between slices

  void suspend() {
    if (!isWatching) {
      isWatching = true;
      evaluation.documents.watch(this);
    }
  }

  private int version(int document) {
    return versions.isEmpty() ? 0 : versions.getOrDefault(document, 0);
  }

  private boolean isCurrent(Hit hit) {
    return hit.version() == version(hit.document());
  }

  @Override
  public void changed(int document) {
    versions.merge(document, isSearched ? 0 : 1, Integer::sum);
    if (!isSearched) {
      retests.add(document);
      isWritten = true;
    }
  }

  @Override
  public boolean pins(int document) {
    return versions.containsKey(document);
  }

  void close() {
    if (isWatching && evaluation.index.isLive()) {
      evaluation.documents.unwatch(this, versions.keySet().iterator());
    }
  }
}
