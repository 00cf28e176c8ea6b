package io.vigil.embed;

import io.vigil.core.sentinel.NewGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The configuration of all nodes of a group. Each Sentinel is told of all others and of the
 * replicas, which it would otherwise learn in the course of some seconds.
 *
 * @param witness whether a further server, the last, is the witness
 * @param standby the further servers of each self-managed group that form its second site
 * @param sentinels 0 for a self-managed group
 * @param shards 0 without {@code vigil-shards}
 * @param ports of the servers, the first of which is the primary, then of the Sentinels
 */
record GroupPlan(
    String name,
    int replicas,
    boolean witness,
    int standby,
    int sentinels,
    int shards,
    long downAfterMs,
    VigilGroup.Durability durability,
    MemberOptions members,
    List<Integer> ports) {
  private static final int FAILOVER_TIMEOUT_MS = 10_000;

  boolean isSelfManaged() {
    return sentinels == 0;
  }

  /** The servers of one shard; a group without shards is number 0. */
  List<Blueprint> selfManagedServers(int shard) {
    List<String> group = new ArrayList<>();
    if (shards > 0) {
      group.add(Blueprint.line("vigil-shards", addressesOf(0)));
    }
    Collections.addAll(
        group,
        Blueprint.line("vigil-group", addressesOf(shard)),
        Blueprint.line("vigil-group-name", name),
        Blueprint.line("vigil-group-durability", durability.name().toLowerCase(Locale.ROOT)),
        Blueprint.line("vigil-group-timeout", downAfterMs));
    if (witness) {
      group.add(Blueprint.line("vigil-group-witness", addressesOf(shard)[groupSize() - 1]));
    }
    return portsOf(shard).stream().map(port -> selfManagedServer(port, group)).toList();
  }

  private Blueprint selfManagedServer(int port, List<String> group) {
    List<String> lines = new ArrayList<>(group);
    if (standby > 0) {
      lines.add(Blueprint.line("vigil-group-site", siteOf(port)));
    }
    return members.server(port, ports.size(), lines);
  }

  /** Empty without a standby site. */
  String siteOf(int port) {
    if (standby == 0) {
      return "";
    }
    return ports.indexOf(port) % groupSize() <= replicas ? "east" : "west";
  }

  List<VigilServer> inSite(String site, List<VigilServer> servers) {
    return servers.stream().filter(each -> siteOf(each.port()).equals(site)).toList();
  }

  int groupSize() {
    return 1 + replicas + standby + (witness ? 1 : 0);
  }

  boolean isWitness(VigilServer server) {
    return witness && server.port() == ports.get(ports.size() - 1);
  }

  List<VigilServer> withData(List<VigilServer> servers) {
    return servers.stream().filter(each -> !isWitness(each)).toList();
  }

  private List<Integer> portsOf(int shard) {
    return ports.subList(shard * groupSize(), (shard + 1) * groupSize());
  }

  private Object[] addressesOf(int shard) {
    return portsOf(shard).stream().map(port -> Blueprint.LOOPBACK + ":" + port).toArray();
  }

  Blueprint server(int index) {
    String follow = Blueprint.line("replicaof", Blueprint.LOOPBACK, ports.get(0));
    return members.server(ports.get(index), replicas + 1, index == 0 ? List.of() : List.of(follow));
  }

  List<Blueprint> sentinelNodes() {
    Map<Integer, String> ids = new LinkedHashMap<>();
    for (String id : Blueprint.randomIds(sentinels)) {
      ids.put(ports.get(replicas + 1 + ids.size()), id);
    }
    String password = members.password == null ? null : Blueprint.quoted(members.password);
    List<Integer> servers = ports.subList(0, replicas + 1);
    NewGroup group =
        new NewGroup(Blueprint.quoted(name), password, Blueprint.LOOPBACK, servers, ids);
    return ids.keySet().stream().map(port -> sentinel(group, port)).toList();
  }

  private Blueprint sentinel(NewGroup group, int port) {
    List<String> lines = new ArrayList<>();
    lines.add(Blueprint.line("bind", Blueprint.LOOPBACK));
    lines.add(Blueprint.line("port", port));
    int quorum = sentinels / 2 + 1;
    lines.addAll(group.directives(port, ports.get(0), quorum, downAfterMs, FAILOVER_TIMEOUT_MS));
    return Blueprint.inMemory(true, Blueprint.LOOPBACK, port, lines, members.log);
  }
}
