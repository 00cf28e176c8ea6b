package io.vigil.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.archive.Units;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.TestCluster;
import io.vigil.it.TestCluster.Maker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code vigil backup} against real servers. {@link PointInTimeIT} adds load and failovers. */
@Tag("slow")
@Tag("peer")
class ContinuousBackupIT {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";

  @TempDir Path folder;

  private static void send(DataNode node, String... commands) throws IOException {
    for (String command : commands) {
      assertThat(node.call(command.split(" "))).as(command).doesNotContain("ERR");
    }
  }

  @Test
  void aFlushIsUndoneForEveryType() throws IOException {
    try (DataNode node = DataNode.ours(folder);
        DataNode redis = DataNode.stock(folder);
        BackupTool tool = new BackupTool(folder)) {
      send(node, "JSON.SET json $ [1]", "BF.ADD bloom a", "XADD stream * f v", "HSET hash f v g w");
      send(node, "TS.CREATE raw", "TS.CREATE sums", "TS.CREATERULE raw sums AGGREGATION sum 10");
      tool.start(node.port());
      send(node, "JSON.ARRAPPEND json $ 2", "BF.ADD bloom b", "TS.ADD raw 1 5", "ZADD zset 1 a");
      send(node, "HEXPIRE hash 1000 FIELDS 1 f", "XGROUP CREATE stream g 0", "SET s 1 EX 1000");
      send(node, "XREADGROUP GROUP g c STREAMS stream >", "COPY s s DB 5");
      node.call("FUNCTION", "LOAD", LIBRARY);
      String digest = node.digest();
      node.call("EVAL", "redis.call('SET', 'late', 1) redis.call('FLUSHALL')", "0");
      send(node, "FUNCTION FLUSH", "SET newer 1");
      tool.awaitNow();
      String event = tool.call("list").expect(0).replaceAll("(?s).* (\\S+)  FLUSHALL.*", "$1");

      send(redis, "SET own 1");
      assertThat(
              tool.call(
                      "restore",
                      "--before",
                      event,
                      "-p",
                      redis.port(),
                      "--yes",
                      "--allow",
                      "open-target")
                  .expect(1))
          .contains("would refuse the key", "Nothing was changed");
      assertThat(redis.call("DBSIZE")).isEqualTo("1");
      assertThat(tool.answering("no\n", "restore", "--before", event, "-p", node.port()).expect(1))
          .contains("This deletes 1 key", "Nothing was changed");
      tool.answering("yes\n", "restore", "--before", event, "-p", node.port(), "--keys", "z*")
          .expect(0);
      assertThat(node.call("KEYS", "*")).contains("zset", "newer").doesNotContain("json");

      tool.call("restore", "--before", event, "-p", node.port(), "--yes").expect(0);
      assertThat(node.digest()).isEqualTo(digest);
      assertThat(node.call("FCALL", "answer", "0")).isEqualTo("42");
      send(node, "TS.ADD raw 20 1");
      assertThat(node.call("TS.GET", "sums")).contains("5");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeposedPrimarysWritesAreNotRestored(boolean toolSeesFailover) throws IOException {
    try (DataNode old = DataNode.stock(folder);
        DataNode next = DataNode.stock(folder);
        DataNode target = DataNode.stock(folder);
        BackupTool tool = new BackupTool(folder)) {
      next.follow(old);
      tool.start(old.port());
      try (Client client = new Client(old.port())) {
        client.call("SET", "shared", "1");
        assertThat(client.call("WAIT", "1", "0")).isEqualTo("1");
        assertThat(client.call("WAIT", "2", "500")).as("the tool is no replica").isEqualTo("1");
      }
      tool.awaitNow();
      send(next, "REPLICAOF NO ONE", "SET new 1");
      send(old, "SET lost 1");
      String doubtful = Units.time(tool.awaitNow());
      assertThat(keys(tool, doubtful, target)).containsExactly("shared");
      if (!toolSeesFailover) {
        tool.stop();
      }
      old.kill();
      if (!toolSeesFailover) {
        tool.start(old.port());
      }
      Await.until(tool::log, Await.PATIENCE, () -> tool.log().contains("Failover to"));
      tool.awaitNow();
      assertThat(keys(tool, doubtful, target)).containsExactly("shared");
      assertThat(keys(tool, "latest", target)).containsExactly("new", "shared");
    }
  }

  private static List<String> keys(BackupTool tool, String at, DataNode target) throws IOException {
    tool.call("restore", "--at", at, "-p", target.port(), "--yes", "--allow", "open-target")
        .expect(0);
    return Resp.ask(target.port(), "KEYS", "*").elements().stream()
        .map(k -> k.utf8())
        .sorted()
        .toList();
  }

  @Test
  void anAbsentDestinationLeavesNoGapWhileTheSpoolHasRoom() throws IOException {
    try (DataNode node = DataNode.stock(folder);
        BackupTool tool = new BackupTool(folder).start(node.port())) {
      Path away = Files.move(tool.archive, folder.resolve("away"));
      Files.createFile(tool.archive);
      send(node, "SET during 1");
      Await.until(tool::log, Await.PATIENCE, () -> tool.log().contains("Cannot write to"));
      Files.delete(tool.archive);
      Files.move(away, tool.archive);
      tool.awaitNow();
      assertThat(keys(tool, "latest", node)).containsExactly("during");
      assertThat(tool.log()).doesNotContain("spool");
    }
  }

  @Test
  void redisShutsDownWithoutWaitingForTheTool() throws IOException {
    try (DataNode node = DataNode.stock(folder, "--shutdown-timeout", "3600");
        BackupTool tool = new BackupTool(folder).start(node.port())) {
      send(node, "SET a 1");
      node.process().destroy();
      Await.until(tool::log, Await.PATIENCE, () -> !node.process().isAlive());
    }
  }

  @Test
  void oneServersKeysAreRestoredIntoACluster() throws IOException {
    try (DataNode node = DataNode.stock(folder);
        TestCluster cluster = TestCluster.start(folder, 2, Maker.STOCK, Maker.STOCK);
        BackupTool tool = new BackupTool(folder)) {
      send(node, "DEBUG POPULATE 5000");
      String slot = "" + TestCluster.slot("key:0");
      DataNode first = cluster.node(0);
      send(cluster.node(1), "CLUSTER SETSLOT " + slot + " IMPORTING " + TestCluster.id(first));
      send(first, "CLUSTER SETSLOT " + slot + " MIGRATING " + TestCluster.id(cluster.node(1)));
      tool.call("run", "--once", "-p", node.port()).expect(0);
      tool.call("restore", "--at", "latest", "-p", first.port(), "--yes", "--allow", "open-target")
          .expect(0);
      assertThat(
              Long.parseLong(first.call("DBSIZE")) + Long.parseLong(cluster.node(1).call("DBSIZE")))
          .isEqualTo(5000);

      send(node, "COPY key:0 other DB 1");
      tool.call("run", "--once", "-p", node.port()).expect(0);
      assertThat(
              tool.call(
                      "restore",
                      "--at",
                      "latest",
                      "-p",
                      first.port(),
                      "--yes",
                      "--allow",
                      "open-target")
                  .expect(1))
          .contains("refuses SELECT", "Nothing was changed");
    }
  }

  @Test
  void theProgramServesMetricsGuardsItsArchiveAndStopsOnSigterm() throws Exception {
    int metrics = Ports.block(1);
    BackupTool tool = new BackupTool(folder);
    try (DataNode node = DataNode.stock(folder);
        DataNode other = DataNode.stock(folder)) {
      Process process =
          new ProcessBuilder(
                  Programs.root().resolve("vigil").toString(),
                  "backup",
                  "run",
                  "--to",
                  tool.archive.toString(),
                  "-p",
                  "" + node.port(),
                  "--metrics",
                  "" + metrics,
                  "--spool",
                  folder.toString())
              .inheritIO()
              .start();
      try {
        Await.until("a restorable time", Await.PATIENCE, () -> !tool.ranges().isEmpty());
        try (InputStream in =
            URI.create("http://127.0.0.1:" + metrics + "/metrics").toURL().openStream()) {
          assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
              .containsPattern("\nvigil_backup_archive_age_seconds \\d");
        }
        assertThat(tool.call("run", "--once", "-p", other.port()).expect(1)).contains("other data");
        send(other, "CONFIG SET requirepass secret");
        assertThat(tool.call("run", "-p", other.port()).expect(1)).contains("needs a password");
        assertThat(tool.call("run", "-p", other.port(), "-a", "guess").expect(1))
            .contains("wrong password")
            .doesNotContain("NOAUTH");
        send(node, "SET last 1");
        process.destroy();
        assertThat(process.waitFor()).isZero();
      } finally {
        process.destroyForcibly();
      }
      assertThat(keys(tool, "latest", node)).containsExactly("last");
    }
  }
}
