package io.vigil.it.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ImportTool;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.SentinelProcess;
import io.vigil.it.ServerProcess;
import io.vigil.it.ShardProcesses;
import io.vigil.it.TestCluster;
import io.vigil.it.TestGroup;
import io.vigil.it.Tool;
import io.vigil.it.manual.ToolExamples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports of clusters and Sentinel deployments under writes, while each party fails. */
@Tag("slow")
@Tag("peer")
class ImportFaultsIT {
  private static final List<String> STEPS =
      List.of(
          "Reading the source",
          "Copying",
          "Reading both",
          "Verified",
          "Cutting over",
          "The source is closed",
          "Opening");

  @TempDir Path folder;

  private enum Party {
    TOOL,
    SOURCE,
    TARGET
  }

  @Test
  void redis7() throws IOException {
    killOnePartyAtEachStep(TestCluster.Maker.STOCK, 0);
  }

  @Test
  void redis8() throws IOException {
    killOnePartyAtEachStep(TestCluster.Maker.REDIS_8, 1);
  }

  @Test
  void valkey9() throws IOException {
    killOnePartyAtEachStep(TestCluster.Maker.VALKEY_9, 2);
  }

  /** The parties take turns, so that the three sources together kill each one at each step. */
  private void killOnePartyAtEachStep(TestCluster.Maker maker, int firstParty) throws IOException {
    try (TestCluster cluster = TestCluster.start(folder, 3, maker, maker, maker, maker);
        GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      int entry = group.neverElectLast();
      group.start();
      for (String step : STEPS) {
        Party party = Party.values()[(firstParty + STEPS.indexOf(step)) % Party.values().length];
        System.out.println("Killing the " + party + " at: " + step);
        importDespite(party, step, cluster, group, entry);
        Resp.ask(entry, "FLUSHALL");
        for (DataNode node : cluster.nodes()) {
          node.call("CONFIG", "SET", "min-replicas-to-write", "0");
          node.call("FLUSHALL");
        }
      }
    }
  }

  private void importDespite(
      Party party, String step, TestCluster cluster, GroupProcesses group, int entry)
      throws IOException {
    boolean swapped = cluster.node(3).info("role").equals("master");
    DataNode primary = cluster.node(swapped ? 3 : 0);
    DataNode replica = cluster.node(swapped ? 0 : 3);
    int leader = group.awaitWhole();
    ImportTool tool = new ImportTool(folder, entry);
    try (ImportLoad load = new ImportLoad(cluster.nodes())) {
      switch (party) {
        case TOOL -> tool.killedAt(step).expect(ImportTool.KILLED, cluster.node(1));
        case TARGET ->
            tool.at(step, () -> group.process(leader).process().destroyForcibly().onExit().join());
        case SOURCE ->
            tool.at(
                step,
                () -> {
                  primary.close();
                  replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
                });
      }
      String output = tool.expect(0, cluster.node(1));
      if (!step.equals(party == Party.TOOL ? STEPS.getFirst() : STEPS.getLast())) {
        assertThat(output).containsPattern("Starting over|Going on");
      }
      load.stop();
      // The source's own failover may lose writes of its first shard.
      for (String tag : ImportLoad.TAGS.subList(party == Party.SOURCE ? 1 : 0, 3)) {
        assertThat(Resp.text(entry, "GET", tag + "counter"))
            .isEqualTo(load.acknowledged.get(tag + "counter"));
      }
    }
    DataNode survivor = party == Party.SOURCE ? replica : primary;
    ImportLoad.assertSameData(List.of(survivor, cluster.node(1), cluster.node(2)), entry);
    assertThat(survivor.call("INCR", "{b}counter")).startsWith("-NOREPLICAS");
    if (party == Party.SOURCE) {
      cluster.awaitReplica(primary.startAgain(), replica);
    } else if (party == Party.TARGET) {
      group.restart(leader);
    }
  }

