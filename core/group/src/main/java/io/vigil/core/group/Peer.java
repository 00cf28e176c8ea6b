package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Contact;
import io.vigil.core.consensus.Status;

/**
 * Another address of the group, as of this node's last step.
 *
 * @param heartbeat null unless a node of a group has replied from there
 * @param silentMs since the last sign of life
 * @param leftMs how much more silence makes it count as failed; 0 or less if it does
 */
record Peer(Contact contact, Heartbeat heartbeat, long silentMs, long leftMs) {
  private static final long OVERDUE_MS = 2_000;

  Address address() {
    return contact.address();
  }

  Status status() {
    return contact.status();
  }

  /** Its voter id; empty if it has not replied, or counts for nothing here. */
  String id() {
    return status() == null || contact.isStranger() ? "" : status().id();
  }

  /** True if a node of any group replies from there. */
  boolean replies() {
    return heartbeat != null && isAlive();
  }

  boolean isReachable() {
    return replies() && !contact.isStranger();
  }

  /** True if its last reply announced a shutdown. */
  boolean isShuttingDown() {
    return heartbeat != null && heartbeat.shuttingDown();
  }

  boolean isAlive() {
    return !contact.isGone() && leftMs > 0;
  }

  /** True if it has failed, or has been silent for longer than heartbeats ever pause. */
  boolean isOverdue() {
    return !isAlive() || silentMs >= OVERDUE_MS;
  }

  /** True if it belongs to this node's group and its link is working. */
  boolean isMember() {
    return isReachable() && contact.isMember();
  }
}
