package io.vigil.it.shards;

import static org.assertj.core.api.Assertions.assertThat;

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

/** Redisson, which renews many locks in one script, keeps them on shards. */
@Tag("slow")
class ShardRedissonIT {
  private static final long LEASE_MS = 6_000;

  private final List<RedissonClient> clients = new ArrayList<>();

  @TempDir Path folder;

  @Test
  void locksStayHeldOnANewDeployment() throws IOException {
    try (ShardProcesses shards = new ShardProcesses(folder)) {
      shards.start();
      shards.add();
      shards.awaitBalanced(2);
      try {
        lock(shards);
      } finally {
        clients.forEach(client -> client.shutdown(0, 2, TimeUnit.SECONDS));
      }
    }
  }

  private void lock(ShardProcesses shards) throws IOException {
    RedissonClient client = connect(shards.entry);
    List<RLock> locks = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      locks.add(client.getLock("order:" + i));
      locks.add(client.getReadWriteLock("page:" + i).readLock());
    }
    locks.forEach(RLock::lock);
    // Its renewal reports that it is gone, which must end no other lock's renewals.
    GroupProcesses.ask(shards.entry, "DEL", locks.remove(2).getName());

    RLock clock = client.getLock("clock");
    clock.lock(2 * LEASE_MS, TimeUnit.MILLISECONDS);
    Await.until("two leases to pass", Await.PATIENCE, () -> !clock.isLocked());
    assertThat(locks).allMatch(RLock::isHeldByCurrentThread);
    locks.forEach(RLock::unlock);
  }

  private RedissonClient connect(int port) {
    Config config = new Config();
    config.setPassword(GroupProcesses.PASSWORD).setLockWatchdogTimeout(LEASE_MS);
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + port)
        .setConnectionMinimumIdleSize(2);
    clients.add(Redisson.create(config));
    return clients.getLast();
  }
}
