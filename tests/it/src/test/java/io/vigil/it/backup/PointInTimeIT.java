package io.vigil.it.backup;

import static io.vigil.it.TestCluster.expectOk;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Units;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Resp;
import io.vigil.it.TestCluster;
import io.vigil.it.TestCluster.Maker;
import io.vigil.it.TestGroup;
import io.vigil.it.manual.ToolExamples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives under a write load with failovers and resharding, restores to random moments, loads each
 * result into Redis 7.0, and compares it with the clients' record.
 */
@Tag("slow")
@Tag("peer")
class PointInTimeIT {
  private static final int MOMENTS = 8;
  private static final int CANDIDATES = 200;

  /** What a covered time may lack, plus as much as a shard's cut may move back. */
  private static final long MOST_MISSING_MS = 2500;

  private static final int WRITES = 500;

  @TempDir Path folder;

  @Test
  void aSentinelGroup() throws IOException {
    try (TestGroup group = TestGroup.start(folder);
        BackupTool tool =
            new BackupTool(folder)
                .start(group.sentinelPorts().getFirst(), "--snapshot-interval", "5s");
        RecordedLoad load = new RecordedLoad(group.nodePorts(), null)) {
      long fromMs = System.currentTimeMillis();
      load.awaitWrites(WRITES);
      int first = group.primaryPort();
      Resp.ask(group.sentinelPorts().getFirst(), "SENTINEL", "FAILOVER", TestGroup.NAME);
      Await.until("a hand-over", Await.PATIENCE, () -> group.primaryPort() != first);
      load.awaitWrites(WRITES);
      tool.stop();
      tool.start(first);
      load.awaitWrites(WRITES);
      int second = group.killPrimary();
      Await.until("a failover", Await.PATIENCE, () -> group.primaryPort() != second);
      load.awaitWrites(2 * WRITES);
      compare(tool, load, new Interval(fromMs, finish(tool, load)));
    }
  }

