package io.vigil.core.search.text;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Words that are too common to index. */
public final class Stopwords {
  /** Redis's default list. For lookups only: its order is unspecified. */
  public static final Set<String> DEFAULT =
      Collections.unmodifiableSet(
          new HashSet<>(
              List.of(
                  "a", "an", "and", "are", "as", "at", "be", "but", "by", "for", "if", "in", "into",
                  "is", "it", "no", "not", "of", "on", "or", "such", "that", "the", "their", "then",
                  "there", "these", "they", "this", "to", "was", "will", "with")));

  private Stopwords() {}
}
