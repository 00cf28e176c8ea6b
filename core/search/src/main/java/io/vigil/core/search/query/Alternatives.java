package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;

/** Scores a union. Among many words or tags, a document is tested only for those that it has. */
final class Alternatives {
  private static final int FEW = 16;

  private final Evaluation evaluation;
  private final List<? extends Clause> parts;
  private final BitSet unindexed = new BitSet();
  private final BitSet candidates = new BitSet();

  /** Sorted pairs of a term's id and the number, from 1, of a part that looks for it. */
  private long[] partsByTerm;

  private long version = -1;

  Alternatives(Evaluation evaluation, List<? extends Clause> parts) {
    this.evaluation = evaluation;
    this.parts = parts;
  }

  double score(int document, Entry entry) {
    if (parts.size() <= FEW || parts.size() <= entry.termCount()) {
      candidates.set(0, parts.size());
    } else {
      findCandidates(entry);
    }
    evaluation.spend(candidates.cardinality());
    double sum = Clause.NO_MATCH;
    for (int i = candidates.nextSetBit(0); i >= 0; i = candidates.nextSetBit(i + 1)) {
      double score = parts.get(i).score(document, entry);
      sum = score < 0 ? sum : Math.max(0, sum) + score;
    }
    return sum;
  }

  private void findCandidates(Entry entry) {
    if (version != evaluation.index.terms.version()) {
      index();
    }
    evaluation.spend(entry.termCount());
    candidates.clear();
    candidates.or(unindexed);
    for (int slot = 0; slot < entry.termCount(); slot++) {
      long term = entry.term(slot);
      int at = -1 - Arrays.binarySearch(partsByTerm, term << 32);
      for (; at < partsByTerm.length && partsByTerm[at] >> 32 == term; at++) {
        candidates.set((int) partsByTerm[at] - 1);
      }
    }
  }

  private void index() {
    version = evaluation.index.terms.version();
    LongStream.Builder pairs = LongStream.builder();
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i) instanceof TermClause clause && clause.isExact()) {
        for (long term : clause.ids()) {
          pairs.add(term << 32 | (i + 1));
        }
      } else {
        unindexed.set(i);
      }
    }
    partsByTerm = pairs.build().sorted().toArray();
  }
}
