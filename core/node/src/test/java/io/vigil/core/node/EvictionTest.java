package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.resp.Reply;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code maxmemory} as clients and replicas see it. */
class EvictionTest {
  private static final String OOM = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

  private final CommandTester tester = Shadow.original();

  private long info(String field) {
    String text = ((Reply.Bulk) tester.run("INFO", "everything")).text();
    for (String line : text.split("\r\n")) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.substring(field.length() + 1));
      }
    }
    throw new AssertionError("no field " + field);
  }

  private void limitTo(long moreBytes) {
    tester.configure("maxmemory", Long.toString(info("used_memory") + moreBytes));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "allkeys-lru",
        "allkeys-lfu",
        "allkeys-random",
        "volatile-lru",
        "volatile-lfu",
        "volatile-random",
        "volatile-ttl"
      })
  void memoryStaysBelowTheLimitAndReplicasAreTold(String policy) {
    Shadow shadow = Shadow.of(tester);
    tester.configure("maxmemory-policy", policy);
    limitTo(200 * 1024);
    long limit = tester.node().observed().settings.maxMemoryBytes.get();
    Rng rng = new Rng(policy.hashCode());
    for (int i = 0; i < 6000; i++) {
      String key = "key:" + rng.nextInt(4000);
      String reply =
          switch (rng.nextInt(4)) {
            case 0 -> tester.text("RPUSH", "list:" + rng.nextInt(300), "v".repeat(50));
            case 1 -> tester.text("HSET", "hash:" + rng.nextInt(300), key, "v".repeat(20));
            case 2 -> tester.text("PEXPIRE", "list:" + rng.nextInt(300), "1000000");
            default -> tester.text("SETEX", key, "1000", "v".repeat(rng.nextInt(300)));
          };
      assertThat(reply.startsWith("-")).as(reply).isEqualTo(reply.equals(OOM));
      assertThat(tester.node().memory.countedBytes()).isLessThan(limit + 16 * 1024);
    }
    assertThat(info("evicted_keys")).isGreaterThan(100);
    shadow.verify();
  }

  @Test
  void whatClientsAreToldOfKeysThatGoMakesNoMoreKeysGo() {
    for (int i = 0; i < 300; i++) {
      tester.run("SET", i + "x".repeat(1000), "v");
    }
    for (int i = 0; i < 10; i++) {
      TestClient tracker = tester.connect();
      tracker.raw("HELLO", "3");
      tracker.raw("CLIENT", "TRACKING", "ON");
      for (int k = 0; k < 300; k++) {
        tracker.raw("GET", k + "x".repeat(1000));
      }
      tracker.stopReading();
    }
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory-eviction-tenacity", "100");
    limitTo(-40_000);
    tester.run("PING");
    tester.run("PING");
    assertThat(info("evicted_keys")).isBetween(30L, 50L);
    assertThat(tester.run("DBSIZE")).isEqualTo(new Reply.Int(300 - info("evicted_keys")));
    assertThat(info("mem_clients_normal")).isGreaterThan(10 * 16_384);
  }

  @Test
  void withoutAKeyThatMayGoWhatTakesMemoryIsRefused() {
    tester.run("SET", "kept", "1");
    tester.configure("maxmemory-policy", "volatile-lru", "maxmemory", "1");
    assertThat(tester.text("SET", "a", "1")).isEqualTo(OOM);
    assertThat(tester.text("GET", "kept")).isEqualTo("$1\r\n1\r\n");
    assertThat(tester.text("DEL", "none")).isEqualTo(":0\r\n");
    tester.run("MULTI");
    assertThat(tester.text("APPEND", "kept", "x")).isEqualTo(OOM);
    assertThat(tester.text("EXEC"))
        .isEqualTo("-EXECABORT Transaction discarded because of previous errors.\r\n");
    tester.configure("maxmemory", "0");
    tester.run("MULTI");
    tester.run("SET", "b", "1");
    tester.configure("maxmemory", "1");
    assertThat(tester.text("EXEC")).startsWith("-EXECABORT").contains("OOM command not allowed");
    assertThat(info("current_eviction_exceeded_time")).isZero();
    tester.world().advanceMs(50);
    assertThat(info("current_eviction_exceeded_time")).isEqualTo(50);
    tester.configure("maxmemory", "0");
    tester.world().advanceMs(50);
    assertThat(info("current_eviction_exceeded_time")).isZero();
    assertThat(info("total_eviction_exceeded_time")).isEqualTo(50);
  }

  @Test
  void anyCommandLetsKeysGo() {
    tester.run("SET", "a", "1");
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory", "1");
    assertThat(tester.text("GET", "a")).isEqualTo("$-1\r\n");
    assertThat(info("evicted_keys")).isEqualTo(1);
  }

  @Test
  void aLowerLimitTakesEffectByItself() {
    for (int i = 0; i < 100; i++) {
      tester.run("SET", "k" + i, "v".repeat(1000));
    }
    tester.configure("maxmemory-policy", "allkeys-random", "maxmemory", "1");
    tester.world().runTurns();
    assertThat(tester.node().keyspace().size()).isZero();
  }

  @Test
  void nothingGoesWithinATransaction() {
    TestClient replica = tester.follower();
    tester.configure("maxmemory-policy", "allkeys-lru");
    tester.run("MULTI");
    tester.run("INCR", "x");
    tester.run("CONFIG", "SET", "maxmemory", "1");
    tester.run("INCR", "x");
    assertThat(tester.text("EXEC")).isEqualTo("*3\r\n:1\r\n+OK\r\n:2\r\n");
    replica.pump();
    assertThat(replica.takeText())
        .endsWith(
            TestClient.encode("MULTI")
                + TestClient.encode("INCR", "x")
                + TestClient.encode("INCR", "x")
                + TestClient.encode("EXEC")
                + TestClient.encode("DEL", "x"));
  }

  @Test
  void whoListensHears() {
    tester.notifyEvents("KEe");
    tester.configure("lazyfree-lazy-eviction", "yes");
    TestClient listener = tester.connect();
    listener.raw("PSUBSCRIBE", "*");
    TestClient replica = tester.follower();
    tester.run("SET", "watched", "1");
    tester.run("WATCH", "watched");
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory", "1");
    tester.world().runTurns();
    tester.configure("maxmemory", "0");
    assertThat(listener.takeText()).contains("__keyevent@0__:evicted\r\n$7\r\nwatched");
    replica.pump();
    assertThat(replica.takeText()).endsWith(TestClient.encode("UNLINK", "watched"));
    tester.run("MULTI");
    tester.run("PING");
    assertThat(tester.text("EXEC")).isEqualTo("*-1\r\n");
  }

  @Test
  void pausedClientsFindEverythingAsItIs() {
    tester.run("SET", "a", "1");
    tester.configure("maxmemory-policy", "allkeys-lru");
    tester.run("CLIENT", "PAUSE", "1000", "WRITE");
    tester.configure("maxmemory", "1");
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(tester.node().keyspace().size()).isEqualTo(1);
    tester.run("CLIENT", "UNPAUSE");
    assertThat(tester.text("GET", "a")).isEqualTo("$-1\r\n");
  }

  @Test
  void aLongScriptFindsEverythingAsItIs() {
    tester.run("SET", "a", "1");
    tester.configure("maxmemory-policy", "allkeys-lru");
    tester.node().sessions().exclusive().begin();
    tester.configure("maxmemory", "1");
    tester.world().runTurns();
    assertThat(tester.node().keyspace().size()).isEqualTo(1);
    tester.node().sessions().exclusive().end();
    tester.run("PING");
    assertThat(tester.node().keyspace().size()).isZero();
  }

  @Test
  void keysGoBeforeAScriptAndNotWithinIt() {
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory", "1");
    String script = "redis.call('SET', 'a', 'x'); return redis.call('EXISTS', 'a')";
    assertThat(tester.text("EVAL", script, "0")).startsWith("-OOM");
    tester.configure("maxmemory", "0");
    tester.run("SET", "b", "v".repeat(1000));
    limitTo(-100);
    assertThat(tester.text("EVAL", script, "0")).isEqualTo(":1\r\n");
    assertThat(tester.text("EXISTS", "b")).isEqualTo(":0\r\n");
  }

  @Test
  void aBigValueGivesItsMemoryBackBeforeAnotherKeyGoes() {
    for (int i = 0; i < 3000; i++) {
      tester.run("RPUSH", "big", "v".repeat(500));
    }
    tester.world().advanceMs(60_000);
    for (int i = 0; i < 50; i++) {
      tester.run("SET", "k" + i, "v".repeat(100));
    }
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory-samples", "64");
    limitTo(-10_000);
    tester.world().runTurns();
    tester.run("PING");
    assertThat(tester.text("EXISTS", "big")).isEqualTo(":0\r\n");
    assertThat(info("evicted_keys")).isEqualTo(1);
  }

  @Test
  void integersAreSharedUnlessEachCountsItsUse() {
    tester.run("SET", "a", "1");
    assertThat(tester.text("OBJECT", "REFCOUNT", "a")).isEqualTo(":2147483647\r\n");
    tester.configure("maxmemory", "1gb", "maxmemory-policy", "allkeys-random");
    assertThat(tester.text("OBJECT", "REFCOUNT", "a")).isEqualTo(":2147483647\r\n");
    tester.configure("maxmemory-policy", "volatile-lru");
    assertThat(tester.text("OBJECT", "REFCOUNT", "a")).isEqualTo(":1\r\n");
  }

  @Test
  void piecesGrowWithTenacity() {
    assertThat(Duration.ofNanos(Eviction.pieceNanos(0))).isZero();
    assertThat(Duration.ofNanos(Eviction.pieceNanos(5))).isEqualTo(Duration.ofNanos(250_000));
    assertThat(Duration.ofNanos(Eviction.pieceNanos(10))).isEqualTo(Duration.ofNanos(500_000));
    assertThat(Duration.ofNanos(Eviction.pieceNanos(99)).toSeconds()).isBetween(120L, 130L);
    assertThat(Eviction.pieceNanos(100)).isEqualTo(Long.MAX_VALUE);
  }
}
