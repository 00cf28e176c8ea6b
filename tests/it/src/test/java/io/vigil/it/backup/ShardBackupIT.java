package io.vigil.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.archive.Interval;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ShardProcesses;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

@Tag("slow")
class ShardBackupIT {
  private static final int KEYS = 2_000;

  @TempDir Path folder;

  private static Jedis connect(int port, int database) {
    Jedis client = new Jedis("127.0.0.1", port, Await.PATIENCE_MS);
    client.auth(GroupProcesses.PASSWORD);
    client.select(database);
    return client;
  }

  /** Database 0 is spread, and database 1 is whole. */
  private static void fill(int port, String value) {
    for (int database = 0; database <= 1; database++) {
      try (Jedis client = connect(port, database)) {
        client.configSet("vigil-shards-split-mset", "yes");
        client.mset(
            IntStream.range(0, 2 * KEYS)
                .mapToObj(i -> i % 2 == 0 ? "k" + i / 2 : value)
                .toArray(String[]::new));
      }
    }
  }

  private static void assertFilled(int port, String value) {
    for (int database = 0; database <= 1; database++) {
      try (Jedis client = connect(port, database)) {
        assertThat(client.dbSize()).isEqualTo(KEYS);
        assertThat(client.mget(client.keys("*").toArray(String[]::new))).containsOnly(value);
      }
    }
  }

  @Test
  void everyMomentOfGrowingAndShrinkingHasEveryKey() throws IOException {
    try (BackupTool backup = new BackupTool(folder)) {
      backup.environment.put("REDISCLI_AUTH", GroupProcesses.PASSWORD);
      long spreadMs;
      try (ShardProcesses shards = new ShardProcesses(folder)) {
        shards.start();
        fill(shards.entry, "alone");
        backup.start(shards.entry);
        GroupProcesses second = shards.add();
        shards.awaitBalanced(2);
        fill(shards.entry, "spread");
        spreadMs = backup.awaitNow();
        shards.remove(second);
        shards.killDuringMove("from");
        shards.awaitBalanced(1);
        fill(shards.entry, "drained");
        backup.awaitNow();
        backup.stop();
      }
      assertEveryMomentHasEveryKey(backup);
      assertRestoresInto(3, backup, Instant.ofEpochMilli(spreadMs), "spread");
      assertRestoresInto(1, backup, "latest", "drained");
    }
  }

  @Test
  void joinsAndDrainsLeaveNoGap() throws IOException {
    try (BackupTool backup = new BackupTool(folder);
        ShardProcesses shards = new ShardProcesses(folder)) {
      backup.environment.put("REDISCLI_AUTH", GroupProcesses.PASSWORD);
      shards.start();
      fill(shards.entry, "alone");
      backup.start(shards.entry);
      for (int round = 0; round < 2; round++) {
        GroupProcesses second = shards.add();
        shards.awaitBalanced(2);
        fill(shards.entry, "spread");
        shards.remove(second);
        shards.awaitBalanced(1);
        second.close();
        fill(shards.entry, "drained");
        backup.awaitNow();
      }
      backup.stop();

      String list = backup.call("list").expect(0);
      assertThat(backup.ranges()).as(list + backup.log()).hasSize(1);
      assertThat(list).doesNotContain("new history");
      assertEveryMomentHasEveryKey(backup);
    }
  }

  private void assertEveryMomentHasEveryKey(BackupTool backup) throws IOException {
    for (Interval range : backup.ranges()) {
      long stepMs = Math.max(150, (range.to() - range.from()) / 30);
      for (long ms = range.from(); ms <= range.to(); ms += stepMs) {
        Path file = folder.resolve(ms + ".rdb");
        assertThat(
                backup.call("restore", "--at", Instant.ofEpochMilli(ms), "--rdb", file).expect(0))
            .containsPattern("Wrote 4,?000 keys");
      }
    }
  }

  private static void assertRestoresInto(int shards, BackupTool backup, Object at, String value) {
    try (VigilGroup target =
        VigilGroup.builder()
            .shards(shards)
            .password(GroupProcesses.PASSWORD)
            .downAfterMs(TestGroup.DOWN_AFTER_MS)
            .start()) {
      VigilServer entry = target.replicas().getLast();
      try (Jedis client = connect(entry.port(), 0)) {
        Stream.of("a", "b", "c").forEach(key -> client.set(key, "stale"));
      }
      backup.call("restore", "--at", at, "-p", entry.port(), "--yes").expect(0);
      assertFilled(entry.port(), value);
    }
  }
}
