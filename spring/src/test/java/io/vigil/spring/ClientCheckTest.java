package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ReadFrom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The verdicts on hand-written factories, which never start or connect here. */
class ClientCheckTest {
  private static final String HOST = "127.0.0.1";
  private static final int PROXY = 1;
  private static final int NODE = 2;
  private static final int OTHER = 3;

  @AutoClose private final Warnings warnings = new Warnings();

  private static Endpoint endpoint(Duration timeout, Duration clientTimeout) {
    var settings = new RedisSettings(null, null, 0, timeout, null);
    return new Endpoint(HOST, PROXY, settings, clientTimeout, null, List::of);
  }

  private static ApplicationContextRunner application(LettuceConnectionFactory... factories) {
    var application =
        new ApplicationContextRunner()
            .withPropertyValues("vigil.nodes=" + HOST + ":" + NODE, "spring.data.redis.port=3")
            .withBean(ClientCheck.class)
            .withBean(ClientPatcher.class)
            .withBean(Endpoint.class, () -> endpoint(null, null));
    for (int i = 0; i < factories.length; i++) {
      LettuceConnectionFactory factory = factories[i];
      factory.setEarlyStartup(false);
      factory.setAutoStartup(false);
      application = application.withBean("f" + i, LettuceConnectionFactory.class, () -> factory);
    }
    return application;
  }

  private static LettuceConnectionFactory at(int port) {
    return new LettuceConnectionFactory(HOST, port);
  }

  private static LettuceConnectionFactory atProxy(LettuceClientConfiguration options) {
    return new LettuceConnectionFactory(new RedisStandaloneConfiguration(HOST, PROXY), options);
  }

  private static void assertFails(ApplicationContextRunner application, String reason) {
    application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
  }

  private void assertWarns(ApplicationContextRunner application, String warning) {
    application.run(context -> assertThat(context).hasNotFailed());
    assertThat(warnings.text()).contains(warning);
  }

  @Test
  void onlyTheProxysFactoriesAreGuarded() {
    var own = new LettuceConnectionFactory("localhost", PROXY);
    var configured = atProxy(LettuceClientConfiguration.defaultConfiguration());
    var other = at(OTHER);
    assertWarns(application(other, own, configured), "'f0' connects to 127.0.0.1:3, not to Vigil");
    assertThat(List.of(other, own, configured))
        .map(LettuceAdapter::guards)
        .containsExactly(false, true, true);
    assertThat(warnings.text()).hasLineCount(1);
  }

  @Test
  void theStartFailsIfNoClientCanUseVigil() {
    assertFails(application(at(OTHER), at(OTHER)), "no Redis client uses Vigil");
  }

  @Test
  void aClientThatCannotUseTheProxyFailsTheStart() {
    Set<String> proxy = Set.of(HOST + ":" + PROXY);
    var sentinel = new RedisSentinelConfiguration("mymaster", proxy);
    var cluster = new RedisClusterConfiguration(proxy);
    var mixed = new RedisStaticMasterReplicaConfiguration(HOST, PROXY).node(HOST, OTHER);
    var tls = LettuceClientConfiguration.builder().useSsl().build();
    assertFails(application(new LettuceConnectionFactory(sentinel)), "sentinel mode");
    assertFails(application(new LettuceConnectionFactory(cluster)), "cluster mode");
    assertFails(application(new LettuceConnectionFactory(mixed)), "mixes Vigil");
    assertFails(application(atProxy(tls)), "uses TLS on loopback");
  }

  @Test
  void noClientMayBypassTheProxy() {
    assertFails(application(at(NODE)), "bypasses the proxy");
    assertFails(
        application(at(PROXY), new LettuceConnectionFactory("localhost", NODE)),
        "'f1' bypasses the proxy");
    var readsReplicas = LettuceClientConfiguration.builder().readFrom(ReadFrom.REPLICA).build();
    assertFails(application(atProxy(readsReplicas)), "sets readFrom");
    assertFails(
        application(at(NODE)).withBean(TestDeployment.BEAN, Object.class), "real vigil.nodes");
  }

  @Test
  void aShortTimeoutIsReported() {
    var options = LettuceClientConfiguration.builder().commandTimeout(Duration.ofSeconds(5));
    assertWarns(application(atProxy(options.build())), "The timeout of bean 'f0' should exceed");
  }

  @Test
  void thePortLeadsToVigil() {
    String port = "spring.data.redis.port";
    application(at(PROXY))
        .run(context -> assertThat(context.getEnvironment().getProperty(port)).isEqualTo("1"));
    assertThat(warnings.text()).contains("They lead to vigil.nodes");
  }

  record ReadsPort(@Value("${spring.data.redis.port}") int port) {}

  @Test
  void thePortIsAmbiguousBesideASecondFactory() {
    application(at(PROXY), at(PROXY)).run(context -> assertThat(context).hasNotFailed());
    assertFails(
        application(at(PROXY), at(PROXY)).withBean(ReadsPort.class), "unclear which server");
  }

  @Test
  void clientsOutwaitTheProxyUnlessTheirTimeoutIsSet() {
    assertThat(endpoint(null, null).timeout()).hasSeconds(60);
    assertThat(endpoint(null, Duration.ofSeconds(50)).timeout()).hasSeconds(100);
    assertThat(endpoint(Duration.ofSeconds(1), null).timeout()).hasSeconds(1);
  }
}
