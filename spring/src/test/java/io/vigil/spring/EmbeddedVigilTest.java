package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.aot.TestContextAotGenerator;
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

  @SpringBootTest
  @EmbeddedVigil(group = true)
  static class Grouped {}

  @ParameterizedTest
  @ValueSource(classes = {First.class, Grouped.class})
  void theNextClassFindsTheDataAndTheRealTime(Class<?> type) throws Exception {
    TestContextManager tests = new TestContextManager(type);
    var context = tests.getTestContext().getApplicationContext();
    var template = context.getBean(StringRedisTemplate.class);
    var method = type.getMethod("toString");
    Object instance = type.getDeclaredConstructor().newInstance();
    tests.beforeTestMethod(instance, method);
    (type == First.class
            ? context.getBean(VigilServer.class)
            : context.getBean(VigilGroup.class).primary())
        .advanceClock(Duration.ofDays(2));
    template.opsForValue().set("session", "kept");
    tests.afterTestMethod(instance, method, null);
    tests.afterTestClass();

    template.expireAt("session", Instant.now().plus(Duration.ofHours(1)));
    assertThat(template.opsForValue().get("session")).isEqualTo("kept");
    tests.getTestContext().markApplicationContextDirty(null);
  }

  /** Without auto-configuration, whose AOT hints need libraries that these tests lack. */
  @SpringBootTest(classes = HandWrittenTest.OwnLettuce.class)
  @EmbeddedVigil
  static class Bare {}

  @Test
  void aotProcessingAcceptsTheAnnotation() {
    var files = new InMemoryGeneratedFiles();
    new TestContextAotGenerator(files).processAheadOfTime(Stream.of(Bare.class));
    assertThat(files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE).keySet())
        .anyMatch(name -> name.contains("ClientCheck"));
  }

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