  @Test
  void aSelfManagedGroup() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder);
        BackupTool tool = new BackupTool(folder)) {
      group.start();
      int first = group.awaitWhole();
      tool.environment.put("REDISCLI_AUTH", GroupProcesses.PASSWORD);
      tool.start(group.otherThan(first), "--snapshot-interval", "5s");
      try (RecordedLoad load = new RecordedLoad(group.ports, GroupProcesses.PASSWORD)) {
        long fromMs = System.currentTimeMillis();
        load.awaitWrites(WRITES);
        GroupProcesses.ask(first, "SENTINEL", "FAILOVER", GroupProcesses.NAME);
        int second = group.awaitSuccessor(first);
        load.awaitWrites(WRITES);
        group.awaitWhole();
        group.process(second).signal("KILL");
        int third = group.awaitSuccessor(second);
        load.awaitWrites(WRITES);
        compare(tool, load, new Interval(fromMs, finish(tool, load)));
        assertThat(load.discarded()).isZero();

        // Through a node that is not the primary.
        int witness =
            group.ports.stream().filter(p -> p != second && p != third).findAny().orElseThrow();
        long size = ((Reply.Int) GroupProcesses.ask(third, "DBSIZE")).value();
        GroupProcesses.ask(third, "FLUSHALL");
        tool.call("restore", "--at", "latest", "-p", witness, "--yes").expect(0);
        assertThat(GroupProcesses.ask(third, "DBSIZE")).isEqualTo(new Reply.Int(size));
      }
    }
  }

  @Test
  void aClusterThatIsResharded() throws IOException {
    try (TestCluster cluster = TestCluster.ours(folder)) {
      reshardAndFailOver(cluster, "CLUSTER MIGRATESLOTS SLOTSRANGE 14000 16383 NODE ", 2);
    }
  }

  @Test
  void aRedis7Cluster() throws IOException {
    Maker stock = Maker.STOCK;
    try (TestCluster cluster = TestCluster.start(folder, 3, stock, stock, stock, stock)) {
      followManual(cluster);
      reshardAndFailOver(cluster, null, 0);
    }
  }

  @Test
  void aRedis8Cluster() throws IOException {
    Maker redis = Maker.REDIS_8;
    try (TestCluster cluster = TestCluster.start(folder, 3, redis, redis, redis, redis)) {
      reshardAndFailOver(cluster, "CLUSTER MIGRATION IMPORT 14000 16383", 0);
    }
  }

  @Test
  void aValkeyCluster() throws IOException {
    Maker valkey = Maker.VALKEY_9;
    try (TestCluster cluster = TestCluster.start(folder, 3, valkey, valkey, valkey, valkey)) {
      followManual(cluster);
      reshardAndFailOver(cluster, "CLUSTER MIGRATESLOTS SLOTSRANGE 14000 16383 NODE ", 2);
    }
  }

  private void followManual(TestCluster cluster) throws IOException {
    List<Integer> primaries = cluster.nodes().stream().limit(3).map(DataNode::port).toList();
    new ToolExamples(folder, primaries.getFirst(), primaries).backUpAndRestore();
  }

  /** {@code atomic} moves slots to the first node, whose id completes it, and may be null. */
  private void reshardAndFailOver(TestCluster cluster, String atomic, int receiver)
      throws IOException {
    List<Integer> ports = cluster.nodes().stream().map(DataNode::port).toList();
    try (BackupTool tool = new BackupTool(folder).start(ports.get(3), "--snapshot-interval", "5s");
        RecordedLoad load = new RecordedLoad(ports, null)) {
      long fromMs = System.currentTimeMillis();
      load.awaitWrites(WRITES);
      long movingMs = System.currentTimeMillis();
      moveKeyByKey(cluster, load);
      if (atomic != null) {
        String target = atomic.endsWith(" ") ? TestCluster.id(cluster.node(0)) : "";
        assertThat(cluster.node(receiver).call((atomic + target).split(" "))).doesNotContain("ERR");
        String id = TestCluster.id(cluster.node(0));
        cluster.awaitAll(
            "the slots have moved", n -> TestCluster.line(n, id).contains("14000-16383"));
      }
      Interval moving = new Interval(movingMs, System.currentTimeMillis());
      load.awaitWrites(WRITES);
      cluster.kill(cluster.node(0));
      cluster.awaitPrimary(cluster.node(3));
      load.awaitWrites(2 * WRITES);
      compare(tool, load, new Interval(fromMs, finish(tool, load)), moving);
    }
  }

  /** Moves the second node's slots that have keys to the first. */
  private static void moveKeyByKey(TestCluster cluster, RecordedLoad load) throws IOException {
    DataNode source = cluster.node(1);
    DataNode target = cluster.node(0);
    for (int tag = 0; tag < RecordedLoad.TAGS; tag++) {
      String slot = Integer.toString(TestCluster.slot(RecordedLoad.list(tag)));
      List<Reply> keys = Resp.ask(source.port(), "CLUSTER", "GETKEYSINSLOT", slot, "1").elements();
      if (keys.isEmpty()) {
        continue;
      }
      expectOk(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", TestCluster.id(source));
      expectOk(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", TestCluster.id(target));
      while (!keys.isEmpty()) {
        source.call(
            "MIGRATE", "127.0.0.1", "" + target.port(), keys.getFirst().utf8(), "0", "30000");
        load.awaitWrites(tag % 4 * 10);
        keys = Resp.ask(source.port(), "CLUSTER", "GETKEYSINSLOT", slot, "1").elements();
      }
      expectOk(target, "CLUSTER", "SETSLOT", slot, "NODE", TestCluster.id(target));
      expectOk(source, "CLUSTER", "SETSLOT", slot, "NODE", TestCluster.id(target));
    }
  }

  private static long finish(BackupTool tool, RecordedLoad load) {
    load.finish();
    long endMs = System.currentTimeMillis();
    tool.awaitNow();
    tool.stop();
    return endMs;
  }

  private void compare(BackupTool tool, RecordedLoad load, Interval... periods) throws IOException {
    long seed = System.nanoTime();
    System.out.println("Seed " + seed + "\n" + tool.log() + tool.call("list").expect(0));
    Random random = new Random(seed);
    List<Interval> ranges = tool.ranges();
    try (DataNode redis = DataNode.stock(folder, "--save", "");
        RedisConnection restored =
            RedisConnection.open(new Address.Tcp("127.0.0.1", redis.port()))) {
      long worstMs = 0;
      for (Interval period : periods) {
        long[] moments =
            random
                .longs(CANDIDATES, period.from(), period.to())
                .filter(ms -> ranges.stream().anyMatch(each -> each.contains(ms)))
                .limit(MOMENTS)
                .toArray();
        assertThat(moments).as("restorable moments").hasSize(MOMENTS);
        for (long atMs : moments) {
          Path file = redis.folder().resolve("dump.rdb");
          tool.call("restore", "--at", Units.time(atMs), "--rdb", file, "--yes").expect(0);
          expectOk(redis, "DEBUG", "RELOAD", "NOSAVE");
          long missingMs = load.compare(restored, atMs);
          assertThat(missingMs).as("missing at " + Units.time(atMs)).isLessThan(MOST_MISSING_MS);
          worstMs = Math.max(worstMs, missingMs);
        }
      }
      System.out.println(
          "At most "
              + worstMs
              + " ms of writes were missing; "
              + load.discarded()
              + " were discarded");
    }
    tool.call("verify").expect(0);
  }
}
