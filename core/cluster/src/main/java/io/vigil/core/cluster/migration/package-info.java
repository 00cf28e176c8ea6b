/** Moves slots with their keys, and deletes the keys of slots that have left. */
package io.vigil.core.cluster.migration;
