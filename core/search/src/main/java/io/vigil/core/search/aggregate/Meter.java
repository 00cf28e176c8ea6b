package io.vigil.core.search.aggregate;

/** Counts what a query uses. Either method may end the query with a {@code CommandError}. */
public interface Meter {
  /** A unit takes about 50 ns. */
  void work(long units);

  /** Heap that the query has taken or, if negative, freed. Its owner frees the rest at the end. */
  void memory(long deltaBytes);
}
