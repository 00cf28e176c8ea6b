package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.consensus.Consensus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Groups of three with {@code vigil-shards}. Node n of shard s, both from 0, is 10.1.(s+1).(n+1).
 */
final class ShardedGroups {
  static final int NODES = 3;
  static final String SPLIT_MSET = "vigil-shards-split-mset yes";
  private static final long RECOVERY_MS = 60_000;
  private static final long STATUS_MS = 20_000;
  private static final long CHECK_MS = 200;

  private final Scenario scenario;
  private final String config;
  private final List<List<SimMachine>> shards = new ArrayList<>();

  /** Without a shard yet; every node gets these further config lines. */
  ShardedGroups(Scenario scenario, String... config) {
    this.scenario = scenario;
    // Most scenarios write to several shards with one MSET.
    this.config = SPLIT_MSET + "\n" + String.join("\n", config);
  }

  /** Starts {@code count} shards, and waits until each has its share. */
  static ShardedGroups start(Scenario scenario, int count, String... config) {
    ShardedGroups groups = new ShardedGroups(scenario, config);
    IntStream.range(0, count).forEach(i -> groups.add());
    return groups.awaitBalanced(count);
  }

  static List<Address> addresses(int shard) {
    return IntStream.range(0, NODES)
        .mapToObj(n -> new Address("10.1." + (shard + 1) + "." + (n + 1), SimMachine.SERVER_PORT))
        .toList();
  }

  static String line(String directive, int shard) {
    return addresses(shard).stream()
        .map(Address::joined)
        .collect(Collectors.joining(" ", directive + " ", "\n"));
  }

  /** Starts the next group. */
  List<SimMachine> add() {
    return add(line("vigil-shards", 0));
  }

  /** The same, with this in place of the {@code vigil-shards} line. */
  List<SimMachine> add(String shardsLine) {
    int index = shards.size();
    shards.add(
        addresses(index).stream()
            .map(
                each ->
                    scenario.server(each.host(), line("vigil-group", index), shardsLine, config))
            .toList());
    return shards.getLast();
  }

  /** Call before that shard starts. */
  void limit(int shard, long dataBytes) {
    addresses(shard).forEach(each -> scenario.dataLimits.put(each.host(), dataBytes));
  }

  /** Starts the next group with a key of its own, and then adds these lines. It is refused. */
  List<SimMachine> addSpare(String... lines) {
    String added = "\n" + line("vigil-shards", 0) + String.join("\n", lines) + "\n";
    List<SimMachine> nodes = add("");
    awaitPrimary(count() - 1).require("SET", "own", "1");
    scenario.run(CHECK_MS);
    nodes.forEach(node -> node.kill().config(node.config() + added).start());
    return nodes;
  }

  int count() {
    return shards.size();
  }

  List<SimMachine> shard(int index) {
    return shards.get(index);
  }

  List<SimMachine> nodes() {
    return shards.stream().flatMap(List::stream).toList();
  }

  /** The running node that serves in the latest epoch, or null. */
  SimMachine primary(int shard) {
    return OneLineGroup.primaryOf(shards.get(shard));
  }

  SimMachine awaitPrimary(int shard) {
    scenario.await("a primary of shard " + shard, RECOVERY_MS, () -> primary(shard) != null);
    return primary(shard);
  }

  static Consensus consensus(SimMachine node) {
    return OneLineGroup.consensus(node);
  }

  static SlotLedger ledger(SimMachine node) {
    return SlotLedger.parse(consensus(node).view().slots());
  }

  /** The shard whose primary's ledger has the key's slot. */
  int ownerOf(String key) {
    int slot = KeySlot.of(Arguments.of(key), 0);
    return IntStream.range(0, count())
        .filter(i -> primary(i) != null && ledger(primary(i)).owned().get(slot))
        .findFirst()
        .orElse(0);
  }

  /** The keys of database 0 that the shard's primary stores. */
  long storedKeys(int shard) {
    return awaitPrimary(shard).node().keyspace().database(0).size();
  }

  String status() {
    return awaitPrimary(0).call("SHARDS", "STATUS");
  }

  void awaitStatus(String text) {
    for (long untilMs = scenario.nowMs() + STATUS_MS; !status().contains(text); ) {
      Violation.check(scenario.nowMs() < untilMs, "the status lacks " + text + ":\n" + status());
      scenario.run(CHECK_MS);
    }
  }

  /** Restarts a shard's nodes without their files. */
  void wipe(int shard) {
    shard(shard).forEach(SimMachine::kill);
    shard(shard).forEach(node -> node.wipe().start());
  }

  /** Wipes the first group as on new machines, whose files list no other shard. */
  void replaceFirstGroup() {
    shard(0).forEach(SimMachine::kill);
    shard(0).forEach(node -> node.wipe().config(node.config() + line("vigil-shards", 0)).start());
  }

  /** Waits until so many shards have their shares, and none has a foreign key. */
  ShardedGroups awaitBalanced(int count) {
    long untilMs = scenario.nowMs() + RECOVERY_MS;
    while (true) {
      scenario.run(CHECK_MS);
      String problem = problem(count);
      if (problem == null) {
        String status = status();
        boolean balanced =
            status.contains("state:balanced") && status.contains("shards:" + count + "\r");
        problem = balanced ? problem(count) : status;
      }
      if (problem == null) {
        return this;
      }
      if (scenario.nowMs() >= untilMs) {
        throw new Violation("the shards do not balance: " + problem + "\n" + status());
      }
    }
  }

  private String problem(int count) {
    BitSet all = new BitSet();
    int owners = 0;
    for (int i = 0; i < count(); i++) {
      SimMachine primary = primary(i);
      if (primary == null) {
        if (i == 0) {
          return "the first group has no primary";
        }
      } else if (consensus(primary).view().slots().isEmpty()) {
        if (i == 0 && count == 1) {
          return null;
        }
      } else {
        BitSet owned = ledger(primary).owned();
        long keys =
            owned.stream().mapToLong(primary.node().keyspace().database(0).slotKeys()::count).sum();
        if (keys != primary.node().keyspace().database(0).size() || all.intersects(owned)) {
          return primary + " has foreign keys or slots";
        }
        all.or(owned);
        owners += owned.isEmpty() ? 0 : 1;
      }
    }
    return all.cardinality() == KeySlot.COUNT && owners == count
        ? null
        : owners + " shards own " + all.cardinality() + " slots";
  }
}
