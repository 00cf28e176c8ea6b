package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What a node said in one poll.
 *
 * @param ms when it was asked
 * @param clusterNodes its reply to CLUSTER NODES; empty outside a cluster
 * @param watch what a Sentinel knows; null for a data node
 */
public record Sample(Address address, long ms, InfoFields info, String clusterNodes, Watch watch)
    implements NodeView {
  /** A Sentinel's view of the group. */
  public record Watch(Address primary, long epoch, List<Address> replicas, List<Address> peers) {}

  /** Its primary, its replicas and the voters of its self-managed group. */
  List<Address> neighbours() {
    List<Address> found = new ArrayList<>();
    found.add(source());
    replicas().forEach(each -> found.add(Address.of(each)));
    found.add(Address.parse(info.text("vigil_group_primary")));
    found.addAll(isSelfManaged() ? voters() : List.of());
    found.removeIf(Objects::isNull);
    return found;
  }
}
