package io.vigil.core.search.query;

import io.vigil.core.search.index.Entry;
import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.SearchErrors;
import java.util.List;

/**
 * The formulas that SCORER chooses. A score is the normalized sum of rarity times weight over the
 * matching words. Redis also divides BM25 and TFIDF by the distance between the words.
 */
enum Scoring {
  BM25STD,
  /** Redis's older variant, which ignores the length of the document. */
  BM25,
  TFIDF,
  TFIDF_DOCNORM,
  DOCSCORE;

  private static final double K1 = 1.2;
  private static final double B = 0.75;

  static Scoring named(String name) {
    for (Scoring scoring : values()) {
      if (scoring.name().replace('_', '.').equalsIgnoreCase(name)) {
        return scoring;
      }
    }
    throw SearchErrors.unsupported("SCORER " + SearchErrors.brief(name));
  }

  /** The inverse document frequency of a word that {@code frequency} documents have. */
  double rarity(int frequency, int documents) {
    return this == BM25STD
        ? StrictMath.log(1 + (Math.max(0, documents - frequency) + 0.5) / (frequency + 0.5))
        : Math.getExponent(1 + (documents + 1.0) / frequency);
  }

  /** Of a word that occurs {@code count} times in a document. */
  double weight(double count, double length, double averageLength) {
    return switch (this) {
      case BM25STD -> count * (K1 + 1) / (count + K1 * (1 - B + B * length / averageLength));
      case BM25 -> count / (count + K1 * (1 + averageLength) / 2);
      case TFIDF, TFIDF_DOCNORM, DOCSCORE -> count;
    };
  }

  double normalize(double sum, Entry entry, Evaluation evaluation) {
    return switch (this) {
      case BM25STD, BM25 -> sum;
      case TFIDF -> sum / highestCount(entry, evaluation);
      case TFIDF_DOCNORM -> sum / Math.max(1, entry.length());
      case DOCSCORE -> 1;
    };
  }

  private static double highestCount(Entry entry, Evaluation evaluation) {
    List<Field> fields = evaluation.index.schema().fields();
    double highest = 1;
    for (int slot = 0; slot < entry.termCount(); slot++) {
      double count = 0;
      for (int i = entry.firstOccurrence(slot); i < entry.firstOccurrence(slot + 1); i++) {
        count += fields.get(evaluation.fieldOf(entry, i)).weight();
      }
      highest = Math.max(highest, count);
    }
    return highest;
  }
}
