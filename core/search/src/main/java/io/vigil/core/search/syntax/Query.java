package io.vigil.core.search.syntax;

import java.util.BitSet;
import java.util.List;
import java.util.SortedSet;

/**
 * A parsed query. Parameters are substituted, fields are positions in the schema, and words and
 * tags are unescaped and folded as they are indexed, with one character per byte.
 */
public sealed interface Query {
  record All() implements Query {}

  /** What a query of only stopwords becomes. */
  record None() implements Query {}

  record And(List<Query> parts) implements Query {}

  record Or(List<Query> parts) implements Query {}

  record Not(Query part) implements Query {}

  /** Matches every document, and adds to the score of those that match {@code part}. */
  record Optional(Query part) implements Query {}

  record Weighted(Query part, double weight) implements Query {}

  /** A word in one of some text fields; with {@code stems}, also its other forms. */
  record Word(BitSet fields, Pattern pattern, boolean stems) implements Query {}

  /** A Chinese word: terms at consecutive positions. */
  record Run(List<Word> terms) implements Query {}

  /**
   * Parts that must lie near each other: a phrase, or SLOP and INORDER. Each part is a {@link
   * Word}, a {@link Run} or an {@link Or} of them.
   *
   * @param slop how many other words may lie between them in all
   */
  record Near(List<Query> parts, int slop, boolean inOrder) implements Query {}

  record Tags(int field, List<Pattern> patterns) implements Query {}

  /** Both bounds are inclusive. */
  record Range(int field, double min, double max) implements Query {}

  record Circle(int field, double longitude, double latitude, double meters) implements Query {}

  /** INKEYS. */
  record Keys(SortedSet<String> names) implements Query {}

  record Missing(int field) implements Query {}

  /** {@code distanceName} is null if the distance is not returned. */
  record VectorRange(int field, Vector vector, double radius, String distanceName)
      implements Query {}

  /** Only at the root. {@code ef} is 0 for the field's default. */
  record Nearest(Query filter, int field, Vector vector, int k, int ef, String distanceName)
      implements Query {}

  /** A vector of the field's type and dimension, with finite components. */
  final class Vector {
    public final byte[] components;

    public Vector(byte[] components) {
      this.components = components;
    }
  }
}
