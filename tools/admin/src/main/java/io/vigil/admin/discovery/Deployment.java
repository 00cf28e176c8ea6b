package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Who replicates whom, as the doctor finds it, for other tools.
 *
 * @param replicas each primary's replicas, including those of its replicas
 * @param unknown the nodes whose place could not be found, with the reason
 */
public record Deployment(
    Access access, Map<Address, List<Address>> replicas, Map<Address, String> unknown) {

  /** Finds the data nodes of the deployment that the node or Sentinel at {@code given} is in. */
  public static Deployment discover(Address given, Access access) throws IOException {
    Deployment result = new Deployment(access, new LinkedHashMap<>(), new LinkedHashMap<>());
    try (Discovery found = new Discovery(access)) {
      Address seed = found.exploreAny(given);
      for (Member member :
          found.members().stream().sorted(Comparator.comparing(Member::toString)).toList()) {
        if (found.isWitness(member)) {
          continue;
        }
        if (member.isDataNode()) {
          result.add(member, found.primaryOf(member));
        } else if (member == found.at(seed)
            ? !member.isKnown() || !member.gaps.isEmpty()
            : !found.isSentinel(member)) {
          result.unknown.put(
              member.address,
              member.isReachable()
                  ? String.join("; ", member.gaps.stream().map(Gap::toString).toList())
                  : member.failure);
        }
      }
    }
    return result;
  }

  void add(Member node, Member primary) {
    if (node.shownRole().equals("waiting")) {
      unknown.put(node.address, "it has no primary: " + node.info.text("vigil_group_waiting_for"));
      return;
    }
    if (!primary.isDataNode() || primary.isReplica()) {
      unknown.put(node.address, "its primary " + primary + " is not available");
      return;
    }
    List<Address> known = replicas.computeIfAbsent(primary.address, any -> new ArrayList<>());
    if (node != primary) {
      known.add(node.address);
    }
  }

  /** Connects and logs in to a data node. */
  public RedisConnection connect(Address node) throws IOException {
    return access.open(node, false);
  }
}
