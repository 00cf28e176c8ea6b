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
    start(2, "vigil-group-client-timeout 3000");
    RawClient reader = connect(replica(0));
    RawClient writer = connect(replica(0));
    groups.shard(1).forEach(node -> node.pause(20_000));
    call(reader, "GET B", "GET B");
    call(writer, "GET B", "INCR B", "GET B");

    assertThat(reader.read(15_000)).matches("-MASTERDOWN .* -MASTERDOWN .*");
    assertThat(writer.read(0)).matches("-INDOUBT .* -INDOUBT .* -MASTERDOWN .*");
    assertThat(writer.isClosed()).isFalse();
  }
}
