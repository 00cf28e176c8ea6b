package io.vigil.sim;

import static io.vigil.sim.ShardedGroups.ledger;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot move meets a failover, or commands that are still on their way to its source. */
@Tag("extended")
class DisturbedMoveTest extends ShardFixture {
  private static final long DELAY_MS = 1_200;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterPrimaryCompletesTheMove(boolean sourceFailsToo) {
    start(2);
    SimMachine target = groups.primary(0);
    SimMachine source = groups.primary(1);
    source.require("SET", b, "kept");
    drainSecondShard();
    scenario.await("the source's decision", 10_000, () -> givesUpKey(source));
    target.kill();
    if (sourceFailsToo) {
      scenario.await(
          "its copies", 1_000, () -> groups.shard(1).stream().allMatch(this::givesUpKey));
      source.kill();
    }
    scenario.awaitLog("Completing the interrupted slot migration", 10_000);
    assertThat(connect(groups.awaitPrimary(0)).send("GET " + b).read(3_000)).isEqualTo("$4 kept");

    groups.nodes().stream().filter(node -> !node.isAlive()).forEach(SimMachine::start);
    groups.awaitBalanced(1);
    assertThat(groups.storedKeys(0)).isOne();
    assertThat(groups.storedKeys(1)).isZero();
  }

  @Test
  void aCommandThatIsSentAgainStaysOutOfTheTransactionBehindIt() {
    start(2);
    SimMachine proxy = patientProxy();
    RawClient client = connect(proxy);
    call(client, "PING");
    assertThat(call(client, "MSET A 10 B 20")).isEqualTo("+OK");
    scenario.delay(List.of(proxy), groups.shard(1), DELAY_MS, DELAY_MS);
    assertThat(client.send("INCR " + b, "MULTI", "INCR " + a).read(50)).isEmpty();
    drainSecondShard();
    scenario.await("the move", 1_000, () -> groups.ownerOf(b) == 0);
    assertThat(client.read(4_000)).isEqualTo(":21 +OK +QUEUED");
    assertThat(call(client, "EXEC", "GET B")).isEqualTo("*1 :11 $2 21");
  }

  /** The drained keys go to two shards, and the slower one holds up the reply with the value. */
  @Test
  void anInvalidationFollowsAValueThatWaitsForCommandsThatAreSentAgain() {
    start(3);
    List<String> moving =
        IntStream.range(0, 40)
            .mapToObj(i -> "k" + i)
            .filter(key -> groups.ownerOf(key) == 1)
            .toList();
    SimMachine first = groups.primary(0);
    first.require("SET", a, "old");
    SimMachine proxy = patientProxy();
    RawClient client = connect(proxy);
    call(client, "HELLO 3");
    call(client, "CLIENT TRACKING ON", "GET B");
    scenario.delay(List.of(proxy), groups.shard(1), DELAY_MS, DELAY_MS);
    moving.forEach(key -> client.send("GET " + key));
    assertThat(client.send("GET " + a).read(50)).isEmpty();
    drainSecondShard();
    scenario.await("the move", 1_000, () -> ledger(groups.primary(1)).owned().isEmpty());
    scenario.delay(List.of(proxy), groups.shard(2), 300, 4_000);
    for (int polls = 0; first.info("keyspace_misses").equals("0"); polls++) {
      assertThat(polls).as("polls until the commands are sent again").isLessThan(200);
      scenario.run(20);
    }
    first.require("SET", a, "new");
    assertThat(client.read(5_000)).containsSubsequence("$3 old", "invalidate *1 $1 " + a);
    assertThat(moving).map(groups::ownerOf).contains(0, 2);
  }

  private SimMachine patientProxy() {
    return scenario.proxy(
        "10.0.1.1", ShardedGroups.addresses(0), "vigil-group-client-timeout 60000");
  }

  private void drainSecondShard() {
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
  }

  private boolean givesUpKey(SimMachine node) {
    return ledger(node).moving(false).get(KeySlot.of(Arguments.of(b), 0));
  }
}
