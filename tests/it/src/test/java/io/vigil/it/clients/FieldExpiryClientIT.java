package io.vigil.it.clients;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.params.HGetExParams;
import redis.clients.jedis.params.HSetExParams;

/** Deadlines of fields of hashes as Jedis sets them, across a restart and on replicas. */
@Tag("extended")
class FieldExpiryClientIT {

  @TempDir Path folder;

  private static RedisClient connect(DataNode node) {
    return RedisClient.builder()
        .hostAndPort("127.0.0.1", node.port())
        .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(Await.PATIENCE_MS).build())
        .build();
  }

  @Test
  void deadlinesOutliveARestart() throws IOException {
    try (DataNode node = DataNode.ours(folder)) {
      List<Long> deadlines;
      try (RedisClient client = connect(node)) {
        assertThat(client.hset("h", Map.of("a", "1", "b", "2", "c", "3"))).isEqualTo(3);
        assertThat(client.hexpire("h", 1000, "a", "none")).isEqualTo(List.of(1L, -2L));
        assertThat(client.hsetex("h", HSetExParams.hSetExParams().ex(2000), "b", "4")).isEqualTo(1);
        assertThat(client.hgetex("h", HGetExParams.hGetExParams().px(3_000_000), "c"))
            .isEqualTo(List.of("3"));
        deadlines = client.hpexpireTime("h", "a", "b", "c");
        assertThat(deadlines).allMatch(deadline -> deadline > 1_600_000_000_000L);
      }
      node.call("SAVE");
      node.kill();
      node.startAgain();
      try (RedisClient client = connect(node)) {
        assertThat(client.hpexpireTime("h", "a", "b", "c")).isEqualTo(deadlines);
        assertThat(client.hpersist("h", "a")).isEqualTo(List.of(1L));
        assertThat(client.httl("h", "a")).isEqualTo(List.of(-1L));
      }
    }
  }

  @Test
  void aReplicaFollows() throws IOException {
    try (DataNode primary = DataNode.ours(folder, "--save", "");
        DataNode replica = DataNode.ours(folder, "--save", "");
        RedisClient client = connect(primary);
        RedisClient reader = connect(replica)) {
      client.hset("before", Map.of("a", "1", "b", "2"));
      client.hexpire("before", 1000, "a");
      replica.follow(primary);
      client.hset("after", Map.of("a", "1", "b", "2"));
      client.hpexpire("after", 3_000_000, "a");
      client.hsetex("after", HSetExParams.hSetExParams().ex(1000), "c", "3");
      replica.awaitEqualTo(primary);
      for (String key : List.of("before", "after")) {
        assertThat(reader.hpexpireTime(key, "a", "b", "c"))
            .isEqualTo(client.hpexpireTime(key, "a", "b", "c"));
      }
      client.hpexpire("after", 300, "a");
      Await.until("the field leaves", PATIENCE, () -> client.hlen("after") == 2);
      replica.awaitEqualTo(primary);
      assertThat(reader.hgetAll("after")).isEqualTo(Map.of("b", "2", "c", "3"));
    }
  }

  /** It knows no field TTLs, and would keep such fields for good after a promotion. */
  @Test
  @Tag("peer")
  void anOldStockReplicaIsServedOnlyWhileNoFieldHasATtl() throws IOException {
    try (DataNode primary = DataNode.ours(folder, "--save", "", "--repl-diskless-sync", "no");
        DataNode stock = DataNode.stock(folder, "--save", "");
        RedisClient client = connect(primary);
        RedisClient reader = connect(stock)) {
      client.hset("h", "stays", "1");
      stock.follow(primary);
      client.hsetex("h", HSetExParams.hSetExParams().ex(1000), "token", "2");
      Await.until(
          stock::output, PATIENCE, () -> stock.output().contains("dataset has hash field TTLs"));
      assertThat(reader.hgetAll("h")).isEqualTo(Map.of("stays", "1"));
      client.del("h");
      client.geoadd("places", 13.36, 38.11, "Palermo");
      primary.call("GEOSEARCHSTORE found places BYPOLYGON 3 12 37 12 40 16 40".split(" "));
      Await.until(
          "what was found arrives",
          PATIENCE,
          () -> reader.zrange("found", 0, -1).equals(List.of("Palermo")));
      assertThat(reader.exists("h")).isFalse();
      assertThat(stock.output()).doesNotContain("sending an error");
    }
  }
}
