package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.PairCursor;
import io.vigil.core.search.index.Terms;
import io.vigil.core.search.syntax.Pattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/** Matches the documents that have any of some terms. */
class TermClause implements Clause {
  /** A pattern with more terms near its prefix is taken to match most documents. */
  private static final int COUNTED_TERMS = 32;

  final Evaluation evaluation;
  final Terms terms;
  private final int space;
  private final List<String> exact = new ArrayList<>();
  private final List<Pattern> patterns = new ArrayList<>();

  /** The numbers of the exact terms, ascending. */
  private int[] ids;

  private long version = -1;
  private long estimate = -1;

  TermClause(Evaluation evaluation, int space, List<Pattern> any) {
    this.evaluation = evaluation;
    this.terms = evaluation.index.terms;
    this.space = space;
    evaluation.slice.hold(256L * any.size());
    for (Pattern pattern : any) {
      if (pattern.isExact()) {
        include(space, pattern.literalPrefix());
      } else {
        patterns.add(pattern);
      }
    }
  }

  final void include(int termSpace, String text) {
    exact.add(Terms.term(termSpace, text));
  }

  /** Whether only documents with one of its {@link #ids} can match. */
  final boolean isExact() {
    return patterns.isEmpty();
  }

  final int[] ids() {
    if (version != terms.version()) {
      version = terms.version();
      ids = new int[exact.size()];
      Arrays.setAll(ids, i -> terms.find(exact.get(i)));
      Arrays.sort(ids);
    }
    return ids;
  }

  /** Passes on the entry's slots whose terms match; returns whether there was one. */
  final boolean forEachSlot(Entry entry, IntConsumer slots) {
    boolean found = false;
    int[] wanted = ids();
    boolean probes = patterns.isEmpty() && wanted.length <= entry.termCount();
    int count = probes ? wanted.length : entry.termCount();
    evaluation.spend(count);
    for (int i = 0; i < count; i++) {
      int slot = probes ? entry.slotOf(wanted[i]) : i;
      if (probes
          ? slot >= 0
          : Arrays.binarySearch(wanted, entry.term(i)) >= 0 || matchesPattern(entry.term(i))) {
        found = true;
        slots.accept(slot);
      }
    }
    return found;
  }

  private boolean matchesPattern(int term) {
    if (!patterns.isEmpty() && terms.isIn(space, term)) {
      for (Pattern pattern : patterns) {
        if (matches(term, pattern)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean matches(int term, Pattern pattern) {
    evaluation.spend(2 + pattern.steps(terms.length(term)) / 32);
    return terms.matches(term, pattern);
  }

  @Override
  public double score(int document, Entry entry) {
    return forEachSlot(entry, slot -> {}) ? 0 : NO_MATCH;
  }

  @Override
  public final long estimate() {
    estimate = estimate < 0 ? Math.max(0, count()) : estimate;
    return estimate;
  }

  private long count() {
    long[] sum = {0};
    for (int id : ids()) {
      sum[0] += terms.frequency(id);
    }
    for (Pattern pattern : patterns) {
      PairCursor near = terms.near(space, pattern.literalPrefix());
      if (near.count() > COUNTED_TERMS) {
        return evaluation.documentCount - 1L;
      }
      near.resume(
          (key, id) -> {
            sum[0] += terms.frequency(id);
            return true;
          });
    }
    return sum[0];
  }

  @Override
  public final Source candidates() {
    Source ofExact =
        Source.chain(
            exact,
            term -> {
              evaluation.spend(10);
              return Source.of(terms.documents(terms.find(term)));
            });
    return patterns.isEmpty()
        ? ofExact
        : Source.chain(List.of(ofExact, Source.chain(patterns, Expansion::new)), source -> source);
  }

  /** The documents of every term that a pattern matches. Unlike Redis, it stops at no number. */
  private final class Expansion implements Source {
    private final Pattern pattern;
    private final PairCursor near;
    private Source interrupted;

    Expansion(Pattern pattern) {
      this.pattern = pattern;
      near = terms.near(space, pattern.literalPrefix());
    }

    @Override
    public boolean resume(IntPredicate sink) {
      return (interrupted == null || interrupted.resume(sink))
          && near.resume(
              (key, term) -> {
                // Its documents will fail on their cost limit, instead of a stall here.
                boolean isHuge = pattern.steps(terms.length(term)) > 1 << 24;
                interrupted =
                    isHuge || matches(term, pattern) ? Source.of(terms.documents(term)) : null;
                return interrupted == null ? sink.test(NOTHING) : interrupted.resume(sink);
              });
    }
  }
}
