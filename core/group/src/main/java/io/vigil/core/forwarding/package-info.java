/**
 * Lets every node of a self-managed group serve every client: routes commands on a replica, runs
 * relayed connections on the primary, and records their replies in the replication stream.
 */
package io.vigil.core.forwarding;
