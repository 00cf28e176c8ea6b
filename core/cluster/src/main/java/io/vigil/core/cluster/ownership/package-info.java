/** Who serves a slot: slot claims, this node's role changes and command routing. */
package io.vigil.core.cluster.ownership;
