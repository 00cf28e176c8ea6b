package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing silently covers one shard. With two shards, the first has key b and the second key a. */
@Tag("extended")
class AllShardsTest {
  private static final int CLUSTER_PORT = 7000;

  private final Scenario scenario = new Scenario(1);
  private ShardedGroups groups;

  private void start(int shards) {
    groups = ShardedGroups.start(scenario, shards, "vigil-shards-cluster-port " + CLUSTER_PORT);
  }

  private RawClient proxyClient() {
    SimMachine proxy = scenario.proxy("10.0.1.1", ShardedGroups.addresses(0));
    scenario.run(500);
    return new RawClient(scenario, proxy);
  }

  @Test
  void aReplicaFromOutsideGetsAllKeysOrAnError() {
    start(1);
    SimMachine first = groups.primary(0);
    first.require("MSET", "a", "1", "b", "2");
    SimMachine copy = scenario.server("10.0.2.1", "replicaof " + first.address() + " 6379");
    awaitLink(copy);
    groups.add();
    groups.awaitBalanced(2);
    scenario.run(2_000);
    assertThat(copy.info("master_link_status")).isEqualTo("down");
    assertThat(copy.call("DBSIZE")).isEqualTo("2");
    assertThat(copy.log()).anyMatch(line -> line.contains("vigil backup"));
    for (SimMachine node : groups.nodes()) {
      assertThat(new RawClient(scenario, node).call("SYNC")).contains("only one shard");
    }
    RawClient tool = new RawClient(scenario, first);
    tool.call("REPLCONF rdb-only 1 rdb-filter-only functions");
    assertThat(tool.send("SYNC").read(1_000)).contains("REDIS");

    SimMachine part =
        scenario.server(
            "10.0.2.2", "replicaof " + groups.primary(1).address() + " " + CLUSTER_PORT);
    awaitLink(part);
    assertThat(new RawClient(scenario, part).call("KEYS *")).isEqualTo("*1 $1 a");

    first.require("SHARDS", "REMOVE", "10.1.2.1:6379");
    groups.awaitBalanced(1);
    first.require("SET", "a", "2");
    awaitLink(copy);
    assertThat(new RawClient(scenario, copy).call("MGET a b")).isEqualTo("*2 $1 2 $1 2");
  }

  private void awaitLink(SimMachine replica) {
    scenario.await("a replication link", 20_000, () -> replica.node().replica().isConnected());
    scenario.run(200);
  }

  @Test
  void everyNodeReportsTheTotalsOfAllShardsOrNone() {
    start(2);
    proxyClient().send("SET b 1", "SETRANGE a 999999 x", "SELECT 1", "SET c 1").read(2_000);
    for (SimMachine node : groups.nodes()) {
      assertThat(node.info("vigil_shards_keys")).as("%s", node).isEqualTo("3");
      assertThat(Long.parseLong(node.info("vigil_shards_used_memory"))).isGreaterThan(1_000_000);
    }
    groups.shard(1).forEach(SimMachine::kill);
    scenario.run(5_000);
    for (SimMachine node : groups.shard(0)) {
      assertThat(node.call("INFO")).doesNotContain("vigil_shards_keys");
    }
  }

  @Test
  void everyCrossSlotErrorIsCounted() {
    start(2);
    long expected = 0;
    for (RawClient client : List.of(proxyClient(), new RawClient(scenario, groups.primary(1)))) {
      assertThat(client.call("CLUSTER KEYSLOT {b}x")).isEqualTo(":3300");
      for (String commands :
          List.of(
              "RENAME a b",
              "MULTI;SET a 1;SET b 1;EXEC",
              "WATCH a;WATCH b;UNWATCH",
              "EVAL redis.call('get','b') 1 a")) {
        assertThat(client.call(commands.split(";"))).contains("CROSSSLOT");
        long counted =
            groups.nodes().stream()
                .mapToLong(node -> Long.parseLong(node.info("vigil_shards_cross_slot_errors")))
                .sum();
        assertThat(counted).as(commands).isEqualTo(++expected);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsAndDenialsOfAllShardsAreListed(boolean throughProxy) {
    start(2);
    RawClient admin = throughProxy ? new RawClient(scenario, groups.primary(1)) : proxyClient();
    admin.call("ACL SETUSER ann on nopass +@all ~a");
    RawClient ann = throughProxy ? proxyClient() : new RawClient(scenario, groups.primary(1));
    assertThat(ann.call("AUTH ann x", "GET {a}secret")).contains("NOPERM");
    assertThat(admin.call("CLIENT LIST")).containsOnlyOnce("user=ann");
    assertThat(admin.call("ACL LOG")).containsOnlyOnce("{a}secret");
    assertThat(admin.call("ACL LOG RESET", "ACL LOG")).isEqualTo("+OK *0");
    assertThat(admin.call("CLIENT KILL USER ann")).isEqualTo(":1");
    assertThat(ann.isClosed()).isTrue();
  }

  @Test
  void fieldsetsReachEveryShard() {
    start(2);
    RawClient client = proxyClient();
    assertThat(client.call("HIMPORT PREPARE row f", "HIMPORT SET a row 1", "HIMPORT SET b row 2"))
        .isEqualTo("+OK +OK +OK");
    assertThat(client.call("HIMPORT DISCARDALL", "HIMPORT SET a row 3"))
        .isEqualTo(":1 -ERR no such fieldset");
    assertThat(client.call("HIMPORT PREPARE row f", "RESET", "HIMPORT SET a row 3"))
        .endsWith("no such fieldset");
  }

  @Test
  void aTransactionThatSelectsNoDatabaseFailsAtOnce() {
    start(2);
    assertThat(proxyClient().call("MULTI", "SELECT 99", "INCR a", "EXEC"))
        .contains("out of range", "EXECABORT");
  }
}
