package io.vigil.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Peer;
import io.vigil.it.Programs;
import io.vigil.it.SampleData;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of docs/start/migrate.md that lead into a group and out of it. */
@Tag("slow")
@Tag("peer")
class GroupMigrationIT {
  private static final String SERVER = "repl-diskless-sync-delay 0\n";
  private static final String NO_MONITOR = "sentinel resolve-hostnames no";

  @TempDir Path directory;
  private final List<ReplaceableNode> all = new ArrayList<>();

  @AfterEach
  void stop() {
    all.forEach(ReplaceableNode::close);
  }

  @ParameterizedTest
  @CsvSource({"REDIS_8, yes", "VALKEY_9, no"})
  void aSingleServerGetsTheLine(String origin, String appendOnly) throws IOException {
    List<ReplaceableNode> group = create(3, "");
    ReplaceableNode single = group.get(1);
    single.configure("appendonly " + appendOnly + "\nappendfsync everysec");
    single.start(program(origin));
    SampleData.write(single.port);
    Map<String, String> sample = SampleData.read(single.port);
    single.stop();

    startGroup(group, "");

    assertThat(awaitPrimary(group)).isSameAs(single);
    for (ReplaceableNode node : group) {
      assertThat(SampleData.read(node.port)).isEqualTo(sample);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"VIGIL", "REDIS_8", "VALKEY_9"})
  void aSentinelGroupMovesInAndBack(String origin) throws IOException {
    String program = program(origin);
    List<ReplaceableNode> old = create(2, SERVER);
    ReplaceableNode primary = old.getFirst();
    String followsPrimary = "replicaof 127.0.0.1 " + primary.port;
    old.getLast().configure(followsPrimary);
    start(old, program);
    SampleData.write(primary.port);
    Map<String, String> sample = SampleData.read(primary.port);
    List<ReplaceableNode> sentinels = start(create(1, NO_MONITOR), program);
    monitor(sentinels, primary);
    List<ReplaceableNode> group = create(3, "");

    try (MigrationWriter writer = new MigrationWriter(concat(old, group))) {
      startGroup(group, followsPrimary);
      for (ReplaceableNode node : group) {
        node.awaitSyncWith(primary);
        assertThat(named(node)).isEqualTo(address(primary));
      }
      writer.awaitProgress();
      sentinels.forEach(ReplaceableNode::stop);
      assertThat(primary.call("FAILOVER", "TO", "127.0.0.1", "" + group.get(1).port))
          .isEqualTo("OK");
      ReplaceableNode elected = awaitPrimary(group);
      writer.awaitProgress();

      primary.awaitSyncWith(elected);
      sentinels = start(create(1, NO_MONITOR), program);
      group.stream().filter(node -> node != elected).forEach(ReplaceableNode::stop);
      long offset = offset(elected);
      primary.await("offset " + offset, () -> offset(primary) >= offset);
      elected.stop();
      assertThat(primary.call("REPLICAOF", "NO", "ONE")).isEqualTo("OK");
      monitor(sentinels, primary);

      List<String> written = writer.verify();
      old.getLast().awaitSyncWith(primary);
      Map<String, String> data = SampleData.read(primary.port);
      assertThat(SampleData.read(old.getLast().port)).isEqualTo(data);
      written.forEach(data::remove);
      assertThat(data).isEqualTo(sample);
    }
  }

  private static String program(String origin) {
    return origin.equals("VIGIL") ? Programs.server() : Peer.valueOf(origin).server();
  }

  private List<ReplaceableNode> create(int count, String directives) throws IOException {
    List<ReplaceableNode> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nodes.add(new ReplaceableNode(directory, directives));
    }
    all.addAll(nodes);
    return nodes;
  }

  private static List<ReplaceableNode> start(List<ReplaceableNode> nodes, String program)
      throws IOException {
    for (ReplaceableNode node : nodes) {
      node.start(program);
    }
    return nodes;
  }

  private static void startGroup(List<ReplaceableNode> group, String more) throws IOException {
    String list = group.stream().map(n -> "127.0.0.1:" + n.port).collect(Collectors.joining(" "));
    for (ReplaceableNode node : group) {
      node.configure("vigil-group " + list + "\nvigil-group-timeout " + TestGroup.DOWN_AFTER_MS);
      node.configure(more);
    }
    start(group, Programs.server());
  }

  private static void monitor(List<ReplaceableNode> sentinels, ReplaceableNode primary)
      throws IOException {
    for (ReplaceableNode sentinel : sentinels) {
      assertThat(
              sentinel.call("SENTINEL", "MONITOR", "mymaster", "127.0.0.1", "" + primary.port, "1"))
          .isEqualTo("OK");
      sentinel.await("a healthy primary", () -> sentinel.info("master0").contains("status=ok"));
    }
  }

  private static ReplaceableNode awaitPrimary(List<ReplaceableNode> group) throws IOException {
    Await.until(
        () -> "three voters online" + group.stream().map(ReplaceableNode::report).toList(),
        ReplaceableNode.TIMEOUT,
        () -> serving(group) != null);
    ReplaceableNode primary = serving(group);
    for (ReplaceableNode node : group) {
      node.await("the primary's address", () -> named(node).equals(address(primary)));
    }
    return primary;
  }

  private static ReplaceableNode serving(List<ReplaceableNode> group) throws IOException {
    for (ReplaceableNode node : group) {
      if (node.info("vigil_voters_online").equals("3")) {
        return node;
      }
    }
    return null;
  }

  private static String named(ReplaceableNode node) throws IOException {
    return node.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
  }

  private static String address(ReplaceableNode node) {
    return "[127.0.0.1, " + node.port + "]";
  }

  private static long offset(ReplaceableNode node) throws IOException {
    return Long.parseLong(node.info("master_repl_offset"));
  }

  private static List<ReplaceableNode> concat(
      List<ReplaceableNode> first, List<ReplaceableNode> second) {
    List<ReplaceableNode> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }
}
