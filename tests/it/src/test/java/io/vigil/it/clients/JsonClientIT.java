package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.SystemMessage;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.store.memory.chat.ChatMemoryStore;
import io.vigil.embed.VigilServer;
import io.vigil.it.Client;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.JsonType;
import org.redisson.api.RJsonBucket;
import org.redisson.api.RedissonClient;
import org.redisson.codec.JacksonCodec;
import org.redisson.config.Config;

/** Libraries that store JSON documents, on an embedded server. */
@Tag("extended")
class JsonClientIT {
  private final VigilServer server = VigilServer.start();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void langChain4jKeepsItsChatMemory() throws Exception {
    try (URLClassLoader loader = withJedis7();
        Client client = new Client(server.port())) {
      ChatMemoryStore store =
          (ChatMemoryStore)
              loader
                  .loadClass(
                      "dev.langchain4j.community.store.memory.chat.redis.RedisChatMemoryStore")
                  .getConstructor(String.class, Integer.class, String.class, String.class)
                  .newInstance("127.0.0.1", server.port(), null, null);
      List<ChatMessage> messages =
          List.of(
              SystemMessage.from("Answer in \"French\".\n"),
              UserMessage.from("A long question? ".repeat(1000)),
              AiMessage.from("Voil\u00e0 \ud83d\ude00"));
      assertThat(store.getMessages("chat")).isEmpty();
      store.updateMessages("chat", messages.subList(0, 1));
      store.updateMessages("chat", messages);
      assertThat(client.call("TYPE", "chat")).isEqualTo("ReJSON-RL");
      assertThat(store.getMessages("chat")).isEqualTo(messages);
      store.deleteMessages("chat");
      assertThat(store.getMessages("chat")).isEmpty();
    }
  }

  /** The store's jar and the Jedis it was built for, which hides the one on the class path. */
  private static URLClassLoader withJedis7() throws IOException {
    Path jars = Path.of("target", "langchain4j");
    assertThat(jars).as("the jars that ./vigil build copies").isDirectory();
    ClassLoader withoutJedis =
        new ClassLoader(JsonClientIT.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("redis.clients.jedis.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    URL store = jars.resolve("langchain4j-community-redis.jar").toUri().toURL();
    return new URLClassLoader(
        new URL[] {store, jars.resolve("jedis.jar").toUri().toURL()}, withoutJedis);
  }

  @Test
  void redissonEditsAJsonBucket() {
    Config config = new Config();
    config.useSingleServer().setAddress(server.uri()).setConnectionMinimumIdleSize(1);
    RedissonClient redisson = Redisson.create(config);
    try {
      edit(
          redisson.getJsonBucket(
              "user", new JacksonCodec<>(new TypeReference<Map<String, Object>>() {})));
    } finally {
      redisson.shutdown(0, 2, TimeUnit.SECONDS);
    }
  }

  private static void edit(RJsonBucket<Map<String, Object>> bucket) {
    Map<String, Object> user =
        Map.of("name", "Ada", "visits", 1, "active", false, "tags", List.of("a"));
    assertThat(bucket.get()).isNull();
    assertThat(bucket.setIfAbsent(user)).isTrue();
    assertThat(bucket.setIfAbsent(Map.of())).isFalse();
    assertThat(bucket.get()).isEqualTo(user);

    assertThat(bucket.incrementAndGet("visits", 2)).isEqualTo(3);
    assertThat(bucket.stringAppend("name", " L.")).isEqualTo(6);
    assertThat(bucket.toggleMulti("$.active")).containsExactly(true);
    assertThat(bucket.arrayAppend("tags", "b", "c")).isEqualTo(3);
    assertThat(bucket.arrayIndexMulti("$.tags", "c")).containsExactly(2L);
    assertThat(bucket.<String>arrayPollFirst(new JacksonCodec<>(String.class), "tags"))
        .isEqualTo("a");
    assertThat(bucket.compareAndSet("visits", 3, 4)).isTrue();
    assertThat(bucket.compareAndSet("visits", 3, 5)).isFalse();
    bucket.merge("$", Map.of("address", Map.of("city", "London")));
    assertThat(bucket.getType("address")).isEqualTo(JsonType.OBJECT);
    assertThat(bucket.getKeys("address")).containsExactly("city");
    assertThat(bucket.delete("address")).isOne();
    assertThat(bucket.get())
        .isEqualTo(
            Map.of("name", "Ada L.", "visits", 4, "active", true, "tags", List.of("b", "c")));

    bucket.set(user, Duration.ofHours(1));
    assertThat(bucket.remainTimeToLive()).isPositive();
    assertThat(bucket.getAndDelete()).isEqualTo(user);
    assertThat(bucket.isExists()).isFalse();
  }
}
