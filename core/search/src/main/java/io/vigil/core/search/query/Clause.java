package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.PairCursor;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * A part of a query, bound to an index. Postings only propose candidates; each candidate's own
 * entry decides. So a write between two slices needs no more than one candidate to be tested again.
 */
interface Clause {
  double NO_MATCH = -1;

  /** Offers candidates until {@code sink} returns false, and continues there when called again. */
  @FunctionalInterface
  interface Source {
    /** Offered in place of a document, so that a search without results can be interrupted. */
    int NOTHING = -1;

    /** Returns true at the end. */
    boolean resume(IntPredicate sink);

    static Source of(PairCursor documents) {
      return sink -> documents.resume((key, document) -> sink.test(document));
    }

    static Source of(int[] documents) {
      return counting(documents.length, i -> documents[i]);
    }

    static Source counting(int count, IntUnaryOperator documentAt) {
      int[] next = {0};
      return sink -> {
        while (next[0] < count) {
          if (!sink.test(documentAt.applyAsInt(next[0]++))) {
            return false;
          }
        }
        return true;
      };
    }

    /** The sources of several things in turn, each made when it is reached. */
    static <T> Source chain(List<T> parts, Function<T, Source> sourceOf) {
      return new Source() {
        private int next;
        private Source current;

        @Override
        public boolean resume(IntPredicate sink) {
          for (; next < parts.size(); next++, current = null) {
            if (current == null) {
              current = sourceOf.apply(parts.get(next));
              if (!sink.test(NOTHING)) {
                return false;
              }
            }
            if (!current.resume(sink)) {
              return false;
            }
          }
          return true;
        }
      };
    }
  }

  /** The score of a document, 0 or more, or {@link #NO_MATCH}. */
  double score(int document, Entry entry);

  /** About how many candidates there are. It must be the same on every node with these data. */
  long estimate();

  Source candidates();
}
