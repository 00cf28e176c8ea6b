package io.vigil.sim;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Shards, a key of each, and the ways into them. */
abstract class ShardFixture {
  final Scenario scenario = new Scenario(1);
  ShardedGroups groups;

  /** Keys of the first and of the second of two shards. */
  String a;

  String b;

  enum Entry {
    FIRST_PRIMARY,
    SECOND_PRIMARY,
    SECOND_REPLICA,
    PROXY
  }

  void start(int shards, String... config) {
    groups = ShardedGroups.start(scenario, shards, config);
    a = keyOf(0);
    b = shards > 1 ? keyOf(1) : null;
  }

  String keyOf(int shard) {
    return IntStream.range('a', 'z')
        .mapToObj(Character::toString)
        .filter(key -> groups.ownerOf(key) == shard)
        .findFirst()
        .orElseThrow();
  }

  SimMachine replica(int shard) {
    return groups.shard(shard).stream().filter(n -> n != groups.primary(shard)).findFirst().get();
  }

  SimMachine proxy(int shard) {
    return scenario.proxy(
        "10.0.1.1", ShardedGroups.addresses(shard), "vigil-group-client-timeout 3000");
  }

  SimMachine at(Entry entry) {
    return switch (entry) {
      case FIRST_PRIMARY -> groups.primary(0);
      case SECOND_PRIMARY -> groups.primary(1);
      case SECOND_REPLICA -> replica(1);
      case PROXY -> proxy(1);
    };
  }

  RawClient connect(SimMachine machine) {
    return new RawClient(scenario, machine);
  }

  /** Sends commands in which A and B stand for {@link #a} and {@link #b}. */
  String call(RawClient client, String... commands) {
    return client.send(Arrays.stream(commands).map(this::fill).toArray(String[]::new)).read(200);
  }

  String fill(String text) {
    return text.replaceAll("\\bA\\b", a).replaceAll("\\bB\\b", String.valueOf(b));
  }

  void removeSecondShard() {
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    groups.awaitBalanced(1);
  }
}
