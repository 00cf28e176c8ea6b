package io.vigil.admin.topology;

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
public record Sample(Address address, long ms, InfoFields info, String clusterNodes, Watch watch) {
  /** A Sentinel's view of the group. */
  public record Watch(Address primary, long epoch, List<Address> replicas, List<Address> peers) {}

  public String history() {
    return info.text("master_replid");
  }

  public String previousHistory() {
    return info.text("master_replid2");
  }

  public long offset() {
    return info.number("master_repl_offset");
  }

  public String runId() {
    return info.text("run_id");
  }

  public boolean isStrong() {
    return info.number("vigil_voters") > 0 || info.has("vigil_group_name");
  }

  /** In strong mode, a node can have the role without having been elected. */
  public boolean isPrimary() {
    return info.is("role", "master")
        && (!isStrong() || info.is("vigil_consensus_state", "serving"));
  }

  public boolean isLinkedReplica() {
    return info.is("master_link_status", "up");
  }

  /** The {@code slaveN} fields of servers. Tools, this one included, announce no port. */
  public List<InfoFields> replicas() {
    return info.replicas().stream().filter(each -> each.number("port") != 0).toList();
  }

  /** The address in one of {@link #replicas}; null if it is invalid. */
  public static Address address(InfoFields replica) {
    return Connector.address(replica.text("ip") + ":" + replica.text("port"));
  }

  /** Its address in its self-managed group, whichever way it was reached; null for another node. */
  Address self() {
    return Connector.address(info.text("vigil_group_self"));
  }

  /** The node that this one replicates, or null. */
  Address source() {
    return Connector.address(info.text("master_host") + ":" + info.text("master_port"));
  }

  /** Its primary, its replicas and the voters of its self-managed group. */
  List<Address> neighbours() {
    List<Address> found = new ArrayList<>();
    found.add(source());
    replicas().forEach(each -> found.add(address(each)));
    found.add(Connector.address(info.text("vigil_group_primary")));
    for (int i = 0; info.has("vigil_group_name") && info.has("vigil_voter" + i); i++) {
      found.add(Connector.address(info.parts("vigil_voter" + i).text("name")));
    }
    found.removeIf(Objects::isNull);
    return found;
  }
}
