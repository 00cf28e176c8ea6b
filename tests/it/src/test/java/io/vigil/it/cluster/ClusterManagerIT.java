package io.vigil.it.cluster;

import static io.vigil.it.TestCluster.Maker.OURS;
import static io.vigil.it.TestCluster.Maker.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Script;
import io.vigil.it.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The managers of clusters, stock and ours, with nodes of either kind. */
@Tag("peer")
@Tag("slow")
class ClusterManagerIT {
  private static final int KEYS = 600;

  @TempDir Path directory;
  private TestCluster cluster;
  private String client;

  private void start(String client, TestCluster.Maker others) throws IOException {
    this.client = client;
    cluster = TestCluster.startApart(directory, others, STOCK, others, STOCK);
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private String run(String line) throws IOException {
    Script.Result result = Script.run(directory, Map.of(), line);
    assertThat(result.code()).as(line + "\n" + result.output()).isZero();
    return result.output();
  }

  private String manage(String command, String more) throws IOException {
    return run(client + " --cluster " + command + " " + address(0) + " " + more);
  }

  private String address(int index) {
    return "127.0.0.1:" + port(index);
  }

  private int port(int index) {
    return cluster.node(index).port();
  }

  private String id(int index) throws IOException {
    return TestCluster.id(cluster.node(index));
  }

  /** Nodes tell each other in their own time what has changed. */
  private void awaitAgreement(int nodes) {
    Await.until(
        nodes + " nodes agree",
        TestCluster.PATIENCE,
        () -> {
          for (int i = 0; i < nodes; i++) {
            String info = cluster.node(i).call("CLUSTER", "INFO");
            if (!info.contains("cluster_state:ok")
                || !info.contains("cluster_known_nodes:" + nodes + "\r")) {
              return false;
            }
          }
          String output = manage("check", "");
          return output.contains("[OK] All nodes agree about slots configuration.")
              && output.contains("[OK] All 16384 slots covered.");
        });
  }

  private void writeKeys() throws IOException {
    StringBuilder commands = new StringBuilder();
    for (int i = 0; i < KEYS; i++) {
      commands.append("set key").append(i).append(" value").append(i).append('\n');
    }
    Files.writeString(directory.resolve("writes"), commands);
    run(client + " -c -p " + port(0) + " < writes");
  }

  private void assertThatAllKeysAreThere() throws IOException {
    StringBuilder commands = new StringBuilder();
    StringBuilder values = new StringBuilder();
    for (int i = 0; i < KEYS; i++) {
      commands.append("get key").append(i).append('\n');
      values.append("value").append(i).append('\n');
    }
    Files.writeString(directory.resolve("reads"), commands);
    assertThat(run(client + " -c --raw -p " + port(0) + " < reads | grep value"))
        .isEqualTo(values.toString());
    assertThat(manage("info", "")).contains("[OK] " + KEYS + " keys in 3 masters.");
  }

  @Test
  void nodesMoveSlotsByThemselvesWhereTheyCan() throws IOException {
    client = "redis-cli";
    cluster = TestCluster.startApart(directory, OURS, OURS, OURS);
    manage("create", address(1) + " " + address(2) + " --cluster-yes");
    awaitAgreement(3);
    writeKeys();
    String atOnce = "--cluster-use-atomic-slot-migration ";
    String reshard = "--cluster-from all --cluster-slots 3000 --cluster-yes --cluster-to ";
    assertThat(manage("reshard", atOnce + reshard + id(1))).contains(" at once: ");
    awaitAgreement(3);
    assertThat(manage("rebalance", atOnce)).contains(" at once: ");
    awaitAgreement(3);
    assertThatAllKeysAreThere();
  }

  @ParameterizedTest
  @CsvSource({"redis-cli, STOCK", "redis-cli, OURS", "/usr/bin/redis-cli, OURS"})
  void aClusterIsMadeAndChangedWithoutLosingKeys(String client, TestCluster.Maker others)
      throws IOException {
    start(client, others);
    manage("create", address(1) + " " + address(2) + " --cluster-yes");
    awaitAgreement(3);
    writeKeys();

    String reshard = "--cluster-from all --cluster-slots 60 --cluster-yes --cluster-to ";
    assertThat(manage("reshard", reshard + id(2))).contains("Ready to move 60 slots.");
    awaitAgreement(3);

    assertThat(run(client + " --cluster add-node " + address(3) + " " + address(0)))
        .contains("[OK] New node added correctly.");
    awaitAgreement(4);
    manage("rebalance", "--cluster-use-empty-masters --cluster-weight " + id(3) + "=0.03");
    awaitAgreement(4);
    assertThat(Long.parseLong(cluster.node(3).call("DBSIZE"))).isPositive();

    String gone = id(3);
    manage("rebalance", "--cluster-weight " + gone + "=0");
    awaitAgreement(4);
    manage("del-node", gone);
    awaitAgreement(3);
    assertThatAllKeysAreThere();

    breakSlots();
    assertThat(run("echo yes | " + client + " --cluster fix " + address(0)))
        .contains(">>> Case 4: Closing slot 200 on " + address(0))
        .contains("The following uncovered slots have no keys across the cluster:\n[100]\n");
    awaitAgreement(3);
    assertThatAllKeysAreThere();

    if (client.equals("redis-cli")) { // that of Redis fails here, with nodes of its own too
      bringAStrayKeyHome();
    }
  }

  private void bringAStrayKeyHome() throws IOException {
    strayKey();
    assertThat(manage("fix", "--cluster-search-multiple-owners"))
        .contains(">>> Setting slot 5061 owner: " + address(0));
    assertThat(cluster.node(0).call("GET", "bar")).isEqualTo("stray");
    assertThat(cluster.node(0).call("DEL", "bar", "{bar}")).isEqualTo("2");
    assertThatAllKeysAreThere();
  }

  /** Leaves a key with a node that does not own its slot. */
  private void strayKey() throws IOException {
    cluster.node(0).call("SET", "{bar}", "at home");
    Files.writeString(
        directory.resolve("stray"),
        ("cluster setslot 5061 importing " + id(0) + "\n")
            + "asking\nset bar stray\ncluster setslot 5061 stable\n");
    assertThat(run(client + " -p " + port(1) + " < stray")).isEqualTo("OK\n".repeat(4));
  }

  /** Takes a slot from everybody, and leaves another one on its way. */
  private void breakSlots() throws IOException {
    for (int i = 0; i < 3; i++) {
      cluster.node(i).call("CLUSTER", "DELSLOTS", "100");
    }
    cluster.node(0).call("CLUSTER", "SETSLOT", "200", "MIGRATING", id(1));
  }
}
