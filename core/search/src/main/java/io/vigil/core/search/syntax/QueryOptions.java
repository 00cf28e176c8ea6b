package io.vigil.core.search.syntax;

import java.util.BitSet;
import java.util.Map;

/**
 * The options of a command that change what its query means.
 *
 * @param slop -1 if none is given
 * @param textFields the schema positions that INFIELDS names, or null
 * @param minPrefixBytes a shorter prefix, suffix or infix matches nothing
 */
public record QueryOptions(
    int dialect,
    Map<String, String> parameters,
    boolean verbatim,
    boolean keepsStopwords,
    int slop,
    boolean inOrder,
    BitSet textFields,
    long minPrefixBytes) {}
