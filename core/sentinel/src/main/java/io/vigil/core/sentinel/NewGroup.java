package io.vigil.core.sentinel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The Sentinel configuration of a new group on one host. It lists every member, so that a failover
 * need not wait for discovery.
 *
 * @param name quoted as a configuration file needs it
 * @param password of the data nodes, quoted likewise; null for none
 * @param nodes the ports of all data nodes
 * @param sentinels the id of each Sentinel by its port
 */
public record NewGroup(
    String name,
    String password,
    String host,
    List<Integer> nodes,
    Map<Integer, String> sentinels) {

  /** The {@code sentinel} directives of the Sentinel at port {@code self}. */
  public List<String> directives(
      int self, int primary, int quorum, long downAfterMs, long failoverTimeoutMs) {
    List<String> lines = new ArrayList<>();
    lines.add(option("monitor", host + " " + primary + " " + quorum));
    if (password != null) {
      lines.add(option("auth-pass", password));
    }
    lines.add(option("down-after-milliseconds", downAfterMs));
    lines.add(option("failover-timeout", failoverTimeoutMs));
    lines.add(option("parallel-syncs", 1));
    lines.add("sentinel myid " + sentinels.get(self));
    for (int port : nodes) {
      if (port != primary) {
        lines.add(option("known-replica", host + " " + port));
      }
    }
    for (int port : sentinels.keySet()) {
      if (port != self) {
        lines.add(option("known-sentinel", host + " " + port + " " + sentinels.get(port)));
      }
    }
    return lines;
  }

  private String option(String option, Object value) {
    return "sentinel " + option + " " + name + " " + value;
  }
}
