package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.RedisClusterClient;

/**
 * Stock clients and what is embedded. It has the examples of docs/clients/embedding.md#proxy,
 * docs/clients/embedding.md#server and docs/clients/embedding.md#group, word for word.
 */
class EmbeddedClientIT {
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Duration PATIENCE = Await.PATIENCE;

  @Test
  void theExamplesOfThePageAreOurs() throws Exception {
    // packaging/tests/test_maven.py builds and runs that section's examples with their frameworks.
    String page =
        Files.readString(Path.of("../../docs/clients/embedding.md"))
            .replaceFirst("(?s)### Quarkus and Micronaut\n.*?\n## ", "## ");
    String sources =
        Files.readString(Path.of("src/test/java/io/vigil/it/clients/EmbeddedClientIT.java"))
            + Files.readString(
                Path.of("../../junit/src/test/java/io/vigil/junit/ExampleTest.java"));
    assertThat(EXAMPLE.matcher(page).results())
        .hasSizeGreaterThan(3)
        .extracting(MatchResult::group)
        .allSatisfy(
            example ->
                assertThat(withoutBlanks(sources))
                    .contains(withoutBlanks(example.replace("```java", "").replace("```", ""))));
  }

  private static String withoutBlanks(String text) {
    return text.replaceAll("\\s", "");
  }

  @Test
  void aProxyNeedsOnlyTheNodes() {
    try (VigilGroup group = VigilGroup.selfManaged()) {
      String nodes = String.join(",", group.sentinelAddresses());
      try (VigilProxy proxy = VigilProxy.start(nodes);
          Jedis jedis = new Jedis(proxy.host(), proxy.port(), 30_000)) {
        assertThat(jedis.incr("visits")).isEqualTo(1);
      }
    }
  }

  @Test
  void aPlainClientCountsThroughTheDeathOfThePrimary() {
    try (VigilGroup group = VigilGroup.builder().selfManaged().start()) {
      VigilServer replica = group.replicas().get(0);
      try (Jedis jedis = new Jedis(replica.host(), replica.port(), 30_000)) {
        assertThat(jedis.incr("visits")).isEqualTo(1);
        group.primary().kill();
        assertThat(jedis.incr("visits")).isEqualTo(2);
      }
    }
  }

  @Test
  void oneServer() {
    try (VigilServer server = VigilServer.start();
        Jedis jedis = new Jedis(server.host(), server.port())) {
      jedis.set("name", "vigil");
      assertThat(jedis.get("name")).isEqualTo("vigil");
    }
  }

  @Test
  void aServerWithSettings() throws Exception {
    Path path = Files.createTempDirectory("vigil");
    VigilServer server =
        VigilServer.builder()
            .directory(path)
            .set("appendonly", "yes")
            .maxMemoryBytes(64 << 20)
            .log(line -> System.getLogger("io.vigil").log(System.Logger.Level.DEBUG, line))
            .start();
    server.close();
    assertThat(path.resolve("appendonlydir")).isDirectory();
    try (var files = Files.walk(path)) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  @SuppressWarnings("deprecation") // deprecated in Jedis 8, and in use everywhere
  void aPoolGoesOnAfterTheDeathOfThePrimary() {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(500).start();
        JedisSentinelPool pool = new JedisSentinelPool(group.name(), group.sentinelAddresses())) {
      VigilServer first = group.primary();
      first.kill();
      VigilServer next = group.awaitFailover(first, Duration.ofSeconds(10));
      Await.until(
          "the pool's change",
          PATIENCE,
          () -> pool.getCurrentHostMaster().getPort() == next.port());
      try (Jedis jedis = pool.getResource()) {
        assertThat(jedis.set("name", "vigil")).isEqualTo("OK");
      }
    }
  }

  @Test
  void lettuceFindsThePrimaryThroughTheSentinels() {
    try (VigilGroup group = VigilGroup.builder().password("secret").start()) {
      RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(group.name());
      group.sentinels().forEach(sentinel -> uri.withSentinel(sentinel.host(), sentinel.port()));
      RedisClient client = RedisClient.create(uri.withPassword("secret".toCharArray()).build());
      try (StatefulRedisConnection<String, String> connection = client.connect()) {
        assertThat(connection.sync().set("name", "vigil")).isEqualTo("OK");
      } finally {
        client.shutdown();
      }
    }
  }

  @Test
  void aClusterClientGoesOnAfterTheDeathOfAPrimary() {
    try (VigilCluster cluster = VigilCluster.start();
        RedisClusterClient client =
            RedisClusterClient.builder()
                .nodes(
                    cluster.addresses().stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .build()) {
      VigilServer first = cluster.primaryOf("name");
      try (Jedis jedis = new Jedis(first.host(), first.port())) {
        jedis.set("name", "vigil");
        assertThat(jedis.waitReplicas(1, 10_000)).isEqualTo(1);
      }
      first.kill();
      cluster.awaitFailover(first, Duration.ofSeconds(20));
      assertThat(client.get("name")).isEqualTo("vigil");
    }
  }
}
