package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.observe.InfoFields;
import java.util.Set;

/**
 * What a node said in one poll.
 *
 * @param ms when it was asked
 * @param clusterNodes its reply to CLUSTER NODES; empty outside a cluster
 * @param watch what a Sentinel knows; null for a data node
 */
public record Sample(Address address, long ms, InfoFields info, String clusterNodes, Watch watch)
    implements NodeView {
  boolean hadAny(Set<String> histories) {
    return histories.contains(history()) || histories.contains(previousHistory());
  }
}
