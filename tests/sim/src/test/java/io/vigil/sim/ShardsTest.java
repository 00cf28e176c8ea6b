package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How shards form, balance, share their state and survive losses. */
@Tag("extended")
class ShardsTest {
  private static final int KEYS = 300;
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('one', function() return 1 end)";

  private final Scenario scenario = new Scenario(1);

  private ShardedGroups filled(String... config) {
    ShardedGroups groups = ShardedGroups.start(scenario, 1, config);
    try (SimClient client = groups.primary(0).connect()) {
      for (int i = 0; i < KEYS; i++) {
        client.call("SET", "k" + i, "v" + i);
      }
    }
    return groups;
  }

  private static long stored(ShardedGroups groups, int... shards) {
    long keys = 0;
    for (int shard : shards) {
      keys += groups.storedKeys(shard);
    }
    return keys;
  }

  @Test
  void newGroupsGetTheirShareAndARemovedOneGivesItBack() {
    ShardedGroups groups = filled();
    groups.add();
    groups.add();
    groups.awaitBalanced(3);
    assertThat(groups.status()).contains("slots=5461", "slots=5462");
    assertThat(stored(groups, 0, 1, 2)).isEqualTo(KEYS);
    assertThat(groups.storedKeys(2)).isGreaterThan(KEYS / 5);

    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.3:6379");
    groups.awaitBalanced(2);
    assertThat(stored(groups, 0, 2)).isEqualTo(KEYS);
    scenario.run(3_000);
    assertThat(groups.primary(1).info("vigil_shard_waiting_for")).contains("has been removed");
    assertThat(groups.primary(0).call("SHARDS", "REMOVE", "10.1.1.1:6379"))
        .contains("cannot leave");
    assertThat(groups.primary(0).call("SHARDS", "REMOVE", "10.1.9.1:6379")).contains("No shard");
    assertThat(groups.primary(0).call("SHARDS", "ACCEPT-LOSS", "10.1.3.1:6379"))
        .contains("no loss to accept");
  }

  @Test
  void usersSettingsScriptsAndFunctionsAreTheSameEverywhere() {
    ShardedGroups groups = filled();
    SimMachine first = groups.primary(0);
    first.require("ACL", "SETUSER", "early", "on", ">secret", "+@all", "~*");
    groups.add();
    groups.awaitBalanced(2);
    first.require("ACL", "SETUSER", "late", "on");
    first.call("ACL", "DELUSER", "early");
    first.require("CONFIG", "SET", "hz", "17");
    first.call("FUNCTION", "LOAD", LIBRARY);
    first.call("SCRIPT", "LOAD", "return 7");
    first.require("SHARDS", "AWAIT");
    scenario.run(100);

    for (SimMachine node : groups.shard(1)) {
      assertThat(node.node().access().user("late")).isNotNull();
      assertThat(node.node().access().user("early")).isNull();
      assertThat(node.node().observed().config.settings().hz.get()).isEqualTo(17);
      assertThat(node.info("number_of_functions")).isEqualTo("1");
      assertThat(node.info("number_of_cached_scripts")).isEqualTo("1");
    }
  }

  @Test
  void aGroupWithKeysIsNotAdmittedAndKeepsThem() {
    ShardedGroups groups = filled();
    groups.addSpare();
    groups.awaitStatus("a new shard must be empty");
    assertThat(groups.storedKeys(1)).isEqualTo(1);
    assertThat(groups.storedKeys(0)).isEqualTo(KEYS);
  }

  @Test
  void aNodeWithoutTheLineDelaysSpreadingAndIsKeptOutAfterwards() {
    ShardedGroups groups = filled();
    SimMachine replica =
        groups.shard(0).stream()
            .filter(each -> each != groups.primary(0))
            .findFirst()
            .orElseThrow();
    String withLine = replica.config();
    String without = withLine.replaceAll("vigil-shards .*\n", "");
    replica.kill().config(without).start();
    scenario.run(1_000);
    groups.add();
    groups.awaitStatus("not all nodes of the first group");

    replica.kill().config(withLine).start();
    groups.awaitBalanced(2);
    replica.kill().config(without).start();
    scenario.awaitLog("The group is a shard", 5_000);
  }

  @Test
  void aWipedShardWaitsForTheOperator() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    long kept = groups.storedKeys(0);
    groups.wipe(1);
    groups.awaitStatus("SHARDS ACCEPT-LOSS 10.1.2.");
    assertThat(groups.storedKeys(0)).isEqualTo(kept);

