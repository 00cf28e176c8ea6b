package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Conventions;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Mono;
import redis.clients.jedis.Jedis;

/** Covers docs/clients/spring-boot.md#passwords-and-tls. */
@Tag("extended")
class StarterTest {
  private static final String ABSENT = "vigil.nodes=127.0.0.1:1";

  static ConfigurableApplicationContext start(String... properties) {
    return start(List.of(), properties);
  }

  private static ConfigurableApplicationContext start(List<String> common, String... properties) {
    return SpringApplication.run(
        Application.class,
        Stream.concat(common.stream(), Stream.of(properties))
            .map(each -> "--" + each)
            .toArray(String[]::new));
  }

  static String choose(String client) {
    return (client.equals("redisson") ? "test.client=" : "spring.data.redis.client-type=") + client;
  }

  private static String health(ApplicationContext context) {
    return health(context, "vigilHealthIndicator");
  }

  private static String health(ApplicationContext context, String indicator) {
    Object health = ReflectionTestUtils.invokeMethod(context.getBean(indicator), "health");
    return String.valueOf(health instanceof Mono<?> later ? later.block() : health);
  }

  @ParameterizedTest
  @CsvSource({"lettuce, false", "jedis, false", "redisson, false", "lettuce, true"})
  void aClientLogsInAndCountsWhileEachNodeIsKilled(String client, boolean witness) {
    VigilGroup.Builder builder = VigilGroup.builder();
    try (VigilGroup group =
            (witness ? builder.witness() : builder.selfManaged())
                .password("admin")
                .set("user", "app", "on", ">secret", "~*", "&*", "+@all")
                .start();
        var context =
            start(
                choose(client),
                "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
                "spring.data.redis.username=app",
                "spring.data.redis.password=secret",
                "spring.data.redis.database=3")) {
      StringRedisTemplate redis = context.getBean(StringRedisTemplate.class);
      assertThat(redis.getConnectionFactory().getClass().getSimpleName())
          .startsWithIgnoringCase(client);
      long count = redis.opsForValue().increment("n");
      for (VigilServer server : group.servers()) {
        server.kill();
        assertThat(redis.opsForValue().increment("n")).isEqualTo(++count);
        group.heal(Duration.ofMinutes(1));
      }
      assertThat(health(context)).startsWith("UP").contains(group.primary().address());
      try (Jedis direct = new Jedis(URI.create(group.uriWithPassword() + "/3"), 60_000)) {
        assertThat(direct.get("n")).isEqualTo("4");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"lettuce, false", "jedis, true"})
  void healthIsDownWithoutAMajority(String client, boolean primarySurvives, @TempDir Path folder)
      throws Exception {
    try (VigilGroup group = VigilGroup.builder().selfManaged().start();
        URLClassLoader manual = compileDocumentedCheck(folder)) {
      VigilServer node = primarySurvives ? group.primary() : group.replicas().getFirst();
      try (var proxied =
              start(choose(client), "vigil.nodes=" + String.join(",", group.sentinelAddresses()));
          var direct =
              new SpringApplication(
                      new DefaultResourceLoader(manual),
                      Application.class,
                      manual.loadClass("Check"))
                  .run(
                      "--" + choose(client),
                      "--spring.data.redis.url=redis://" + node.address(),
                      "--spring.data.redis.timeout=10s")) {
        Supplier<List<String>> checks =
            () ->
                List.of(
                    health(direct, "redisHealthIndicator"),
                    health(proxied, "redisHealthContributor"),
                    health(proxied));
        assertThat(direct.containsBean("redisHealthContributor")).isFalse();
        assertThat(checks.get()).allMatch(each -> each.startsWith("UP"));

        group.servers().stream().filter(each -> each != node).forEach(VigilServer::kill);
        assertThatThrownBy(
                () -> direct.getBean(StringRedisTemplate.class).opsForValue().set("k", "v"))
            .isInstanceOf(DataAccessException.class);
        assertThat(checks.get()).allMatch(each -> each.startsWith("DOWN"));
      }
    }
  }

  /**
   * The bean of docs/clients/connect.md#health-checks, with the imports of this version of Boot.
   */
  private static URLClassLoader compileDocumentedCheck(Path folder) throws IOException {
    String source =
        """
        import org.springframework.boot.%s.*;
        import org.springframework.context.annotation.Bean;
        import org.springframework.data.redis.connection.*;
        class Check { %s }
        """
            .formatted(
                SpringBootVersion.getVersion().startsWith("3.")
                    ? "actuate.health"
                    : "health.contributor",
                Files.readString(inClone("docs/clients/connect.md"))
                    .replaceFirst("(?s).*?```java(.*?)```.*", "$1"));
    Path file = Files.writeString(folder.resolve("Check.java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();
    return new URLClassLoader(
        new URL[] {folder.toUri().toURL()}, StarterTest.class.getClassLoader());
  }

  @Test
  void theApplicationStartsWhileTheGroupIsDown() {
    VigilProxy proxy;
    try (var context =
        start("vigil.nodes[0]=127.0.0.1:1", "vigil.nodes[1]=127.0.0.1:2", choose("jedis"))) {
      proxy = context.getBean(VigilProxy.class);
      assertThat(health(context)).startsWith("DOWN").contains("127.0.0.1:1", "127.0.0.1:2");
      assertThat(context.getBean(JedisConnectionFactory.class).getTimeout()).isEqualTo(60_000);
    }
    assertThatThrownBy(() -> proxy.awaitPrimaries(Duration.ZERO)).hasMessageContaining("closed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "vigil.other=1",
        "vigil.nodes=",
        "vigil.nodes[0]=${UNSET:}",
        ABSENT + " vigil.enabled=false"
      })
  void withoutThePropertyNothingChanges(String properties) {
    try (var context =
        start(List.of(properties.split(" ")), choose("jedis"), "spring.data.redis.port=2")) {
      assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.contains("vigil"));
      JedisConnectionFactory factory = context.getBean(JedisConnectionFactory.class);
      assertThat(factory.getPort()).isEqualTo(2);
      assertThat(factory.getTimeout()).isEqualTo(2000);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "vigil.nodes=localhost:port",
        "vigil.nodes=localhost:70000",
        "vigil.nodes=redis://localhost",
        "vigil.nodes=${UNSET}",
        "vigil.client-timeout=1ms",
        "vigil.client-timeout=soon",
        "vigil.max-memory=1MB",
        "vigil.timeout=1s",
        "vigil.read-connections=-1",
        "vigil.enabled=maybe",
        "spring.data.redis.ssl.bundle=missing",
        "spring.data.redis.url=redis://localhost:1",
        "spring.data.redis.lettuce.read-from=replica"
      })
  void aWrongPropertyFailsTheStartAndIsNamed(String property) {
    new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withPropertyValues(ABSENT, property)
        .run(
            context ->
                assertThat(context).getFailure().hasStackTraceContaining(property.split("=")[0]));
  }

  @Test
  void itNeedsNeitherLettuceNorRedisson() throws Exception {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(jar -> !jar.matches(".*(lettuce|redisson|netty)[^/]*jar"))
            .collect(Collectors.joining(File.pathSeparator));
    Process application =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                SpringApplication.class.getName(),
                "--spring.main.sources=" + Application.class.getName(),
                "--logging.level.io.vigil=info",
                "--" + ABSENT)
            .redirectErrorStream(true)
            .start();
    byte[] output = application.getInputStream().readAllBytes();
    assertThat(output).asString().contains("listens on").doesNotContain("ERROR");
    assertThat(application.waitFor()).isZero();
  }

  @Test
  void otherConnectionDetailsWinOverTheProperty() {
    try (var other = start(ABSENT)) {
      Object details = other.getBean("vigilConnectionDetails");
      new ApplicationContextRunner()
          .withUserConfiguration(Application.class)
          .withPropertyValues(ABSENT)
          .withInitializer(context -> context.getBeanFactory().registerSingleton("own", details))
          .run(context -> assertThat(context).doesNotHaveBean(VigilProxy.class));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "sentinel.master=mymaster, Remove spring.data.redis.sentinel",
    "url=redis://localhost:1/3, spring.data.redis.database"
  })
  void leftoverRoutesAreRefusedWithAdvice(String property, String advice) {
    new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withPropertyValues(ABSENT, "spring.data.redis." + property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(advice));
  }

  @Test
  void theMetadataDescribeEveryProperty() throws IOException {
    String metadata =
        Files.readString(
            inClone("spring/src/main/resources/META-INF/spring-configuration-metadata.json"));
    assertThat(Pattern.compile("\"vigil\\.([\\w-]+)\"").matcher(metadata).results())
        .map(name -> Conventions.attributeNameToPropertyName(name.group(1)))
        .containsExactlyElementsOf(
            Stream.of(VigilProperties.class.getRecordComponents())
                .map(each -> each.getName())
                .toList());
  }

  static Path inClone(String file) {
    return Path.of(Files.exists(Path.of("../spring")) ? ".." : "../..", file);
  }

  @Test
  void anSslBundleSecuresTheLinksToTheNodes(@TempDir Path folder) throws Exception {
    Path certificate = certificate(folder, "node");
    int port;
    try (ServerSocket probe = new ServerSocket(0)) {
      port = probe.getLocalPort();
    }
    String bundle = "spring.ssl.bundle.pem.";
    List<String> tls =
        List.of(
            bundle + "vigil.truststore.certificate=" + certificate.toUri(),
            bundle + "vigil.keystore.certificate=" + certificate.toUri(),
            bundle + "vigil.keystore.private-key=" + certificate.toUri() + ".key",
            bundle + "old.truststore.certificate=" + certificate(folder, "old").toUri());
    String named = "vigil.nodes=127.0.0.1:" + port;
    String unnamed = "vigil.nodes=localhost:" + port;
    String use = "spring.data.redis.ssl.bundle=";
    try (var _ =
        VigilServer.builder()
            .set("vigil-group", "127.0.0.1:" + port)
            .set("tls-port", "" + port)
            .set("tls-cert-file", certificate.toString())
            .set("tls-key-file", certificate + ".key")
            .set("tls-ca-cert-file", certificate.toString())
            .start()) {
      for (String client : List.of("lettuce", "jedis", "redisson")) {
        try (var context = start(tls, named, use + "vigil", choose(client))) {
          assertServes(context, client);
          assertRefusesOtherProcesses(context.getBean(VigilProxy.class));
        }
      }
      try (var context = start(tls, unnamed, use + "vigil")) {
        assertThat(health(context)).startsWith("DOWN");
      }
      try (var context = start(tls, unnamed, use + "vigil", "vigil.verify-host-names=false")) {
        assertServes(context, "unverified");
      }
      try (var context = start(tls, named, use + "old")) {
        assertThat(health(context)).startsWith("DOWN");
        DefaultSslBundleRegistry bundles = context.getBean(DefaultSslBundleRegistry.class);
        bundles.updateBundle("old", bundles.getBundle("vigil"));
        assertServes(context, "reloaded");
      }
    }
  }

  private static void assertRefusesOtherProcesses(VigilProxy proxy) throws IOException {
    if (OS.LINUX.isCurrentOs()) {
      String script = "exec 3<>/dev/tcp/127.0.0.1/$0; echo DBSIZE >&3; head -1 <&3";
      Process other = new ProcessBuilder("bash", "-c", script, "" + proxy.port()).start();
      assertThat(other.getInputStream().readAllBytes()).asString().startsWith("-DENIED");
    }
  }

  private static void assertServes(ApplicationContext context, String key) {
    context.getBean(VigilProxy.class).awaitPrimaries(Duration.ofMinutes(1));
    assertThat(context.getBean(StringRedisTemplate.class).opsForValue().increment(key)).isOne();
  }

  static Path certificate(Path folder, String name) throws Exception {
    String request =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout NAME.key -out NAME -subj /CN=NAME"
            + " -addext subjectAltName=IP:127.0.0.1";
    Process openssl =
        new ProcessBuilder(request.replace("NAME", name).split(" "))
            .directory(folder.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(openssl.waitFor()).isZero();
    return folder.resolve(name);
  }
}
