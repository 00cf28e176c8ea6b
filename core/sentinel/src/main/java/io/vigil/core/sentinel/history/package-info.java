/** Records failover timelines and fetches them from the leader. */
package io.vigil.core.sentinel.history;
