/** Joins groups as shards: the map, each shard's ledger, moves of slots, and shared state. */
package io.vigil.core.shards;
