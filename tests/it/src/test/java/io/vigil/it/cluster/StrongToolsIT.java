package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.manual.ToolExamples;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stock servers and the cluster tool beside nodes in strong mode. */
@Tag("slow")
class StrongToolsIT {
  @TempDir Path folder;

  @Test
  void stockRedisFollowsWithoutAVoteAndLoadsTheAof() throws Exception {
    try (DataNode primary =
            DataNode.ours(folder, "--appendonly", "yes", "--appendfsync", "always");
        DataNode stock = DataNode.stock(folder)) {
      stock.follow(primary);
      primary.call("CONFIG", "SET", "vigil-consistency", "strong");
      Await.until(
          "the group serves",
          Duration.ofSeconds(40),
          () -> primary.info("vigil_consensus_state").equals("serving"));
      assertThat(primary.call("SET", "key", "value")).isEqualTo("OK");
      stock.awaitEqualTo(primary);
      assertThat(primary.info("vigil_voters")).isEqualTo("1");
      assertThat(stock.info("unexpected_error_replies")).isEqualTo("0");

      primary.kill();
      try (DataNode successor =
          DataNode.stock(folder, "--appendonly", "yes", "--dir", primary.folder().toString())) {
        assertThat(successor.call("GET", "key")).isEqualTo("value");
      }
    }
  }

  @Test
  @Tag("peer")
  void reshardMigratesAtomicallyAndABackupRestores() throws Exception {
    try (VigilCluster cluster =
        VigilCluster.builder().replicas(2).nodeTimeoutMs(20_000).strongConsistency().start()) {
      List<Integer> primaries = cluster.primaries().stream().map(VigilServer::port).toList();
      int source = cluster.primaryOf("").port();
      int target = cluster.primaryOf("a").port();
      Resp.ask(source, "SET", "", "in slot 0");
      List<String> command = new ArrayList<>(List.of(Programs.cli(), "--cluster", "reshard"));
      command.addAll(List.of("127.0.0.1:" + source, "--cluster-slots", "10", "--cluster-yes"));
      command.addAll(List.of("--cluster-from", Resp.text(source, "CLUSTER", "MYID")));
      command.addAll(List.of("--cluster-to", Resp.text(target, "CLUSTER", "MYID")));
      Process reshard = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(reshard.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertThat(reshard.waitFor()).as(output).isZero();
      assertThat(Resp.text(target, "GET", "")).isEqualTo("in slot 0");

      new ToolExamples(folder, source, primaries).backUpAndRestore();
    }
  }
}
