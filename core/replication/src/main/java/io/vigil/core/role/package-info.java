/** Owns the node's role: who it follows, whether it serves, and what its replies wait for. */
package io.vigil.core.role;
