package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.net.URI;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import redis.clients.jedis.Jedis;

/** The annotation replaces the production settings, and lives as long as the cached context. */
@Tag("extended")
@SpringBootTest(
    properties = {
      "vigil.nodes=127.0.0.1:1",
      "vigil.client-timeout=20s",
      "spring.data.redis.ssl.enabled=true",
      "spring.data.redis.url=rediss://127.0.0.1:1",
      "spring.data.redis.username=app",
      "spring.data.redis.password=secret"
    })
@EmbeddedVigil(group = true, clear = true, directives = "maxmemory-policy 'allkeys-lru'")
class EmbeddedVigilTest {
  @Autowired VigilGroup group;
  @Autowired StringRedisTemplate redis;

  @RepeatedTest(2)
  void eachTestFindsAWholeAndEmptyGroup() {
    assertThat(group.servers()).allMatch(VigilServer::isRunning);
    assertThat(redis.opsForValue().increment("n")).isOne();
    group.primary().kill();
    assertThat(redis.opsForValue().increment("n")).isEqualTo(2);
  }

  @Nested
  class Inner {
    @Test
    void aNestedClassSharesTheGroup(@Autowired VigilProxy proxy) {
      assertThat(proxy).isSameAs(group.proxy());
    }
  }

  @SpringBootTest
  @EmbeddedVigil
  static class First {}

  static class Second extends First {}

  @Test
  void aServerRepliesAsAGroupAndEndsWithItsContext() {
    TestContext first = new TestContextManager(First.class).getTestContext();
    TestContext second = new TestContextManager(Second.class).getTestContext();
    VigilServer server = first.getApplicationContext().getBean(VigilServer.class);
    assertThat(second.getApplicationContext().getBean(VigilServer.class)).isSameAs(server);
    try (Jedis alone = new Jedis(URI.create(server.uri()), 60_000);
        Jedis grouped = new Jedis(URI.create(group.uriWithPassword()), 60_000)) {
      String version = "return redis.REDIS_VERSION";
      assertThat(alone.eval(version)).isEqualTo(grouped.eval(version));
      assertThat(grouped.configGet("maxmemory-policy")).containsValue("allkeys-lru");
      assertThat(grouped.configGet("vigil-group-client-timeout")).containsValue("20000");
    }
    first.markApplicationContextDirty(null);
    assertThat(server.isRunning()).isFalse();
  }
}
