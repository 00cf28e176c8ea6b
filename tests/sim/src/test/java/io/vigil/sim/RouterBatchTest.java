package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that the router has sent together still run once each, and in order. */
class RouterBatchTest extends ShardFixture {
  /** The first group keeps the slot of "b", and gives up that of "a". */
  private void grow() {
    groups.add();
    groups.awaitBalanced(2);
    assertThat(List.of(groups.ownerOf("b"), groups.ownerOf("a"))).containsExactly(0, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchThatMeetsAMovedSlotContinuesThere(boolean throughProxy) {
    start(1);
    RawClient client = connect(throughProxy ? proxy(0) : groups.primary(0));
    client.call("PING");
    client.write(
        "BLPOP {b}list 0\r\nINCR b\r\n\r\nLLEN b\nINCR \"a\"\r\n"
            + RawClient.encode("INCR", "b")
            + "INCR a\r\nPING\r\nINCR a\r\nINCR b\r\n");
    grow();
    assertThat(groups.primary(0).call("RPUSH", "{b}list", "x")).isEqualTo("1");

    assertThat(client.read(500)).matches(".* x :1 -WRONGTYPE [^:]* :1 :2 :2 \\+PONG :3 :3");
    assertThat(client.call("GET a", "GET b")).isEqualTo("$1 3 $1 3");
  }

  @Test
  void aBatchThatHasWaitedThroughAMoveGoesToTheNewOwners() {
    start(1);
    RawClient client = connect(replica(0));
    client.send("BLPOP {b}list 0", "DBSIZE", "INCR a", "INCR b", "INCR a");
    grow();
    assertThat(groups.primary(0).call("RPUSH", "{b}list", "x")).isEqualTo("1");

    assertThat(client.read(500)).endsWith(" x :0 :1 :1 :2");
  }

  @Test
  @Tag("extended")
  void withoutAPrimaryReadsAreRefusedAndASentWriteIsInDoubt() {
    start(2, "vigil-group-client-timeout 3000", OutageTest.ERRORS);
    RawClient reader = connect(replica(0));
    RawClient writer = connect(replica(0));
    groups.shard(1).forEach(node -> node.pause(20_000));
    call(reader, "GET B", "GET B");
    call(writer, "GET B", "INCR B", "GET B");

    assertThat(reader.read(15_000)).matches("-MASTERDOWN .* -MASTERDOWN .*");
    assertThat(writer.read(0)).matches("-INDOUBT .* -INDOUBT .* -MASTERDOWN .*");
    assertThat(writer.isClosed()).isFalse();
  }

  @Test
  @Tag("extended")
  void aDeposedPrimaryKeepsAClientWhoseWriteIsInDoubt() {
    start(2, "vigil-group-client-timeout 3000", OutageTest.ERRORS);
    SimMachine primary = groups.primary(0);
    RawClient client = connect(primary);
    call(client, "GET B", "GET A");
    groups.shard(0).stream().filter(node -> node != primary).forEach(node -> node.pause(20_000));
    String replies = call(client, "INCR B", "INCR A") + client.read(2_500);
    replies += call(client, "GET A") + client.read(6_000);

    assertThat(replies).matches(":1 ?-INDOUBT .* -MASTERDOWN .*");
    assertThat(call(client, "INCR B")).isEqualTo(":2");
  }

  @Test
  void aPipelineIsAnsweredToItsEndIfAShardClosesItAfterAWrite() {
    start(2);
    RawClient client = connect(proxy(0));
    call(client, "GET B", "GET A");
    assertThat(call(client, "INCR B", "XREAD BLOCK 0 STREAMS A $")).isEqualTo(":1");

    connect(groups.primary(0)).call("CLIENT KILL TYPE normal");

    assertThat(client.read(2_000)).startsWith("-MASTERDOWN");
    assertThat(client.isClosed()).isTrue();
  }
}
