/** The contents of search indexes, and how they follow the keyspace and are saved. */
package io.vigil.core.search.index;
