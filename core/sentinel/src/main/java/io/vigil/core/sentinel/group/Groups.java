package io.vigil.core.sentinel.group;

import io.vigil.core.base.Address;
import io.vigil.core.sentinel.config.SentinelException;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The groups that this Sentinel monitors, in the order in which they were added. */
public final class Groups {
  private final LocalSentinel sentinel;
  private final Map<String, Group> groups = new LinkedHashMap<>();

  public Groups(LocalSentinel sentinel) {
    this.sentinel = sentinel;
  }

  /** Null if no group has this name. */
  public Group find(String name) {
    return groups.get(name);
  }

  public List<Group> all() {
    return List.copyOf(groups.values());
  }

  public List<MonitoredPrimary> primaries() {
    return groups.values().stream().map(Group::primary).toList();
  }

  public Group add(String name, Address address, int quorum) throws SentinelException {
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

  public void remove(Group group) {
    groups.remove(group.primary().name());
    group.primary().lease().leave();
    group.primary().replicas().forEach(replica -> replica.lease().leave());
    group.primary().release();
  }

  public OtherSentinel addSentinel(MonitoredPrimary primary, String runId, Address address) {
    return primary.addSentinel(runId, address, primaries());
  }
}