  @Test
  void shardsTakeAClusterWhoseSlotMoves() throws IOException {
    TestCluster.Maker stock = TestCluster.Maker.STOCK;
    try (TestCluster cluster = TestCluster.start(folder, 3, stock, stock, stock);
        ShardProcesses shards = new ShardProcesses(folder, "--requirepass", "")) {
      shards.start();
      GroupProcesses second = shards.add();
      shards.awaitBalanced(2);
      List<Integer> ports = cluster.nodes().stream().map(DataNode::port).toList();
      new ToolExamples(folder, ports.getFirst(), ports).importInto(shards.entry, ports);
      importWhileASlotMoves(cluster, shards, second);
    }
  }

  private void importWhileASlotMoves(
      TestCluster cluster, ShardProcesses shards, GroupProcesses second) throws IOException {
    try (ImportLoad load = new ImportLoad(cluster.nodes())) {
      for (DataNode node : cluster.nodes()) {
        node.call(
            "FUNCTION",
            "LOAD",
            "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
      }
      cluster
          .node(2)
          .call(
              "EVAL",
              "for i=1,20000 do redis.call('SADD',KEYS[1],redis.sha1hex(i)) end",
              "1",
              "{a}large");
      String output =
          new ImportTool(folder, second.ports.getFirst())
              .at(
                  "Copied",
                  () ->
                      Tool.run(
                              folder,
                              "redis-cli",
                              "--cluster",
                              "reshard",
                              "127.0.0.1:" + cluster.node(0).port(),
                              "--cluster-from",
                              TestCluster.id(cluster.node(0)),
                              "--cluster-to",
                              TestCluster.id(cluster.node(1)),
                              "--cluster-slots",
                              3,
                              "--cluster-yes")
                          .expect(0))
              .at("Verified", () -> second.process(second.awaitWhole()).process().destroyForcibly())
              .expect(0, cluster.node(0));
      load.stop();
      assertThat(output)
          .contains("Starting over: a slot of the source has moved")
          .doesNotContain("no cluster")
          .containsOnlyOnce("Verified");
      ImportLoad.assertSameData(cluster.nodes(), shards.entry);
      assertThat(Resp.text(shards.entry, "FCALL", "f", "1", "a")).isEqualTo("7");
    }
  }

  @Test
  void aKilledProcessASentinelFailoverAndAFrozenTarget() throws IOException {
    try (DataNode primary = DataNode.stock(folder);
        DataNode replica = DataNode.stock(folder, "--replicaof", "127.0.0.1", "" + primary.port());
        GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      int entry = group.neverElectLast();
      group.start();
      replica.awaitLink();
      try (SentinelProcess sentinel =
          SentinelProcess.stock(
              folder,
              "sentinel monitor old 127.0.0.1 " + primary.port() + " 1",
              "sentinel down-after-milliseconds old " + TestGroup.DOWN_AFTER_MS)) {
        new ToolExamples(folder, sentinel.port(), List.of(primary.port()))
            .importInto(entry, List.of(primary.port(), replica.port()));
        importThroughFailures(primary, replica, sentinel, group, entry);
      }
    }
  }

  private void importThroughFailures(
      DataNode primary, DataNode replica, SentinelProcess sentinel, GroupProcesses group, int entry)
      throws IOException {
    try (ImportLoad load = new ImportLoad(List.of(primary, replica))) {
      List<String> command =
          List.of(
              Programs.root().resolve("vigil").toString(),
              "import",
              "--from",
              ImportTool.uri(sentinel.port()),
              "--to",
              ImportTool.uri(entry));
      try (ServerProcess first = ServerProcess.run(folder, List.of(), command)) {
        first.awaitOutput("Type cutover").process().destroyForcibly();
      }
      try (ServerProcess second = ServerProcess.run(folder, List.of(), command)) {
        second
            .awaitOutput("Starting over: the target has an unfinished import")
            .awaitOutput("Type cutover");
        primary.kill();
        ServerProcess frozen = group.process(group.awaitWhole());
        frozen.signal("STOP");
        sentinel.awaitOutput("+switch-master");
        second.input().write("cutover\n".getBytes(UTF_8));
        second.input().flush();
        assertThat(second.awaitExit()).as(second.output()).isZero();
        assertThat(second.output()).contains(primary.port() + " is down and was not closed");
        System.out.println(second.output());
        frozen.signal("CONT");
        group.awaitWhole();
      }
      load.stop();
      ImportLoad.assertSameData(List.of(replica), entry);
    }
  }
}
