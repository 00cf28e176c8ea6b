/**
 * The append-only file: every change in the order in which it took effect, in a few files that a
 * manifest lists.
 */
package io.vigil.core.persist.aof;
