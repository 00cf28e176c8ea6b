/** Carries the effects of commands to the replication stream and the AOF. */
package io.vigil.core.propagation;
