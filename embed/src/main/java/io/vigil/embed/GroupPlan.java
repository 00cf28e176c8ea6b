package io.vigil.embed;

import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of all nodes of a group. Each Sentinel is told of all others and of the
 * replicas, which it would otherwise learn in the course of some seconds.
 *
 * @param ports of the servers, the first of which is the primary, then of the Sentinels
 */
record GroupPlan(
    String name,
    int replicas,
    int sentinels,
    long downAfterMs,
    MemberOptions members,
    List<Integer> ports) {
  private static final int FAILOVER_TIMEOUT_MS = 10_000;

  Blueprint server(int index) {
    String follow = Blueprint.line("replicaof", Blueprint.LOOPBACK, ports.getFirst());
    return members.server(ports.get(index), replicas + 1, index == 0 ? List.of() : List.of(follow));
  }

  List<Blueprint> sentinelNodes() {
    List<Integer> own = ports.subList(replicas + 1, ports.size());
    List<String> ids = Blueprint.randomIds(own.size());
    List<Blueprint> nodes = new ArrayList<>();
    for (int i = 0; i < own.size(); i++) {
      List<String> lines = sentinelLines(own.get(i), ids.get(i));
      for (int other = 0; other < own.size(); other++) {
        if (other != i) {
          lines.add(option("known-sentinel", Blueprint.LOOPBACK, own.get(other), ids.get(other)));
        }
      }
      nodes.add(Blueprint.inMemory(true, Blueprint.LOOPBACK, own.get(i), lines, members.log));
    }
    return nodes;
  }

  private List<String> sentinelLines(int port, String id) {
    List<String> lines = new ArrayList<>();
    lines.add(Blueprint.line("bind", Blueprint.LOOPBACK));
    lines.add(Blueprint.line("port", port));
    lines.add(option("monitor", Blueprint.LOOPBACK, ports.getFirst(), sentinels / 2 + 1));
    if (members.password != null) {
      lines.add(option("auth-pass", members.password));
    }
    lines.add(option("down-after-milliseconds", downAfterMs));
    lines.add(option("failover-timeout", FAILOVER_TIMEOUT_MS));
    lines.add(Blueprint.line("sentinel", "myid", id));
    for (int replica : ports.subList(1, replicas + 1)) {
      lines.add(option("known-replica", Blueprint.LOOPBACK, replica));
    }
    return lines;
  }

  /** {@code sentinel <word> <group> <values>}. */
  private String option(String word, Object... values) {
    return Blueprint.line("sentinel", word, name) + Blueprint.line("", values);
  }
}
