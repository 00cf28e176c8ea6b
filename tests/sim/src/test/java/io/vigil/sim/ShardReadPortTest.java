package io.vigil.sim;

import static io.vigil.sim.ReadPortTest.hits;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The read port of a shard's replica. */
class ShardReadPortTest extends ShardFixture {
  private RawClient reader(int shard) {
    return new RawClient(scenario, replica(shard), ReadPortTest.PORT);
  }

  @Test
  void onlyOtherShardsKeysAreForwarded() {
    start(2, ReadPortTest.LINE);
    RawClient client = reader(1);
    assertThat(call(client, "MSET A 1 B 2")).isEqualTo("+OK");
    assertThat(call(client, "GET A", "GET B", "MGET A B", "DBSIZE"))
        .isEqualTo("$1 1 $1 2 *2 $1 1 $1 2 :2");
    assertThat(hits(groups.primary(0))).isEqualTo(2);
    assertThat(hits(replica(1))).isEqualTo(2);
    assertThat(hits(groups.primary(1))).isZero();
  }

  @Test
  void aReadIsNotOlderThanAnotherShardsMessage() {
    start(2, ReadPortTest.LINE);
    RawClient subscriber = connect(replica(1));
    RawClient reader = reader(1);
    call(subscriber, "SSUBSCRIBE A");
    scenario.run(600);
    replica(1)
        .node()
        .sessions()
        .forEach(
            session -> {
              if (session.isPrimary()) {
                session.connection().pauseReading();
              }
            });
    groups.primary(1).require("SET", b, "new");
    groups.primary(0).call("SPUBLISH", a, "m");
    assertThat(subscriber.read(20)).endsWith("m");
    assertThat(call(reader, "GET B")).isEqualTo("$3 new");
  }

  @Test
  @Tag("slow")
  void noKeyIsMissingWhileSlotsMove() {
    start(1, ReadPortTest.LINE);
    RawClient client = reader(0);
    client.call(IntStream.range(0, 20).mapToObj(i -> "SET k" + i + " v").toArray(String[]::new));
    groups.add();
    readUntil(client, () -> groups.storedKeys(0) < 15);
    groups.awaitBalanced(2);
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    readUntil(client, () -> groups.storedKeys(1) == 0);
  }

  private void readUntil(RawClient client, BooleanSupplier moved) {
    String[] reads = IntStream.range(0, 20).mapToObj(i -> "GET k" + i).toArray(String[]::new);
    String expected = "$1\r\nv\r\n".repeat(reads.length);
    long deadlineMs = scenario.nowMs() + 60_000;
    while (!moved.getAsBoolean()) {
      assertThat(scenario.nowMs()).isLessThan(deadlineMs);
      assertThat(client.send(reads).readAll(expected.length())).isEqualTo(expected);
    }
  }
}
