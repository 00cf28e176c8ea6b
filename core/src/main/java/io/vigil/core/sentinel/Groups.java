package io.vigil.core.sentinel;

import io.vigil.core.base.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The groups that this Sentinel monitors, in the order in which they were added. */
final class Groups {
  private final LocalSentinel sentinel;
  private final Map<String, Group> groups = new LinkedHashMap<>();

  Groups(LocalSentinel sentinel) {
    this.sentinel = sentinel;
  }

  /** Null if no group has this name. */
  Group find(String name) {
    return groups.get(name);
  }

  List<Group> all() {
    return List.copyOf(groups.values());
  }

  List<MonitoredPrimary> primaries() {
    return groups.values().stream().map(Group::primary).toList();
  }

  Group add(String name, Address address, int quorum) throws SentinelException {
    if (groups.containsKey(name)) {
      throw new SentinelException("Duplicate master name.");
    }
    if (address.port() < 1 || address.port() > 65_535) {
      throw new SentinelException("Invalid port number.");
    }
    Group group = new Group(new MonitoredPrimary(sentinel, name, address, quorum));
    groups.put(name, group);
    return group;
  }

  void remove(Group group) {
    groups.remove(group.primary().name);
    group.primary().release();
  }

  OtherSentinel addSentinel(MonitoredPrimary primary, String runId, Address address) {
    return primary.addSentinel(runId, address, primaries());
  }
}
