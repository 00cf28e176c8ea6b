/**
 * The probabilistic types: Bloom and Cuckoo filters, count-min sketches, Top-K and t-digests, with
 * the hashing and stored formats of Redis 8.
 *
 * <p>Each value is one run of bytes ({@link SketchBytes}), so storage, snapshots and loading are
 * shared. A type adds its algorithm, its RDB fields and its commands.
 */
package io.vigil.core.type.probabilistic;
