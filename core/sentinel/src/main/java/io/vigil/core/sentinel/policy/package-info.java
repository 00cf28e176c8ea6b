/** Ranks replicas, and chooses between asynchronous and strong failover. */
package io.vigil.core.sentinel.policy;
