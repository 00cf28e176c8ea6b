/** Membership: heartbeats, handshakes, addresses, failure detection and cluster state. */
package io.vigil.core.cluster.gossip;
