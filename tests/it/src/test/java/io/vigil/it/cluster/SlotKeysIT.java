package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.KeySlot;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What newer servers tell of the slots of a cluster and do with them, at real nodes. */
@Tag("slow")
final class SlotKeysIT {
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = TestCluster.ours(directory);
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  /** The slot of the key b is 3300, which the first node serves and the last one copies. */
  @Test
  void aReplicaKnowsTheKeysOfItsSlotsAndWhatItsClientsCost() throws IOException {
    DataNode primary = cluster.node(0);
    DataNode replica = cluster.node(3);
    for (DataNode node : cluster.nodes()) {
      TestCluster.expectOk(node, "CONFIG", "SET", "cluster-slot-stats-enabled", "yes");
    }
    String[] question = {"CLUSTER", "SLOT-STATS", "SLOTSRANGE", "3300", "3300"};
    TestCluster.expectOk(primary, "SET", "b", "1");
    replica.awaitEqualTo(primary);
    assertThat(primary.call(question))
        .startsWith("[[3300, [key-count, 1, memory-bytes, ")
        .endsWith("network-bytes-in, 27, network-bytes-out, 5]]]");
    assertThat(replica.call(question))
        .startsWith("[[3300, [key-count, 1, memory-bytes, ")
        .endsWith("network-bytes-in, 0, network-bytes-out, 0]]]");
    assertThat(cluster.node(1).call(question)).isEqualTo("[]");
    assertThat(primary.call("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec", "LIMIT", "1"))
        .startsWith("[[3300, ");
  }

  /** The client does as redirections and cursors say, and knows nothing else. */
  @Test
  void aWalkThroughTheClusterFindsAllKeys() throws IOException {
    Set<String> keys = new HashSet<>();
    for (int i = 0; i < 500; i++) {
      String key = "walk:" + i;
      TestCluster.expectOk(
          cluster.node(TestCluster.slot(key) * 3 / KeySlot.COUNT), "SET", key, "1");
      keys.add(key);
    }
    List<String> found = new ArrayList<>();
    int port = cluster.node(0).port();
    String cursor = "0";
    do {
      Reply reply = ask(port, "CLUSTERSCAN", cursor, "MATCH", "walk:*", "COUNT", "20");
      if (reply instanceof Reply.Failure moved) {
        assertThat(moved.text()).startsWith("MOVED ");
        port = Integer.parseInt(moved.text().substring(moved.text().lastIndexOf(':') + 1));
      } else {
        List<Reply> parts = ((Reply.Array) reply).elements();
        cursor = Client.text(parts.getFirst());
        ((Reply.Array) parts.getLast()).elements().forEach(key -> found.add(Client.text(key)));
      }
    } while (!cursor.equals("0") || found.isEmpty());
    assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void aSlotIsFlushedAtTheReplicaToo() throws IOException {
    DataNode primary = cluster.node(0);
    DataNode replica = cluster.node(3);
    for (int i = 0; i < 1000; i++) {
      TestCluster.expectOk(primary, "SET", "{b}" + i, "1");
    }
    String slot = Integer.toString(TestCluster.slot("b"));
    assertThat(replica.call("CLUSTER", "FLUSHSLOT", slot)).startsWith("-READONLY ");
    TestCluster.expectOk(primary, "CLUSTER", "FLUSHSLOT", slot, "SYNC");
    for (DataNode node : List.of(primary, replica)) {
      Await.until(
          "no key is left at port " + node.port(),
          TestCluster.PATIENCE,
          () -> node.call("CLUSTER", "COUNTKEYSINSLOT", slot).equals("0"));
    }
  }

  private static Reply ask(int port, String... words) throws IOException {
    try (Client client = new Client(port)) {
      client.send(words);
      return client.receive();
    }
  }
}
