/**
 * Forwards clients' commands to a group's primary, and resumes their connections after a failover.
 * It needs sessions but no data, so a node and a proxy share it.
 */
package io.vigil.core.relay;
