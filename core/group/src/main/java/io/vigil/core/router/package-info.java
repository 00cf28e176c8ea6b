/**
 * Sends each command to the shard that owns its slot. It needs no data, so nodes and proxies share
 * it.
 */
package io.vigil.core.router;
