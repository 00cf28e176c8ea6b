package io.vigil.core.group;

import io.vigil.core.base.Address;

/**
 * What this node knows of one node of its group, which may be itself.
 *
 * @param address as clients should dial it
 * @param voterId empty until that node has replied
 * @param runId empty until that node has replied
 * @param silentMs since its last reply, or since this node began to dial it; 0 for this node
 * @param offset of its replication stream, as last heard
 * @param priority its {@code replica-priority}, as last heard
 * @param readPort its {@code vigil-group-read-port}, as last heard; 0 for none
 * @param isAnnounced false if Sentinel lookups must not offer it as a replica
 */
public record Member(
    Address address,
    String voterId,
    String runId,
    boolean isSelf,
    boolean isVoter,
    boolean isPrimary,
    boolean isReachable,
    long silentMs,
    long offset,
    int priority,
    int readPort,
    boolean isAnnounced) {

  /** Where clients that read from replicas should dial it. */
  public Address readAddress() {
    return readPort == 0 ? address : new Address(address.host(), readPort);
  }
}
