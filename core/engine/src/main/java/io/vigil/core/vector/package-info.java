/** HNSW graphs, for search indexes and vector sets. */
package io.vigil.core.vector;
