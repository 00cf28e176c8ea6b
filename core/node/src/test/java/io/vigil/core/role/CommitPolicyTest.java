package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.resp;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.FileKeeper;
import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code appendfsync always}, no client hears of a write that is not on disk. */
class CommitPolicyTest {
  private final ReplicationTester node =
      new ReplicationTester("appendonly yes", "appendfsync always");
  private final TestClient replica = node.replica(7001);

  @Test
  void withoutRequiredReplicasTheFsyncPrecedesAllOutput() {
    node.world.holdJobs(true);
    assertThat(node.call("SET k durable")).isEqualTo("+OK");
    assertThat(node.disk.afterPowerCut().values()).anyMatch(file -> file.contains("durable"));
  }

  @Test
  void otherwiseItOverlapsWithReplicationAndOnlyOutputWithDataWaits() {
    node.configure("vigil-min-replicas-to-answer 1");
    TestClient popper = node.client("BLPOP list 0");
    long before = node.offset();
    node.world.holdJobs(true);
    TestClient writer = node.client("RPUSH list a b");
    TestClient reader = node.client("LLEN list");
    TestClient lister = node.client("FUNCTION LIST");
    assertThat(read(replica)).contains("RPUSH");
    assertThat(node.call("ECHO x")).isEqualTo("$1 x");
    assertThat(List.of(popper, writer, reader, lister)).allMatch(each -> read(each).isEmpty());
    assertThat(node.node.replication().awaitsFsync(node.offset())).isTrue();
    assertThat(node.node.replication().awaitsFsync(before)).isFalse();
    node.world.holdJobs(false);
    assertThat(read(reader)).isEqualTo(":1");
    assertThat(read(writer) + read(popper)).isEmpty();
    node.acknowledge(replica);
    assertThat(read(writer)).isEqualTo(":2");
    assertThat(read(popper)).isEqualTo("*2 $4 list $1 a");
  }

  @Test
  void aFailoverWaitsForTheFsyncSoThatNoReplyIsLost() {
    node.configure("vigil-min-replicas-to-answer 1");
    node.world.holdJobs(true);
    TestClient writer = node.client("SET k v");
    node.call("FAILOVER");
    node.acknowledge(replica);
    assertThat(read(writer)).isEmpty();
    assertThat(node.info("role")).isEqualTo("master");
    node.world.holdJobs(false);
    assertThat(read(writer)).isEqualTo("+OK");
    assertThat(node.info("role")).isEqualTo("slave");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteToADeletedAofIsAcknowledgedOnlyFromANewOne(boolean givenUp) {
    TestClient sentinel = node.sentinel();
    node.disk.keeper =
        (FileKeeper)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {FileKeeper.class},
                (_, _, _) -> List.of());
    node.call("SET k first");
    node.files("appendonlydir/.*").forEach(node.disk::remove);
    node.world.holdJobs(true);
    sentinel.arrives(resp("ECHO x"));
    TestClient writer = node.client("SET k durable");
    assertThat(read(writer)).isEmpty();
    assertThat(read(sentinel)).isEqualTo("$1 x");
    assertThat(read(replica)).contains("durable");
    if (givenUp) {
      node.configure("appendonly no");
    }
    node.world.holdJobs(false);
    node.pass(2_000);
    assertThat(read(writer)).startsWith(givenUp ? "-INDOUBT" : "+OK");
    assertThat(writer.isClosed()).isEqualTo(givenUp);
  }
}
