/** Runs queries on an index, in slices between which other commands may change it. */
package io.vigil.core.search.query;
