package io.vigil.it.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ShardProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson holds the first move, and keeps its locks with each remedy of the manual. */
@Tag("slow")
class ShardRedissonIT {
  private static final long LEASE_MS = 9_000;

  /** By this the server recognizes an application whose start it has not seen. */
  private static final String RENEWAL_SHA1 = "6a3d31570dc6f4b0bd32bcdc8e75667747c6f635";

  private final List<RedissonClient> clients = new ArrayList<>();

  @TempDir Path folder;

  @Test
  void theOperatorIsWarnedBeforeLocksExpire() throws IOException {
    try (ShardProcesses shards = new ShardProcesses(folder)) {
      shards.start();
      try {
        grow(shards);
      } finally {
        clients.forEach(client -> client.shutdown(0, 2, TimeUnit.SECONDS));
      }
    }
  }

  private void grow(ShardProcesses shards) throws IOException {
    RedissonClient unchanged = connect(shards.entry, 0, new Config());
    shards.add();
    InfoFields held =
        shards.await("the hold", status -> status.text("waiting_for").contains("Redisson"));
    assertThat(held.text("cross_slot_commands")).contains("redisson");
    assertThat(held.number("spread")).isZero();

    List<RLock> kept = new ArrayList<>(lockTwo(connect(shards.entry, 1, new Config()), "whole"));
    kept.addAll(
        lockTwo(connect(shards.entry, 0, new Config().setLockWatchdogBatchSize(1)), "single"));
    assertThat(GroupProcesses.ask(shards.entry, "SHARDS", "SPREAD").utf8()).isEqualTo("OK");
    shards.awaitBalanced(2);
    assertThat(crossSlotErrors(shards)).isZero();

    // These are younger than the others, which therefore outlast them only by being renewed.
    List<RLock> lost = lockTwo(unchanged, "batch");
    Await.until(
        () -> "the locks to expire",
        Await.PATIENCE,
        () -> lost.stream().anyMatch(lock -> !lock.isLocked()));
    assertThat(crossSlotErrors(shards)).isPositive();
    assertThat(kept).allMatch(RLock::isHeldByCurrentThread);
    assertThat(unchanged.getScript().scriptExists(RENEWAL_SHA1)).containsExactly(true);
  }

  private RedissonClient connect(int port, int database, Config config) {
    config.setPassword(GroupProcesses.PASSWORD).setLockWatchdogTimeout(LEASE_MS);
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + port)
        .setDatabase(database)
        .setConnectionMinimumIdleSize(2);
    clients.add(Redisson.create(config));
    return clients.getLast();
  }

  private static List<RLock> lockTwo(RedissonClient client, String prefix) {
    List<RLock> locks = List.of(client.getLock(prefix + ":1"), client.getLock(prefix + ":2"));
    locks.forEach(RLock::lock);
    return locks;
  }

  private static long crossSlotErrors(ShardProcesses shards) throws IOException {
    long errors = 0;
    for (GroupProcesses shard : List.of(shards.shard(0), shards.shard(1))) {
      for (int port : shard.ports) {
        errors +=
            InfoFields.parse(GroupProcesses.ask(port, "INFO").utf8())
                .number("vigil_shards_cross_slot_errors");
      }
    }
    return errors;
  }
}
