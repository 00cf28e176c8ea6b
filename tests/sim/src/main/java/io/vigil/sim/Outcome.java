package io.vigil.sim;

/**
 * What one seed did: its counts, and what it violated.
 *
 * @param violation null when everything held
 */
record Outcome<T extends Totals<T>>(
    long seed, long traceHash, long events, T totals, String violation) {}
