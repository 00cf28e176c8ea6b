package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutsideReplicasTest {
  @Test
  void onlyThoseThatExpectOneShardMayReplicateOneOfSeveral() {
    ShardNet net = new ShardNet();
    ShardNode first = net.start("a", "repl-diskless-sync-delay 0").alone();
    TestClient stock = first.tester.follower();
    net.run(200);
    assertThat(stock.isClosed()).isFalse();
    assertThat(first.objectionToRelay(true, null)).contains("not a shard");

    first.leading(net.play("b", "8192-16383"));
    assertThat(stock.isClosed()).isTrue();
    assertThat(first.call(first.tester.connect(), "SYNC")).startsWith("-NOMASTERLINK");
    assertThat(first.call(first.tester.connect(), "PSYNC ? -1")).startsWith("-NOMASTERLINK");
    TestClient backup = first.tester.connect().send("REPLCONF", "capa", "vigil-observer");
    TestClient functions =
        first.tester.connect().send("REPLCONF", "rdb-only", "1", "rdb-filter-only", "functions");
    for (TestClient replica : List.of(backup, functions, first.clusterClient())) {
      assertThat(first.call(replica, "REPLCONF capa eof", "PSYNC ? -1"))
          .doesNotContain("NOMASTERLINK");
    }
    net.run(200);
    assertThat(backup.isClosed()).isFalse();
  }
}
