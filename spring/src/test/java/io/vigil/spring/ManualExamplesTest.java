package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RedissonClient;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Compiles and runs the manual's examples. */
@Tag("extended")
class ManualExamplesTest {
  private static final boolean BOOT_3 = SpringBootVersion.getVersion().startsWith("3.");

  @AutoClose private final Warnings warnings = new Warnings();
  @TempDir private Path folder;

  @EnableCaching
  static class Caching {}

  /** The code blocks of a section, joined. */
  private static String blocks(String section) throws IOException {
    String[] parts = section.split("#");
    String heading = "(?is).*\n#+ " + parts[1].replace('-', '.') + "\n(.*?)\n##.*";
    String text = Files.readString(StarterTest.inClone(parts[0])).replaceFirst(heading, "$1");
    var blocks = Pattern.compile("(?s)```\\w+\n(.*?)```").matcher(text).results();
    return String.join("", blocks.map(block -> block.group(1)).toList());
  }

  private ApplicationContextRunner compile(String section) throws Exception {
    String source =
        """
        import org.redisson.Redisson;
        import org.redisson.api.RedissonClient;
        import org.redisson.config.Config;
        import org.springframework.beans.factory.annotation.Value;
        import %sConnectionDetails;
        import org.springframework.context.annotation.*;
        import org.springframework.data.redis.cache.*;
        import org.springframework.data.redis.connection.*;
        import org.springframework.data.redis.connection.lettuce.*;
        class Example { %s }
        """
            .formatted(
                BOOT_3 ? ClientConfiguration.BOOT_3 : ClientConfiguration.BOOT_4,
                blocks(section).replaceAll("RedisConnectionDetails", BOOT_3 ? "$0" : "Data$0"));
    Path file = Files.writeString(folder.resolve("Example.java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();
    var loader =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    return new ApplicationContextRunner()
        .withClassLoader(loader)
        .withUserConfiguration(loader.loadClass("Example"), Application.class);
  }

  @Test
  void handWrittenClientsReachTheirServers() throws Exception {
    try (var group = VigilGroup.builder().selfManaged().password("secret").start();
        var old = VigilServer.start()) {
      compile("docs/clients/spring-boot.md#hand-written-configuration")
          .withPropertyValues(
              "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
              "spring.data.redis.password=secret",
              "legacy.host=" + old.host(),
              "legacy.port=" + old.port())
          .run(
              context -> {
                context.getBean(RedissonClient.class).getAtomicLong("n").set(10);
                var legacy = context.getBean("legacy", RedisConnectionFactory.class);
                assertThat(context.getBean(StringRedisTemplate.class).opsForValue().get("n"))
                    .isEqualTo("10");
                assertThat(new StringRedisTemplate(legacy).hasKey("n")).isFalse();
              });
    }
    assertThat(warnings.text()).contains("'legacy' connects to").hasLineCount(1);
  }

  @Test
  void theUserOfTheProductionGuideCanClearACache() throws Exception {
    Path certificate = StarterTest.certificate(folder, "node");
    String rules =
        blocks("docs/start/production.md#start-the-nodes")
            .replaceFirst("(?s).*\nuser (app on >)\\S+([^\n]*).*", "$1secret$2");
    int port;
    try (ServerSocket probe = new ServerSocket(0)) {
      port = probe.getLocalPort();
    }
    List<String> properties =
        blocks("docs/start/production.md#with-spring-boot")
            .replace("db1,db2,db3", "127.0.0.1:" + port)
            .replace("file:ca.pem", certificate.toUri().toString())
            .lines()
            .toList();
    try (var _ =
        VigilServer.builder()
            .set("vigil-group", "127.0.0.1:" + port)
            .set("user", rules.split(" "))
            .set("tls-port", "" + port)
            .set("tls-cert-file", certificate.toString())
            .set("tls-key-file", certificate + ".key")
            .set("tls-ca-cert-file", certificate.toString())
            .set("tls-auth-clients", "no")
            .start()) {
      new ApplicationContextRunner()
          .withUserConfiguration(Caching.class, Application.class)
          .withPropertyValues(properties.toArray(String[]::new))
          .withPropertyValues("APP_PASSWORD=secret", "spring.cache.type=redis")
          .run(context -> assertClears(context.getBean(CacheManager.class).getCache("prices")));
    }
  }

  private static void assertClears(Cache cache) {
    cache.put("tea", 1);
    assertThat(cache.get("tea", Integer.class)).isOne();
    cache.clear();
    assertThat(cache.get("tea")).isNull();
  }
}
