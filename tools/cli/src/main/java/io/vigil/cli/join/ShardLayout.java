package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Distributes the servers that belong to no shard yet, so that each shard spans zones. It starts
 * from consecutive servers and exchanges only replicas: every node finds the same primaries.
 */
final class ShardLayout {
  private final List<Tcp> servers;
  private final int size;
  private final Map<Tcp, String> zones;
  private final List<List<Tcp>> shards = new ArrayList<>();
  private final List<Tcp> newReplicas;

  /**
   * @param size nodes per shard
   * @param formed the members of each shard that exists already
   */
  ShardLayout(List<Tcp> servers, int size, Map<Tcp, String> zones, Collection<List<Tcp>> formed) {
    this.servers = servers;
    this.size = size;
    this.zones = zones;
    newReplicas = new ArrayList<>(servers);
    for (List<Tcp> shard : formed) {
      shards.add(new ArrayList<>(shard));
      newReplicas.removeAll(shard);
    }
    // From the end, where a cluster grows. An earlier server has rather lost its disk.
    for (Tcp server : servers.reversed()) {
      if (shards.size() < servers.size() / size
          && server.equals(firstOfBlock(server))
          && newReplicas.remove(server)) {
        shards.add(new ArrayList<>(List.of(server)));
      }
    }
    newReplicas.forEach(this::place);
    for (boolean improved = true; improved; ) {
      improved = false;
      for (Tcp one : newReplicas) {
        for (Tcp other : newReplicas) {
          improved |= exchangeIfBetter(one, other);
        }
      }
    }
  }

  /** The servers that are to become replicas, in the order of the list. */
  List<Tcp> newReplicas() {
    return newReplicas;
  }

  /** A new shard begins with its primary. */
  List<Tcp> shardOf(Tcp server) {
    return shards.stream().filter(shard -> shard.contains(server)).findFirst().orElseThrow();
  }

  private Tcp firstOfBlock(Tcp server) {
    return servers.get(servers.indexOf(server) / size * size);
  }

  private void place(Tcp replica) {
    shards.stream()
        .min(
            Comparator.comparing((List<Tcp> shard) -> shard.size() >= size)
                .thenComparing(shard -> !shard.contains(firstOfBlock(replica)))
                .thenComparing(List::size))
        .orElseThrow()
        .add(replica);
  }

  private boolean exchangeIfBetter(Tcp one, Tcp other) {
    List<Tcp> first = shardOf(one);
    List<Tcp> second = shardOf(other);
    if (first.equals(second)
        || neighbors(other, first, one) + neighbors(one, second, other)
            >= neighbors(one, first, one) + neighbors(other, second, other)) {
      return false;
    }
    first.set(first.indexOf(one), other);
    second.set(second.indexOf(other), one);
    return true;
  }

  /** How many members of a shard, apart from {@code leaving}, share the server's zone. */
  private long neighbors(Tcp server, List<Tcp> shard, Tcp leaving) {
    return shard.stream()
        .filter(each -> !each.equals(leaving) && zones.get(each).equals(zones.get(server)))
        .count();
  }
}
