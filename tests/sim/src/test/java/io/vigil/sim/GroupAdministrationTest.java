package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CLIENT LIST, CLIENT KILL, ACL LOG and CONFIG SET mean the same on every node. */
@Tag("extended")
class GroupAdministrationTest implements GroupFixture {
  private static final String MIXED = "CONFIG SET maxclients 99 maxmemory-policy allkeys-lru";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario, "databases 2");
  private final SimMachine primary = group.primary();
  private final SimMachine replica = group.others(primary).getFirst();
  private final SimMachine other = group.others(primary).getLast();
  private final SimMachine proxy =
      scenario.proxy(
          "10.0.1.1",
          group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList());
  private final List<SimMachine> entries = List.of(primary, replica, other, proxy);

  GroupAdministrationTest() {
    primary.require("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-@dangerous");
    scenario.run(1_000);
  }

  private RawClient connect(SimMachine entry) {
    return new RawClient(scenario, entry);
  }

  private String call(SimMachine entry, String... commands) {
    RawClient client = connect(entry);
    String reply = client.call(commands);
    client.connection.close("done");
    return reply;
  }

  private static String address(RawClient client) {
    return client.connection.localAddress();
  }

  @Test
  void clientsThatHaveSentNothingAreListedOnceAndKilled() {
    for (SimMachine admin : entries) {
      for (SimMachine entry : entries) {
        RawClient silent = connect(entry);
        scenario.run(10);
        assertThat(call(admin, "CLIENT LIST")).containsOnlyOnce(" addr=" + address(silent) + " ");
        assertThat(call(admin, "CLIENT KILL " + address(silent))).isEqualTo("+OK");
        assertThat(silent.isClosed()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"USER app", "NAME idle", "DB 1", "MAXAGE 20 DB 1", "IDLE 20 DB 1"})
  void aKillRightAfterAFailoverReachesIdleClients(String filter) {
    List<RawClient> idle = new ArrayList<>();
    for (SimMachine entry : entries) {
      idle.add(connect(entry));
      assertThat(idle.getLast().call("AUTH app secret", "SELECT 1", "CLIENT SETNAME idle"))
          .isEqualTo("+OK +OK +OK");
    }
    scenario.run(20_000);
    RawClient young = connect(replica);
    assertThat(young.call("GET a")).isEqualTo("$-1");
    connect(primary).send("FAILOVER");
    SimMachine successor = group.awaitSuccessor(primary, 5_000);
    assertThat(connect(successor).send("CLIENT KILL " + filter).read(1_500)).isEqualTo(":4");
    assertThat(idle).allMatch(RawClient::isClosed);
    assertThat(young.isClosed()).isFalse();
  }

  @Test
  void filtersSeeWhatAClientDoesOnItsOwnNode() {
    RawClient listener = connect(replica);
    listener.call("CLIENT SETNAME listener", "SUBSCRIBE +switch-master");
    RawClient reader = connect(replica);
    reader.call("SET a 1", "READONLY");
    RawClient probe = connect(replica);
    probe.call("PING");
    assertThat(call(other, "CLIENT LIST ADDR " + address(probe))).contains("cmd=ping");
    assertThat(
            call(
                other, "CLIENT KILL TYPE pubsub", "CLIENT KILL TYPE pubsub", "CLIENT KILL FLAGS r"))
        .isEqualTo(":1 :0 :1");
    assertThat(List.of(listener, reader)).allMatch(RawClient::isClosed);
    assertThat(call(other, "MULTI", "INCR n", "CLIENT KILL ADDR " + address(probe), "EXEC"))
        .endsWith("*2 :1 :1");
    assertThat(probe.isClosed()).isTrue();
  }

  @Test
  void aKillWaitsForARelayThatReconnects() {
    RawClient silent = connect(proxy);
    RawClient admin = connect(primary);
    admin.send("CLIENT KILL NAME vigil-relay", "CLIENT KILL " + address(silent));
    assertThat(admin.read(500)).isEqualTo(":3 +OK");
    assertThat(silent.isClosed()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"master", "primary"})
  void aReplicaKillsItsOwnReplicationLink(String type) {
    assertThat(call(replica, "CLIENT KILL TYPE " + type)).isEqualTo(":1");
  }

  @Test
  void aFrozenNodeDelaysOnlyOneCommand() {
    other.pause(10_000);
    assertThat(connect(primary).send("CLIENT LIST").read(1_200)).contains("cmd=client|list");
    assertThat(call(replica, "CLIENT LIST")).contains("cmd=client|list");
  }

  @Test
  void aListThatAFailoverInterruptsIsAnsweredOnce() {
    proxy.pause(10_000);
    RawClient admin = connect(primary).send("CLIENT KILL NAME nobody", "INCR n");
    scenario.run(10);
    connect(primary).send("FAILOVER");
    assertThat(admin.read(4_000)).isEqualTo(":0 :1");
  }

  @Test
  void theAclLogHasTheDenialsOfAllNodes() {
    assertThat(call(replica, "AUTH app secret", "SAVE")).contains("-NOPERM");
    assertThat(call(primary, "AUTH app secret", "FLUSHALL")).contains("-NOPERM");
    for (SimMachine entry : entries) {
      assertThat(call(entry, "ACL LOG")).startsWith("*2 ").containsSubsequence("flushall", "save");
      assertThat(call(entry, "ACL LOG 1")).startsWith("*1 ").contains("flushall");
    }
    connect(primary).send("FAILOVER").read(3_000);
    assertThat(call(other, "ACL LOG")).startsWith("*2 ");
    assertThat(call(other, "ACL LOG RESET", "ACL LOG")).isEqualTo("+OK *0");
  }

  @Test
  void configSetTakesAnyMixOfNames() {
    assertThat(call(replica, "INCR n", MIXED, "CONFIG GET maxclients maxmemory-policy", "INCR n"))
        .isEqualTo(":1 +OK *4 $10 maxclients $2 99 $16 maxmemory-policy $11 allkeys-lru :2");
    assertThat(primary.info("maxmemory_policy")).isEqualTo("allkeys-lru");
    assertThat(primary.info("maxclients")).isNotEqualTo("99");
    assertThat(call(replica, "CLIENT REPLY SKIP", MIXED.replace("lru", "lfu"), "INCR n"))
        .isEqualTo(":3");
    assertThat(primary.info("maxmemory_policy")).isEqualTo("allkeys-lfu");
    assertThat(replica.info("vigil_forwarded_clients")).isEqualTo("0");
  }

  @Test
  void ftConfigSetReachesEveryNode() {
    assertThat(call(proxy, "FT.CONFIG SET DEFAULT_DIALECT 3")).isEqualTo("+OK");
    assertThat(call(replica, "FT.CONFIG SET DEFAULT_DIALECT 2")).isEqualTo("+OK");
    connect(primary).send("FAILOVER").read(3_000);
    for (SimMachine entry : entries) {
      assertThat(call(entry, "FT.CONFIG GET DEFAULT_DIALECT")).endsWith("$1 2");
    }
  }

  @Test
  void aMixedConfigSetThatFailsChangesNothing() {
    for (String bad : List.of(MIXED + "x", MIXED + " nope 1", MIXED + " port", MIXED + " hz x")) {
      assertThat(call(replica, bad)).startsWith("-ERR").isEqualTo(call(primary, bad));
    }
    assertThat(call(replica, "AUTH app secret", MIXED)).contains("-NOPERM");
    primary.require("CONFIG", "SET", "min-replicas-to-write", "5");
    assertThat(call(replica, MIXED)).startsWith("-NOREPLICAS");
    assertThat(replica.info("maxclients")).isNotEqualTo("99");
    assertThat(primary.info("maxmemory_policy")).isEqualTo("noeviction");
  }

  @Test
  void aMixedConfigSetOutlastsAFailover() {
    primary.pause(60_000);
    List<RawClient> clients = List.of(connect(replica).send(MIXED), connect(other).send(MIXED));
    scenario.run(4_000);
    assertThat(clients).allSatisfy(client -> assertThat(client.read(0)).isEqualTo("+OK"));
    assertThat(List.of(replica, other))
        .allSatisfy(node -> assertThat(node.info("maxmemory_policy")).isEqualTo("allkeys-lru"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "AUHT hunter2",
        "ACL SETUSER u <hunter2",
        "HELLO 2 hunter2",
        "CONFIG hunter2",
        "MULTI,ACL SETUSER u <hunter2,INCR n,EXEC"
      })
  void aPasswordInAnErrorStaysOutOfTheStream(String commands) {
    RawClient stream = connect(primary);
    stream.send("SYNC").read(7_000);
    for (SimMachine entry : List.of(replica, proxy)) {
      assertThat(call(entry, (commands + ",INCR counter").split(","))).contains("hunter2");
      assertThat(stream.read(100)).contains("counter").doesNotContain("hunter2");
    }
  }
}
