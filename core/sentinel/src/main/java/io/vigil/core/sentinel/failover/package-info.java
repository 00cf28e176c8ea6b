/** Elects a leader, promotes a replica and switches the group to it. */
package io.vigil.core.sentinel.failover;
