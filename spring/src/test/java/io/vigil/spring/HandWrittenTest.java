package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ReadFrom;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.spring.data.connection.RedissonConnectionFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.EmptyTargetSource;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.AbstractFactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.Jedis;

/** Applications with a RedisConfig of their own, whose properties still name the old server. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HandWrittenTest {
  @AutoClose private final VigilServer old = VigilServer.start();
  @AutoClose private final VigilGroup group = VigilGroup.builder().selfManaged().start();
  private final Logger logger = Logger.getLogger("io.vigil");
  private final StringBuffer log = new StringBuffer();

  abstract static class FromProperties {
    @Value("${spring.data.redis.host}")
    String host;

    @Value("${own.port:${spring.data.redis.port}}")
    int port;

    Config redisson() {
      Config config = new Config();
      config
          .useSingleServer()
          .setAddress("redis://" + host + ":" + port)
          .setTimeout(60_000)
          .setConnectionMinimumIdleSize(1)
          .setConnectionPoolSize(1);
      return config;
    }
  }

  static class OwnLettuce extends FromProperties {
    @Bean
    LettuceConnectionFactory own() {
      return new LettuceConnectionFactory(host, port);
    }
  }

  /** Spring generates a subclass of it, which holds the BeanFactory. */
  @Configuration
  static class AnnotatedLettuce extends OwnLettuce {}

  static class OwnJedis extends FromProperties {
    @Bean
    RedisConnectionFactory own() {
      return new JedisConnectionFactory(new RedisStandaloneConfiguration(host, port));
    }
  }

  static class OwnRedisson extends FromProperties {
    @Bean
    RedissonClient client() {
      return Redisson.create(redisson());
    }

    @Bean
    RedissonConnectionFactory own(RedissonClient client) {
      return new RedissonConnectionFactory(client);
    }
  }

  static class OwnRedissonFactory extends FromProperties {
    @Bean
    RedissonConnectionFactory own() {
      return new RedissonConnectionFactory(redisson());
    }
  }

  static class OnlyRedisson extends FromProperties {
    @Bean
    RedissonClient client() {
      return Redisson.create(redisson());
    }
  }

  static class PlainJedis extends FromProperties {
    void increment() {
      try (Jedis client = new Jedis(host, port)) {
        client.incrBy("n", 10);
      }
    }
  }

  static class StandaloneBean extends FromProperties {
    @Bean
    RedisStandaloneConfiguration server() {
      return new RedisStandaloneConfiguration(host, port);
    }
  }

  static class WithTls extends FromProperties {
    @Bean
    LettuceConnectionFactory own() {
      return new LettuceConnectionFactory(
          new RedisStandaloneConfiguration(host, port),
          LettuceClientConfiguration.builder().useSsl().build());
    }
  }

  static class WithReadFrom extends FromProperties {
    @Bean
    LettuceConnectionFactory own() {
      return new LettuceConnectionFactory(
          new RedisStandaloneConfiguration(host, port),
          LettuceClientConfiguration.builder().readFrom(ReadFrom.REPLICA_PREFERRED).build());
    }
  }

  static class StaticPrimary extends FromProperties {
    @Bean
    LettuceConnectionFactory own() {
      return new LettuceConnectionFactory(new RedisStaticMasterReplicaConfiguration(host, port));
    }
  }

  static class WithOldReplica extends FromProperties {
    @Bean
    LettuceConnectionFactory own() {
      return new LettuceConnectionFactory(
          new RedisStaticMasterReplicaConfiguration(host, port).node("127.0.0.1", 1));
    }
  }

  static class SentinelBean {
    @Bean
    RedisSentinelConfiguration sentinels(
        @Value("${spring.data.redis.sentinel.nodes:127.0.0.1:1}") String node) {
      return new RedisSentinelConfiguration("mymaster", Set.of(node));
    }
  }

  static class MainFromBean {
    @Bean
    @Primary
    LettuceConnectionFactory main(VigilProxy proxy) {
      return new LettuceConnectionFactory(proxy.host(), proxy.port());
    }
  }

  @Configuration
  static class MainFromContext {
    @Bean
    @Primary
    LettuceConnectionFactory main(ApplicationContext context) {
      return new MainFromBean().main(context.getBean(VigilProxy.class));
    }
  }

  static class ProxyBySetter {
    VigilProxy proxy;

    @Autowired
    void setProxy(VigilProxy value) {
      proxy = value;
    }
  }

  static class MainFromProperties {
    @Bean
    @Primary
    LettuceConnectionFactory main(@Value("${spring.data.redis.port}") int port) {
      return new LettuceConnectionFactory("localhost", port);
    }
  }

  /** As with Shiro, Spring creates the factory while it creates the post-processors. */
  static class NeededByPostProcessor extends OwnLettuce {
    @Bean
    static BeanPostProcessor security(RedisConnectionFactory factory) {
      return new BeanPostProcessor() {};
    }
  }

  static class NeededByOrderedPostProcessor extends OwnLettuce {
    @Bean
    static EarlyPostProcessor security(RedisConnectionFactory factory) {
      return new EarlyPostProcessor() {};
    }
  }

  private static LettuceConnectionFactory started(LettuceConnectionFactory factory) {
    factory.start();
    return factory;
  }

  static class FromFactoryBean extends FromProperties {
    @Bean
    FactoryBean<LettuceConnectionFactory> own() {
      return new AbstractFactoryBean<>() {
        @Override
        public Class<?> getObjectType() {
          return LettuceConnectionFactory.class;
        }

        @Override
        protected LettuceConnectionFactory createInstance() {
          return started(new LettuceConnectionFactory(host, port));
        }
      };
    }
  }

  static class BehindProxy extends FromProperties {
    @Bean
    RedisConnectionFactory own() {
      var target = new SingletonTargetSource(started(new LettuceConnectionFactory(host, port)));
      return ProxyFactory.getProxy(RedisConnectionFactory.class, target);
    }
  }

  static class OfUnknownType {
    @Bean
    RedisConnectionFactory own() {
      return ProxyFactory.getProxy(RedisConnectionFactory.class, EmptyTargetSource.INSTANCE);
    }
  }

  static class InsideTemplate extends FromProperties {
    @Bean
    StringRedisTemplate template() {
      return new StringRedisTemplate(new LettuceConnectionFactory(host, port));
    }
  }

  @BeforeEach
  void clear() {
    old.clear();
    group.clear();
    log.setLength(0);
    logger.setFilter(
        entry -> {
          log.append(entry.getMessage()).append('\n');
          return true;
        });
  }

  @AfterEach
  void stopRecording() {
    logger.setFilter(null);
  }

  private ApplicationContextRunner production(Class<?>... configurations) {
    return new ApplicationContextRunner()
        .withUserConfiguration(configurations)
        .withUserConfiguration(Application.class)
        .withPropertyValues(
            "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
            "spring.data.redis.host=" + old.host(),
            "spring.data.redis.port=" + old.port());
  }

  private ApplicationContextRunner withoutHost(Class<?>... configurations) {
    return production(configurations)
        .withPropertyValues("spring.data.redis.host=", "spring.data.redis.port=");
  }

  private ApplicationContextRunner test(Class<?>... configurations) {
    var customizer =
        new EmbeddedVigilCustomizerFactory().createContextCustomizer(SliceCases.class, List.of());
    return production(configurations)
        .withInitializer(context -> customizer.customizeContext(context, null));
  }

  @Test
  void theStartFailsIfTheHostMayBeASecondRedis() {
    for (var application :
        List.of(
            production(OwnLettuce.class, ProxyBySetter.class),
            production(OwnLettuce.class, MainFromBean.class),
            production(OwnLettuce.class, MainFromContext.class),
            production(PlainJedis.class),
            production(PlainJedis.class).withPropertyValues(StarterTest.choose("redisson")),
            production(OnlyRedisson.class))) {
      assertFails(application, "unclear which server they mean");
    }
  }

  private static Long increment(ApplicationContext context) {
    return context.getBean(StringRedisTemplate.class).opsForValue().increment("n");
  }

  private static String count(String uri) {
    try (Jedis client = new Jedis(URI.create(uri), 60_000)) {
      return client.get("n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OwnLettuce.class,
        AnnotatedLettuce.class,
        OwnJedis.class,
        OwnRedisson.class,
        OwnRedissonFactory.class,
        StandaloneBean.class,
        NeededByPostProcessor.class
      })
  void bootsPropertiesLeadToVigil(Class<?> configuration) {
    production(configuration).run(HandWrittenTest::increment);
    test(configuration).run(HandWrittenTest::increment);
    assertThat(count(group.uriWithPassword())).isEqualTo("1");
    assertThat(count(old.uri())).isNull();
    assertThat(log).containsOnlyOnce("not to the configured server");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OwnLettuce.class,
        OwnJedis.class,
        OwnRedisson.class,
        OwnRedissonFactory.class,
        SentinelBean.class,
        NeededByPostProcessor.class,
        NeededByOrderedPostProcessor.class,
        FromFactoryBean.class,
        BehindProxy.class
      })
  void theStartFailsIfNoClientUsesVigil(Class<?> configuration) {
    var lazy = production(configuration).withBean(LazyInitializationBeanFactoryPostProcessor.class);
    for (var application : List.of(production(configuration), test(configuration), lazy)) {
      application
          .withPropertyValues("own.port=" + old.port())
          .run(
              context ->
                  assertThat(context)
                      .getFailure()
                      .hasStackTraceContaining("no Redis client uses Vigil"));
    }
  }

  @Test
  void aTestNeverLearnsTheConfiguredServers() {
    test(SentinelBean.class)
        .withPropertyValues("spring.data.redis.sentinel.nodes=" + old.address())
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("sentinel mode"));
    test()
        .withPropertyValues(
            "spring.data.redis.url=" + old.uri(), "spring.data.redis.password=p@ss word")
        .run(
            context -> {
              increment(context);
              assertThat(count(context.getEnvironment().getProperty("spring.data.redis.url")))
                  .isEqualTo("1");
            });
  }

  @Test
  void noClientMayConnectToANode() {
    String port = "own.port=" + group.primary().port();
    assertFails(production(OwnLettuce.class).withPropertyValues(port), "bypasses the proxy");
    test(OwnLettuce.class, MainFromProperties.class)
        .withPropertyValues(port)
        .run(
            context ->
                assertThat(context).getFailure().hasStackTraceContaining("real vigil.nodes"));
  }

  @Test
  void aSecondFactoryWithItsOwnPropertiesKeepsItsServer() {
    withoutHost(OwnLettuce.class, MainFromBean.class)
        .withPropertyValues("own.port=" + old.port())
        .run(
            context -> {
              increment(context);
              new StringRedisTemplate(context.getBean("own", RedisConnectionFactory.class))
                  .opsForValue()
                  .increment("n", 10);
            });
    assertThat(count(group.uriWithPassword())).isEqualTo("1");
    assertThat(count(old.uri())).isEqualTo("10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce", "redisson"})
  void aPlainClientBesideBootsReachesVigilIfNoOtherServerIsNamed(String client) {
    production().withPropertyValues(StarterTest.choose(client)).run(HandWrittenTest::increment);
    for (var application : List.of(withoutHost(PlainJedis.class), test(PlainJedis.class))) {
      application
          .withPropertyValues(StarterTest.choose(client))
          .run(context -> context.getBean(PlainJedis.class).increment());
    }
    assertThat(log).doesNotContain("The application reads");
    assertThat(count(group.uriWithPassword())).isEqualTo("11");
    assertThat(count(old.uri())).isNull();
  }

  @Test
  void redissonMovesIfSpringUsesItToo() {
    production(OnlyRedisson.class)
        .withPropertyValues(StarterTest.choose("redisson"))
        .run(HandWrittenTest::increment);
    assertThat(count(group.uriWithPassword())).isEqualTo("1");
  }

  @Test
  void aClientThatCannotUseTheProxyFailsTheStart() {
    assertFails(production(WithTls.class), "'own' uses TLS on loopback");
    assertFails(production(WithOldReplica.class), "'own' mixes Vigil with other servers");
    assertFails(production(WithReadFrom.class), "'own' sets readFrom");
  }

  private static void assertFails(ApplicationContextRunner application, String reason) {
    application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
  }

  @Test
  void factoriesThatAreNotPlainBeansAreReported() {
    for (Class<?> shape : List.of(FromFactoryBean.class, OfUnknownType.class)) {
      production(shape).run(context -> assertThat(context).hasNotFailed());
    }
    withoutHost(InsideTemplate.class)
        .withPropertyValues("own.port=" + old.port())
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(log)
        .containsOnlyOnce("'template' connects to " + old.address())
        .containsOnlyOnce("cannot tell whether the beans [own]");
  }

  @Test
  void ownConnectionDetailsAreReported() {
    production()
        .run(
            other -> {
              Object details = other.getBean("vigilConnectionDetails");
              production()
                  .withInitializer(new StartCheck())
                  .withInitializer(
                      context -> context.getBeanFactory().registerSingleton("own", details))
                  .run(HandWrittenTest::increment);
            });
    assertThat(log).contains("vigil.nodes is ignored, because the connection details [own]");
  }

  /** As with AOT, the beans are chosen before the property has its final value. */
  @Test
  void aMismatchWithAotProcessingFailsTheStart() {
    assertFails(
        production()
            .withInitializer(
                context ->
                    context.addBeanFactoryPostProcessor(
                        beans -> TestPropertyValues.of("vigil.enabled=false").applyTo(context))),
        "AOT processing ran with vigil.nodes");
    assertFails(
        new ApplicationContextRunner()
            .withSystemProperties("spring.aot.enabled=true")
            .withPropertyValues("vigil.nodes=" + old.address())
            .withBean(
                LettuceConnectionFactory.class,
                () -> new LettuceConnectionFactory(old.host(), old.port()))
            .withInitializer(new StartCheck()),
        "AOT processing ran without it");
  }

  @Test
  void theNodesMayReferToTheHost() {
    production(OwnLettuce.class)
        .withPropertyValues(
            "spring.data.redis.port=" + group.primary().port(),
            "vigil.nodes=${spring.data.redis.host}:${spring.data.redis.port}")
        .run(
            context -> {
              assertThat(increment(context)).isOne();
              assertThat(context.getBean(OwnLettuce.class).port)
                  .isEqualTo(context.getBean(VigilProxy.class).port());
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce", "jedis", "redisson"})
  void blankPropertiesAreUnset(String client) {
    String names =
        "host port database url username password timeout ssl.enabled ssl.bundle sentinel.master"
            + " sentinel.nodes cluster.nodes lettuce.read-from";
    for (var application : List.of(production(), test())) {
      application
          .withPropertyValues(names.replaceAll("\\S+", "spring.data.redis.$0=").split(" "))
          .withPropertyValues(
              "vigil.enabled=",
              "vigil.client-timeout=",
              "vigil.max-memory=",
              "vigil.verify-host-names=")
          .withPropertyValues(
              "spring.redis.redisson.file=",
              "spring.redis.redisson.config=",
              StarterTest.choose(client))
          .run(context -> assertThat(increment(context)).isOne());
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OwnLettuce.class,
        OwnRedisson.class,
        OwnRedissonFactory.class,
        StaticPrimary.class,
        NeededByPostProcessor.class,
        FromFactoryBean.class,
        BehindProxy.class
      })
  void aWriteIsNotSentTwice(Class<?> configuration) throws IOException {
    try (ReplyDropper network = new ReplyDropper(old.port())) {
      RedisSettings settings = new RedisSettings(null, null, 0, null, null);
      new ApplicationContextRunner()
          .withUserConfiguration(configuration, ClientConfiguration.class, Application.class)
          .withBean(
              Endpoint.class,
              () -> new Endpoint(old.host(), network.port(), settings, null, null, List::of))
          .run(
              context -> {
                var values = context.getBean(StringRedisTemplate.class).opsForValue();
                for (int connection = 0; connection < 2; connection++) {
                  values.set("n", "7000");
                  network.drop(":7001", 0);
                  assertThatThrownBy(() -> values.increment("n"))
                      .hasStackTraceContaining("INDOUBT");
                  assertThat(values.get("n")).isEqualTo("7001");
                }
              });
    }
  }
}
