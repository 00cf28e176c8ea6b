package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client cannot tell when a primary runs its commands without lanes. */
class RouterBypassTest extends ShardFixture {
  private List<SimMachine> replicas() {
    return groups.shard(0).stream().filter(node -> node != groups.primary(0)).toList();
  }

  @Test
  void theConnectionKeepsItsStateAndItsOrder() {
    start(2);
    groups.primary(0).require("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-decr");
    RawClient client = connect(groups.primary(0));
    call(client, "HELLO 3 AUTH app secret");
    assertThat(call(client, "GET A", "INCR A", "DECR A", "INCR B", "INCR A"))
        .matches("_ :1 -NOPERM .* :1 :2");
    assertThat(call(client, "CLIENT INFO")).contains(" tot-cmds=6");
    client = connect(groups.primary(0));
    assertThat(call(client, "SELECT 1", "INCR A", "INCR B", "SELECT 0", "GET A"))
        .isEqualTo("+OK :1 :1 +OK $1 2");
    client = connect(groups.primary(0));
    assertThat(call(client, "WATCH A", "INCR A", "MULTI", "INCR A", "EXEC"))
        .isEqualTo("+OK :3 +OK +QUEUED *-1");
    assertThat(call(client, "INCR A", "CLIENT REPLY SKIP", "INCR A", "INCR A")).isEqualTo(":4 :6");
    replica(0).kill();
    client = connect(groups.primary(0));
    assertThat(call(client, "INCR A", "INCR B", "WAIT 2 50")).isEqualTo(":7 :2 :1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesInDoubtRunOnceBeforeTheRestOfThePipeline(boolean survive) {
    start(2);
    SimMachine old = groups.primary(0);
    RawClient client = connect(old);
    assertThat(call(client, "INCR A")).isEqualTo(":1");
    if (survive) {
      scenario.delay(List.of(old), replicas(), 40, 100);
      scenario.after(30, () -> old.pause(5_000));
    } else {
      scenario.partition(List.of(old), replicas(), 5_000);
    }
    assertThat(call(client, "INCR A", "INCR A", "INCR B", "INCR A")).isEmpty();
    assertThat(client.read(8_000)).isEqualTo(":2 :3 :1 :4");
    assertThat(groups.primary(0)).isNotSameAs(old);
    assertThat(call(client, "MGET A B")).isEqualTo("*2 $1 4 $1 1");
  }

  @Test
  void aSentinelClientThatLeavesAtAHandOverHasWrittenToNoShard() {
    start(2);
    SimMachine old = groups.primary(0);
    connect(old).send("SUBSCRIBE +switch-master").read(1_000);
    RawClient leaving = connect(old);
    RawClient staying = connect(old);
    call(leaving, "MSET A 0 B 0");

    connect(old).send("SENTINEL FAILOVER mymaster");
    scenario.await("the switch", 5_000, () -> !old.isPrimary());
    staying.send(fill("INCR B"));
    assertThat(leaving.send(fill("INCR A"), fill("INCR B")).read(50)).isEmpty();
    leaving.connection.close("+switch-master");

    assertThat(staying.read(1_500)).isEqualTo(":1");
    assertThat(call(staying, "MGET A B")).isEqualTo("*2 $1 0 $1 1");
  }

  @Test
  void anotherShardListsAndClosesTheClient() {
    start(2);
    SimMachine first = groups.primary(0);
    first.require("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
    for (String order : List.of("CLIENT KILL USER app", "ACL DELUSER app")) {
      RawClient client = connect(groups.primary(1));
      assertThat(call(client, "AUTH app secret", "CLIENT SETNAME mine", "SET B 1"))
          .isEqualTo("+OK +OK +OK");
      assertThat(connect(first).send("CLIENT LIST").read(2_000)).containsOnlyOnce("name=mine");
      assertThat(connect(first).send(order).read(2_000)).isEqualTo(":1");
      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  void aPipelineThatWaitsForTheRouterOutlastsAHalfCloseAndAShutdown() {
    start(2);
    RawClient client = connect(groups.primary(0));
    replicas().forEach(node -> node.pause(300));
    assertThat(call(client, "INCR A", "INCR B", "INCR A")).isEmpty();
    client.shutdownOutput();
    assertThat(client.read(1_000)).isEqualTo(":1 :1 :2");
    assertThat(client.isClosed()).isTrue();

    SimMachine primary = groups.primary(0);
    client = connect(primary);
    replicas().forEach(node -> node.pause(300));
    assertThat(call(client, "INCR A", "INCR B", "INCR A")).isEmpty();
    primary.terminate();
    assertThat(client.read(5_000)).isEqualTo(":3 :2 :4");
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  @Tag("extended")
  void aWriterFollowsItsSlot() {
    start(1);
    RawClient client = connect(groups.primary(0));
    for (int i = 1; i <= 1_000; i++) {
      scenario.after(10L * i, () -> client.send("INCR a"));
    }
    groups.add();
    groups.awaitBalanced(2);
    assertThat(groups.ownerOf("a")).isEqualTo(1);
    assertThat(Integer.parseInt(groups.primary(1).call("GET", "a"))).isBetween(1, 999);
    assertThat(client.read(10_000))
        .isEqualTo(
            IntStream.rangeClosed(1, 1_000)
                .mapToObj(i -> ":" + i)
                .collect(Collectors.joining(" ")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aRequestTooLargeForTheNodeIsStreamedBehindAnUncommittedWrite(boolean ownKey) {
    scenario.network.honorsReadLimits = true;
    long usual = scenario.dataLimitBytes;
    scenario.dataLimitBytes = 8 << 20;
    start(1);
    scenario.dataLimitBytes = usual;
    groups.add();
    groups.awaitBalanced(2);
    RawClient client = connect(groups.primary(0));
    String key =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "k" + i)
            .filter(each -> (groups.ownerOf(each) == 0) == ownKey)
            .findFirst()
            .orElseThrow();
    replicas().forEach(node -> node.pause(200));
    client.send("INCR " + key).write(RawClient.encode("APPEND", "a", "x".repeat(12_000_000)));
    client.send("INCR " + key);
    String expected = ":1\r\n:12000000\r\n:2\r\n";
    assertThat(client.readAll(expected.length())).isEqualTo(expected);
  }
}
