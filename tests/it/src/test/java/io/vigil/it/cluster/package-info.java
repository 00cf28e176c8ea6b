/** Redis Cluster, its tools and its client libraries. */
package io.vigil.it.cluster;
