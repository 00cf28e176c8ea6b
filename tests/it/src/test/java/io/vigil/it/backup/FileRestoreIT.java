package io.vigil.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.ShardProcesses;
import io.vigil.it.SiteProcesses;
import io.vigil.it.TestCluster;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores an RDB file in each mode, while the tool or a node is killed halfway. */
@Tag("slow")
class FileRestoreIT {
  private static final int KEYS = 30_000;

  @TempDir static Path sourceFolder;
  private static Path file;
  @TempDir Path folder;
  private String password;

  @BeforeAll
  static void saveFile() throws IOException {
    try (DataNode source = DataNode.ours(sourceFolder)) {
      source.call("DEBUG", "POPULATE", "" + KEYS);
      source.call("SAVE");
      file = Files.copy(source.folder().resolve("dump.rdb"), sourceFolder.resolve("copy.rdb"));
    }
  }

  private List<String> command(int port, Path... files) {
    List<String> command =
        new ArrayList<>(List.of(ServerProcess.script("launch").toString(), "backup", "restore"));
    command.addAll(List.of("--yes", "-p", "" + port, "--spool", folder.toString()));
    for (Path each : files) {
      command.addAll(List.of("--from", each.toString()));
    }
    return command;
  }

  private ServerProcess start(int port, Path... files) throws IOException {
    return ServerProcess.run(
        folder,
        password == null ? List.of() : List.of("REDISCLI_AUTH=" + password),
        command(port, files));
  }

  private String restore(int code, int port, Path... files) throws IOException {
    try (ServerProcess tool = start(port, files)) {
      assertThat(tool.awaitExit()).as(tool.output()).isEqualTo(code);
      return tool.output();
    }
  }

  /** Returns the tool, suspended once the node at {@code watched} has some of the keys. */
  private ServerProcess halfway(int port, int watched) throws IOException {
    ServerProcess tool = start(port, file).awaitOutput("Restoring keys");
    Await.until(
        "some keys",
        Await.PATIENCE,
        () ->
            InfoFields.parse(ask(watched, "INFO", "keyspace").utf8()).parts("db0").number("keys")
                > 1);
    tool.signal("STOP");
    return tool;
  }

  private void killHalfway(int port, int watched) throws IOException {
    try (ServerProcess tool = halfway(port, watched)) {
      tool.signal("KILL");
    }
    awaitClosed(watched);
  }

  private static String resume(ServerProcess tool) throws IOException {
    tool.signal("CONT");
    assertThat(tool.awaitExit()).as(tool.output()).isZero();
    return tool.output();
  }

  private Reply ask(int port, String... command) throws IOException {
    return Resp.askWith(password, port, command);
  }

  private void awaitClosed(int port) {
    Await.until(
        "the restore's error",
        Await.PATIENCE,
        () -> {
          Reply reply = ask(port, "DBSIZE");
          assertThat(reply).isInstanceOf(Reply.Failure.class);
          return reply.toString().contains("LOADING vigil");
        });
  }

