package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RDelayedQueue;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RSemaphore;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson, all of whose objects are Lua scripts. */
@Tag("extended")
class RedissonClientIT {
  private static DataNode node;
  private static RedissonClient one;
  private static RedissonClient other;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = DataNode.ours(directory, "--save", "");
    one = connect(node.port());
    other = connect(node.port());
  }

  @AfterAll
  static void stop() {
    one.shutdown(0, 2, TimeUnit.SECONDS);
    other.shutdown(0, 2, TimeUnit.SECONDS);
    node.close();
  }

  private static RedissonClient connect(int port) {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + port)
        .setConnectionMinimumIdleSize(2)
        .setConnectionPoolSize(8)
        .setTimeout(Await.PATIENCE_MS);
    return Redisson.create(config);
  }

  @Test
  void aLockExcludesOthersAndIsReentrant() throws Exception {
    RLock mine = one.getLock("lock");
    RLock theirs = other.getLock("lock");
    mine.lock();
    mine.lock();
    assertThat(mine.getHoldCount()).isEqualTo(2);
    assertThat(theirs.tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
    mine.unlock();
    assertThat(theirs.isLocked()).isTrue();
    mine.unlock();
    assertThat(theirs.tryLock(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    theirs.unlock();
  }

  @Test
  void aRateIsLimited() {
    RRateLimiter limiter = one.getRateLimiter("rate");
    assertThat(limiter.trySetRate(RateType.OVERALL, 3, Duration.ofSeconds(60))).isTrue();
    assertThat(limiter.tryAcquire(2)).isTrue();
    RRateLimiter shared = other.getRateLimiter("rate");
    assertThat(shared.tryAcquire(1)).isTrue();
    assertThat(shared.tryAcquire(1)).isFalse();
  }

  @Test
  void entriesOfAMapEndByThemselves() throws Exception {
    RMapCache<String, String> cache = one.getMapCache("cache");
    cache.put("short", "lived", 500, TimeUnit.MILLISECONDS);
    cache.put("long", "lived", 1, TimeUnit.HOURS);
    assertThat(cache.putIfAbsent("long", "other")).isEqualTo("lived");
    Await.until("the entry ends", Await.PATIENCE, () -> cache.get("short") == null);
    assertThat(cache.get("long")).isEqualTo("lived");
  }

  @Test
  void aSemaphoreHandsOutItsPermits() throws Exception {
    RSemaphore semaphore = one.getSemaphore("semaphore");
    assertThat(semaphore.trySetPermits(2)).isTrue();
    semaphore.acquire(2);
    RSemaphore shared = other.getSemaphore("semaphore");
    assertThat(shared.tryAcquire()).isFalse();
    semaphore.release();
    assertThat(shared.tryAcquire(Await.PATIENCE)).isTrue();
  }

  @Test
  @SuppressWarnings("deprecation") // what users of it have in their code
  void aDelayedQueueDeliversInTime() throws Exception {
    RBlockingQueue<String> queue = one.getBlockingQueue("queue");
    RDelayedQueue<String> delayed = one.getDelayedQueue(queue);
    long from = System.nanoTime();
    delayed.offer("second", 5, TimeUnit.SECONDS);
    delayed.offer("first", 500, TimeUnit.MILLISECONDS);
    assertThat(queue.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("first");
    assertThat(Duration.ofNanos(System.nanoTime() - from)).isGreaterThan(Duration.ofMillis(400));
    assertThat(queue.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("second");
    delayed.destroy();
  }
}
