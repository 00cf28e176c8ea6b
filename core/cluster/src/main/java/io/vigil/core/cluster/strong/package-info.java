/** Strong consistency in a shard; the rest of the cluster sees it only as policies. */
package io.vigil.core.cluster.strong;
