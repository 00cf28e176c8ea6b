package io.vigil.core.search.syntax;

/** Which terms a word or tag of a query stands for. */
public interface Pattern {}
