package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.Terms;
import io.vigil.core.search.syntax.Query;
import io.vigil.core.search.text.Stemmer;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;

/** A word in some text fields. */
final class WordClause extends TermClause {
  /** Scores are multiples of this, so that their sum is the same in any order of the terms. */
  private static final double GRAIN = 0x1p-36;

  private final BitSet fields;
  private double sum;
  private int lastFrequency = -1;
  private double lastRarity;

  WordClause(Evaluation evaluation, Query.Word word) {
    super(evaluation, Terms.WORDS, List.of(word.pattern()));
    fields = word.fields();
    if (word.stems()) {
      String stem = Stemmer.stem(word.pattern().literalPrefix());
      include(Terms.STEMS, stem);
      if (!stem.equals(word.pattern().literalPrefix())) {
        include(Terms.WORDS, stem);
      }
    }
  }

  @Override
  public double score(int document, Entry entry) {
    sum = NO_MATCH;
    forEachSlot(entry, slot -> addScore(entry, slot));
    return sum;
  }

  private void addScore(Entry entry, int slot) {
    double count = NO_MATCH;
    for (int i = entry.firstOccurrence(slot); i < entry.firstOccurrence(slot + 1); i++) {
      int field = evaluation.fieldOf(entry, i);
      if (fields.get(field)) {
        count = Math.max(0, count) + evaluation.index.schema().fields().get(field).weight();
      }
    }
    if (count >= 0) {
      double score =
          rarity(terms.frequency(entry.term(slot)))
              * evaluation.scoring.weight(count, entry.length(), evaluation.averageLength);
      sum = Math.max(0, sum) + Math.rint(score / GRAIN) * GRAIN;
    }
  }

  private double rarity(int frequency) {
    if (frequency != lastFrequency) {
      lastFrequency = frequency;
      lastRarity = evaluation.scoring.rarity(frequency, evaluation.documentCount);
    }
    return lastRarity;
  }

  void forEachPosition(Entry entry, IntConsumer positions) {
    forEachSlot(
        entry,
        slot -> {
          for (int i = entry.firstOccurrence(slot); i < entry.firstOccurrence(slot + 1); i++) {
            if (fields.get(evaluation.fieldOf(entry, i))) {
              positions.accept(entry.position(i));
            }
          }
        });
  }
}
