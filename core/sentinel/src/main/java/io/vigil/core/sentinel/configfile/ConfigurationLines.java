package io.vigil.core.sentinel.configfile;

import io.vigil.core.base.Address;
import io.vigil.core.sentinel.config.SentinelSettings;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.MonitoredReplica;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.ArrayList;
import java.util.List;

/** The state of a Sentinel as configuration statements, in the words and order of Redis 7.0. */
public final class ConfigurationLines {
  private final List<List<String>> lines = new ArrayList<>();

  private ConfigurationLines() {}

  public static List<List<String>> of(LocalSentinel sentinel, Groups groups) {
    ConfigurationLines writer = new ConfigurationLines();
    writer.addGlobal(sentinel);
    groups.all().forEach(group -> writer.addGroup(sentinel, group));
    writer.add("current-epoch", Long.toUnsignedString(sentinel.currentEpoch()));
    writer.addIdentity(sentinel.settings());
    return writer.lines;
  }

  private void add(String... words) {
    lines.add(List.of(words));
  }

  private void addGlobal(LocalSentinel sentinel) {
    SentinelSettings settings = sentinel.settings();
    add("myid", sentinel.myId());
    if (!settings.denyScriptsReconfig()) {
      add("deny-scripts-reconfig", "no");
    }
    if (settings.resolveHostnames()) {
      add("resolve-hostnames", "yes");
    }
    if (settings.announceHostnames()) {
      add("announce-hostnames", "yes");
    }
  }

  private void addIdentity(SentinelSettings settings) {
    if (settings.announceIp() != null) {
      add("announce-ip", settings.announceIp());
    }
    if (settings.announcePort() != 0) {
      add("announce-port", Integer.toString(settings.announcePort()));
    }
    if (settings.sentinelUser() != null) {
      add("sentinel-user", settings.sentinelUser());
    }
    if (settings.sentinelPassword() != null) {
      add("sentinel-pass", settings.sentinelPassword());
    }
  }

  private void addGroup(LocalSentinel sentinel, Group group) {
    MonitoredPrimary primary = group.primary();
    Address current = primary.currentAddress();
    String name = primary.name();
    add(
        "monitor",
        name,
        current.host(),
        port(current),
        Integer.toString(primary.options().quorum()));
    primary.options().changed().forEach((option, value) -> add(option, name, value));
    add("config-epoch", name, Long.toUnsignedString(primary.configEpoch()));
    add("leader-epoch", name, Long.toUnsignedString(group.failover().voter().epoch()));
    for (MonitoredReplica replica : primary.replicas()) {
      // Once the promoted replica is the group's address, its own line stands for the old primary.
      Address address =
          sentinel.names().areSame(replica.address(), current)
              ? primary.address()
              : replica.address();
      add("known-replica", name, address.host(), port(address));
    }
    for (OtherSentinel other : primary.sentinels()) {
      add("known-sentinel", name, other.address().host(), port(other.address()), other.runId());
    }
    primary
        .options()
        .renamedCommands()
        .forEach((from, to) -> add("rename-command", name, from, to));
    add(GroupState.MARK, GroupState.encode(group));
  }

  private static String port(Address address) {
    return Integer.toString(address.port());
  }
}
