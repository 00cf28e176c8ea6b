/**
 * {@code vigil-consistency strong}: elections, commit and membership among the data nodes of one
 * group or shard. Sentinels and the cluster only nominate primaries, so their mistakes can cost
 * availability but no data. ADR 10 states the protocol.
 */
package io.vigil.core.consensus;
