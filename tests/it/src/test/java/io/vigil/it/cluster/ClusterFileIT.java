package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file of a cluster's node goes from stock Redis to Vigil and back. */
@Tag("peer")
@Tag("extended")
class ClusterFileIT {
  private static final String SELF = "a".repeat(40);
  private static final String OTHER = "b".repeat(40);
  private static final String REPLICA = "c".repeat(40);

  @TempDir Path folder;

  /** CLUSTER NODES without ports, times and the state of links. */
  private static List<String> nodes(DataNode node) throws IOException {
    return node.call("CLUSTER", "NODES")
        .lines()
        .map(line -> line.replaceFirst(":\\d+@\\d+", ""))
        .map(line -> line.replaceFirst(" \\d+ \\d+ (\\d+) (dis)?connected", " $1").strip())
        .filter(line -> !line.isEmpty())
        .sorted()
        .toList();
  }

  private String[] options(Path file) {
    int busPort = Ports.block(1);
    return new String[] {
      "--cluster-enabled",
      "yes",
      "--cluster-config-file",
      file.toString(),
      "--cluster-port",
      Integer.toString(busPort),
      "--cluster-announce-hostname",
      "self.example.org",
      "--save",
      ""
    };
  }

  @Test
  void stockRedisStartsWithAFileThatVigilWrote() throws Exception {
    Path file = folder.resolve("nodes.conf");
    Files.writeString(
        file,
        (SELF + " 127.0.0.1:1@2 myself,master - 0 0 3 connected 0-99 200 [7->-" + OTHER + "]")
            + (" [300-<-" + OTHER + "]\n")
            + (OTHER + " 127.0.0.1:1@2,localhost master,fail - 1 1 2 connected 300-400\n")
            + (REPLICA + " 127.0.0.1:3@4 slave,nofailover " + SELF + " 0 0 3 connected\n")
            + "vars currentEpoch 6 lastVoteEpoch 5\n");
    List<String> expected;
    try (DataNode stock = DataNode.stock(folder, options(file))) {
      expected = nodes(stock);
    }
    assertThat(expected).hasSize(3);
    try (DataNode ours = DataNode.ours(folder, options(file))) {
      assertThat(nodes(ours)).isEqualTo(expected);
      ours.call("CLUSTER", "SAVECONFIG");
    }
    assertThat(Files.readString(file)).contains("shard-id=", "currentEpoch 6 lastVoteEpoch 5");
    try (DataNode stock = DataNode.stock(folder, options(file))) {
      assertThat(nodes(stock)).isEqualTo(expected);
      assertThat(stock.call("CLUSTER", "INFO")).contains("cluster_current_epoch:6");
    }
  }

  @Test
  void theFileOfARunningRedisIsRefused() throws Exception {
    Path file = folder.resolve("nodes.conf");
    try (DataNode stock = DataNode.stock(folder, options(file));
        DataNode ours = DataNode.oursThatFails(folder, options(file))) {
      ours.awaitOutput("is already used by a different Redis Cluster node");
      assertThat(ours.process().waitFor()).isEqualTo(1);
      assertThat(Files.readString(file))
          .startsWith(stock.call("CLUSTER", "MYID"))
          .doesNotContain("shard-id");
    }
  }
}