    assertThat(groups.primary(0).call("SHARDS", "ACCEPT-LOSS", "10.1.2.1:6379"))
        .startsWith("TRYAGAIN");
    scenario.run(5_000);
    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.2.1:6379");
    groups.awaitBalanced(2);
    assertThat(stored(groups, 0, 1)).isEqualTo(kept);
    assertThat(groups.status()).doesNotContain("last_loss_timestamp_seconds:0");
  }

  @Test
  void aWipedFirstGroupDoesNotStartOver() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    long kept = groups.storedKeys(1);
    groups.wipe(0);
    groups.awaitStatus("an earlier first group");
    scenario.run(3_000);
    assertThat(groups.primary(0).info("vigil_shard_slots")).isEqualTo("0");

    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.1.1:6379");
    groups.awaitBalanced(2);
    assertThat(groups.storedKeys(1)).isEqualTo(kept);
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "memory"})
  void aNewFirstGroupTakesUsersAndFunctionsFromTheShards(String level) {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, "vigil-group-durability " + level);
    groups.primary(0).require("ACL", "SETUSER", "app", "on", ">secret");
    groups.primary(0).call("FUNCTION", "LOAD", LIBRARY);
    groups.wipe(0);
    if (level.equals("always")) {
      groups.awaitStatus("an earlier first group");
      scenario.run(1_000);
      groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.1.1:6379");
    }
    groups.awaitBalanced(2);
    for (SimMachine node : groups.nodes()) {
      assertThat(node.call("AUTH", "app", "secret")).isEqualTo("OK");
      assertThat(node.info("number_of_functions")).isEqualTo("1");
    }
  }

  @Test
  void aWipedFirstGroupStopsOnceALateShardCalls() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    groups.shard(1).forEach(SimMachine::kill);
    groups.replaceFirstGroup();
    groups.awaitBalanced(1);
    groups.shard(1).forEach(SimMachine::start);
    groups.awaitStatus("an earlier first group");
    assertThat(groups.primary(0).info("vigil_shard_slots")).isEqualTo("0");
  }

  @Test
  void slotsThatARestoredShardClaimsAgainAreRefused() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    groups.shard(1).forEach(SimMachine::kill);
    List<SimDisk> copies = groups.shard(1).stream().map(node -> node.disk().copy()).toList();
    groups.shard(1).forEach(SimMachine::start);
    groups.add();
    groups.awaitBalanced(3);
    groups.shard(1).forEach(SimMachine::kill);
    for (int i = 0; i < ShardedGroups.NODES; i++) {
      groups.shard(1).get(i).restore(copies.get(i)).start();
    }
    groups.awaitStatus("claim the same slots");
    scenario.run(1_100);
    assertThat(groups.primary(2).info("vigil_shard_slots")).isEqualTo("2731");

    groups.primary(0).require("SHARDS", "ACCEPT-LOSS", "10.1.2.1:6379");
    groups.awaitBalanced(3);
    assertThat(stored(groups, 0, 1, 2)).isEqualTo(KEYS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPowerCutAfterAMoveLosesNoOldKeyAtEverysec(boolean ofBoth) {
    ShardedGroups groups = filled("vigil-group-durability everysec");
    scenario.run(3_000);
    List<SimMachine> second = groups.add();
    scenario.await(
        "a move", 30_000, () -> groups.primary(0).node().keyspace().database(0).size() < KEYS);
    List<SimMachine> failing = ofBoth ? groups.nodes() : second;
    failing.forEach(SimMachine::powerOff);
    failing.forEach(SimMachine::start);
    scenario.run(5_000);
    groups.awaitBalanced(2);
    assertThat(stored(groups, 0, 1)).isEqualTo(KEYS);
  }

  @Test
  void cachesComeBackByThemselves() {
    ShardedGroups groups = filled("vigil-group-durability memory");
    groups.add();
    groups.awaitBalanced(2);
    long kept = groups.storedKeys(0);
    groups.shard(1).forEach(SimMachine::powerOff);
    groups.shard(1).forEach(SimMachine::start);
    scenario.run(5_000);
    groups.awaitBalanced(2);
    assertThat(stored(groups, 0, 1)).isEqualTo(kept);

    groups.nodes().forEach(SimMachine::powerOff);
    groups.nodes().forEach(SimMachine::start);
    scenario.run(5_000);
    groups.awaitBalanced(2);
    groups.wipe(0);
    scenario.run(5_000);
    groups.awaitBalanced(2);
    assertThat(groups.status()).contains("slots=8192");
  }

  @Test
  @Tag("slow")
  void aShardJoinsAndLeavesAfterEachPasswordChange() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    try (SimClient admin = groups.primary(0).connect()) {
      for (int shard = 3; shard <= 4; shard++) {
        assertThat(admin.call("CONFIG", "SET", "requirepass", "word" + shard)).contains("OK");
        groups.add(
            "vigil-shards 10.1.1.1:6379 10.1.1.2:6379 10.1.1.3:6379\nrequirepass word" + shard);
        scenario.run(10_000);
        assertThat(admin.call("SHARDS", "STATUS")).contains("state:balanced", "shards:3");
        assertThat(admin.call("SHARDS", "REMOVE", "10.1." + shard + ".1:6379")).contains("OK");
        scenario.run(10_000);
        assertThat(admin.call("SHARDS", "STATUS")).contains("state:balanced", "shards:2");
      }
    }
  }

  @Test
  void shardsStayConnectedThroughAPasswordChange() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    try (SimClient admin = groups.primary(0).connect()) {
      scenario.run(1_000);
      assertThat(admin.call("CONFIG", "SET", "requirepass", "new")).contains("OK");
    }
    scenario.run(2_000);
    groups.primary(0).kill().start();
    groups.primary(1).kill().start();
    scenario.run(5_000);
    try (SimClient admin = groups.awaitPrimary(0).connect()) {
      admin.call("AUTH", "new");
      assertThat(admin.call("SHARDS", "REMOVE", "10.1.2.1:6379")).contains("OK");
      scenario.run(10_000);
      assertThat(admin.call("SHARDS", "STATUS")).contains("state:balanced", "shards:1");
    }
  }

  @Test
  @Tag("slow")
  void aNodesIdleWorkAndMemoryGrowNoFasterThanTheShards() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    long withTwo = idleEventsPerNode(groups);
    while (groups.count() < ShardMap.MAX_SHARDS) {
      groups.add();
    }
    groups.awaitBalanced(ShardMap.MAX_SHARDS);
    long withSixteen = idleEventsPerNode(groups);
    assertThat(withSixteen).isLessThan(withTwo * ShardMap.MAX_SHARDS / 2);
    for (SimMachine node : groups.nodes()) {
      assertThat(node.node().sessions().budget().bufferBytes()).isLessThan(1 << 20);
    }

    groups.add();
    groups.awaitStatus("which is the limit");
  }

  private long idleEventsPerNode(ShardedGroups groups) {
    scenario.run(1_000);
    long before = scenario.scheduler.executed();
    scenario.run(2_000);
    return (scenario.scheduler.executed() - before) / groups.nodes().size();
  }

  /** Starts copies of a shard's machines at the addresses of the shard {@code at}. */
  private List<SimMachine> copy(List<SimMachine> nodes, int at, int first) {
    List<SimMachine> copies = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      String config =
          ShardedGroups.line("vigil-group", at) + ShardedGroups.line("vigil-shards", first);
      SimMachine copy = scenario.server(ShardedGroups.addresses(at).get(i).host(), config).kill();
      String own = copy.config();
      copies.add(copy.restore(nodes.get(i).disk().copy()).config(own).start());
    }
    return copies;
  }

  private static void assertAllKeys(SimMachine node) {
    assertThat(node.call("DBSIZE")).isEqualTo("" + KEYS);
  }

  @Test
  void aCopyLeavesTheOriginalShardsAlone() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    List<SimMachine> staging = copy(groups.shard(0), 4, 4);
    copy(groups.shard(1), 5, 0);
    scenario.run(7_000);
    assertThat(groups.status()).contains("state:balanced").doesNotContain("10.1.5.", "10.1.6.");
    assertThat(groups.primary(1).call("INFO", "replication")).doesNotContain("10.1.5.");

    staging.forEach(node -> node.call("CONSISTENCY", "FORK"));
    scenario.run(3_000);
    staging.getFirst().require("FLUSHALL");
    assertAllKeys(groups.primary(1));
  }

  @Test
  void allShardsMoveToNewAddresses() {
    ShardedGroups groups = filled();
    groups.add();
    groups.awaitBalanced(2);
    groups.nodes().forEach(SimMachine::kill);
    List<SimMachine> second = copy(groups.shard(1), 5, 4);
    scenario.run(1_000);
    List<SimMachine> first = copy(groups.shard(0), 4, 4);
    scenario.run(4_000);
    assertThat(first.getFirst().call("SHARDS", "STATUS")).contains("state:balanced", "10.1.6.1");
    assertAllKeys(first.getLast());
    assertAllKeys(second.getLast());
  }

  @Test
  void aDeadShardHasNoPrimaryInInfo() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    groups.shard(1).forEach(SimMachine::kill);
    scenario.run(100);
    assertThat(groups.primary(0).info("vigil_shards_member1")).contains("primary=,");
  }

  @Test
  void aDrainThatDoesNotFitIsRefused() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    for (int i = 0; i < 100; i++) {
      groups.primary(0).require("SET", "k" + i, "x".repeat(20_000));
    }
    long usedBytes = Long.parseLong(groups.primary(0).info("used_memory"));
    groups.primary(0).require("CONFIG", "SET", "maxmemory", "" + (usedBytes + 500_000));
    scenario.run(1_000);
    assertThat(groups.primary(0).call("SHARDS", "REMOVE", "10.1.2.1:6379"))
        .contains("other shards lack");
    assertThat(groups.status()).doesNotContain("leaving");
  }

  @Test
  void aRemovedShardGivesANewFirstGroupNothing() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, "vigil-group-durability memory");
    groups.primary(0).require("ACL", "SETUSER", "old");
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    scenario.awaitLog("This group is not a working shard. It waits for nothing", 10_000);
    groups.wipe(0);
    scenario.run(4_000);
    assertThat(groups.status()).contains("shards:1\r");
    assertThat(groups.primary(0).call("ACL", "GETUSER", "old")).isEqualTo("nil");
  }

  @Test
  void onlyNodesMayGiveOrders() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2);
    assertThat(groups.primary(1).call("REPLCONF", "SHARD", "GRANT a 1 1 0-16383"))
        .contains("NOPERM");
  }
}
