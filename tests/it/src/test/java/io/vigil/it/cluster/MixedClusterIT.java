package io.vigil.it.cluster;

import static io.vigil.it.TestCluster.Maker.OURS;
import static io.vigil.it.TestCluster.Maker.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of our nodes and stock ones, in which each guards the other.
 *
 * <pre>
 *   primaries   ours (0)    stock (1)   ours (2)
 *   replicas    stock (3)   ours (4)
 * </pre>
 */
@Tag("peer")
@Tag("slow")
class MixedClusterIT {
  private static final int KEYS = 300;

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.start(directory, 3, OURS, STOCK, OURS, STOCK, OURS);
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Writes all keys at their nodes, which must be these. */
  private void write(String value, DataNode... primaries) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      String key = "key:" + i;
      DataNode node = primaries[TestCluster.slot(key) * 3 / 16384];
      TestCluster.expectOk(node, "SET", key, value);
    }
  }

  private void assertHeld(String value, DataNode... primaries) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      String key = "key:" + i;
      DataNode node = primaries[TestCluster.slot(key) * 3 / 16384];
      assertThat(node.call("GET", key)).as(key).isEqualTo(value);
    }
  }

  @Test
  void eachTakesTheOthersPlace() throws Exception {
    DataNode ours = cluster.node(0);
    DataNode stock = cluster.node(1);
    DataNode last = cluster.node(2);
    DataNode stockReplica = cluster.node(3);
    DataNode ourReplica = cluster.node(4);
    write("one", ours, stock, last);
    stockReplica.awaitEqualTo(ours);
    ourReplica.awaitEqualTo(stock);

    cluster.kill(ours);
    cluster.awaitPrimary(stockReplica);
    cluster.awaitAll("all is served", MixedClusterIT::isOk);
    cluster.kill(stock);
    cluster.awaitPrimary(ourReplica);
    cluster.awaitAll("all is served", MixedClusterIT::isOk);
    assertHeld("one", stockReplica, ourReplica, last);
    write("two", stockReplica, ourReplica, last);

    cluster.calm();
    ours.startAgain();
    stock.startAgain();
    cluster.awaitReplica(ours, stockReplica);
    cluster.awaitReplica(stock, ourReplica);
    ours.awaitEqualTo(stockReplica);
    stock.awaitEqualTo(ourReplica);
  }

  private static boolean isOk(DataNode node) throws IOException {
    return node.call("CLUSTER", "INFO").contains("cluster_state:ok");
  }

  @Test
  void eachHandsOverToTheOther() throws Exception {
    DataNode ours = cluster.node(0);
    DataNode stock = cluster.node(1);
    DataNode last = cluster.node(2);
    DataNode stockReplica = cluster.node(3);
    DataNode ourReplica = cluster.node(4);
    write("one", ours, stock, last);
    handOver(ours, stockReplica);
    handOver(stock, ourReplica);
    assertHeld("one", stockReplica, ourReplica, last);
    write("two", stockReplica, ourReplica, last);
    handOver(stockReplica, ours);
    handOver(ourReplica, stock);
    assertHeld("two", ours, stock, last);
  }

  private void handOver(DataNode primary, DataNode replica) throws IOException {
    TestCluster.expectOk(replica, "CLUSTER", "FAILOVER");
    cluster.awaitPrimary(replica);
    cluster.awaitReplica(primary, replica);
  }

  @Test
  void allSayTheSame() throws Exception {
    write("one", cluster.node(0), cluster.node(1), cluster.node(2));
    cluster.node(3).awaitEqualTo(cluster.node(0));
    cluster.node(4).awaitEqualTo(cluster.node(1));
    DataNode ours = cluster.node(0);
    DataNode stock = cluster.node(1);
    // Offsets of others are as old as their last greeting, and the order is each node's own.
    Await.until(
        () -> "the same shards:\n" + shards(ours) + "\n" + shards(stock),
        TestCluster.PATIENCE,
        () -> shards(ours).equals(shards(stock)));
    assertThat(slots(ours)).isEqualTo(slots(stock)).hasSize(3);
    assertThat(nodes(ours)).isEqualTo(nodes(stock)).hasSize(5);
    assertThat(info(ours)).isEqualTo(info(stock));
    assertThat(ours.call("CLUSTER", "LINKS").split("direction", -1))
        .hasSameSizeAs(stock.call("CLUSTER", "LINKS").split("direction", -1));
  }

  private static List<String> shards(DataNode node) {
    return elements(node, "SHARDS");
  }

  private static List<String> slots(DataNode node) {
    return elements(node, "SLOTS");
  }

  private static List<String> elements(DataNode node, String what) {
    try (Client client = new Client(node.port())) {
      client.send("CLUSTER", what);
      return ((Reply.Array) client.receive())
          .elements().stream().map(Client::text).sorted().toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Without the times of the last ping and pong, and who says it. */
  private static List<String> nodes(DataNode node) throws IOException {
    return node.call("CLUSTER", "NODES")
        .lines()
        .map(line -> line.replace("myself,", "").replaceFirst(" \\d+ \\d+ (\\d+ \\w+)", " $1"))
        .sorted()
        .toList();
  }

  /** Without what each counts for itself. */
  private static TreeMap<String, String> info(DataNode node) throws IOException {
    TreeMap<String, String> fields = new TreeMap<>();
    node.call("CLUSTER", "INFO")
        .lines()
        .filter(line -> !line.contains("_stats_") && !line.contains("my_epoch"))
        .forEach(line -> fields.put(line.split(":")[0], line.split(":")[1]));
    return fields;
  }
}