  private void assertWhole(int port) throws IOException {
    assertThat(ask(port, "DBSIZE")).isEqualTo(new Reply.Int(KEYS));
    assertThat(ask(port, "GET", "key:7").utf8()).isEqualTo("value:7");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--save,3600 1", "--appendonly,yes", "--appendonly,yes,--vigil-shared-state,yes"})
  void oneServerStaysClosedThroughACrash(String options) throws IOException {
    try (DataNode node = DataNode.ours(folder, options.split(","))) {
      node.call("SET", "wrong", "1");
      killHalfway(node.port(), node.port());
      node.kill();
      node.startAgain();
      awaitClosed(node.port());
      restore(0, node.port(), file);
      node.kill();
      node.startAgain();
      assertWhole(node.port());
    }
  }

  @Test
  void aNewReplicaAndARunningBackupKnowOfARestore() throws IOException {
    try (DataNode primary = DataNode.ours(folder);
        DataNode replica = DataNode.ours(folder);
        BackupTool backup = new BackupTool(folder).start(primary.port());
        ServerProcess first = halfway(primary.port(), primary.port())) {
      replica.follow(primary);
      awaitClosed(replica.port());
      backup.awaitNow();
      assertThat(backup.call("verify").expect(1)).contains("unfinished");
      restore(0, replica.port(), file);
      assertWhole(replica.port());
      backup.awaitNow();
      assertThat(backup.call("verify").expect(0)).contains("30,000 keys");

      primary.call("SET", "key:99", "newer");
      first.signal("CONT");
      assertThat(first.awaitExit()).as(first.output()).isOne();
      assertThat(primary.call("GET", "key:99")).isEqualTo("newer");
    }
  }

  @Test
  void aFileThatIsTooLargeForTheToolNamesTheRemedy() throws IOException {
    try (DataNode node = DataNode.ours(folder)) {
      node.call("DEBUG", "POPULATE", "1000", "key", "100000");
      node.call("SAVE");
      List<String> command = command(node.port(), node.folder().resolve("dump.rdb"));
      try (ServerProcess tool = ServerProcess.run(folder, List.of("VIGIL_HEAP=80"), command)) {
        assertThat(tool.awaitExit()).isOne();
        assertThat(tool.output())
            .contains("not enough memory", "VIGIL_HEAP", "Nothing was changed");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"appendonly yes", "appendonly yes\nappendfsync always\nvigil-consistency strong"})
  void sentinelsFailOverHalfway(String options) throws IOException {
    try (TestGroup group = TestGroup.start(folder, options)) {
      if (options.contains("strong")) {
        Await.until(
            "three voters",
            Await.PATIENCE,
            () -> Resp.info(group.primaryPort(), "vigil_voters").equals("3"));
      }
      failOverHalfway(group);
    }
  }

  private void failOverHalfway(TestGroup group) throws IOException {
    try (ServerProcess tool = halfway(group.sentinelPorts().getFirst(), group.primaryPort())) {
      int old = group.killPrimary();
      Await.until("a failover", Await.PATIENCE, () -> group.primaryPort() != old);
      awaitClosed(group.primaryPort());
      resume(tool);
      assertWhole(group.primaryPort());
    }
  }

  @Test
  void aClusterFailsOverAndNeedsTheFilesOfAllShards() throws IOException {
    try (TestCluster cluster = TestCluster.ours(folder)) {
      killHalfway(cluster.node(1).port(), cluster.node(0).port());
      cluster.kill(cluster.node(0));
      cluster.awaitPrimary(cluster.node(3));
      List<DataNode> primaries = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
      primaries.forEach(each -> awaitClosed(each.port()));
      int port = primaries.getFirst().port();
      restore(0, port, file);
      List<Path> files = new ArrayList<>();
      for (DataNode each : primaries) {
        each.call("SAVE");
        files.add(
            Files.copy(each.folder().resolve("dump.rdb"), folder.resolve(each.port() + ".rdb")));
      }
      assertThat(restore(1, port, files.getFirst()))
          .contains("--allow missing-shards", "Nothing was changed");
      assertThat(restore(0, port, files.toArray(Path[]::new)))
          .contains("deletes 30,000 keys", "Restored 30,000 keys");
    }
  }

  @Test
  void aGroupInMemoryLosesAllNodesHalfway() throws IOException {
    password = GroupProcesses.PASSWORD;
    try (GroupProcesses group =
        new GroupProcesses(folder).with("--vigil-group-durability", "memory")) {
      group.start();
      int primary = group.awaitWhole();
      try (ServerProcess tool = halfway(group.otherThan(primary), primary)) {
        for (int port : group.ports) {
          group.process(port).signal("KILL");
          group.process(port).awaitExit();
        }
        group.start();
        awaitClosed(group.awaitWhole());
        assertThat(resume(tool)).contains("Starting over");
      }
      assertWhole(primary);
    }
  }

  @Test
  void shardsOfTwoReleasesFailOver() throws IOException {
    password = GroupProcesses.PASSWORD;
    try (ShardProcesses shards = new ShardProcesses(folder)) {
      shards.start(1, PreviousRelease.of(PreviousRelease.LATEST).server());
      GroupProcesses second = shards.add();
      shards.awaitBalanced(2);
      int primary = second.awaitWhole();
      killHalfway(shards.entry, primary);
      second.process(primary).signal("KILL");
      int successor = second.awaitSuccessor(primary);
      awaitClosed(successor);
      restore(0, successor, file);
      assertWhole(shards.entry);
    }
  }

  @Test
  void aStandbySiteIsForcedHalfway() throws IOException {
    password = GroupProcesses.PASSWORD;
    try (SiteProcesses sites = new SiteProcesses(folder, 1).start()) {
      int standby = sites.west.getFirst();
      killHalfway(sites.awaitWhole(), standby);
      sites.partition();
      sites.force(standby);
      awaitClosed(standby);
      sites.heal();
      restore(0, standby, file);
      assertWhole(standby);
    }
  }
}
