/** Replaces a primary: elections, fencing, catch-up and manual failover. */
package io.vigil.core.cluster.failover;
