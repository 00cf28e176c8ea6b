package io.vigil.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Peer;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Programs;
import io.vigil.it.SampleData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of docs/start/migrate.md: to Vigil and back, node by node, under writes. Each
 * subclass is one job. Of the releases, it takes the first with its feature and the latest.
 */
abstract class RollingMigration {
  static final String SERVER = "repl-diskless-sync-delay 0\n";
  static final String STRONG =
      SERVER + "vigil-consistency strong\nappendonly yes\nappendfsync always\n";

  @TempDir Path directory;
  private final List<ReplaceableNode> servers = new ArrayList<>();
  private final List<ReplaceableNode> sentinels = new ArrayList<>();

  /** The nodes of each shard, the primary first. */
  private final List<List<ReplaceableNode>> shards = new ArrayList<>();

  @AfterEach
  void stop() {
    sentinels.forEach(ReplaceableNode::close);
    servers.forEach(ReplaceableNode::close);
  }

  void migrateGroup(String program, String directives) throws IOException {
    int port = start(servers, program, directives).port;
    start(servers, program, directives + "replicaof 127.0.0.1 " + port);
    start(servers, program, directives + "appendonly yes\nreplicaof 127.0.0.1 " + port);
    shards.add(new ArrayList<>(servers));
    for (int i = 0; i < 3; i++) {
      start(sentinels, program, "sentinel monitor group 127.0.0.1 " + port + " 2");
    }
    awaitReplicas();
    Map<String, String> sample = fill();
    awaitSentinels();
    try (MigrationWriter writer = new MigrationWriter(servers)) {
      replaceSentinels(Programs.server());
      replaceServers(Programs.server(), writer);
      replaceServers(program, writer);
      replaceSentinels(program);
      verify(sample, writer);
    }
  }

  void migrateCluster(String program, String common, int replicas) throws IOException {
    String directives = common + "cluster-enabled yes\n";
    for (int i = 0; i < 3; i++) {
      ReplaceableNode primary = start(servers, program, directives);
      shards.add(new ArrayList<>(List.of(primary)));
      for (int replica = 0; replica < replicas; replica++) {
        shards.getLast().add(start(servers, program, directives + "appendonly yes"));
      }
      primary.call("CLUSTER", "SET-CONFIG-EPOCH", "" + (i + 1));
      primary.call(
          "CLUSTER", "ADDSLOTSRANGE", "" + (16384 * i / 3), "" + (16384 * (i + 1) / 3 - 1));
    }
    for (ReplaceableNode node : servers.subList(1, servers.size())) {
      node.call("CLUSTER", "MEET", "127.0.0.1", "" + servers.getFirst().port);
    }
    for (List<ReplaceableNode> shard : shards) {
      String id = shard.getFirst().call("CLUSTER", "MYID");
      for (ReplaceableNode replica : shard.subList(1, shard.size())) {
        replica.await("REPLICATE", () -> replica.call("CLUSTER", "REPLICATE", id).equals("OK"));
      }
    }
    awaitCluster();
    awaitReplicas();
    Map<String, String> sample = fill();
    try (MigrationWriter writer = new MigrationWriter(servers)) {
      replaceServers(Programs.server(), writer);
      replaceServers(program, writer);
      verify(sample, writer);
    }
  }

  /** The server of a {@link Peer} or a {@link PreviousRelease}. */
  static String program(String origin) throws IOException {
    return Character.isUpperCase(origin.charAt(0))
        ? Peer.valueOf(origin).server()
        : PreviousRelease.of(origin).server();
  }

  private ReplaceableNode start(List<ReplaceableNode> group, String program, String directives)
      throws IOException {
    ReplaceableNode node = new ReplaceableNode(directory, directives);
    group.add(node);
    node.start(program);
    return node;
  }

  private Map<String, String> fill() throws IOException {
    SampleData.write(servers.getFirst().port);
    awaitReplicas();
    return SampleData.read(servers.getFirst().port);
  }

  private void replaceSentinels(String program) throws IOException {
    for (ReplaceableNode sentinel : sentinels) {
      sentinel.replaceWith(program);
      awaitSentinels();
    }
  }

  private void replaceServers(String program, MigrationWriter writer) throws IOException {
    for (List<ReplaceableNode> shard : shards) {
      ReplaceableNode primary = shard.getFirst();
      for (ReplaceableNode replica : shard.subList(1, shard.size())) {
        replica.replaceWith(program);
        awaitHealthy(writer);
      }
      failOver(shard);
      awaitHealthy(writer);
      primary.replaceWith(program);
      awaitHealthy(writer);
    }
  }

  private void failOver(List<ReplaceableNode> shard) throws IOException {
    ReplaceableNode primary = shard.getFirst();
    ReplaceableNode asked = sentinels.isEmpty() ? shard.getLast() : sentinels.getFirst();
    String[] command =
        (sentinels.isEmpty() ? "CLUSTER FAILOVER" : "SENTINEL FAILOVER group").split(" ");
    asked.await("FAILOVER is accepted", () -> asked.call(command).equals("OK"));
    asked.await("the demotion", () -> primary.info("role").equals("slave"));
    int port = Integer.parseInt(primary.info("master_port"));
    Collections.swap(shard, 0, shard.stream().map(node -> node.port).toList().indexOf(port));
  }

  private void awaitHealthy(MigrationWriter writer) throws IOException {
    writer.awaitProgress();
    awaitReplicas();
    if (sentinels.isEmpty()) {
      awaitCluster();
    } else {
      awaitSentinels();
    }
  }

  private void awaitReplicas() throws IOException {
    for (List<ReplaceableNode> shard : shards) {
      for (ReplaceableNode replica : shard.subList(1, shard.size())) {
        replica.awaitSyncWith(shard.getFirst());
      }
      ReplaceableNode primary = shard.getFirst();
      if (primary.call("INFO").contains("vigil_consistency:strong")) {
        primary.await("three voters", () -> primary.call("INFO").contains("vigil_voters_online:3"));
      }
    }
  }

  private void awaitSentinels() {
    String status =
        "status=ok,address=127.0.0.1:"
            + shards.getFirst().getFirst().port
            + ",slaves=2,sentinels=3";
    for (ReplaceableNode sentinel : sentinels) {
      sentinel.await(
          status,
          () ->
              sentinel.info("master0").contains(status)
                  && !sentinel
                      .call("SENTINEL", "MASTER", "group")
                      .contains("failover_in_progress"));
    }
  }

  private void awaitCluster() throws IOException {
    for (List<ReplaceableNode> shard : shards) {
      String id = shard.getFirst().call("CLUSTER", "MYID");
      for (ReplaceableNode node : servers) {
        node.await(
            "a replica of " + id,
            () -> {
              String nodes = node.call("CLUSTER", "NODES");
              return nodes.contains("slave " + id)
                  && !nodes.contains("disconnected")
                  && node.call("CLUSTER", "INFO").contains("cluster_state:ok");
            });
      }
    }
  }

  private void verify(Map<String, String> sample, MigrationWriter writer) throws IOException {
    List<String> written = writer.verify();
    awaitReplicas();
    Map<String, String> all = new TreeMap<>();
    for (List<ReplaceableNode> shard : shards) {
      Map<String, String> data = SampleData.read(shard.getFirst().port);
      for (ReplaceableNode replica : shard.subList(1, shard.size())) {
        assertThat(SampleData.read(replica.port)).isEqualTo(data);
      }
      all.putAll(data);
    }
    written.forEach(all::remove);
    assertThat(all).isNotEmpty().isEqualTo(sample);
  }
}
